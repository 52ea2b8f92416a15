package io.raftlite.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskQueueBudgetTest {

    private final DiskQueueBudget budget = new DiskQueueBudget(1 << 20);

    private static Message append(int bytes) {
        Entry entry = Entry.of(new EntryId(1, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(bytes));
        return new Message.AppendRequest(
                new Envelope("c", NodeId.of("A"), NodeId.of("B"), 1, 0, 1), 1, EntryId.ZERO, List.of(entry), 0, 0);
    }

    @Test
    void a_group_that_is_stuck_leaves_the_others_small_appends_and_its_end_all_of_them() {
        DiskQueueBudget.Share stuck = budget.new Share();
        DiskQueueBudget.Share other = budget.new Share();
        assertThat(stuck.admits(append(1 << 20))).isTrue();

        assertThat(other.admits(append(100_000))).isFalse();
        assertThat(other.admits(append(10_000))).isTrue();
        assertThat(other.admits(append(10_000))).isFalse();

        stuck.close();
        assertThat(other.admits(append(100_000))).isTrue();
    }
}
