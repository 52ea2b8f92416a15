package io.raftlite.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ContentTest {
    /** Members of all releases must agree on what is binary. */
    @Test
    void no_character_is_taken_for_binary() {
        assertThat(IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                        .filter(character -> Content.of(
                                        Character.toString(character).repeat(2).getBytes(StandardCharsets.UTF_8))
                                .isBinary()))
                .isEmpty();
    }
}
