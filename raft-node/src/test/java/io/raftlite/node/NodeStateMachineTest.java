package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.backup.NodeStateMachine;
import io.raftlite.node.backup.RestorableMachine;
import io.raftlite.node.calls.OutOfResourceErrors;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.Query;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeStateMachineTest {
    private boolean isDiskFull;
    private final NodeStateMachine machine =
            new NodeStateMachine("A", new KeyValueMachine(), Path.of("unused"), false, () -> isDiskFull);

    @Test
    void a_machine_without_a_snapshot_is_named_as_the_reason() {
        StateMachine silent = new EmbeddedCluster.Numbers() {
            @Override
            @SuppressWarnings("NullAway")
            public Snapshot snapshot() {
                return null;
            }
        };
        NodeStateMachine empty = new NodeStateMachine("A", silent, Path.of("unused"), false, () -> false);

        assertThatThrownBy(() -> RestorableMachine.captured(silent)).hasMessage("snapshot returned null");
        assertThatThrownBy(empty::snapshot).hasMessage("snapshot returned null");
    }

    private void apply(long index, String command) {
        machine.apply(new ApplyContext(index, 0, 1), StandardCharsets.UTF_8.encode(command));
    }

    private String value() {
        return StandardCharsets.UTF_8.decode(machine.query(0, Query.get("k"))).toString();
    }

    @Test
    void a_query_for_a_state_runs_before_the_next_command_changes_it() {
        List<String> values = new ArrayList<>();
        ByteBuffer taskQuery = machine.taskQuery(7, () -> values.add(value()));

        apply(6, "SET k=before");
        apply(9, "SET k=after");
        machine.query(0, taskQuery);

        assertThat(values).singleElement().asString().contains("before");
    }

    @Test
    void a_query_for_a_state_that_is_gone_has_no_result() {
        List<String> values = new ArrayList<>();
        apply(8, "SET k=later");
        ByteBuffer taskQuery = machine.taskQuery(7, () -> values.add(value()));

        apply(9, "SET k=after");
        machine.query(0, taskQuery);

        assertThat(values).isEmpty();
    }

    @Test
    void a_full_disk_refuses_commands_and_serves_queries() {
        ByteBuffer command = StandardCharsets.UTF_8.encode("SET k=v");
        machine.validate(command);
        isDiskFull = true;

        assertThatThrownBy(() -> machine.validate(command)).isSameAs(OutOfResourceErrors.DISK);
        assertThat(machine.query(0, NodeStateMachine.BARRIER).remaining()).isZero();
    }

    @Test
    void a_state_that_cannot_be_captured_keeps_no_command_from_being_applied() {
        EmbeddedCluster.Numbers silent = new EmbeddedCluster.Numbers();
        NodeStateMachine wrapped = new NodeStateMachine("A", silent, Path.of("unused"), false, () -> false);
        ByteBuffer taskQuery = wrapped.taskQuery(1, silent::snapshot);

        wrapped.apply(new ApplyContext(2, 0, 1), EmbeddedCluster.Numbers.bytes(7));

        assertThat(silent.applied).containsExactly(7L);
        wrapped.removeTask(taskQuery);
    }
}
