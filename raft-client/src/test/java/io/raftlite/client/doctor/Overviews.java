package io.raftlite.client.doctor;

import io.raftlite.client.Groups;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Group;
import io.raftlite.protocol.OverviewResponse.Node;
import io.raftlite.protocol.OverviewResponse.Replica;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Builds the overview of a cluster from short texts. The id of a node is one letter. */
final class Overviews {
    private Overviews() {}

    /**
     * @param nodes such as {@code "a1 b1 c d2!"}: the id, the zone if it has one, and a mark if it is down
     * @param groups such as {@code "x=abc"}, with its voters, and a learner in upper case, or {@code "x=abc,c>d"} during a move; {@code fixed} is a fixed group
     */
    static OverviewResponse of(String nodes, String... groups) {
        List<Node> all = Stream.of(nodes.split(" ")).map(Overviews::node).toList();
        OverviewResponse cluster = new OverviewResponse(all, List.of());
        return new OverviewResponse(
                all, Stream.of(groups).map(group -> group(group, cluster)).toList());
    }

    private static Node node(String text) {
        String id = text.substring(0, 1);
        return new Node(
                id,
                id,
                "http://" + id,
                text.substring(1).replace("!", ""),
                /* up= */ !text.endsWith("!"),
                /* drained= */ false,
                /* standby= */ false,
                /* host= */ true,
                List.of("store"),
                OptionalLong.empty(),
                OptionalLong.empty());
    }

    private static Group group(String text, OverviewResponse cluster) {
        String[] parts = text.split("[=,>]", -1);
        String name = parts[0];
        List<Replica> replicas = Stream.of(parts[1].split(""))
                .map(id -> cluster.node(id)
                        .map(node -> new Replica(id, true, node.up() ? Replica.FOLLOWER : Replica.DOWN))
                        .orElseGet(() -> new Replica(id.toLowerCase(Locale.ROOT), false, Replica.LEARNER)))
                .toList();
        boolean isCreated = !name.equals("fixed") && !name.equals(Groups.CATALOG);
        return new Group(
                name,
                isCreated ? "id of " + name : "",
                isCreated ? "store" : name.replace("fixed", ""),
                0,
                0,
                replicas,
                parts.length > 2 ? Optional.of(new OverviewResponse.Move(parts[2], parts[3])) : Optional.empty());
    }
}
