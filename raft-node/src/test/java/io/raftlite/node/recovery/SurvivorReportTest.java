package io.raftlite.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.storage.Birth;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Which recovered clusters a node offers to the empty founders of a fixed group. */
class SurvivorReportTest {
    private static final String FIXED = "";
    private static final String RUN_TIME = "id";

    @Test
    void a_plan_for_the_fixed_group_invites_even_if_a_run_time_group_has_its_name() {
        Copy fixed = copy(FIXED, "C", members(1, "A", "B", "C"), 10);
        GroupOrder order = plan(fixed, copy(RUN_TIME, "D", members(0, "D", "E", "F"), 10));

        assertThat(order.isRunTime()).isTrue();
        assertThat(report(fixed, order).recoveredClusters()).isEqualTo(Map.of("raft/x", order.cluster()));
    }

    @Test
    void a_plan_for_the_fixed_group_also_invites_at_an_empty_copy() {
        Copy empty = copy(FIXED, "B", members(0, "A", "B", "C", "D", "E"), 0);
        GroupOrder order = plan(empty, copy(FIXED, "C", empty.configuration(), 10));

        assertThat(report(empty, order).recoveredClusters()).isEqualTo(Map.of("raft/x", order.cluster()));
    }

    @Test
    void a_plan_for_a_run_time_group_invites_no_founder_of_a_fixed_group_with_its_name() {
        Copy empty = copy(FIXED, "B", members(0, "A", "B", "C"), 0);
        GroupOrder order = plan(empty, copy(RUN_TIME, "D", members(0, "A", "D", "E"), 10));

        assertThat(order.forced()).isPresent();
        assertThat(report(empty, order).recoveredClusters()).isEmpty();
    }

    @Test
    void a_recovered_run_time_group_invites_nobody() {
        assertThat(report(copy(RUN_TIME, "C", members(1, "C"), 10)).recoveredClusters())
                .isEmpty();
    }

    @Test
    void a_plan_for_another_group_invites_nobody() {
        GroupOrder other = new GroupOrder(
                "y", "new", new TreeSet<>(), Optional.of(members(1, "C")), List.of(), 0, List.of(), false);

        assertThat(report(copy(FIXED, "C", members(0, "A", "B", "C"), 10), other)
                        .recoveredClusters())
                .isEmpty();
    }

    private static GroupOrder plan(Copy first, Copy second) {
        return RecoveryPlanner.plan(List.of(report(first), report(second)), Set.of("A", "E"), Set.of())
                .getFirst()
                .order();
    }

    private static SurvivorReport report(Copy copy, GroupOrder... staged) {
        SurvivorReport.Node self = new SurvivorReport.Node(copy.node(), copy.node(), "");
        return new SurvivorReport(
                self, true, List.of(copy), List.of(), Optional.empty(), List.of(), List.of(staged), Set.of());
    }

    private static Copy copy(String groupId, String node, Configuration members, long entries) {
        Birth birth = new Birth("raft/x", "old" + groupId, NodeId.of(node), members);
        long term = Math.min(1, entries);
        Copy.Log log = new Copy.Log(new EntryId(entries, term), members, 0, 0, term, entries, term);
        return new Copy("x", groupId, birth, "http://" + node, 1, log, 0, false);
    }

    private static Configuration members(long recoveries, String... ids) {
        List<Member> voters = Arrays.stream(ids)
                .map(id -> Member.of(NodeId.of(id), "http://" + id, Member.Kind.VOTER))
                .toList();
        return new Configuration(voters, List.of(), recoveries);
    }
}
