package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.replica.ApplyContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StoreMachineTest {
    private final StoreMachine machine = Machines.named("A");

    /** After an {@link IOException}, the member would continue with its old keys. */
    @Test
    void a_member_halts_at_a_backup_whose_format_only_the_sender_knows() {
        byte[] newer = {'R', 'L', 'K', 'V', 3};

        assertThatThrownBy(() -> machine.replace(
                        new ApplyContext(1, 0, 3),
                        () -> StoreReplacement.content(
                                false, 1000, OptionalLong.empty(), new ByteArrayInputStream(newer))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("format 3");
    }
}
