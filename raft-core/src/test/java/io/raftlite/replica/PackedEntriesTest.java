package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PackedEntriesTest {
    @Test
    void it_holds_what_a_list_would() {
        long seed = Long.getLong("raft.first", 1);
        SplittableRandom random = new SplittableRandom(seed);
        PackedEntries packed = new PackedEntries();
        TreeMap<Long, Entry> model = new TreeMap<>();
        long last = 0;
        for (int term = 1; term < 200; term++) {
            int maxBytes = random.nextInt(4) == 0 ? 2_000 : 200;
            for (int count = random.nextInt(1, 400); count > 0; count--) {
                last++;
                model.put(
                        last,
                        Entry.of(
                                new EntryId(last, term),
                                0,
                                Entry.Type.COMMAND,
                                ByteBuffer.allocate(random.nextInt(maxBytes))));
                packed.add(model.get(last));
            }
            long index = random.nextLong(model.firstKey(), last + 20);
            assertThat(packed.from(index, 1))
                    .as("seed %d", seed)
                    .isEqualTo(List.copyOf(model.subMap(index, index + 1).values()));

            if (random.nextBoolean()) {
                packed.dropTo(index);
                model.headMap(index, true).clear();
                last = Math.max(last, index);
            } else {
                packed.truncateFrom(index);
                model.tailMap(index).clear();
                last = Math.min(last, index - 1);
            }

            assertThat(packed.all()).as("seed %d", seed).isEqualTo(List.copyOf(model.values()));
            assertThat(packed.lastIndex()).as("seed %d", seed).isEqualTo(last);
        }
    }
}
