package io.raftlite.replica;

/**
 * Limits the {@code [COMMIT]} lines of several replicas that write to one log, in addition to the limit of each. Called on the
 * thread of a replica, so it must not block.
 */
public interface CommitLogLimit {
    /** Returns how many of {@code entries} may be logged now with a line each, and counts them. Others are logged as a range. */
    int takeLines(int entries);

    /** Reserves the line for a range that begins now, and returns the nanoseconds until it may be logged. */
    long reserveRange();
}
