package io.raftlite.common;

/**
 * Decides how long a batch waits for those in flight. Distance and busy processors both make a round long, but they need opposite remedies:
 * batches that overlap, or larger ones. As in TCP Vegas, the shortest recent round stands for the distance, and the rest is queueing.
 *
 * <pre>
 *   usual round / shortest round   1    1.1   1.5   2   3
 *   batches in a round             32   20    4     2   1
 * </pre>
 *
 * <p>Used by one thread at a time.
 */
public final class Pacing {
    /** The next batch waits for the results of those in flight. */
    public static final long NEVER = Long.MAX_VALUE;

    public static final int MAX_IN_FLIGHT = 32;

    /** A shorter wait would save less time than its timer costs. */
    private static final long MIN_SPACING_NANOS = 1_000_000;

    /** The shortest round is that of the last one or two such periods, because a route or a leader may change. */
    private static final long PERIOD_NANOS = 10_000_000_000L;

    private long usualNanos;
    private long shortestNanos = NEVER;
    private long shortestBeforeNanos = NEVER;
    private long periodStartNanos;
    private long spacingNanos = NEVER;

    /** Lets no batches overlap until a round is known. */
    public Pacing() {}

    /** Records a batch that has succeeded. A refusal takes fewer round trips, so it must not count. */
    public void onRound(long sentNanos, long nowNanos) {
        long round = Math.max(1, nowNanos - sentNanos);
        if (usualNanos == 0 || nowNanos - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = nowNanos;
            shortestBeforeNanos = shortestNanos;
            shortestNanos = NEVER;
        }
        shortestNanos = Math.min(shortestNanos, round);
        // One pause of a garbage collector must not end the overlapping for many rounds.
        usualNanos = usualNanos == 0 ? round : usualNanos + (Math.min(round, 2 * usualNanos) - usualNanos) / 4;
        double queueing = (double) usualNanos / Math.min(shortestNanos, shortestBeforeNanos) - 1;
        long spacing = Math.max(MIN_SPACING_NANOS, (long) (usualNanos * Math.max(queueing / 2, 1.0 / MAX_IN_FLIGHT)));
        spacingNanos = spacing < usualNanos ? spacing : NEVER;
    }

    /** Returns the time from the sending of a batch until the next one may follow it; or {@link #NEVER}. */
    public long spacingNanos() {
        return spacingNanos;
    }

    /**
     * Like {@link #spacingNanos()}, for a sender whose other queues have batches in flight too. It is {@link #NEVER} once all together have twice
     * the batches of a round: the receiver is busy without any overlap. Half the window is always free, because jitter looks like queueing.
     */
    public long spacingNanos(int inFlight) {
        return inFlight < Math.max(MAX_IN_FLIGHT / 2, 2 * usualNanos / spacingNanos) ? spacingNanos : NEVER;
    }
}
