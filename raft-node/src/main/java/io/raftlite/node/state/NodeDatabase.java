package io.raftlite.node.state;

import io.raftlite.EntryId;
import io.raftlite.RaftException;
import io.raftlite.RecoveredState;
import io.raftlite.common.DirectMemory;
import io.raftlite.common.SerialExecutor;
import io.raftlite.node.storage.DamagedDataException;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskReservation;
import io.raftlite.node.storage.FileTree;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableState;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Replica;
import io.raftlite.replica.Snapshot;
import io.raftlite.version.SnapshotHead;
import io.raftlite.version.SnapshotOutput;
import io.raftlite.version.UnknownVersionException;
import io.raftlite.version.VersionEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database of one group. Queries, digests and copies begin on the applier's thread, between two commands, and run on another
 * thread while commands are applied. Thread-safe.
 */
public final class NodeDatabase {
    private static final Logger logger = LoggerFactory.getLogger(NodeDatabase.class);

    /** Shorter than the timeout with which a stopping node waits for its state machine. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);

    /** Begins a read on the applier's thread, and returns the rest of it, which always runs, on another thread. */
    interface ReadTask<T> {
        Callable<T> begin() throws Exception;
    }

    private final String name;
    private final DurableStateMachine machine;
    private final ActiveReaders readers = new ActiveReaders();
    private final StateDirectory directory;
    private final DurableState state;
    private final SerialExecutor applier;
    private final Executor background;
    private volatile boolean isClosing;
    private volatile boolean isClosed;

    /**
     * Creates the object; only {@link #open} touches files.
     *
     * @param workers run the state machine
     * @param background runs the readers, which may block
     */
    public NodeDatabase(String name, DurableStateMachine machine, Path data, Executor workers, Executor background) {
        this.name = name;
        this.machine = machine;
        this.directory = new StateDirectory(data, readers);
        this.state = new DurableState(machine, directory);
        this.applier = new SerialExecutor(workers);
        this.background = background;
    }

    /**
     * Opens the database on the calling thread, before the replica starts.
     *
     * @throws IOException saying what to do, if the database does not fit the log; it is closed then
     */
    public void open(DataDirectory data) throws IOException {
        RecoveredState log = data.log().recovered();
        long base = log.base().index();
        try {
            KnownVersions known = KnownVersions.of(machine);
            SnapshotHead head = head(data, log.base().last());
            // An older program must not open a database that it may take for damaged.
            known.require("the group", head.version());
            directory.recover();
            state.open(data.incarnation(), base, log.lastIndex());
            known.require("the group", known.riseOf(state.stateVersion()));
            if (head.isReference()) {
                state.resume(base);
            }
            logger.info("{} [STATE] opened the database index={}", name, state.commitIndex());
        } catch (Exception failure) {
            closeNow();
            if (failure instanceof UnknownVersionException || failure.getCause() instanceof UnknownVersionException) {
                throw new IOException(failure.getMessage(), failure);
            }
            String fault = failure instanceof IllegalStateException
                    ? String.valueOf(failure.getMessage())
                    : "cannot open the database in " + directory.current() + ": " + failure
                            + " (if the cause is in the program, fix that instead)";
            // A database has words of its own for damage. Its copy is only moved aside, and only if an operator agrees.
            throw DiskBudget.isFullDisk(failure)
                    ? new IOException(fault, failure)
                    : new DamagedDataException(fault, failure);
        }
        try {
            Replica.requireClosedSnapshots(machine);
        } catch (IllegalArgumentException refusal) {
            closeNow();
            throw new IOException(refusal.getMessage(), refusal);
        }
    }

    private static SnapshotHead head(DataDirectory data, EntryId base) throws IOException {
        if (base.index() == 0) {
            return new SnapshotHead(false, VersionEntry.NONE);
        }
        try (InputStream content = data.log().snapshots().peek(base)) {
            return SnapshotHead.readFrom(content);
        }
    }

    /** See {@link DurableState#begin}; {@link #open} follows. */
    public Snapshot begin(long incarnation, ApplyContext last, ByteBuffer keyHashes, InputStream backup)
            throws IOException {
        directory.recover();
        return state.begin(incarnation, last, keyHashes, backup);
    }

    /** Returns the state machine for the replica. */
    public DurableState state() {
        return state;
    }

    public StateDirectory directory() {
        return directory;
    }

    /** Returns the only executor that may call {@link #state}. */
    public SerialExecutor applier() {
        return applier;
    }

    public DurableStateMachine machine() {
        return machine;
    }

