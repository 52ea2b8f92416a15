package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.node.storage.SegmentWrite.SegmentId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one fsync serve the logs of all groups of a node.
 *
 * <pre>
 *   accounts   has records for its segment ─┐
 *   orders     likewise                    ─┴─ both go here, with one write and one fsync
 *
 *   at a checkpoint, and after a crash:   the records are written to the segments, with an fsync each; then they are dropped here
 * </pre>
 *
 * So each group keeps a directory like that of any node, and no group holds back the files of another. This is an ordinary
 * log itself: each entry is a {@link SegmentWrite}, which is <em>pending</em> until a {@link Checkpoint} has made it
 * durable in its own segment.
 *
 * A write may be checkpointed at any time, and repeatedly, because the bytes at its offset never change: they follow the
 * durable part of their log without a gap, and a log is opened only without pending writes, so no recovery cuts them off.
 *
 * <p>Pending writes are in memory too, so that a group can write them back before it uses its segment. The limit of the
 * backlog bounds that memory for the whole node.
 *
 * <p>The shared log may decline any write, and does so when that is large, the disk is full, or too many are pending. The
 * group then writes its own file, with an fsync. Thread-safe.
 */
final class SharedLog {
    /** A larger write gains little from a shared fsync, and the other groups would wait for it. */
    static final int MAX_WRITE_BYTES = 64 << 10;

    static final String NAME = "shared-log";
    static final Birth BIRTH = new Birth(NAME, NAME, NodeId.of(NAME), Configuration.EMPTY);
    static final HardState ONLY_TERM = new HardState(1, NodeId.NONE);

    private static final Logger logger = LoggerFactory.getLogger(WriteAheadLog.class);
    /** Writes are declined while the pending ones take this many times the bytes that trigger a checkpoint. */
    private static final int MAX_BACKLOG = 4;

    /** The directories of the groups, to which a checkpoint writes. */
    interface Groups {
        /** Returns the directory of a group; throws if its pending writes must not go there, and stay pending. */
        Disk directory(String group) throws IOException;

        /** Records durably that writes of a log are dropped, because its directory is gone. It may come back. */
        void lost(SegmentId segmentId) throws IOException;

        /** Returns the future of the disk failure that halts all groups. Nothing is written after it. */
        CompletableFuture<IOException> failure();
    }

    /** The writes that share one fsync. */
    private static final class Batch {
        private final List<ByteBuffer> writes = new ArrayList<>();
        private long bytes;
        private final CompletableFuture<Boolean> isDurable = new CompletableFuture<>();
    }

    private final String name;
    private final Groups groups;
    private final SnapshotFiles snapshots;
    private final long checkpointBytes;
    private final long maxPendingBytes;
    private final Runnable requestCheckpoint;
    private final Executor fsyncExecutor;

    /** The batch that waits for its fsync. */
    private @Nullable Batch open;

    /** The pending writes of each segment by offset, until they are durable there. Has its own lock, which no fsync holds. */
    private final Map<SegmentId, List<SegmentWrite>> pending = new LinkedHashMap<>();

    /** The ids of the logs whose writes were dropped. */
    private final Set<Long> lostLogs = ConcurrentHashMap.newKeySet();

    /** Its lock guards the fields after it. */
    private final LogWriter writer;

    /** The end of the last batch whose fsync has succeeded. */
    private Checkpoint durable;

    private long checkpointedIndex;
    /** The size of the entries after {@link #checkpointedIndex}. */
    private long pendingBytes;

    private boolean isDue;

    /**
     * @param fsyncExecutor has one thread
     * @param heapBytes the part of the heap for pending writes
     * @param requestCheckpoint asks for a {@link #checkpoint} once {@code checkpointBytes} are pending; must not block
     */
    SharedLog(
            String name,
            LogRecovery.Result log,
            Groups groups,
            Executor fsyncExecutor,
            long checkpointBytes,
            long heapBytes,
            Runnable requestCheckpoint)
            throws IOException {
        this.name = name;
        this.groups = groups;
        this.snapshots = log.snapshots();
        this.checkpointBytes = checkpointBytes;
        this.maxPendingBytes = Math.min(MAX_BACKLOG * checkpointBytes, heapBytes);
        this.requestCheckpoint = requestCheckpoint;
        this.fsyncExecutor = fsyncExecutor;
        this.writer = log.writer();
        this.durable = new Checkpoint(log.state().lastIndex(), writer.durablePosition());
        this.checkpointedIndex = log.state().base().index();
        addPending(writer.load(checkpointedIndex + 1, Long.MAX_VALUE));
        // A snapshot beyond the log is deleted: the log would grow up to it, and it would then hide pending writes.
        snapshots.deleteAfter(checkpointedIndex);
        if (checkpointedIndex > 0) {
            // A snapshot stays until it was opened.
            snapshots.open(log.state().base()).close();
        }
    }

