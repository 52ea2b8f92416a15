package io.raftlite.http.link;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Decides when to retry an unreachable peer: soon at first, then less often, by default up to about once a second. Jitter keeps
 * nodes that lost the same peer from retrying at the same time.
 */
public final class BackOff {
    private static final long FIRST_NANOS = 20_000_000;
    private static final long MAX_NANOS = 1_000_000_000;

    private final long firstNanos;
    private final long maxNanos;
    private boolean active;
    private long begunNanos;
    private long delayNanos;
    private long retryNanos;

    public BackOff() {
        this(FIRST_NANOS, MAX_NANOS);
    }

    BackOff(long firstNanos, long maxNanos) {
        this.firstNanos = firstNanos;
        this.maxNanos = maxNanos;
    }

    /** Returns how long to wait before the next attempt; 0 if it may start now. */
    public synchronized long remainingNanos(long now) {
        return active ? Math.max(0, retryNanos - now) : 0;
    }

    /** Records that an attempt started at {@code startedNanos} has failed. */
    public synchronized void failed(long startedNanos, long now) {
        if (active && startedNanos - begunNanos < 0) {
            // Attempts that ran at the same time count as one failure.
            return;
        }
        delayNanos = active ? Math.min(maxNanos, 2 * delayNanos) : firstNanos;
        active = true;
        begunNanos = now;
        retryNanos = now + delayNanos / 2 + ThreadLocalRandom.current().nextLong(delayNanos / 2 + 1);
    }

    /** Records that the peer is reachable, and returns whether it was not before. */
    public synchronized boolean end() {
        boolean was = active;
        active = false;
        return was;
    }
}
