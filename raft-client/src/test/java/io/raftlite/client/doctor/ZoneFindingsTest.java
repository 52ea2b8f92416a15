package io.raftlite.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZoneFindingsTest {
    private static final String CATALOG = "raft-client --group _catalog members ";

    private static List<String> findings(String nodes, String... groups) {
        return ZoneFindings.of(Overviews.of(nodes, groups), Set.of(), "start a new node").stream()
                .map(one -> (one.isProblem() ? "" : "remark: ") + one.what() + " -> " + one.adviceForShell())
                .toList();
    }

    @Test
    void nodes_without_zones_and_groups_that_are_spread_have_no_finding() {
        assertThat(findings("a b c d", "x=abc", "_catalog=abcd")).isEmpty();
        assertThat(findings("a1 b2 c3 d1 e2", "x=abc", "_catalog=abcde")).isEmpty();
    }

    @Test
    void a_group_that_tolerates_no_failure_anyway_is_left_out() {
        assertThat(findings("a1 b2 c3 d1", "one=a", "two=ad")).isEmpty();
    }

    @Test
    void groups_with_a_majority_in_one_zone_are_one_problem_that_a_rebalance_solves() {
        assertThat(findings("a1 b2 c3 d1", "x=abd", "y=acd", "z=abc"))
                .containsExactly("in x, y: the zone 1 has 2 of 3 voters, so the quorum is lost if it fails"
                        + " -> spread the voters: raft-client groups rebalance --yes");
    }

    @Test
    void a_rebalance_must_wait_for_a_zone_that_is_down() {
        assertThat(findings("a1 b2 c3! d1", "x=abd")).singleElement().asString().contains("when all nodes run");
    }

    @Test
    void a_move_in_progress_counts_as_done() {
        assertThat(findings("a1 b2 c3 d1", "x=abd,d>c")).isEmpty();
    }

    @Test
    void half_of_the_voters_are_too_many_and_no_rebalance_spreads_four_over_three_zones() {
        assertThat(findings("a1 b2 c3 d1 e2", "x=abcd"))
                .singleElement()
                .asString()
                .contains("the zone 1 has 2 of 4 voters", "take a voter out of this zone", "start a new node");
    }

    @Test
    void no_rebalance_is_advised_if_the_only_node_of_a_zone_has_a_learner_of_the_group() {
        assertThat(findings("a1 b2 c3 d1", "x=abdC")).singleElement().asString().doesNotContain("spread the voters");
    }

    @Test
    void no_voter_is_taken_out_while_a_member_is_joining() {
        OverviewResponse cluster = Overviews.of("a1 b1 c2 d3 e2", "x=abcdE");

        assertThat(ZoneFindings.of(cluster, Set.of("x"), "start a new node"))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.isProblem()).isTrue();
                    assertThat(finding.adviceForShell()).isEqualTo("wait until the joining members vote");
                });
    }

    @Test
    void a_fixed_group_needs_its_program() {
        assertThat(findings("a1 b2 c3 d1", "fixed=abd"))
                .singleElement()
                .asString()
                .contains("let your program start the group")
                .doesNotContain("rebalance");
    }

    @Test
    void two_zones_are_one_remark() {
        assertThat(findings("a1 b1 c2 d2", "x=abc", "y=bcd", "_catalog=abcd"))
                .containsExactly(
                        "remark: the nodes are in only 2 zones, so the failure of one zone stops x, y, _catalog"
                                + " -> to tolerate that, use three zones; in each further zone, start a new node");
    }

    @Test
    void the_catalog_demotes_voters_of_its_largest_zone_and_first_those_that_are_down() {
        assertThat(findings("a1! b2 c3 d1 e1", "_catalog=abcde"))
                .singleElement()
                .asString()
                .startsWith("in _catalog: the zone 1 has 3 of 5 voters")
                .endsWith("groups: " + CATALOG + "demote a; " + CATALOG + "demote e");
    }

    @Test
    void the_catalog_promotes_a_node_of_a_zone_without_a_vote_before_it_demotes() {
        assertThat(findings("a1 b1 c2 d3 e3", "_catalog=abc"))
                .singleElement()
                .asString()
                .endsWith("groups: " + CATALOG + "promote d; " + CATALOG + "demote b");
    }

    @Test
    void the_catalog_keeps_its_voters_while_the_third_zone_is_down() {
        assertThat(findings("a1 b1 c2 d3!", "_catalog=abc"))
                .singleElement()
                .asString()
                .contains("start the nodes that are down")
                .doesNotContain("mote");
    }

    @Test
    void the_catalog_demotes_no_running_voter_while_another_may_be_lost() {
        assertThat(findings("a1 b2 c3! d1", "_catalog=abcd"))
                .singleElement()
                .asString()
                .doesNotContain("demote");
    }

    @Test
    void the_commands_name_each_group_and_its_voter() {
        assertThat(findings("a1 b2 c3 d1", "x=abcd", "y=abcd", "fixed=abd"))
                .asString()
                .contains(
                        "raft-client --group x members remove d; raft-client --group y members remove d;",
                        "raft-client --group fixed members replace d NEW-ID");
    }

    @ParameterizedTest
    @CsvSource({"store, 0", "ledger, 1000000"})
    void a_group_that_the_third_zone_cannot_take_keeps_its_three_voters_and_needs_a_node(String kind, long bytes) {
        OverviewResponse twoZones = Overviews.of("a1 b2 d1", "x=abd");
        List<Node> nodes = new ArrayList<>(twoZones.nodes());
        OptionalLong space = OptionalLong.of(bytes);
        nodes.add(new Node("c", "c", "http://c", "3", true, false, false, true, List.of(kind), space, space));

        String advice = ZoneFindings.of(new OverviewResponse(nodes, twoZones.groups()), Set.of(), "start a new node")
                .get(0)
                .adviceForShell();

        assertThat(advice)
                .contains("the kind and the disk space", "start a new node")
                .doesNotContain("remove");
    }
}
