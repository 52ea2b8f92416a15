package io.raftlite.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.node.engine.GroupLifecycle;
import io.raftlite.node.engine.PeriodicChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupChecksTest {

    /** It stalls, its peer is silent, and each check of its snapshot uses up the limit of a second. */
    private static final class Faulty implements GroupChecks.Group {

        private int checks;
        private int comparisons;
        private int requests;

        @Override
        public boolean isStalled() {
            return true;
        }

        @Override
        public void compareWithPeers(Set<NodeId> silent) {
            comparisons++;
            requests += silent.add(NodeId.of("B")) ? 1 : 0;
        }

        @Override
        public boolean hasSuspectFile() {
            return true;
        }

        @Override
        public long checkFiles() {
            checks++;
            return 32 << 20;
        }
    }

    private final PeriodicChecks timer = new PeriodicChecks(task -> {});
    private final GroupChecks checks = new GroupChecks("A", timer);
    private final List<Faulty> groups = new ArrayList<>();

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            groups.add(new Faulty());
            checks.add(new GroupLifecycle(), groups.get(i));
        }
    }

    @AfterEach
    void stop() {
        timer.close();
    }

    @Test
    void a_snapshot_that_stays_suspect_keeps_no_other_group_from_its_turn() {
        add(3);

        groups.forEach(group -> checks.checkFiles());

        assertThat(groups).allMatch(group -> group.checks == 2);
    }

    @Test
    void a_run_checks_the_data_of_one_group_and_those_that_stay_due_take_turns() {
        List<String> checked = new ArrayList<>();
        for (String name : List.of("first", "rested", "second")) {
            checks.addDataCheck(new GroupLifecycle(), () -> !name.equals("rested"), () -> checked.add(name));
        }

        checks.checkData();
        assertThat(checked).containsExactly("first");

        checks.checkData();
        checks.checkData();
        assertThat(checked).containsExactly("first", "second", "first");
    }

    @Test
    void a_run_compares_some_of_the_stalled_groups_and_asks_a_silent_node_once() {
        add(100);

        checks.compare();
        assertThat(groups.stream().mapToInt(group -> group.comparisons).sum()).isEqualTo(64);
        assertThat(groups.stream().mapToInt(group -> group.requests).sum()).isOne();

        checks.compare();
        assertThat(groups).allMatch(group -> group.comparisons == 1);
    }
}
