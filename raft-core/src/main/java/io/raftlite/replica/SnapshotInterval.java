package io.raftlite.replica;

import io.raftlite.RaftConfig;
import java.util.SplittableRandom;

/**
 * Decides when a log has grown enough for a snapshot.
 *
 * <p>That is after a fixed number of bytes of entries, but at least two thirds of the size of the last snapshot. So writing
 * snapshots costs about one and a half times as much as writing the log. The last third is for the entries that come while the next
 * snapshot is written, so that the log takes about as much space as one snapshot, or twice the fixed number.
 *
 * <p>All members apply the same entries, and a quorum is slow if they take a large snapshot at the same time. So each one then picks a
 * random point in the last quarter of the interval that fits into that space. It is never before the fixed number.
 */
final class SnapshotInterval {
    /** A smaller snapshot takes too little time to stagger it. */
    private static final long LARGE_BYTES = 8 << 20;

    private static final double LEAST_SHARE = 0.75;

    /** These two limits keep the replay of a long log short. A log of the default size has more small entries. */
    private static final long MAX_ENTRIES = 250_000;

    private static final long MAX_APPLY_NANOS = 3_000_000_000L;

    private final long fixedBytes;
    private final SplittableRandom random;
    private double share;
    private long longLogBytes;
    private long lastSizeBytes;
    private long bytes;
    private long entries;
    private long applyNanos;

    SnapshotInterval(RaftConfig config) {
        this.fixedBytes = config.snapshotBytes();
        this.random = new SplittableRandom(config.seed() + config.self().value().hashCode());
        this.share = random.nextDouble(LEAST_SHARE, 1);
    }

    /** Begins the next interval. */
    void restart() {
        bytes = 0;
        entries = 0;
        applyNanos = 0;
        share = random.nextDouble(LEAST_SHARE, 1);
    }

    /** Records entries that the state machine gets. */
    void applying(int count, long sizeBytes) {
        entries += count;
        bytes += sizeBytes;
    }

    /** Records how long the state machine took for some of them. */
    void applied(long nanos) {
        applyNanos += nanos;
    }

    /** Records the size of a snapshot that was saved or restored. */
    void snapshotHas(long sizeBytes) {
        lastSizeBytes = sizeBytes;
    }

    /** See {@link Replica#allowLongLog}. */
    void allowLongLog(long maxBytes) {
        longLogBytes = maxBytes;
    }

    boolean allowsLongLog() {
        return longLogBytes > 0;
    }

    boolean isOver() {
        if (bytes < fixedBytes) {
            return false;
        }
        if (bytes < share * longLogBytes && entries < share * MAX_ENTRIES && applyNanos < share * MAX_APPLY_NANOS) {
            return false;
        }
        long usualBytes = lastSizeBytes * 2 / 3;
        return bytes
                >= (lastSizeBytes < LARGE_BYTES
                        ? usualBytes
                        : share * Math.max(fixedBytes / LEAST_SHARE, (double) usualBytes));
    }
}
