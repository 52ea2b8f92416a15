package io.raftlite.node.storage;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Lets the log of a group with large snapshots grow while the disk has ample space, so that fewer snapshots are written.
 * One thread at a time may use it.
 */
public final class LogGrowth {
    /** Snapshots then add a sixth to the bytes that are written. */
    private static final int LOG_PER_SNAPSHOT = 6;

    /** A restart reads the whole log. */
    private static final long MAX_LOG_BYTES = 1 << 30;

    private final LongSupplier snapshotBytes;
    private final BooleanSupplier isDiskAmple;
    private final long usualBytes;
    private final LongConsumer allow;
    private final Runnable takeSnapshot;
    private volatile long allowedBytes;

    /** @param snapshotBytes returns the size of the last snapshot */
    LogGrowth(
            LongSupplier snapshotBytes,
            BooleanSupplier isDiskAmple,
            long usualBytes,
            LongConsumer allow,
            Runnable takeSnapshot) {
        this.snapshotBytes = snapshotBytes;
        this.isDiskAmple = isDiskAmple;
        this.usualBytes = usualBytes;
        this.allow = allow;
        this.takeSnapshot = takeSnapshot;
    }

    /**
     * Creates the check for the log in a directory.
     *
     * @param usualBytes the size that the log reaches anyway
     * @param allow gets the size to which the log may grow, or 0
     */
    public static LogGrowth of(
            DataDirectory data, DiskBudget disk, long usualBytes, LongConsumer allow, Runnable takeSnapshot) {
        SnapshotFiles files = data.log().snapshots();
        return new LogGrowth(
                files::savedBytes, disk::isAmple, usualBytes, allow.andThen(files::expectLongLog), takeSnapshot);
    }

    public boolean isDue() {
        return allowedBytes > 0 || wantedBytes() > 0;
    }

    private long wantedBytes() {
        long bytes = Math.min(MAX_LOG_BYTES, LOG_PER_SNAPSHOT * snapshotBytes.getAsLong());
        return bytes > Math.max(usualBytes, snapshotBytes.getAsLong()) ? bytes : 0;
    }

    public void check() {
        long bytes = isDiskAmple.getAsBoolean() ? wantedBytes() : 0;
        if (bytes == allowedBytes) {
            return;
        }
        allowedBytes = bytes;
        allow.accept(bytes);
        if (bytes == 0) {
            // Only a snapshot frees the long log, and the files that wait to be reused.
            takeSnapshot.run();
        }
    }
}
