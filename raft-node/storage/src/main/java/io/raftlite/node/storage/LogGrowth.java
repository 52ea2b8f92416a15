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
    private volatile long allowedBytes;

    /** @param snapshotBytes returns the size of the last snapshot */
    LogGrowth(LongSupplier snapshotBytes, BooleanSupplier isDiskAmple, long usualBytes, LongConsumer allow) {
        this.snapshotBytes = snapshotBytes;
        this.isDiskAmple = isDiskAmple;
        this.usualBytes = usualBytes;
        this.allow = allow;
    }

    /**
     * Creates the check for a log, and runs it once. Otherwise the replay of a long log would make snapshots due.
     *
     * @param usualBytes the size that the log reaches anyway
     * @param allow gets the size to which the log may grow, or 0. A log that is too long then must make a snapshot due
     */
    public static LogGrowth of(WriteAheadLog log, BooleanSupplier isDiskAmple, long usualBytes, LongConsumer allow) {
        LongConsumer keepFiles = log::expectLongLog;
        LogGrowth growth =
                new LogGrowth(log.snapshots()::latestBytes, isDiskAmple, usualBytes, keepFiles.andThen(allow));
        if (growth.isDue()) {
            growth.check();
        }
        return growth;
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
        if (bytes != allowedBytes) {
            allowedBytes = bytes;
            allow.accept(bytes);
        }
    }
}