    <T> CompletableFuture<T> read(ReadTask<T> readTask) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            applier.execute(() -> begin(readTask, result));
        } catch (RejectedExecutionException stopped) {
            result.completeExceptionally(stopped());
        }
        return result;
    }

    private static RaftException stopped() {
        return new RaftException.NodeStopped("this node has stopped");
    }

    private <T> void begin(ReadTask<T> readTask, CompletableFuture<T> result) {
        Callable<T> work;
        try {
            if (isClosing) {
                throw stopped();
            }
            work = readTask.begin();
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
            return;
        }
        readers.enter();
        Runnable task = () -> {
            try {
                T value;
                try {
                    value = work.call();
                } finally {
                    readers.leave();
                }
                result.complete(value);
            } catch (Throwable failure) {
                result.completeExceptionally(failure);
            }
        };
        try {
            background.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            // The task must run all the same, because it releases its view.
            task.run();
        }
    }

    /**
     * Begins the digest of the state after {@code index}; called on the applier's thread. Empty if the database has later commands.
     */
    public CompletableFuture<Optional<byte[]>> digest(long index) {
        CompletableFuture<Optional<byte[]>> result = new CompletableFuture<>();
        begin(
                () -> {
                    if (state.commitIndex() > index) {
                        return Optional::empty;
                    }
                    DurableStateMachine.View view = machine.view();
                    return () -> {
                        try {
                            return Optional.of(view.digest());
                        } finally {
                            view.close();
                        }
                    };
                },
                result);
        return result;
    }

    /** Returns the size of the files of the database; reads the disk. */
    public long sizeBytes() {
        return FileTree.bytes(directory.current());
    }

    /**
     * Writes the content of a backup, with everything that is applied now; blocks.
     *
     * @param version what the header of the backup says, which precedes the copy
     */
    public void backUpTo(OutputStream out, DiskBudget disk, int version) throws IOException {
        Path copy = directory.temporary();
        try (DiskReservation space = disk.open(DiskBudget.Work.BACKUP, copy)) {
            if (copyTo(copy, space, () -> {})) {
                requireVersion(version);
                new Archive(copy).writeTo(out, space);
                return;
            }
            // Uses a file, because a read that waits for a slow client would keep a restore from closing the database.
            streamTo(copy, space, machine::snapshot);
            requireVersion(version);
            Files.copy(copy.resolve(StateDirectory.STREAM), out);
        } finally {
            StateDirectory.discard(copy);
        }
    }

    private void requireVersion(int version) throws IOException {
        if (state.stateVersion() != version) {
            throw new IOException("the version of the group has risen during the backup; try again");
        }
    }

    /**
     * Writes the state that a peer needs with the snapshot of an index into a directory; blocks.
     *
     * @param space the reservation for that directory, to which the database is added
     */
    public void exportTo(Path copy, long snapshot, DiskReservation space) throws IOException {
        Runnable requireCovered = () -> {
            if (!state.covers(snapshot)) {
                throw new IllegalStateException("a later snapshot has replaced that of index " + snapshot);
            }
        };
        if (!copyTo(copy, space, requireCovered)) {
            streamTo(copy, space, () -> {
                requireCovered.run();
                return state.stream(snapshot);
            });
        }
        // After the copy, because it may have commands that were applied meanwhile.
        StateDirectory.writeTime(copy, await(read(() -> {
            long timeMillis = state.timeMillis();
            return () -> timeMillis;
        })));
    }

    private boolean copyTo(Path copy, DiskReservation space, Runnable check) throws IOException {
        Path files = Files.createDirectory(copy.resolve(StateDirectory.DATABASE));
        return await(read(() -> {
            state.commitIndex();
            check.run();
            state.hold();
            return () -> {
                try {
                    space.requireMore(machine.copyBytes(unlinkedBytes()));
                    return machine.copyTo(files);
                } finally {
                    applier.execute(state::release);
                }
            };
        }));
    }

    /**
     * Returns the size of the files that a copy must write. A checkpoint of RocksDB links its table files, which never change.
     * Only their names show that in advance: a copy that turns out to write them cannot be stopped.
     */
    private long unlinkedBytes() {
        return FileTree.bytes(directory.current(), file -> !file.endsWith(".sst") && !file.endsWith(".blob"));
    }

    private void streamTo(Path copy, DiskReservation space, Supplier<Snapshot> capture) throws IOException {
        await(read(() -> {
            state.commitIndex();
            Snapshot content = capture.get();
            return () -> {
                try (OutputStream out =
                        DirectMemory.buffered(Files.newOutputStream(copy.resolve(StateDirectory.STREAM)))) {
                    space.write(file -> SnapshotOutput.write(content::writeTo, file), out);
                    return true;
                } finally {
                    content.release();
                }
            };
        }));
    }

    /** Waits for a copy. */
    private <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return ApplierWait.await(result, () -> isClosing)
                    .orElseThrow(() -> new InterruptedIOException("the node is stopping"));
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException refused && DataDirectory.isFull(refused)) {
                throw refused;
            }
            throw new IOException("cannot copy the database: " + failed.getCause(), failed.getCause());
        }
    }

    /** Closes the database once the applier is free. The next start applies what is not committed by now. Idempotent. */
    public synchronized void close() {
        if (!isClosing) {
            isClosing = true;
            state.stop();
            applier.executeCleanup(() -> {
                if (!readers.await(CLOSE_TIMEOUT)) {
                    logger.warn("{} [STATE] the database stays open until its queries and copies end", name);
                }
                readers.whenIdle(this::closeNow);
            });
        }
    }

    private void closeNow() {
        try {
            state.close();
        } catch (Exception failure) {
            logger.warn("{} [STATE] the database could not be closed cleanly", name, failure);
        } finally {
            isClosed = true;
        }
    }

    /** Returns whether the machine has been closed. A slow command, query or copy delays that beyond the end of its group. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Returns the index of the database, which is ahead of the log for a while after it was received. */
    public CompletableFuture<Long> index() {
        return read(() -> {
            long index = state.commitIndex();
            return () -> index;
        });
    }
}
