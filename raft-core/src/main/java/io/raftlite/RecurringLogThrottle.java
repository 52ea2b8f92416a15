package io.raftlite;

/**
 * Decides when a recurring event is logged: at once in a new term or after a minute without it, then after five
 * seconds, and then at intervals that double up to five minutes.
 */
final class RecurringLogThrottle {
    static final long PAUSE_NANOS = 5_000_000_000L;
    static final long LONGEST_PAUSE_NANOS = 60 * PAUSE_NANOS;
    private static final long RESET_NANOS = 12 * PAUSE_NANOS;

    private long term = -1;
    private long lastNanos;
    private long loggedNanos;
    private long pauseNanos;
    private long suppressed;

    /** Counts an event; returns the number of events since the last line if it is time for another line, else 0. */
    long count(long currentTerm, long now) {
        boolean isNew = currentTerm != term || now - lastNanos >= RESET_NANOS;
        lastNanos = now;
        suppressed++;
        if (!isNew && now - loggedNanos < pauseNanos) {
            return 0;
        }
        long events = isNew ? 1 : suppressed;
        pauseNanos = isNew ? PAUSE_NANOS : Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        term = currentTerm;
        loggedNanos = now;
        suppressed = 0;
        return events;
    }
}
