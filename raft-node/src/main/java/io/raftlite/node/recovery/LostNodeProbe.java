package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.recovery.Survey.Response;
import io.raftlite.node.recovery.SurvivorReport.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Gathers the evidence about the nodes that a plan gives up, right before it is applied. Hours may have passed since the plan was
 * made, and a majority that is back may have taken writes. The groups of a node share the responses. Thread-safe.
 */
final class LostNodeProbe {

    /** Each round may wait for a timeout, so one must serve the start of many groups. */
    private static final long FRESH_NANOS = Duration.ofSeconds(20).toNanos();

    /**
     * The copy that a plan is about to be applied to.
     *
     * @param groupId its id in the catalog; empty if the catalog has not made it
     * @param node the id of this node
     * @param listedIndex an index at which the catalog has listed the copy; 0 if none is known
     * @param lost the ids of the lost nodes of the plan
     */
    record Target(
            GroupOrder order, String clusterName, String groupId, String node, long listedIndex, Set<String> lost) {}

    private final PeerApiClient peers;
    private final Executor background;
    private final Map<Node, Response> responses = new HashMap<>();
    private long askedNanos = System.nanoTime();

    LostNodeProbe(PeerApiClient peers, Executor background) {
        this.peers = peers;
        this.background = background;
    }

    /**
     * Returns what the nodes have of a group; blocks.
     *
     * @param others the nodes that may have the group, and that the order leaves out; one may be listed with several addresses
     */
    synchronized SortedMap<NodeId, Evidence> gather(Target target, List<Node> others) {
        if (System.nanoTime() - askedNanos > FRESH_NANOS) {
            responses.clear();
            askedNanos = System.nanoTime();
        }
        ask(others);
        List<Node> all = Stream.concat(others.stream(), listedMembers(target, others))
                .distinct()
                .toList();
        ask(all);
        SortedMap<NodeId, Evidence> evidence = new TreeMap<>();
        for (Node node : all) {
            Optional.ofNullable(responses.get(node))
                    .ifPresent(response -> evidence.merge(
                            NodeId.of(node.id()),
                            evidence(response, target),
                            (one, other) -> one.hasLog() || other.equals(Evidence.UNREACHABLE) ? one : other));
        }
        return evidence;
    }

    private void ask(List<Node> nodes) {
        List<Node> unasked =
                nodes.stream().filter(node -> !responses.containsKey(node)).toList();
        Survey.ask(unasked, Survey.TIMEOUT, peers, background)
                .forEach(response -> responses.put(response.asked(), response));
    }

    /** Lost nodes that were back may have moved the group to nodes of which only the other catalogs know. */
    private Stream<Node> listedMembers(Target target, List<Node> asked) {
        Configuration forced = target.order.forced().orElseThrow();
        return asked.stream()
                .flatMap(node -> Optional.ofNullable(responses.get(node))
                        .flatMap(Response::report)
                        .flatMap(SurvivorReport::catalog)
                        .flatMap(catalog -> entry(target, catalog))
                        .stream())
                .flatMap(group -> group.members().addresses().entrySet().stream())
                .map(member -> new Node(member.getKey(), member.getKey(), member.getValue()))
                .filter(node -> !forced.isVoter(NodeId.of(node.id())));
    }

    private static Optional<GroupEntry> entry(Target target, Catalog.State catalog) {
        return catalog.group(target.order.group()).filter(group -> group.id().equals(target.groupId));
    }

    /** Makes the next round ask these nodes again. */
    synchronized void forget(List<NodeId> nodes) {
        responses.keySet().removeIf(node -> nodes.contains(NodeId.of(node.id())));
    }

    private static Evidence evidence(Response response, Target target) {
        boolean isLost = target.lost.contains(response.asked().id());
        SurvivorReport report = response.report().orElse(null);
        if (report == null) {
            // A node that is starting refuses to report. Another server may have the address by now.
            boolean isOfNode = response.refusal()
                    .filter(PeerApiClient.RefusedException::isOfNode)
                    .isPresent();
            return isLost && isOfNode ? Evidence.STARTING : Evidence.UNREACHABLE;
        }
        GroupOrder order = target.order;
        if (isLost && report.unavailable().stream().anyMatch(copy -> isOf(target, copy.group(), copy.groupId()))) {
            return Evidence.STARTING;
        }
        if (report.catalog().filter(catalog -> isDeleted(target, catalog)).isPresent()) {
            // A deleted group has no other copy, so the catalog is the log that contradicts the plan.
            return Evidence.ofLog(false, false, false);
        }
        return report.copies().stream()
                .filter(copy -> isOf(target, copy.group(), copy.groupId()) && !copy.isEmpty())
                .filter(copy -> copy.birth().clusterName().equals(target.clusterName))
                // The plan has judged the copies of the survivors. Only one that still serves the old cluster lacks the
                // plan.
                .filter(copy -> isLost
                        || (order.retired().contains(copy.cluster())
                                && !report.isolated().contains(copy.group())))
                .map(copy -> Evidence.ofLog(copy.cluster().equals(order.cluster()), false, false))
                .findFirst()
                .orElse(Evidence.EMPTY);
    }

    /** A stale catalog may have the leftover of an earlier group with the same name. */
    private static boolean isDeleted(Target target, Catalog.State catalog) {
        return !target.groupId.isEmpty()
                && entry(target, catalog).isEmpty()
                && catalog.leftoversOf(target.order.group())
                        .anyMatch(leftover -> leftover.index() > target.listedIndex
                                && leftover.node().equals(target.node));
    }

    /** A name comes back after a delete. A copy without an id may have lost the file with it, so it counts. */
    private static boolean isOf(Target target, String group, String groupId) {
        return group.equals(target.order.group())
                && (groupId.isEmpty() || target.groupId.isEmpty() || groupId.equals(target.groupId));
    }
}
