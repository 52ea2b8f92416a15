package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The shortcut for plain commands decides like the parser, which gets the same body after a space. */
class PlainSubmitBodyTest {

    private static Optional<SubmitBody> parse(ByteBuffer body) {
        try {
            return Optional.of(SubmitBody.parse(body));
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        }
    }

    private static void compare(byte[] body) {
        ByteBuffer indented =
                ByteBuffer.allocate(1 + body.length).put((byte) ' ').put(body).flip();

        assertThat(parse(indented.duplicate().position(1)))
                .as(Arrays.toString(body))
                .isEqualTo(parse(indented));
    }

    @Test
    void any_other_byte_or_end_gives_the_same_command_or_refusal() {
        byte[] plain = "{\"command\":\"SET x=n\"}".getBytes(StandardCharsets.US_ASCII);
        for (int at = 0; at < plain.length; at++) {
            for (int other = 0; other < 256; other++) {
                byte[] changed = plain.clone();
                changed[at] = (byte) other;
                compare(changed);
            }
            byte[] shorter = Arrays.copyOf(plain, at + 1);
            compare(shorter);
            shorter[at] = '}';
            compare(shorter);
        }
    }
}