    /** Returns the handle through which a group writes to this log. */
    LogWriter.SharedLogHandle of(String group) {
        return new LogWriter.SharedLogHandle() {
            @Override
            public CompletableFuture<Boolean> append(SegmentHeader segment, long offset, ByteBuffer records) {
                return SharedLog.this.enqueue(new SegmentWrite(segmentId(segment), offset, records));
            }

            @Override
            public void writeBack(Segment segment, long offset) throws IOException {
                SegmentWrite.writeAll(segment.file(), pending(segmentId(segment.header()), offset));
            }

            @Override
            public OptionalLong firstPendingOffset(SegmentHeader segment) {
                return pending(segmentId(segment), 0).stream()
                        .mapToLong(SegmentWrite::offset)
                        .findFirst();
            }

            @Override
            public void markStaleCopy() {
                synchronized (writer) {
                    writer.markStaleCopy();
                }
            }

            @Override
            public void checkFiles() throws IOException {
                synchronized (writer) {
                    requireWorkingDisk();
                    var _ = tryUnlessFull(writer::checkFiles);
                    snapshots.check().step();
                }
            }

            @Override
            public Optional<String> damage() {
                return writer.damage().or(snapshots.check()::damage).map(damage -> "in " + NAME + ", " + damage);
            }

            private SegmentId segmentId(SegmentHeader segment) {
                return new SegmentId(group, segment.logId(), segment.number());
            }
        };
    }

    /** Returns whether a group has writes that are not durable in its own files yet. */
    boolean hasPendingWrites(String group) {
        synchronized (pending) {
            for (SegmentId segmentId : pending.keySet()) {
                if (segmentId.group().equals(group)) {
                    return true;
                }
            }
            return false;
        }
    }

    private List<SegmentWrite> pending(SegmentId segmentId, long offset) {
        synchronized (pending) {
            List<SegmentWrite> writes = pending.getOrDefault(segmentId, List.of());
            int first = writes.size();
            while (first > 0 && writes.get(first - 1).offset() >= offset) {
                first--;
            }
            return List.copyOf(writes.subList(first, writes.size()));
        }
    }

    /** Completes when a write is durable here; with false if it is declined. */
    private CompletableFuture<Boolean> enqueue(SegmentWrite write) {
        if (lostLogs.contains(write.segmentId().logId())) {
            return CompletableFuture.failedFuture(new StorageException("the directory of the group is gone"));
        }
        if (write.bytes().remaining() > MAX_WRITE_BYTES) {
            return CompletableFuture.completedFuture(false);
        }
        ByteBuffer encoded = write.encode();
        synchronized (this) {
            Batch batch = open;
            if (batch == null) {
                return begin(encoded);
            }
            if (batch.bytes >= checkpointBytes) {
                return CompletableFuture.completedFuture(false);
            }
            batch.bytes += encoded.remaining();
            batch.writes.add(encoded);
            return batch.isDurable;
        }
    }

    private CompletableFuture<Boolean> begin(ByteBuffer first) {
        Batch batch = new Batch();
        batch.writes.add(first);
        open = batch;
        try {
            fsyncExecutor.execute(() -> commit(batch));
        } catch (Throwable noThread) {
            open = null;
            batch.isDurable.complete(false);
        }
        return batch.isDurable;
    }

    /** Writes and fsyncs a batch. Writes that arrive meanwhile share the next fsync. */
    private void commit(Batch batch) {
        synchronized (this) {
            open = null;
        }
        try {
            batch.isDurable.complete(write(batch.writes));
        } catch (Throwable failed) {
            batch.isDurable.completeExceptionally(failed);
        }
    }

    private boolean write(List<ByteBuffer> writes) throws IOException {
        synchronized (writer) {
            requireWorkingDisk();
            if (pendingBytes >= maxPendingBytes) {
                return false;
            }
            return tryUnlessFull(() -> {
                append(writes);
                writer.sync();
                writer.requireFiles();
                durable = new Checkpoint(writer.index().lastIndex(), writer.durablePosition());
            });
        }
    }

