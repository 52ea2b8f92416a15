package io.raftlite.node.storage;

import io.raftlite.EntryId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the work of the log in batches, with one fsync for all records of a batch. Single-threaded.
 *
 * <p>A full disk is not a failure: nothing is acknowledged until there is space, and the write is repeated until then.
 * Any other failure is final.
 */
final class LogWorker {
    private static final Logger logger = LoggerFactory.getLogger(WriteAheadLog.class);

    /** A unit of work. */
    sealed interface Work {
        record Write(Ready.Persist persist) implements Work {}

        record Read(Ready.Load load) implements Work {}

        record Compact(long index) implements Work {}

        record TrimSpares() implements Work {}

        record MarkEnd() implements Work {}

        record CheckFiles() implements Work {}

        record Halt(IOException cause) implements Work {}

        record End() implements Work {}
    }

    /** Waits a little before the next attempt to write to a full disk. */
    @FunctionalInterface
    interface Pause {
        /** Returns false if the log is being closed. */
        boolean await() throws InterruptedException;
    }

    private final String name;
    private final LogWriter writer;
    private final SnapshotFiles snapshots;
    private final Storage.Listener listener;
    private final Pause pause;
    private final List<EntryId> installing = new ArrayList<>();
    private long newBase;
    private long written;
    private long durable;
    private volatile boolean full;
    private volatile long unneeded;

    LogWorker(String name, LogWriter writer, SnapshotFiles snapshots, Storage.Listener listener, Pause pause) {
        this.name = name;
        this.writer = writer;
        this.snapshots = snapshots;
        this.listener = listener;
        this.pause = pause;
    }

    /** Returns whether writes are waiting because the disk is full. Thread-safe. */
    boolean isFull() {
        return full;
    }

    /**
     * Sets the index up to which entries are not needed, so that a write to a full disk can reuse their space.
     * Thread-safe.
     */
    void unneeded(long upTo) {
        unneeded = upTo;
    }

    /**
     * Executes a batch up to its last fsync, so that no thread has to wait for the shared log.
     *
     * @return completes when it is time for {@link #finish}; empty if the log has ended
     */
    Optional<CompletableFuture<?>> begin(List<Work> batch) throws InterruptedException {
        long sequence = written;
        try {
            for (Work work : batch) {
                switch (work) {
                    case Work.Write write -> {
                        sequence = write.persist().sequence();
                        append(write.persist());
                    }
                    case Work.Compact compact -> {
                        sync();
                        retryWhileFull(() -> writer.compact(compact.index()));
                    }
                    case Work.TrimSpares _ -> retryWhileFull(writer::trimSpares);
                    case Work.Read read -> {
                        if (!load(read.load())) {
                            return Optional.empty();
                        }
                    }
                    case Work.Halt halt -> throw halt.cause();
                    case Work.CheckFiles _ -> writer.checkFiles();
                    case Work.MarkEnd _ -> {
                        sync();
                        end();
                    }
                    default -> {
                        sync();
                        end();
                        return Optional.empty();
                    }
                }
            }
            return Optional.of(beginSync());
        } catch (InterruptedException stopping) {
            throw stopping;
        } catch (Throwable failure) {
            fail(sequence, failure);
            return Optional.empty();
        }
    }

    private CompletableFuture<?> beginSync() throws IOException {
        try {
            return writer.beginSync();
        } catch (DiskFullException noSpace) {
            // The sync at the end of the batch retries, and waits for space.
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Ends the batch that was begun; returns false when the log has ended. */
    boolean finish() throws InterruptedException {
        try {
            sync();
            writer.endBatch();
            return true;
        } catch (InterruptedException stopping) {
            throw stopping;
        } catch (Throwable failure) {
            fail(written, failure);
            return false;
        }
    }

    private void fail(long sequence, Throwable failure) {
        logger.error("{} [DISK] a write failed, the node halts sequence={}", name, sequence, failure);
        writer.markStaleCopy();
        listener.persistFailed(sequence, failure);
    }

    private void append(Ready.Persist persist) throws IOException, InterruptedException {
        retryWhileFull(() -> {
            try {
                writer.append(persist);
            } catch (DiskFullException noSpace) {
                // Earlier records need not wait for the space of this one.
                fsync();
                deleteObsoleteFiles();
                throw noSpace;
            }
        });
        written = persist.sequence();
        persist.install().map(SnapshotMeta::last).ifPresent(installing::add);
    }

    private void sync() throws IOException, InterruptedException {
        retryWhileFull(this::fsync);
        if (full) {
            clearFull();
        }
        if (newBase > 0) {
            retryWhileFull(this::deleteObsoleteFiles);
        }
    }

    /** Deletes obsolete segments, and snapshots that an installed one has replaced. All earlier records are durable. */
    private void deleteObsoleteFiles() throws IOException {
        long upTo = Math.max(unneeded, newBase);
        if (upTo > 0) {
            writer.compact(upTo);
        }
        if (newBase > 0) {
            snapshots.deleteUnneeded();
            newBase = 0;
        }
    }

    /** Fsyncs the appended records, and reports that they are durable. */
    private void fsync() throws IOException {
        if (durable < written) {
            writer.sync();
            writer.requireFiles();
            // This comes before the report, because its receiver may open the snapshot at once.
            for (EntryId base : installing) {
                snapshots.installed(base);
                newBase = base.index();
            }
            installing.clear();
            // Each step above may lack space or a descriptor, and the retry must still reach the report.
            durable = written;
            if (full) {
                clearFull();
            }
            listener.persisted(durable);
        }
    }

    private void end() throws IOException {
        try {
            writer.end();
        } catch (DiskFullException full) {
            logger.debug("{} [DISK] no space for the end mark of the log", name);
        }
    }

    /** Returns false after a failure, which ends the log: a read first writes the waiting records, and may have torn them. */
    private boolean load(Ready.Load load) throws InterruptedException {
        try {
            retryWhileFull(() -> listener.loaded(load.id(), writer.load(load.from(), load.maxBytes())));
            return true;
        } catch (InterruptedException stopping) {
            throw stopping;
        } catch (Exception failure) {
            logger.error("{} [DISK] a read failed, the node halts from={}", name, load.from(), failure);
            writer.markStaleCopy();
            listener.loadFailed(load.id(), failure);
            return false;
        }
    }

    /** Repeats a step until there is space for it. */
    private void retryWhileFull(LogWriter.Step step) throws IOException, InterruptedException {
        while (true) {
            try {
                step.run();
                return;
            } catch (DiskFullException noSpace) {
                if (!full) {
                    full = true;
                    logger.warn(
                            noSpace instanceof DiskFullException.NoDescriptor
                                    ? "{} [DISK] no file descriptor is free, the log waits for one: {}"
                                    : "{} [DISK] the disk is full, writes wait until there is space: {}",
                            name,
                            noSpace.getMessage());
                }
                if (!pause.await()) {
                    throw noSpace;
                }
            }
        }
    }

    private void clearFull() {
        full = false;
        logger.info("{} [DISK] there is space again", name);
    }
}
