package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.version.ValueFormatter;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bytes of a codec are described by its schema alone. */
class DescriptionTest {
    private sealed interface Command {}

    private record Order(String name, Map<DayOfWeek, Long> days, Optional<byte[]> photo, List<Double> prices, int count)
            implements Command {}

    private final Codec<Command> codec = Codec.of(Command.class);

    private ByteBuffer order(String name) {
        return codec.encode(
                new Order(name, Map.of(DayOfWeek.MONDAY, 7L), Optional.of(new byte[9]), List.of(1.5, 2.0), 0));
    }

    @Test
    void description_has_every_component_also_an_empty_last_one() {
        assertThat(ValueFormatter.format(codec.schema(), order("Zoë"), 200))
                .contains("Order[name=\"Zoë\", days={MONDAY=7}, photo=(9 bytes), prices=[1.5, 2.0], count=0]");
    }

    @Test
    void long_value_is_cut_between_characters() {
        assertThat(ValueFormatter.format(codec.schema(), order("😀".repeat(1_000)), 15))
                .contains("Order[name=\"😀…");
    }

    @Test
    void incomplete_bytes_have_no_description() {
        ByteBuffer whole = order("ann");
        for (int length = 0; length < whole.remaining(); length++) {
            assertThat(ValueFormatter.format(codec.schema(), whole.slice(0, length), 200))
                    .isEmpty();
        }
    }
}
