package io.raftlite.node.demo;

import io.raftlite.node.route.Addresses;
import io.raftlite.protocol.ApiRoute;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes of the demo are members, because a user may remove any of them. Only a leader is believed: a node that was down may not know that
 * it is removed. Thread-safe.
 */
final class DemoMembers {
    private static final int TIMEOUT_MILLIS = 1_000;

    /** The needed fields of the response of {@code /api/v1/cluster}. */
    private record Cluster(@Nullable Member leader, List<Member> members) {}

    private record Member(String url) {}

    /** @param urls the addresses of the members' ports */
    private record View(DemoNode leader, Set<String> urls) {}

    private final String path;
    private volatile Optional<View> view = Optional.empty();

    /** @param groupPath the path of the group that has all nodes; empty without groups */
    DemoMembers(String groupPath) {
        this.path = groupPath + ApiRoute.CLUSTER.path();
    }

    /** Returns whether the last leader has listed a node; true for all until there is one. */
    boolean contains(DemoNode node) {
        return view.map(known -> known.urls.contains(node.url())).orElse(true);
    }

    /** Returns the node that has led last. */
    Optional<DemoNode> leader() {
        return view.map(View::leader);
    }

    /** Asks the running nodes until one says that it leads. Blocks. */
    void refresh(List<DemoNode> nodes) {
        Optional<DemoNode> last = leader();
        nodes.stream()
                .filter(DemoNode::responds)
                .sorted(Comparator.comparing(node -> !last.equals(Optional.of(node))))
                .flatMap(node -> askLeader(node).stream())
                .findFirst()
                .ifPresent(found -> view = Optional.of(found));
    }

    private Optional<View> askLeader(DemoNode node) {
        try {
            Cluster cluster = DemoState.JSON.fromJson(
                    DemoClient.request("GET", node.url() + path, Optional.empty(), TIMEOUT_MILLIS), Cluster.class);
            Set<String> urls = cluster.members.stream()
                    .map(member -> Addresses.port(member.url))
                    .collect(Collectors.toUnmodifiableSet());
            return cluster.leader != null && Addresses.port(cluster.leader.url).equals(node.url())
                    ? Optional.of(new View(node, urls))
                    : Optional.empty();
        } catch (Exception notYet) {
            return Optional.empty();
        }
    }
}
