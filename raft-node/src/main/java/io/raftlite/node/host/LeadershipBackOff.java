package io.raftlite.node.host;

import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a node that loses its leaderships again and again from taking them back at once: each of its pauses would stop those groups.
 * It is only about the balance of leaders, so it delays no election. A restart forgets it. Thread-safe.
 */
public final class LeadershipBackOff {
    /** The groups of a node notice one pause within this time. */
    private static final long SETTLE_NANOS = Duration.ofSeconds(2).toNanos();

    private static final Duration FIRST_WAIT = Duration.ofSeconds(30);

    /** The longest wait is about an hour. */
    private static final int MAX_DOUBLINGS = 7;

    /** Earlier pauses are forgotten after this many times the next wait. */
    private static final int FORGET_FACTOR = 10;

    /** The leaderships that were lost since the last {@link #settle}. */
    private int lost;

    private long lostNanos;
    private int pauses;
    private long untilNanos;

    synchronized void deposed(long now) {
        lost++;
        lostNanos = now;
    }

    /**
     * Counts the latest losses as one pause, unless the node has kept most of its leaderships.
     *
     * @param led the number of groups that it still leads
     * @return the wait that begins now, if any
     */
    public synchronized Optional<Duration> settle(long led, long now) {
        if (lost == 0 || now - lostNanos < SETTLE_NANOS) {
            return Optional.empty();
        }
        boolean isPause = lost >= led;
        lost = 0;
        if (!isPause) {
            return Optional.empty();
        }
        boolean isFirst =
                pauses == 0 || now - untilNanos > FORGET_FACTOR * nextWait().toNanos();
        Duration wait = isFirst ? Duration.ZERO : nextWait();
        pauses = isFirst ? 1 : Math.min(pauses + 1, MAX_DOUBLINGS + 1);
        untilNanos = now + wait.toNanos();
        return isFirst ? Optional.empty() : Optional.of(wait);
    }

    private Duration nextWait() {
        return FIRST_WAIT.multipliedBy(1L << (pauses - 1));
    }

    /** Returns whether the node may take leaderships over. */
    public synchronized boolean isOver(long now) {
        return lost == 0 && (pauses == 0 || now - untilNanos >= 0);
    }
}
