package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.EntryId;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionResultsTest {
    private final SessionResults window = new SessionResults();

    private static StoredResult result(long index) {
        return StoredResult.of(new EntryId(index, 1), ByteBuffer.allocate(0));
    }

    /** Numbers that are close, that share a slot in the ring, and that are far apart. */
    @ParameterizedTest
    @ValueSource(longs = {1, 7, 16, 1_024, Long.MAX_VALUE / 2_000})
    void it_holds_what_a_sorted_table_holds(long step) {
        long seed = Long.getLong("raft.first", 1);
        Random random = new Random(seed);
        TreeMap<Long, StoredResult> model = new TreeMap<>();

        for (int i = 0; i < 20_000; i++) {
            long sequence = 1 + step * random.nextInt(i < 10_000 ? 1_500 : 40);
            if (random.nextBoolean()) {
                StoredResult result = result(i + 1);
                window.put(sequence, result);
                model.put(sequence, result);
            } else {
                assertThat(window.remove(sequence)).as("seed %d", seed).isSameAs(model.remove(sequence));
            }
            long other = 1 + step * random.nextInt(40);
            assertThat(window.get(other)).as("seed %d", seed).isSameAs(model.get(other));
            assertThat(window.size()).as("seed %d", seed).isEqualTo(model.size());
        }
        assertThat(window.sorted()).as("seed %d", seed).isEqualTo(model);
    }

    @Test
    void a_copy_is_independent() {
        StoredResult first = result(1);
        StoredResult second = result(2);
        window.put(1, first);
        SessionResults copy = window.copy();

        window.remove(1);
        copy.put(2, second);

        assertThat(window.size()).isZero();
        assertThat(copy.get(1)).isSameAs(first);
        assertThat(copy.get(2)).isSameAs(second);
    }
}
