package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.recovery.Survey.Response;
import io.raftlite.node.recovery.SurvivorReport.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/**
 * Asks the nodes that a plan gives up once more, right before it is applied. Hours may have passed since the plan was made, and a
 * majority that is back may have taken writes. The groups of a node share the responses. Thread-safe.
 */
public final class LostNodeProbe {
    /** Each round may wait for a timeout, so one must serve the start of many groups. */
    private static final long FRESH_NANOS = Duration.ofSeconds(20).toNanos();

    private final PeerApiClient peers;
    private final Executor background;
    private final Map<Node, Response> responses = new HashMap<>();
    private long askedNanos = System.nanoTime();

    public LostNodeProbe(PeerApiClient peers, Executor background) {
        this.peers = peers;
        this.background = background;
    }

    /**
     * Returns the ids of the nodes that may still serve a cluster which an order retires; blocks.
     *
     * @param own the latest configuration of the copy at this node
     * @param others the nodes that may have the group, and that the order leaves out
     * @param lost the ids of the lost nodes of the plan
     */
    public synchronized SortedSet<String> returned(
            GroupOrder order, Configuration own, List<Node> others, Set<String> lost) {
        if (System.nanoTime() - askedNanos > FRESH_NANOS) {
            responses.clear();
            askedNanos = System.nanoTime();
        }
        List<Node> unasked =
                others.stream().filter(node -> !responses.containsKey(node)).toList();
        Survey.ask(unasked, Survey.TIMEOUT, peers, background)
                .forEach(response -> responses.put(response.asked(), response));
        SortedSet<String> returned = new TreeSet<>();
        responses.forEach((node, response) -> {
            if (others.contains(node) && mayServe(response, order, own, lost.contains(node.id()))) {
                returned.add(node.id());
            }
        });
        return returned;
    }

    private static boolean mayServe(Response response, GroupOrder order, Configuration own, boolean isLost) {
        Optional<SurvivorReport> report = response.report();
        if (report.isEmpty()) {
            // A node that is starting refuses to report. Another server may have the address by now.
            return isLost
                    && response.refusal()
                            .filter(PeerApiClient.RefusedException::isOfNode)
                            .isPresent();
        }
        boolean isOpening = report.get().unavailable().stream()
                .anyMatch(copy -> copy.group().equals(order.group()));
        return (isLost && isOpening)
                || report.get().copies().stream()
                        .filter(copy -> copy.group().equals(order.group()) && !copy.isEmpty())
                        // A sole founder on a new disk has a second log, with the id of the old cluster.
                        .filter(copy -> copy.configuration().logId() == own.logId() || copy.isMemberOf(own))
                        .anyMatch(copy -> order.retired().contains(copy.cluster())
                                && !report.get().isolated().contains(copy.group()));
    }
}
