package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class WildcardTest {

    record AsKotlinDeclaresIt(
            Map<String, ? extends List<? extends Integer>> counts, SortedSet<? extends String> names) {}

    record Plain(Map<String, List<Integer>> counts, SortedSet<String> names) {}

    record Unbounded(List<? super Integer> anything) {}

    @Test
    void a_wildcard_has_the_bytes_of_its_upper_bound() {
        Plain plain = new Plain(Map.of("a", List.of(1, 2)), new TreeSet<>(List.of("x")));

        AsKotlinDeclaresIt read =
                Codec.of(AsKotlinDeclaresIt.class).decode(Codec.of(Plain.class).encode(plain));

        assertThat(read).isEqualTo(new AsKotlinDeclaresIt(plain.counts, plain.names));
    }

    @Test
    void a_wildcard_without_an_upper_bound_is_refused() {
        assertThatThrownBy(() -> Codec.of(Unbounded.class)).hasMessageContaining("cannot be turned into bytes");
    }
}
