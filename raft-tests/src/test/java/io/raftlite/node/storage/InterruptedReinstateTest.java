package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.EntryId;
import io.raftlite.bootstrap.BindingProof;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class InterruptedReinstateTest {

    @Test
    void a_repeated_reinstatement_survives_a_power_loss() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            MemoryDisk disk = new MemoryDisk();
            OutdatedFile.writeBinding(disk, "c", BindingProof.of(7, new EntryId(4, 1)));
            disk.fail(random.nextInt(10), random);

            try {
                OutdatedFile.reinstate(disk, "c");
            } catch (IOException interrupted) {
                disk.repair();
                OutdatedFile.reinstate(disk, "c");
            }
            disk.repair();
            disk.crash(random);

            assertThat(OutdatedFile.readBinding(disk, "c").binds())
                    .as("seed %d", seed)
                    .isFalse();
        }
    }
}
