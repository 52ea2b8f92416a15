package io.raftlite.common;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs tasks one after the other, in their order, on the threads of a shared pool. Thread-safe. */
public final class SerialExecutor implements Executor {

    /** A pool that keeps slow tasks apart from quick ones. */
    public interface Pool extends Executor {

        /** Runs a task that is likely to be slow on a thread of its own, so that no other waits for it. */
        void executeDedicated(Runnable task);
    }

    /** A task that takes longer is slow. */
    public static final Duration TIME_SLICE = Duration.ofMillis(2);

    private final Executor threads;
    private final Executor whenSlow;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(2);
    /** Whether a thread runs the tasks, or is about to. */
    private boolean isScheduled;

    private boolean isClosed;
    private boolean wasSlow;
    private @Nullable Runnable cleanup;
    private volatile @Nullable Thread thread;
    private volatile long runSinceNanos;

    /**
     * Creates the executor. After a slow task it uses a dedicated thread of a {@link Pool}, until its tasks are quick
     * again.
     */
    public SerialExecutor(Executor threads) {
        this.threads = threads;
        this.whenSlow = threads instanceof Pool shared ? shared::executeDedicated : threads;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (isClosed) {
                throw new RejectedExecutionException("the node has stopped");
            }
            tasks.add(task);
            if (isScheduled) {
                return;
            }
            isScheduled = true;
        }
        schedule();
    }

    /** Adds the one task that {@link #close} does not drop: it runs when the running task returns, however late that is. */
    public void executeCleanup(Runnable task) {
        synchronized (this) {
            cleanup = task;
        }
        execute(task);
    }

    private void schedule() {
        try {
            (wasSlow ? whenSlow : threads).execute(this::run);
        } catch (Throwable noThread) {
            synchronized (this) {
                isScheduled = false;
                notifyAll();
            }
            throw noThread;
        }
    }

    /** Runs tasks for one time slice, and then yields the thread to other groups. */
    private void run() {
        runSinceNanos = System.nanoTime();
        long endNanos = runSinceNanos + TIME_SLICE.toNanos();
        try {
            for (Runnable task = next(endNanos); task != null; task = next(endNanos)) {
                task.run();
            }
        } finally {
            if (finishRun(System.nanoTime() - endNanos >= 0)) {
                schedule();
            }
        }
    }

    private synchronized @Nullable Runnable next(long endNanos) {
        thread = Thread.currentThread();
        // Clear an interrupt that the last task has left: it would close the file channels of the next one.
        var _ = Thread.interrupted();
        // After close, ignore the time slice: the pool may have no thread left to resume on.
        return isClosed || System.nanoTime() - endNanos < 0 ? tasks.poll() : null;
    }

    private synchronized boolean finishRun(boolean isSlow) {
        thread = null;
        wasSlow = isSlow;
        isScheduled = !tasks.isEmpty();
        if (isClosed) {
            notifyAll();
        }
        return isScheduled;
    }

    /** Returns the thread that runs a task now; null if none does. */
    @SuppressWarnings("exports") // The annotation is needed only to compile this module.
    public @Nullable Thread thread() {
        return thread;
    }

    /** Returns about how long the current task has run; 0 if there is none. */
    public long busyNanos() {
        return thread == null ? 0 : System.nanoTime() - runSinceNanos;
    }

    /** Drops the tasks that have not begun. */
    public synchronized void dropWaiting() {
        tasks.clear();
    }

    /**
     * Refuses new tasks, and waits for the queued ones, unless one of them calls this. After {@code limit} it interrupts the
     * running task, and drops the others.
     */
    @SuppressWarnings("ReferenceEquality")
    public synchronized void close(Duration limit) throws InterruptedException {
        isClosed = true;
        long endNanos = System.nanoTime() + limit.toNanos();
        while (thread == null ? isScheduled && !tasks.isEmpty() : thread != Thread.currentThread()) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                tasks.removeIf(task -> task != cleanup);
                Thread running = thread;
                if (running != null) {
                    running.interrupt();
                }
                return;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
    }
}
