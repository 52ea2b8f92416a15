package io.raftlite.node.threads;

import io.raftlite.common.SerialExecutor;
import io.raftlite.common.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread pool for the short tasks of many groups, with as many workers as there are processors. A thread for each group
 * would spend most of its time on being woken, and hundreds of them would starve the JIT compiler.
 *
 * <p>A task may be slow, or block. If other tasks wait, its worker no longer counts against the limit after one time slice,
 * and a new worker runs them. Threads end when they are idle. Thread-safe.
 *
 * <p>Java's common pool is unsuitable: a few tasks that block would stop every other user of it.
 */
public final class SharedThreads implements SerialExecutor.Pool {
    /** How many tasks may run, or block, at a time. Further ones wait. */
    public static final int MAX_THREADS = 1_024;

    private static final Logger logger = LoggerFactory.getLogger(SharedThreads.class);
    private static final long IDLE_SECONDS = 3;

    private final int parallelism;
    private final ThreadPoolExecutor threads;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    /** The workers that count against {@code parallelism}; slow or blocked ones are removed. */
    private final List<Worker> workers = new ArrayList<>();

    private boolean isCheckScheduled;

    /** When a thread first failed to start since a task was last taken; empty if none has. */
    private volatile OptionalLong starvedSinceNanos = OptionalLong.empty();

    /** The thread that runs a {@link #batch} starts no worker before its end. */
    private final ThreadLocal<Boolean> isInBatch = ThreadLocal.withInitial(() -> false);

    public SharedThreads(ThreadFactory factory) {
        this(factory, Runtime.getRuntime().availableProcessors(), MAX_THREADS);
    }

    SharedThreads(ThreadFactory factory, int parallelism, int maxThreads) {
        this.parallelism = parallelism;
        this.threads = new ThreadPoolExecutor(
                0, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            tasks.add(task);
        }
        if (!isInBatch.get()) {
            startWorker();
        }
    }

    /** Runs {@code round} on this thread, and wakes a worker once for all the tasks that it adds. */
    public void batch(Runnable round) {
        isInBatch.set(true);
        try {
            round.run();
        } finally {
            isInBatch.set(false);
            startWorker();
        }
    }

    private void startWorker() {
        Worker more;
        synchronized (this) {
            more = addWorker();
            if (more == null || tasks.size() > 1) {
                scheduleCheck();
            }
        }
        if (more != null) {
            start(more);
        }
    }

    /** Returns how long tasks have waited because no thread can be started; 0 if none do. */
    public long starvedNanos() {
        OptionalLong since = starvedSinceNanos;
        return since.isPresent() ? System.nanoTime() - since.getAsLong() : 0;
    }

    /** From now on, threads end as soon as they are idle. Tasks are still accepted. */
    public void endIdle() {
        threads.setKeepAliveTime(0, TimeUnit.SECONDS);
    }

    @Override
    public void executeDedicated(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            execute(task);
        }
    }

    private @Nullable Worker addWorker() {
        if (workers.size() == parallelism || tasks.isEmpty()) {
            return null;
        }
        Worker more = new Worker();
        workers.add(more);
        return more;
    }

    private void start(Worker worker) {
        try {
            threads.execute(worker);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            synchronized (this) {
                workers.remove(worker);
                if (starvedSinceNanos.isEmpty() && !tasks.isEmpty()) {
                    starvedSinceNanos = OptionalLong.of(System.nanoTime());
                }
                scheduleCheck();
            }
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && !tasks.isEmpty()) {
            var _ = Timer.OF_NODES.schedule(SerialExecutor.TIME_SLICE, this::replaceSlowWorkers);
            isCheckScheduled = true;
        }
    }

    private void replaceSlowWorkers() {
        List<Worker> more = new ArrayList<>();
        synchronized (this) {
            isCheckScheduled = false;
            long now = System.nanoTime();
            workers.removeIf(worker -> worker.isSlow(now));
            for (Worker next = addWorker(); next != null; next = addWorker()) {
                more.add(next);
            }
            scheduleCheck();
        }
        more.forEach(this::start);
    }

    private final class Worker implements Runnable {
        private boolean hasBegun;
        private long sinceNanos;

        private boolean isSlow(long now) {
            return hasBegun && now - sinceNanos > SerialExecutor.TIME_SLICE.toNanos();
        }

        @Override
        public void run() {
            for (Runnable task = next(); task != null; task = next()) {
                try {
                    task.run();
                } catch (Throwable failure) {
                    logger.warn("[STATE] a task in the background failed", failure);
                }
                // Clear an interrupt that was meant for the finished task.
                var _ = Thread.interrupted();
            }
        }

        private @Nullable Runnable next() {
            synchronized (SharedThreads.this) {
                if (tasks.isEmpty() || !workers.contains(this)) {
                    workers.remove(this);
                    return null;
                }
                if (starvedSinceNanos.isPresent()) {
                    starvedSinceNanos = OptionalLong.empty();
                }
                hasBegun = true;
                sinceNanos = System.nanoTime();
                return tasks.remove();
            }
        }
    }
}
