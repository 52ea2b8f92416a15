package io.raftlite.client;

import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.Endpoints;
import io.raftlite.common.Durations;
import io.raftlite.protocol.ApiRoute;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node for a client's stream of changes. Each client has its own random order of the followers, so that the streams of many
 * clients spread, and return to a node after its restart. The leader comes after the followers, because it has all other requests. A node
 * that is not ready is skipped, and so is one that is much further away than another. Thread-safe.
 */
final class WatchNodes {
    /** A node that responds within this time is taken without trying the others. */
    private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration MAX_PROBE = Duration.ofMillis(1_500);

    private enum Rank {
        FOLLOWER,
        LEADER,
        LEARNER,
        OTHER_ADDRESS,
        FORWARDED
    }

    private record Choice(URI node, long nanos) {}

    private final LeaderCaller leader;
    private final Endpoints endpoints;
    private final Duration timeout;
    private final long seed = ThreadLocalRandom.current().nextLong();

    /** The nodes that have failed since a stream last began. They are tried again when all have failed. */
    private final Set<URI> failed = ConcurrentHashMap.newKeySet();

    /** The shortest round trip to each node. A longer one says that the node is busy, not that it is far. */
    private final Map<URI, Long> roundTripNanos = new ConcurrentHashMap<>();

    private volatile @Nullable Choice last;

    /** @param timeout how long a choice may take */
    WatchNodes(LeaderCaller leader, Endpoints endpoints, Duration timeout) {
        this.leader = leader;
        this.endpoints = endpoints;
        this.timeout = timeout;
    }

    void onBegun() {
        failed.clear();
    }

    void onFailed(URI node) {
        failed.add(node);
        last = null;
    }

    /**
     * Returns the node for a new stream; blocks.
     *
     * @param isResuming if true, no node is probed: all clients of a failed node come now, and each further request would slow down the others
     */
    URI choose(boolean isResuming) {
        Choice known = last;
        if (known != null && System.nanoTime() - known.nanos < FRESH_NANOS) {
            return known.node;
        }
        Deadline deadline = Deadline.in(timeout);
        boolean haveAllFailed = failed.containsAll(endpoints.all());
        if (haveAllFailed) {
            failed.forEach(endpoints::forget);
        }
        if (!isResuming || haveAllFailed) {
            learnMembers(deadline);
        }
        List<URI> untried =
                ranked().stream().filter(node -> !failed.contains(node)).toList();
        if (untried.isEmpty()) {
            failed.clear();
            untried = ranked();
        }
        URI node = isResuming || untried.size() == 1
                ? untried.get(0)
                : nearest(untried, deadline).orElse(untried.get(0));
        last = new Choice(node, System.nanoTime());
        return node;
    }

    /** Returns whether a node is near, and first in the order; blocks. A client that only watches learns of new members here. */
    boolean isFavourite(URI node) {
        learnMembers(Deadline.in(timeout));
        List<URI> ranked = ranked();
        return ranked.get(0).equals(node)
                && (ranked.size() == 1 || roundTripNanos.getOrDefault(node, Long.MAX_VALUE) <= NEAR_NANOS);
    }

    /** Returns a node that is ready, and better than this one; blocks. */
    Optional<URI> betterThan(URI node) {
        List<URI> candidates = ranked();
        if (roundTripNanos.getOrDefault(node, 0L) <= NEAR_NANOS && candidates.contains(node)) {
            // No later one could win, and each probe may cost a TLS handshake.
            candidates = candidates.subList(0, candidates.indexOf(node) + 1);
        }
        return nearest(candidates, Deadline.in(timeout)).filter(best -> !best.equals(node));
    }

    private void learnMembers(Deadline deadline) {
        // The client probably has a connection to the leader.
        for (URI node : Stream.concat(endpoints.leader().stream(), endpoints.all().stream())
                .distinct()
                .sorted(Comparator.comparing(Set.copyOf(failed)::contains))
                .toList()) {
            if (deadline.isOver() || !endpoints.mayBeOutdated(System.nanoTime())) {
                return;
            }
            leader.learn(node, probeTimeout(deadline))
                    .exceptionally(silent -> {
                        failed.add(node);
                        return null;
                    })
                    .join();
        }
    }

    private List<URI> ranked() {
        Map<URI, Rank> ranks = endpoints.all().stream().collect(Collectors.toMap(node -> node, this::rank));
        return ranks.entrySet().stream()
                .sorted(Map.Entry.<URI, Rank>comparingByValue()
                        .thenComparingLong(node ->
                                new SplittableRandom(seed + node.getKey().hashCode()).nextLong()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private Rank rank(URI node) {
        if (leader.caller().routes().isSilent(node)) {
            return Rank.FORWARDED;
        }
        return leader.members().stream()
                .filter(member -> member.url().equals(node))
                .findFirst()
                .map(member -> leader.leads(member) ? Rank.LEADER : member.isVoter() ? Rank.FOLLOWER : Rank.LEARNER)
                .orElse(Rank.OTHER_ADDRESS);
    }

    private Optional<URI> nearest(List<URI> nodes, Deadline deadline) {
        roundTripNanos.keySet().retainAll(endpoints.all());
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
                && rank(node) != Rank.FORWARDED
                && leader.caller()
                        .get(node, ApiRoute.READINESS.path(), probeTimeout(deadline))
                        .handle((response, failure) -> failure == null && response.isSuccess())
                        .join();
        // Only the first request finds out that an address is behind a firewall.
        return isReady && rank(node) != Rank.FORWARDED
                ? roundTripNanos.merge(node, System.nanoTime() - begunNanos, Math::min)
                : Long.MAX_VALUE;
    }

    private Duration probeTimeout(Deadline deadline) {
        return Durations.min(deadline.left(), Durations.min(MAX_PROBE, timeout.dividedBy(2)));
    }
}