    private void append(List<ByteBuffer> writes) throws IOException {
        List<Entry> entries = new ArrayList<>(writes.size());
        long index = writer.index().lastIndex();
        for (ByteBuffer write : writes) {
            entries.add(Entry.of(new EntryId(++index, ONLY_TERM.term()), 0, Entry.Type.COMMAND, write));
        }
        writer.append(new Ready.Persist(index, ONLY_TERM, 0, 0, entries));
        // The writes are pending even if this fsync finds the disk full: a later one may make them durable.
        addPending(entries);
        if (pendingBytes >= checkpointBytes && !isDue) {
            isDue = true;
            requestCheckpoint.run();
        }
    }

    private void addPending(List<Entry> entries) {
        synchronized (pending) {
            for (Entry entry : entries) {
                SegmentWrite write = SegmentWrite.decode(entry.payload());
                List<SegmentWrite> writes = pending.computeIfAbsent(write.segmentId(), segmentId -> new ArrayList<>());
                // The writes of a segment share one id object, which takes as much heap as a small record.
                writes.add(
                        writes.isEmpty()
                                ? write
                                : new SegmentWrite(writes.get(0).segmentId(), write.offset(), write.bytes()));
                pendingBytes += entry.sizeBytes();
            }
        }
    }

    /** Runs an operation of the writer, and returns whether the disk had space for it. Any other failure is final. */
    private boolean tryUnlessFull(LogWriter.Step step) throws IOException {
        try {
            step.run();
            return true;
        } catch (DiskFullException full) {
            return false;
        } catch (Throwable failed) {
            writer.markStaleCopy();
            groups.failure().complete(new IOException(failed.toString(), failed));
            throw groups.failure().join();
        }
    }

    private void requireWorkingDisk() throws IOException {
        if (groups.failure().isDone()) {
            throw groups.failure().join();
        }
    }

    /** A checkpoint is tried again after a full disk, or a file that is damaged or cannot be opened; never after a failed write. */
    private void haltIfFinal(IOException failed) {
        if (!(failed instanceof DiskFullException
                || failed instanceof StorageException
                || failed instanceof FileSystemException)) {
            groups.failure().complete(failed);
        }
    }

    /**
     * Makes the pending writes durable in their segments, and drops them here. Called by one thread at a time.
     *
     * @return why it has failed, for each group whose writes stay pending until the next call
     */
    Map<String, IOException> checkpoint() {
        Map<SegmentId, List<SegmentWrite>> taken = new LinkedHashMap<>();
        Checkpoint upTo;
        long bytes;
        synchronized (writer) {
            synchronized (pending) {
                pending.forEach((segmentId, writes) -> taken.put(segmentId, List.copyOf(writes)));
            }
            upTo = durable;
            bytes = pendingBytes;
        }
        Map<String, IOException> failures = new HashMap<>();
        taken.forEach((segmentId, writes) -> {
            try {
                requireWorkingDisk();
                checkpoint(segmentId, writes);
            } catch (IOException failed) {
                if (failures.isEmpty() && !groups.failure().isDone()) {
                    logger.warn(
                            "{} [DISK] cannot checkpoint the log of {}: {}",
                            name,
                            segmentId.group(),
                            failed.toString());
                }
                haltIfFinal(failed);
                failures.put(segmentId.group(), failed);
            }
        });
        if (failures.isEmpty() && !groups.failure().isDone() && drop(upTo)) {
            synchronized (writer) {
                pendingBytes -= bytes;
                isDue = false;
            }
        }
        return failures;
    }

    private void checkpoint(SegmentId segmentId, List<SegmentWrite> writes) throws IOException {
        if (!SegmentWrite.checkpoint(groups.directory(segmentId.group()), segmentId, writes)) {
            logger.warn("{} [DISK] drops the last writes of {}, whose directory is gone", name, segmentId.group());
            lostLogs.add(segmentId.logId());
            groups.lost(segmentId);
        }
        synchronized (pending) {
            pending.computeIfPresent(
                    segmentId,
                    (same, all) -> all.size() == writes.size()
                            ? null
                            : new ArrayList<>(all.subList(writes.size(), all.size())));
        }
    }

    /** Removes checkpointed entries from the disk, and returns whether they are gone. */
    private boolean drop(Checkpoint upTo) {
        try {
            if (upTo.index() > checkpointedIndex) {
                upTo.save(snapshots);
                checkpointedIndex = upTo.index();
            }
            synchronized (writer) {
                requireWorkingDisk();
                return tryUnlessFull(() -> writer.compact(upTo.index()));
            }
        } catch (IOException failed) {
            logger.warn("{} [DISK] cannot shorten the shared log of the groups: {}", name, failed.toString());
            haltIfFinal(failed);
            return false;
        }
    }
}
