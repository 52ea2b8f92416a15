package io.raftlite.sim;

import io.raftlite.RaftConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The time within which a quiescent group must replace a leader that it has just lost, if a majority of its voters is left with
 * working disks.
 *
 * <p>If the connections of the leader are closed, that is two election timeouts: the followers campaign after a short delay. A node
 * that is only silent may be overloaded. So its followers first need {@link #MAX_DETECTION_TIME}, and then run their usual timers.
 *
 * <p>A term may end without a leader, because the votes are split, or the disk of its candidate stalls. Then all run their timers
 * again (Raft paper §5.2 "Leader election"). Such a timer takes up to two election timeouts, and as much as a lower priority adds.
 */
final class FailoverBound {
    /** The limit for each term of a failover: two of the default election timeouts. */
    static final Duration MAX_TERM_TIME = Duration.ofSeconds(1);

    /** An election timeout of silence, a fifth of one until the link is checked, and some time for drift and messages. */
    private static final Duration MAX_DETECTION_TIME = Duration.ofMillis(700);

    /** The limit on terms per failover. About one term in a hundred has no leader, so this many in a row are not chance. */
    private static final int MAX_TERMS = 5;

    private final Simulation group;
    private final SimServer lost;
    private final boolean isSilent;
    private final long lostTerm;
    private final long sinceNanos;

    /**
     * Starts the time of a failover.
     *
     * @param isSilent whether no connection of the leader is closed
     */
    FailoverBound(Simulation group, SimServer lost, boolean isSilent) {
        this.group = group;
        this.lost = lost;
        this.isSilent = isSilent;
        this.lostTerm = lost.status().term();
        this.sinceNanos = group.now();
    }

    /** Waits until a majority of each group follows another leader, and fails if one is late. The groups share one event queue. */
    static void awaitAll(List<FailoverBound> failovers) {
        List<FailoverBound> pending = new ArrayList<>(failovers);
        while (!pending.isEmpty()) {
            FailoverBound next = pending.get(0);
            next.group.awaitUntil("a quiescent group has another leader", () -> {
                pending.removeIf(FailoverBound::endsInTime);
                return !pending.contains(next);
            });
        }
    }

    /** Returns whether the failover is over, and throws if it has taken too long. */
    private boolean endsInTime() {
        if (group.leader().filter(leader -> leader != lost).isEmpty()) {
            return false;
        }
        long millis = (group.now() - sinceNanos) / FaultContext.MILLI;
        long terms = group.leader().orElseThrow().status().term() - lostTerm;
        if (terms > MAX_TERMS || millis > limitMillis(terms)) {
            throw group.failures()
                    .withReport(new SimulationException("a quiescent group replaces its lost leader too late: after "
                            + millis + " ms, in " + terms + " terms"));
        }
        return true;
    }

    private long limitMillis(long terms) {
        long timerMillis = MAX_TERM_TIME.toMillis() + priorityDelayMillis();
        long firstMillis = isSilent ? MAX_DETECTION_TIME.toMillis() + timerMillis : MAX_TERM_TIME.toMillis();
        return firstMillis + (terms - 1) * timerMillis;
    }

    /** Returns how much longer the voter with the lowest priority waits: up to two election timeouts. */
    private long priorityDelayMillis() {
        int lowest = group.configuration().voters().stream()
                .mapToInt(voter -> group.server(voter).priority())
                .min()
                .orElseThrow();
        return MAX_TERM_TIME.toMillis() * (RaftConfig.MAX_PRIORITY - lowest) / RaftConfig.MAX_PRIORITY;
    }
}
