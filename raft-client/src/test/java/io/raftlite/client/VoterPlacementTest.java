package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Groups.Group;
import io.raftlite.client.Groups.Node;
import io.raftlite.client.text.Advice;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VoterPlacementTest {

    private static Group group(String name, String kind, String... members) {
        List<Node> nodes = Stream.of(members)
                .map(id -> new Node(id, id, URI.create("http://" + id)))
                .toList();
        return new Group(name, kind, nodes, Optional.empty());
    }

    @Test
    void groups_get_three_voters_on_the_running_nodes_with_the_fewest_groups() {
        List<Group> all = List.of(
                group("one", "store", "a"),
                group("two", "store", "a", "b"),
                group("three", "store", "a"),
                group("_catalog", "_catalog", "a", "b", "c", "d", "e"));

        Advice advice = new VoterPlacement(all, Set.of(URI.create("http://e"))).place(all.subList(0, 3));

        assertThat(advice.forShell())
                .isEqualTo("add voters: raft-client --group three members add b --url http://b; "
                        + "raft-client members add c --url http://c --groups one,two; "
                        + "raft-client members add d --url http://d --groups one,three");
    }

    @Test
    void a_fixed_group_and_one_on_all_nodes_are_not_placed() {
        List<Group> all = List.of(
                group("fixed", "", "a"), group("all", "store", "a", "b"), group("_catalog", "_catalog", "a", "b"));

        assertThat(all).noneMatch(new VoterPlacement(all, Set.of())::canPlace);
    }
}
