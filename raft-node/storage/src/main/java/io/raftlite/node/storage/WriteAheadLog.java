package io.raftlite.node.storage;

import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.common.SerialExecutor;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable storage of a server: a write-ahead log on a disk, written by one thread.
 *
 * <p>Group commit needs no timer: records that arrive during an fsync share the next one. The protocol limits its open
 * writes, and so the size of the queue.
 *
 * <p>A full disk is not a failure: nothing is acknowledged until there is space, which is checked ten times a second.
 * Any other failure is final.
 */
public final class WriteAheadLog implements Storage, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(WriteAheadLog.class);
    private static final long RETRY_MILLIS = 100;
    private static final int MAX_BATCH = 4_096;

    /**
     * A batch ends at this size, so that a slow disk shows its progress through a long queue. By default a follower never gets more at
     * once, so larger batches would not commit more.
     */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private interface Step {
        /** Returns false if the log has ended. */
        boolean run() throws InterruptedException;
    }

    private final String name;
    private LogRecovery.Result recovery;
    private final LogWriter writer;
    private final SnapshotFiles snapshots;
    private final GroupsDirectory.@Nullable GroupContext group;
    private final SerialExecutor saver;
    private final LinkedBlockingQueue<LogWorker.Work> queue = new LinkedBlockingQueue<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Executor disk;
    /** Whether a batch is running or scheduled. Stays true once the log has ended. */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private final AtomicInteger idleChecks = new AtomicInteger();

    private @Nullable Listener listener;
    private long givenPosition;
    private volatile @Nullable LogWorker worker;

    /** @param group the resources that this group shares with the others; null if the node has one group */
    WriteAheadLog(String name, LogRecovery.Result recovery, GroupsDirectory.@Nullable GroupContext group) {
        this.name = name;
        this.recovery = recovery;
        this.group = group;
        this.writer = recovery.writer();
        this.snapshots = recovery.snapshots();
        this.saver = new SerialExecutor(group == null ? threads(1, "raft-snapshot-" + name) : group.saver());
        this.disk = group == null ? ownThread() : group.writer();
    }

    private Executor ownThread() {
        ExecutorService own = Executors.newSingleThreadExecutor(task -> new Thread(task, "raft-disk-" + name));
        var _ = ended.thenRun(own::shutdown);
        return own;
    }

    /** Returns an executor with at most {@code count} threads, which end when they have no work. */
    static Executor threads(int count, String name) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count, count, 1, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), daemons(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    LogRecovery.Result recovery() {
        return recovery;
    }

    /** Returns the content of the log when it was opened. The log of a group forgets it at its {@link #start}. */
    public RecoveredState recovered() {
        return recovery.state();
    }

    /**
     * Begins a log that was never used with a snapshot of the initial state. This object must then be closed, and the log
     * opened again.
     */
    public void begin(SnapshotMeta first, Snapshot state) throws IOException {
        snapshots.save(first, state);
        HardState term = new HardState(first.last().term(), NodeId.NONE);
        writer.append(new Ready.Persist(1, term, first.index(), Optional.of(first), 0, List.of()));
        writer.sync();
    }

    /** Returns the index up to which the members of a lost quorum may have had entries; 0 if there was no such recovery. */
    public long lostIndex() {
        return recovery.lost().index();
    }

    /** Returns whether writes are waiting because the disk is full. Thread-safe. */
    public boolean isFull() {
        LogWorker started = worker;
        return started != null && started.isFull();
    }

    /** Sets the listener for the {@link System#nanoTime} at which each fsync begins. Call it before {@link #start}. */
    public void beforeFlush(LongConsumer nowNanos) {
        writer.beforeFsync(nowNanos);
    }

    /** Sets the listener for the duration of each fsync in nanoseconds. Call it before {@link #start}. */
    public void onFlush(LongConsumer nanos) {
        writer.onFsync(nanos);
    }

    @Override
    public void start(Listener listener) {
        this.listener = listener;
        this.givenPosition = writer.durablePosition();
        if (group != null) {
            writer.useSharedLog(group.sharedLogHandle());
            // The replica has the tail now, within the budget for all groups.
            recovery = recovery.withoutTail();
        }
        this.worker = new LogWorker(
                name, writer, snapshots, listener, () -> !closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS));
        schedule();
    }

    private void add(LogWorker.Work work) {
        idleChecks.lazySet(0);
        queue.add(work);
        schedule();
    }

    private void schedule() {
        LogWorker started = worker;
        if (started != null && !isScheduled.get() && !isScheduled.getAndSet(true)) {
            onDisk(() -> beginBatch(started));
        }
    }

    /** Ends the log as if its own write had failed. Thread-safe. */
    void halt(IOException cause) {
        add(new LogWorker.Work.Halt(cause));
    }

    /** Lets the log mark its end as durable if it has had no work since the last call. */
    void markEndIfIdle() {
        if (idleChecks.getAndUpdate(checks -> Math.min(checks + 1, 2)) == 1) {
            queue.add(new LogWorker.Work.MarkEnd());
            schedule();
        }
    }

    /**
     * Lets the log verify a part of its files, and halt if one is gone. Returns at once, with the most bytes that this usually reads.
     * Thread-safe.
     */
    public long checkFiles() {
        if (!writer.isCheckDue()) {
            return 0;
        }
        // Checks must not pile up on a disk that hangs.
        LogWorker.Work check = new LogWorker.Work.CheckFiles();
        if (!queue.contains(check)) {
            queue.add(check);
            schedule();
        }
        return LogCheck.STEP_BYTES;
    }

    /** Returns the damage that {@link #checkFiles} has found in the identity or a segment. Thread-safe. */
    public Optional<String> damage() {
        return writer.damage();
    }

    @Override
    public void persist(Ready.Persist persist) {
        givenPosition += WalFormat.sizeBytes(persist);
        add(new LogWorker.Work.Write(persist));
    }

    /** Returns the size of the records that were given to {@link #persist}, and are not durable yet. Call it on the same thread. */
    public long waitingBytes() {
        return givenPosition - writer.durablePosition();
    }

    @Override
    public void load(Ready.Load load) {
        add(new LogWorker.Work.Read(load));
    }

    @Override
    public void save(SnapshotMeta snapshot, Snapshot content) {
        saver.execute(() -> {
            try {
                long size = snapshots.save(snapshot, content);
                listener().saved(snapshot, size);
            } catch (Throwable failure) {
                listener().saveFailed(snapshot, failure);
            }
        });
    }

    @Override
    public void pin(SnapshotMeta snapshot, boolean pinned) {
        snapshots.pin(snapshot.last(), pinned);
        if (!pinned) {
            deleteLater();
        }
    }

    /** Unneeded snapshots are deleted by the thread that saves them; after it has ended, by the next start. */
    private void deleteLater() {
        try {
            saver.execute(this::deleteUnneeded);
        } catch (RejectedExecutionException closed) {
            logger.debug("{} [DISK] an old snapshot stays until the next start", name);
        }
    }

    private void deleteUnneeded() {
        try {
            snapshots.deleteUnneeded();
        } catch (IOException failure) {
            logger.warn("{} [DISK] an old snapshot could not be deleted", name, failure);
        }
    }

    @Override
    public void compact(long index) {
        LogWorker started = worker;
        if (started != null) {
            started.unneeded(index);
        }
        add(new LogWorker.Work.Compact(index));
    }

    /** Sets how far the log may grow beyond its usual size, and deletes the spare files that it then does not need. Thread-safe. */
    void expectLongLog(long bytes) {
        snapshots.expectLongLog(bytes);
        // An idle log is not compacted again.
        add(new LogWorker.Work.TrimSpares());
    }

    @Override
    public InputStream open(SnapshotMeta snapshot) throws IOException {
        while (true) {
            try {
                InputStream content = snapshots.open(snapshot);
                deleteLater();
                return content;
            } catch (DiskFullException.NoDescriptor none) {
                awaitDescriptor(none);
            }
        }
    }

    /** A failure to open a snapshot halts the state machine, so opening is retried until the log is closed. */
    private void awaitDescriptor(IOException none) throws IOException {
        try {
            if (closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                throw none;
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw none;
        }
    }

    /** Returns the snapshots of this log. */
    public SnapshotFiles snapshots() {
        return snapshots;
    }

    /** Runs a step on the thread of the disk. Work that arrives after the log has ended is lost, as in a crash. */
    private void onDisk(Step step) {
        try {
            disk.execute(() -> runStep(step));
        } catch (Throwable noThread) {
            fail(noThread);
        }
    }

    private void runStep(Step step) {
        try {
            if (!step.run()) {
                ended.complete(null);
            }
        } catch (Throwable failure) {
            fail(failure);
        }
    }

    /** Ends the log because its work cannot continue, for example without memory. */
    private void fail(Throwable cause) {
        ended.complete(null);
        listener().persistFailed(0, cause);
    }

    private boolean beginBatch(LogWorker started) throws InterruptedException {
        Optional<CompletableFuture<?>> copied = started.begin(takeBatch());
        if (copied.isEmpty()) {
            return false;
        }
        if (copied.get().isDone()) {
            return finishBatch(started);
        }
        var _ = copied.get().whenComplete((kept, failure) -> onDisk(() -> finishBatch(started)));
        return true;
    }

    private List<LogWorker.Work> takeBatch() {
        List<LogWorker.Work> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < MAX_BATCH && bytes < MAX_BATCH_BYTES && !queue.isEmpty()) {
            LogWorker.Work work = queue.remove();
            batch.add(work);
            if (work instanceof LogWorker.Work.Write write) {
                bytes += WalFormat.sizeBytes(write.persist());
            }
        }
        return batch;
    }

    private boolean finishBatch(LogWorker started) throws InterruptedException {
        if (!started.finish()) {
            return false;
        }
        isScheduled.set(false);
        if (!queue.isEmpty()) {
            schedule();
        }
        return true;
    }

    private Listener listener() {
        if (listener == null) {
            throw new IllegalStateException("call start(listener) before any other method");
        }
        return listener;
    }

    /** Returns the size of the node's {@link Trash}; a node without groups has none. */
    long trashBytes() {
        return group == null ? 0 : group.trashBytes();
    }

    /** Finishes the pending writes, and closes the files. Idempotent. */
    @Override
    public void close() throws IOException {
        closing.countDown();
        if (worker == null) {
            ended.complete(null);
        } else if (!ended.isDone()) {
            add(new LogWorker.Work.End());
        }
        ended.join();
        if (group != null) {
            // Other groups may use all snapshot threads for minutes. The log has every entry of a dropped snapshot.
            saver.dropWaiting();
        }
        boolean interrupted = false;
        try {
            saver.close(CLOSE_TIMEOUT);
            // The first call has interrupted the writing of a slow snapshot, whose file is then deleted.
            saver.close(CLOSE_TIMEOUT);
        } catch (InterruptedException again) {
            interrupted = true;
        }
        writer.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
