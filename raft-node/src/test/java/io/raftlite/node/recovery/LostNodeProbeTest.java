package io.raftlite.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.recovery.SurvivorReport.Node;
import io.raftlite.node.storage.Birth;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** E is about to continue a group alone, because A is lost. It asks C. Its configuration has index 5, and its log ends at 10. */
class LostNodeProbeTest {
    private static final String GROUP = "orders";
    private static final String ID = "id";
    private static final Node C = node("C");

    private final Map<Node, SurvivorReport> reports = new HashMap<>();
    private long commitIndex = 10;
    private Copy own = copy("old", 0, false);

    @ParameterizedTest
    @CsvSource({"F, 6, STARTING", "F, 5, UNREACHABLE", "A, 6, UNREACHABLE"})
    void only_a_later_voter_that_is_not_lost_must_respond(String voter, long index, Evidence.Kind expected) {
        lists(C, voter, index);

        assertThat(evidenceOf(voter, C).kind()).isEqualTo(expected);
    }

    @Test
    void a_copy_that_has_applied_an_earlier_plan_waits_for_a_later_voter_of_the_old_cluster() {
        own = copy("earlier", 1, true);
        lists(C, "F", 11);

        assertThat(evidenceOf("F", C)).isEqualTo(Evidence.STARTING);
    }

    @ParameterizedTest
    @CsvSource({
        "false, 3, UNREACHABLE",
        "false, 4, STARTING",
        "false, 5, STARTING",
        "true, 3, UNREACHABLE",
        "true, 4, STARTING"
    })
    void uncommitted_entries_hide_no_later_voter(boolean isPending, long index, Evidence.Kind expected) {
        commitIndex = 3;
        own = isPending ? copy("earlier", 1, true) : copy("old", 0, false);
        lists(C, "F", index);

        assertThat(evidenceOf("F", C).kind()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, STARTING", "4, 0, UNREACHABLE", "0, 1, UNREACHABLE"})
    void a_voter_of_the_own_uncommitted_configuration_must_respond_unless_its_listing_is_older(
            long baseIndex, long recoveries, Evidence.Kind expected) {
        Configuration withF =
                new Configuration(List.of(Member.of(NodeId.of("F"), "F", Member.Kind.VOTER)), List.of(), recoveries);
        Copy.Log log = new Copy.Log(own.last(), withF, 5, baseIndex, 1, 0, 1);
        own = new Copy(GROUP, ID, own.birth(), "", 1, log, 0, false);
        lists(C, "F", 4);

        assertThat(evidenceOf("F", C).kind()).isEqualTo(expected);
    }

    @Test
    void a_later_voter_may_respond_at_another_address() {
        Node moved = new Node("F", "F", "http://elsewhere");
        lists(C, "F", 6);
        lists(moved, "F", 6);

        assertThat(evidenceOf("F", C, moved)).isEqualTo(Evidence.EMPTY);
    }

    @Test
    void the_catalogs_are_followed_through_several_moves() {
        lists(C, "F", 6);
        lists(node("F"), "G", 7);

        assertThat(evidenceOf("G", C)).isEqualTo(Evidence.STARTING);
    }

    @ParameterizedTest
    @CsvSource({"planned, false", "other, true"})
    void an_isolated_copy_counts_if_its_node_has_stored_another_plan(String cluster, boolean counts) {
        hasIsolated(copy("old", 0, false), List.of(order(cluster)));

        assertThat(evidenceOf("C", C).hasLog()).isEqualTo(counts);
    }

    @ParameterizedTest
    @CsvSource({"planned, false", "earlier, false", "other, true"})
    void a_recovered_copy_counts_if_the_plan_does_not_know_its_cluster(String cluster, boolean counts) {
        hasIsolated(copy(cluster, 1, false), List.of());

        assertThat(evidenceOf("C", C).hasLog()).isEqualTo(counts);
    }

    @Test
    void a_held_survivor_confirms_no_plan_and_invites_no_empty_founder() {
        Copy pending = copy("planned", 1, true);
        hasIsolated(new Copy(GROUP, "", pending.birth(), "", 1, pending.log(), 0, true), List.of(order("planned")));

        assertThat(reports.get(C).isHeld()).isTrue();
        assertThat(reports.get(C).recoveredClusters()).isEmpty();
    }

    private Evidence evidenceOf(String id, Node... asked) {
        LostNodeProbe probe = new LostNodeProbe(nodes -> nodes.stream()
                .map(node -> new Survey.Response(node, Optional.ofNullable(reports.get(node)), Optional.empty()))
                .toList());
        return probe.gather(new LostNodeProbe.Target(order("planned"), own, 1, Set.of("A")), List.of(asked))
                .get(NodeId.of(id));
    }

    private void lists(Node witness, String voter, long index) {
        TreeMap<String, String> addresses =
                new TreeMap<>(Map.of(voter, node(voter).port()));
        GroupEntry.Membership members =
                new GroupEntry.Membership("old", 0, index, addresses, addresses.navigableKeySet(), new TreeSet<>());
        GroupEntry entry = new GroupEntry(GROUP, ID, "store", addresses, 1, members, Optional.empty());
        Catalog.State catalog =
                new Catalog.State(new TreeMap<>(), new TreeMap<>(Map.of(GROUP, entry)), List.of(), 2, 0);
        reports.put(
                witness,
                new SurvivorReport(
                        witness, true, List.of(), List.of(), Optional.of(catalog), List.of(), List.of(), Set.of()));
    }

    private void hasIsolated(Copy copy, List<GroupOrder> staged) {
        reports.put(
                C,
                new SurvivorReport(
                        C, true, List.of(copy), List.of(), Optional.empty(), List.of(), staged, Set.of(GROUP)));
    }

    private static GroupOrder order(String cluster) {
        return new GroupOrder(
                GROUP,
                cluster,
                new TreeSet<>(Set.of("old", "earlier")),
                Optional.of(onlyE(2)),
                List.of(),
                0,
                List.of(),
                true);
    }

    private Copy copy(String cluster, long recoveries, boolean isPending) {
        Birth birth = new Birth("raft/orders", cluster, NodeId.of("E"), Configuration.EMPTY);
        Copy.Log log = new Copy.Log(new EntryId(10, 1), onlyE(recoveries), isPending ? 0 : 5, 0, 1, commitIndex, 1);
        return new Copy(GROUP, ID, birth, "", 1, log, 0, isPending);
    }

    private static Configuration onlyE(long recoveries) {
        return new Configuration(List.of(Member.of(NodeId.of("E"), "E", Member.Kind.VOTER)), List.of(), recoveries);
    }

    private static Node node(String id) {
        return new Node(id, id, "http://" + id);
    }
}
