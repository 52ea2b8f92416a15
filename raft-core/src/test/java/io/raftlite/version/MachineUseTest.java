package io.raftlite.version;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class MachineUseTest {
    private static final Entry FIRST = Entry.of(new EntryId(1, 1), 0, Entry.Type.NO_OP, ByteBuffer.allocate(0));
    private static final RecoveredState LOG = new RecoveredState(
            new HardState(1, NodeId.NONE),
            1,
            SnapshotMeta.birth(Configuration.EMPTY),
            List.of(),
            List.of(FIRST.id()),
            1,
            List.of(FIRST));

    private int state;
    private final MachineUse use = new MachineUse(Object.class, out -> {
        out.write(state);
        return state;
    });

    private void run(boolean hasDatabase) {
        use.claim("A", LOG, hasDatabase);
        state++;
        use.release();
    }

    @Test
    void a_machine_in_memory_applies_a_log_once() {
        run(false);

        assertThatIllegalArgumentException().isThrownBy(() -> run(false));
    }

    @Test
    void a_machine_with_a_database_knows_itself_what_it_has_applied() {
        run(true);

        assertThatNoException().isThrownBy(() -> run(true));
    }
}
