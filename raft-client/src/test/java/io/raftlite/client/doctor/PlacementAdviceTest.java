package io.raftlite.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Groups;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.OverviewResponse;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlacementAdviceTest {
    private static final String REMOVE =
            "remove it, after moving its groups to other nodes: raft-client members remove e";

    /** Returns the advice if all groups lack voters. */
    private static Optional<String> additions(OverviewResponse cluster, String... lost) {
        PlacementAdvice advice = new PlacementAdvice(cluster, List.of(lost));
        Map<String, List<String>> voters = new LinkedHashMap<>();
        for (OverviewResponse.Group group : cluster.groups()) {
            List<Groups.Node> members = group.voters().stream()
                    .map(id -> new Groups.Node(id, id, URI.create("http://" + id)))
                    .toList();
            voters.put(
                    group.name(),
                    advice.chooseVoters(new Groups.Group(group.name(), group.kind(), members, Optional.empty())));
        }
        return advice.additions(voters).map(Advice::forShell);
    }

    private static Optional<String> removal(String nodes, String... groups) {
        return new PlacementAdvice(Overviews.of(nodes, groups), List.of("e"))
                .removal("e")
                .map(Advice::forShell);
    }

    @Test
    void groups_get_three_voters_on_the_nodes_with_the_fewest_groups_but_not_on_a_lost_one() {
        assertThat(additions(Overviews.of("a b c d e", "one=a", "two=ab", "three=a"), "e"))
                .hasValue("add voters: raft-client --group three members add b --url http://b; "
                        + "raft-client members add c --url http://c --groups one,two; "
                        + "raft-client members add d --url http://d --groups one,three");
    }

    @Test
    void a_further_voter_is_in_another_zone_even_if_its_node_has_more_groups() {
        assertThat(additions(Overviews.of("a1 b2 c1 d3", "x=ab", "fixed=d")))
                .hasValue("add voters: raft-client --group x members add d --url http://d");
    }

    @Test
    void a_fixed_group_and_one_on_all_running_nodes_get_no_voter() {
        assertThat(additions(Overviews.of("a b c!", "fixed=a", "all=ab", "_catalog=ab")))
                .isEmpty();
    }

    @Test
    void a_lost_node_is_removed_if_each_of_its_groups_moves_or_keeps_three_voters() {
        assertThat(removal("a b c d e!", "x=abe", "alone=a", "all=abcde", "_catalog=abcde"))
                .hasValue(REMOVE);
    }

    @Test
    void a_lost_node_needs_a_successor_if_a_group_would_be_left_with_two_voters() {
        assertThat(removal("a b e!", "x=abe", "_catalog=abe")).isEmpty();
        assertThat(removal("a b e!", "_catalog=abe")).isEmpty();
        assertThat(removal("a b c d e!", "fixed=abe", "_catalog=abcde")).isEmpty();
    }

    @Test
    void a_removal_that_would_wait_for_another_node_is_not_advised() {
        assertThat(removal("a b c d! e!", "x=abce", "_catalog=abcde")).isEmpty();
    }

    @Test
    void a_move_to_the_lost_node_is_no_reason_for_a_new_node() {
        assertThat(removal("a b c d e!", "x=abc,c>e", "_catalog=abcde")).hasValue(REMOVE);
    }

    @Test
    void a_catalog_with_three_voters_first_gets_another_one_from_the_zone_of_the_lost_node() {
        assertThat(removal("a1 b2 c1 d3 e3!", "x=abe", "_catalog=abe"))
                .hasValue("give the catalog another voter: raft-client --group _catalog members promote d; then "
                        + REMOVE);
    }
}
