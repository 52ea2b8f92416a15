package io.raftlite.replica;

import java.time.Duration;
import java.util.List;

/** The batch of reads that was passed to the state machine, until its results are back. Used on the loop's thread. */
final class RunningQueries {
    private static final long[] NONE = {};
    private static final long NEVER = Long.MAX_VALUE;

    /** Only the ids, so that each result can be released before the last read is served. */
    private long[] ids = NONE;

    private long behindIndex;
    private long prolongedNanos = NEVER;
    private long allowedNanos;

    /** See {@link Replica#prolongQueries}. */
    void allow(Duration longer) {
        allowedNanos = longer.toNanos();
    }

    /** @param index the last entry that was passed to the state machine before these reads */
    void begin(List<Requests.Open> reads, long index) {
        ids = new long[reads.size()];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = reads.get(i).id();
        }
        behindIndex = index;
        prolongedNanos = NEVER;
    }

    void end() {
        ids = NONE;
    }

    boolean isEmpty() {
        return ids.length == 0;
    }

    /** Returns whether the state machine works on these reads, and not on an entry before them. */
    boolean haveBegun(long appliedIndex) {
        return !isEmpty() && appliedIndex >= behindIndex;
    }

    /** Gives the reads a new deadline, unless they have had their time. Their callers would only begin the same work elsewhere. */
    void prolong(Requests requests, long now, long deadlineNanos) {
        prolongedNanos = Math.min(prolongedNanos, now);
        if (now - prolongedNanos < allowedNanos) {
            for (long id : ids) {
                requests.prolong(id, deadlineNanos);
            }
        }
    }
}
