package io.raftlite.client;

import java.util.Objects;

/**
 * The options of a read.
 *
 * @param consistency the consistency of the read
 * @param minIndex the result must reflect at least this index, such as {@link Applied#index()} of your last write; 0
 *     for any. If another cluster is at the addresses now, the read fails with {@link RaftClientException.Refused} and
 *     the code {@code cluster-replaced}
 */
public record ReadOptions(Consistency consistency, long minIndex) {
    /** A read of the current state. */
    public static final ReadOptions LINEARIZABLE = new ReadOptions(Consistency.LINEARIZABLE, 0);

    public ReadOptions {
        Objects.requireNonNull(consistency, "consistency");
        if (minIndex < 0) {
            throw new IllegalArgumentException("the index " + minIndex + " is negative");
        }
    }

    /** Returns options for a read that reflects {@code write} and everything before it. */
    public static ReadOptions after(Applied write, Consistency consistency) {
        return new ReadOptions(consistency, write.index());
    }
}
