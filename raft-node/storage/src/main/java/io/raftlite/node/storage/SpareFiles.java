package io.raftlite.node.storage;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the files for the next segments of a log: new ones, which are reserved early, and those of old segments.
 * Single-threaded.
 *
 * <p>The files of old segments are reused without clearing them: their old records do not match their new positions.
 */
final class SpareFiles implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(WriteAheadLog.class);

    private static final String SPARE = "wal-spare.tmp";
    private static final String LARGE = "wal-large.tmp";

    /** A log of 64 MiB, the default size at which a snapshot replaces it, fills four segments and begins a fifth. */
    private static final int USUAL_USED = 5;

    /** A file with a temporary name, for the next segment. */
    record Spare(String name, Disk.File file) {}

    private final Disk disk;
    private final long segmentBytes;
    private final LongSupplier expectedLogBytes;
    private final Executor reserver;
    private final ArrayDeque<Spare> used = new ArrayDeque<>(0);
    private @Nullable CompletableFuture<Spare> fresh;
    private long freshBytes;

    /** @param expectedLogBytes returns the size to which the log grows between two snapshots */
    SpareFiles(Disk disk, long segmentBytes, LongSupplier expectedLogBytes, Executor reserver) {
        this.expectedLogBytes = expectedLogBytes;
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.reserver = reserver;
    }

    /** Returns whether a file with this name is not, or no longer, part of the log. */
    static boolean isTemporary(String name) {
        return name.startsWith("wal-") && name.endsWith(".tmp");
    }

    /** Reserves a new file. */
    static Spare reserve(Disk disk, long sizeBytes) throws IOException {
        return new Spare(SPARE, disk.reserve(SPARE, sizeBytes));
    }

    /** Segments grow with their log, so that a thousand small groups take little space. */
    private long nextBytes(long logBytes) {
        return Math.min(segmentBytes, 2 * logBytes);
    }

    /**
     * Returns a file of the usual size, or of {@code neededBytes} if that is more.
     *
     * @param logBytes the size of the log's segments
     */
    Spare take(long neededBytes, long logBytes) throws IOException {
        long usualBytes = fresh == null ? nextBytes(logBytes) : freshBytes;
        if (neededBytes > usualBytes) {
            return reserveLarge(Math.max(neededBytes, nextBytes(logBytes)));
        }
        Spare again = used.poll();
        if (again != null) {
            return again;
        }
        CompletableFuture<Spare> reserved = fresh;
        fresh = null;
        if (reserved == null) {
            return reserve(disk, usualBytes);
        }
        try {
            return reserved.join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw failure;
        }
    }

    /** Reserves a file for one large record. If the disk is full, files that wait to be reused are deleted. */
    private Spare reserveLarge(long sizeBytes) throws IOException {
        try {
            return new Spare(LARGE, disk.reserve(LARGE, sizeBytes));
        } catch (DiskFullException full) {
            if (used.isEmpty()) {
                throw full;
            }
            for (Spare spare = used.poll(); spare != null; spare = used.poll()) {
                spare.file().close();
                disk.delete(spare.name());
            }
            disk.fsyncDirectory();
            return new Spare(LARGE, disk.reserve(LARGE, sizeBytes));
        }
    }

    /** Requests the reservation of the next file, if there is none. */
    void reserveAhead(LongSupplier logBytes) {
        if (used.isEmpty() && fresh == null) {
            long sizeBytes = nextBytes(logBytes.getAsLong());
            freshBytes = sizeBytes;
            fresh = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            Spare spare = reserve(disk, sizeBytes);
                            spare.file().releaseDescriptor(SPARE);
                            return spare;
                        } catch (IOException failure) {
                            throw new CompletionException(failure);
                        }
                    },
                    reserver);
        }
    }

    /** Keeps all files that the log will need, because each new file is written twice: with zeroes, and with records. */
    private long maxUsed() {
        return Math.max(USUAL_USED, expectedLogBytes.getAsLong() / segmentBytes + 1);
    }

    /** Returns how many files wait to be taken at most: the used ones, and a new one. */
    int waiting() {
        return used.size() + 1;
    }

    /** Keeps the file of a segment that is no longer needed for a later one, or deletes it. */
    void reuse(Segment segment) throws IOException {
        if (segment.sizeBytes() == segmentBytes && used.size() < maxUsed()) {
            Spare again = new Spare("wal-used-" + segment.header().number() + ".tmp", segment.file());
            try {
                disk.rename(segment.fileName(), again.name());
                used.add(again);
                return;
            } catch (DiskFullException full) {
                logger.debug("[DISK] no space for another name, {} is deleted", segment.fileName());
            }
        }
        delete(segment);
    }

    /** Deletes the files that a log will not need again, because its state has shrunk. */
    void trim() throws IOException {
        while (used.size() > maxUsed()) {
            Spare spare = used.removeLast();
            spare.file().close();
            disk.delete(spare.name());
        }
    }

    void delete(Segment segment) throws IOException {
        disk.delete(segment.fileName());
        segment.file().close();
    }

    @Override
    public void close() throws IOException {
        for (Spare spare : used) {
            spare.file().close();
        }
        try {
            if (fresh != null) {
                fresh.join().file().close();
            }
        } catch (CompletionException | IOException _) {
            // A new segment has no records yet.
        }
    }
}
