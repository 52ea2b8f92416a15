package io.raftlite.client.admin;

import io.raftlite.client.Groups;
import io.raftlite.client.MovePlan;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.Advice;
import io.raftlite.placement.Overview;
import io.raftlite.placement.Plan;
import io.raftlite.placement.Planner;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.OverviewResponse;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Asks the {@link Planner} about one overview of the cluster, for {@code ClusterAdmin}. */
public record PlacementRequests(OverviewResponse overview) {
    /** Asks twice if a node seems down, because it may only be busy. */
    public static PlacementRequests of(AdminRequests cluster) {
        OverviewResponse first = new GroupRequests(cluster).overview();
        return first.isAllUp() ? new PlacementRequests(first) : retry(cluster);
    }

    private static PlacementRequests retry(AdminRequests cluster) {
        return new PlacementRequests(new GroupRequests(cluster).overview(Overview.RETRY_TIMEOUT));
    }

    /** Asks twice only if the group needs it, so that a machine that is switched off does not delay each create further. */
    public static List<String> chooseNodes(AdminRequests cluster, String name, String kind, int replicas) {
        OverviewResponse first = new GroupRequests(cluster).overview();
        PlacementRequests requests = Planner.lacksNodesThatAreDown(first, name, kind, replicas)
                ? retry(cluster)
                : new PlacementRequests(first);
        return requests.choose(name, kind, replicas);
    }

    private List<String> choose(String name, String kind, int replicas) {
        requireCatalog();
        try {
            return Planner.nodesOfNewGroup(overview, name, kind, replicas);
        } catch (IllegalArgumentException impossible) {
            throw new Refused(
                    String.valueOf(impossible.getMessage()),
                    ErrorCodes.INVALID_CHANGE,
                    Advice.of("see which nodes are up: ", Advice.EXAMINE));
        }
    }

    public MovePlan rebalance() {
        requireCatalog();
        return describe(Planner.rebalance(overview));
    }

    public MovePlan remove(String node) {
        return describe(Planner.remove(
                overview, overview.node(node).map(OverviewResponse.Node::id).orElse(node)));
    }

    private void requireCatalog() {
        if (overview.groups().stream().noneMatch(group -> group.kind().equals(Groups.CATALOG))) {
            throw GroupChanges.unsupported();
        }
    }

    private MovePlan describe(Plan plan) {
        Map<String, Set<String>> votersByGroup = new HashMap<>();
        List<MovePlan.Move> moves = new ArrayList<>();
        for (Plan.Move move : plan.moves()) {
            OverviewResponse.Group group = move.group();
            Set<String> voters = votersByGroup.computeIfAbsent(group.name(), first -> new TreeSet<>(group.voters()));
            voters.remove(move.from());
            voters.add(move.to());
            moves.add(new MovePlan.Move(
                    group.name(),
                    group.id(),
                    node(move.from()),
                    node(move.to()),
                    group.bytes(),
                    move.isInProgress(),
                    List.copyOf(voters)));
        }
        return new MovePlan(moves, plan.skipped().stream().map(this::describe).toList());
    }

    /** A node that has left the cluster may still be named in a move. */
    private Groups.Node node(String id) {
        return overview.node(id)
                .map(node -> new Groups.Node(id, node.name(), URI.create(node.url())))
                .orElseGet(() -> new Groups.Node(id, id, URI.create("")));
    }

    private MovePlan.Skipped describe(Plan.Skipped skipped) {
        String nodes = skipped.awaited().stream().map(id -> node(id).name()).collect(Collectors.joining(", "));
        String reason = switch (skipped.reason()) {
            case NO_QUORUM -> "it has no quorum without " + nodes;
            case VOTER_DOWN -> "it is down or halted at " + nodes;
            case MOVE_STUCK -> "it is moving to " + nodes + ", which is down, has halted, or has left the cluster";
            case MOVE_HELD -> "its move from " + nodes + " would cost a voter; doctor says how to end it";
            case TARGET_DOWN -> "the nodes that could take it are down: " + nodes;
            case TARGET_FULL -> "the nodes that could take it lack disk space, or have too many groups: " + nodes;
        };
        String code = skipped.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new MovePlan.Skipped(skipped.group().name(), code, reason);
    }
}
