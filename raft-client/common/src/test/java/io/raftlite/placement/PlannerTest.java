package io.raftlite.placement;

import static io.raftlite.placement.Clusters.node;
import static io.raftlite.placement.Clusters.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.raftlite.placement.Plan.Reason;
import io.raftlite.placement.Plan.Skipped;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Group;
import io.raftlite.protocol.OverviewResponse.Node;
import io.raftlite.protocol.OverviewResponse.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private static final Node A = node("A", "one");
    private static final Node B = node("B", "two");
    private static final Node C = node("C", "three");
    private static final Node D = node("D", "three");
    private static final Node D_DOWN = node("D", "three", false, List.of(), OptionalLong.empty());
    private static final Group ORDERS = store("orders", "A", "B", "C");

    private static List<String> moves(Plan plan) {
        return plan.moves().stream()
                .map(move -> move.group().name() + " " + move.from() + ">" + move.to())
                .toList();
    }

    private static OverviewResponse withDown(OverviewResponse cluster, String... down) {
        List<Replica> replicas = ORDERS.voters().stream()
                .map(id -> new Replica(id, true, List.of(down).contains(id) ? Replica.DOWN : Replica.FOLLOWER))
                .toList();
        return Clusters.with(cluster, ORDERS, replicas, Optional.empty());
    }

    @Test
    void a_new_group_gets_the_node_with_the_fewest_groups_in_each_zone() {
        var cluster = new OverviewResponse(List.of(A, B, C, D), List.of(ORDERS));

        assertThat(Planner.nodesOfNewGroup(cluster, "carts", "store", 3)).containsExactlyInAnyOrder("A", "B", "D");
    }

    @Test
    void a_repeated_create_gets_the_nodes_of_the_group() {
        var cluster = new OverviewResponse(List.of(A, B, C, D), List.of(ORDERS));

        assertThat(Planner.nodesOfNewGroup(cluster, "orders", "store", 3)).containsExactly("A", "B", "C");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Planner.nodesOfNewGroup(cluster, "orders", "store", 1))
                .withMessageContaining("its number of replicas is 3");
    }

    @Test
    void a_new_group_is_refused_if_too_few_nodes_are_up() {
        var cluster = new OverviewResponse(List.of(A, B, D_DOWN), List.of());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Planner.nodesOfNewGroup(cluster, "orders", "store", 3))
                .withMessageContaining("only 2 of 3");
    }

    @Test
    void the_smaller_of_two_groups_moves() {
        Group large = new Group("large", "id", "store", 900 * Clusters.MIB, 0, ORDERS.replicas(), Optional.empty());

        assertThat(moves(Planner.rebalance(new OverviewResponse(List.of(A, B, C, D), List.of(large, ORDERS)))))
                .containsExactly("orders C>D");
    }

    @Test
    void a_lost_node_gives_its_votes_to_others() {
        var cluster = withDown(new OverviewResponse(List.of(A, B, C, D), List.of(ORDERS)), "C");

        assertThat(moves(Planner.remove(cluster, "C"))).containsExactly("orders C>D");
        assertThat(Planner.rebalance(cluster).skipped())
                .extracting(Skipped::reason, Skipped::awaited)
                .containsExactly(tuple(Reason.VOTER_DOWN, List.of("C")));
    }

    @Test
    void a_group_without_a_quorum_is_skipped() {
        var cluster = withDown(new OverviewResponse(List.of(A, B, C, D), List.of(ORDERS)), "B", "C");

        assertThat(Planner.remove(cluster, "C").moves()).isEmpty();
        assertThat(Planner.remove(cluster, "C").skipped())
                .extracting(Skipped::reason)
                .containsExactly(Reason.NO_QUORUM);
    }

    @Test
    void a_removal_waits_for_a_target_that_is_down_but_not_if_there_is_none() {
        assertThat(Planner.remove(new OverviewResponse(List.of(A, B, C, D_DOWN), List.of(ORDERS)), "C")
                        .skipped())
                .containsExactly(new Skipped(ORDERS, Reason.TARGET_DOWN, List.of("D")));
        assertThat(Planner.remove(new OverviewResponse(List.of(A, B, C), List.of(ORDERS)), "C"))
                .isEqualTo(new Plan(List.of(), List.of()));
    }

    @Test
    void a_move_to_a_node_that_is_down_is_not_waited_for() {
        var cluster =
                Clusters.during(new OverviewResponse(List.of(A, B, C, D_DOWN), List.of(ORDERS)), "orders", "C", "D");

        Plan plan = Planner.rebalance(cluster);

        assertThat(plan.moves()).isEmpty();
        assertThat(plan.skipped()).extracting(Skipped::reason).containsExactly(Reason.MOVE_STUCK);
    }

    @Test
    void a_move_between_two_voters_is_left_to_the_operator() {
        var cluster = Clusters.with(
                new OverviewResponse(List.of(A, B, C, D), List.of(ORDERS)),
                ORDERS,
                ORDERS.replicas(),
                Optional.of(new OverviewResponse.Move("C", "B")));

        Plan plan = Planner.rebalance(cluster);

        assertThat(plan.moves()).isEmpty();
        assertThat(plan.skipped()).extracting(Skipped::reason).containsExactly(Reason.MOVE_HELD);
    }

    @Test
    void a_move_to_a_replica_that_has_halted_is_not_waited_for() {
        List<Replica> replicas = new ArrayList<>(ORDERS.replicas());
        replicas.add(new Replica("D", false, Replica.HALTED));
        var cluster = Clusters.with(
                new OverviewResponse(List.of(A, B, C, D), List.of(ORDERS)),
                ORDERS,
                replicas,
                Optional.of(new OverviewResponse.Move("C", "D")));

        Plan plan = Planner.rebalance(cluster);

        assertThat(plan.moves()).isEmpty();
        assertThat(plan.skipped()).extracting(Skipped::reason).containsExactly(Reason.MOVE_STUCK);
    }

    @Test
    void a_drained_node_gets_a_new_group_only_if_its_zone_has_no_other_node() {
        OptionalLong unknown = OptionalLong.empty();
        Node drained = new Node("D", "D", "http://D", "three", true, true, false, true, List.of(), unknown, unknown);
        var withC = new OverviewResponse(List.of(A, B, C, drained), List.of(ORDERS));
        var withoutC = new OverviewResponse(List.of(A, B, node("E", "one"), drained), List.of());

        assertThat(Planner.nodesOfNewGroup(withC, "carts", "store", 3)).containsExactlyInAnyOrder("A", "B", "C");
        assertThat(Planner.nodesOfNewGroup(withoutC, "carts", "store", 3)).containsExactlyInAnyOrder("A", "B", "D");
    }

    @Test
    void no_node_gets_more_groups_than_the_catalog_allows() {
        List<Group> groups = IntStream.range(0, 2 * Planner.MAX_GROUPS_PER_NODE - 1)
                .mapToObj(i -> store("g" + i, i % 2 == 0 ? "A" : "B"))
                .toList();

        assertThat(Planner.remove(new OverviewResponse(List.of(A, B), groups), "A")
                        .moves())
                .hasSize(1);
    }

    @Test
    void a_cluster_that_grows_from_15_nodes_to_30_moves_half_of_its_replicas() {
        List<Node> nodes =
                IntStream.range(0, 30).mapToObj(i -> node("n" + i, "z" + i % 3)).toList();
        List<Group> groups = IntStream.range(0, 1_000)
                .mapToObj(i ->
                        store("g" + i, "n" + 3 * (i % 5), "n" + (3 * (i / 5 % 5) + 1), "n" + (3 * (i / 25 % 5) + 2)))
                .toList();

        List<Plan.Move> moves =
                Planner.rebalance(new OverviewResponse(nodes, groups)).moves();

        assertThat(moves.stream()
                        .collect(Collectors.groupingBy(Plan.Move::to, Collectors.counting()))
                        .values())
                .hasSize(15)
                .containsOnly(100L);
    }

    @Test
    void a_removal_waits_for_a_target_that_lacks_disk_space() {
        Node full = node("D", "three", true, List.of(), OptionalLong.of(0));

        Plan plan = Planner.remove(new OverviewResponse(List.of(A, B, C, full), List.of(ORDERS)), "C");

        assertThat(plan).isEqualTo(new Plan(List.of(), List.of(new Skipped(ORDERS, Reason.TARGET_FULL, List.of("D")))));
    }
}
