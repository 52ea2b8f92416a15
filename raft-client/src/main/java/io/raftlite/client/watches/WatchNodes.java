package io.raftlite.client.watches;

import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.calls.NodeOrder;
import io.raftlite.client.calls.NodeOrder.Purpose;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.MemberRoutes;
import io.raftlite.common.Durations;
import io.raftlite.protocol.ApiRoute;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node for a client's stream of changes from the {@link NodeOrder}. A node that is not ready is skipped, and so is one that is
 * much further away than another. Thread-safe; the methods block while they probe.
 */
final class WatchNodes {
    /** A node that responds within this time is taken without trying the others. */
    private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration MAX_PROBE = Duration.ofMillis(1_500);

    private record Choice(URI node, long nanos) {}

    private final LeaderCaller leader;
    private final NodeOrder order;
    private final MemberRoutes routes;
    private final Duration timeout;
    private volatile @Nullable Choice last;

    /** @param timeout how long a choice may take */
    WatchNodes(LeaderCaller leader, Duration timeout) {
        this.leader = leader;
        this.order = leader.order();
        this.routes = leader.connections().routes();
        this.timeout = timeout;
    }

    /**
     * Returns the node for a new stream.
     *
     * @param isResuming if true, no node is probed: all clients of a failed node come now, and each further request would slow down the others
     */
    URI choose(boolean isResuming) {
        Choice known = last;
        if (known != null && System.nanoTime() - known.nanos < FRESH_NANOS && works(known.node)) {
            return known.node;
        }
        Deadline deadline = Deadline.in(timeout);
        if (!isResuming || order.endpoints().all().stream().noneMatch(this::works)) {
            learnMembers(deadline);
        }
        List<URI> nodes = order.of(Purpose.WATCH);
        List<URI> working = nodes.stream().filter(this::works).toList();
        Optional<URI> nearest = isResuming || working.size() <= 1 ? Optional.empty() : nearest(working, deadline);
        // The probes may have changed the order.
        URI node = nearest.orElseGet(() -> order.of(Purpose.WATCH).get(0));
        last = new Choice(node, System.nanoTime());
        return node;
    }

    private boolean works(URI node) {
        return order.works(Purpose.WATCH, node);
    }

    /** Returns the leader, as a node lists it now; else any node for a new stream. */
    URI chooseLeader() {
        order.endpoints().markOutdated();
        learnMembers(Deadline.in(timeout));
        return order.listedLeader().filter(order.endpoints()::canReach).orElseGet(() -> choose(/* isResuming= */ true));
    }

    /** Returns whether a node is near, and first in the order. A client that only watches learns of new members here. */
    boolean isFavourite(URI node) {
        learnMembers(Deadline.in(timeout));
        List<URI> nodes = order.of(Purpose.WATCH);
        return nodes.get(0).equals(node)
                && (nodes.size() == 1 || routes.health(node).roundTripNanos() <= NEAR_NANOS);
    }

    /** Returns a node that is ready, and better than this one. */
    Optional<URI> betterThan(URI node) {
        List<URI> candidates = order.of(Purpose.WATCH);
        long nanos = routes.health(node).roundTripNanos();
        if ((nanos <= NEAR_NANOS || nanos == Long.MAX_VALUE) && candidates.contains(node)) {
            // No later one could win, and each probe may cost a TLS handshake.
            candidates = candidates.subList(0, candidates.indexOf(node) + 1);
        }
        return nearest(candidates, Deadline.in(timeout)).filter(best -> !best.equals(node));
    }

    private void learnMembers(Deadline deadline) {
        // The client probably has a connection to the leader.
        for (URI node : Stream.concat(order.leader().filter(this::works).stream(), order.of(Purpose.LEADER).stream())
                .distinct()
                .toList()) {
            if (deadline.isOver() || !order.endpoints().mayBeOutdated(System.nanoTime())) {
                return;
            }
            leader.group()
                    .learn(node, probeTimeout(deadline))
                    .exceptionally(noResponse -> {
                        order.avoid(Purpose.WATCH, node);
                        return null;
                    })
                    .join();
        }
    }

    private Optional<URI> nearest(List<URI> nodes, Deadline deadline) {
        URI best = null;
        long bestNanos = Long.MAX_VALUE;
        for (URI node : nodes) {
            long nanos = probe(node, deadline);
            if (nanos > NEAR_NANOS && nanos != Long.MAX_VALUE) {
                // The first probe has opened the connection.
                nanos = Math.min(nanos, probe(node, deadline));
            }
            if (nanos < (bestNanos - NEAR_NANOS) / 2) {
                best = node;
                bestNanos = nanos;
            }
            if (bestNanos <= NEAR_NANOS) {
                break;
            }
        }
        return Optional.ofNullable(best);
    }

    /** Returns the round trip to a node that is ready, and else {@link Long#MAX_VALUE}. */
    private long probe(URI node, Deadline deadline) {
        long begunNanos = System.nanoTime();
        boolean isReady = !deadline.isOver()
                && !routes.isSilent(node)
                && leader.caller()
                        .get(node, ApiRoute.READINESS.path(), probeTimeout(deadline))
                        .handle((response, failure) -> failure == null && response.isSuccess())
                        .join();
        // Only the first request finds out that an address is behind a firewall.
        if (!isReady || routes.isSilent(node)) {
            return Long.MAX_VALUE;
        }
        routes.health(node).onRoundTrip(System.nanoTime() - begunNanos);
        return routes.health(node).roundTripNanos();
    }

    private Duration probeTimeout(Deadline deadline) {
        return Durations.min(deadline.left(), Durations.min(MAX_PROBE, timeout.dividedBy(2)));
    }
}
