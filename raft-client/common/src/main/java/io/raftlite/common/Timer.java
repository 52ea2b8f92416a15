package io.raftlite.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs short tasks after a delay, on one thread that ends when nothing is scheduled. A task that may block, or that runs
 * callbacks of an application, must be handed to an executor. Thread-safe.
 *
 * <p>The timer thread of {@link CompletableFuture} is unsuitable. Callbacks of any library may run on it, so a single slow
 * one would stop all nodes, and end all leases. It also never ends, which keeps a redeployed application in memory.
 */
public final class Timer {
    private static final Logger logger = LoggerFactory.getLogger(Timer.class);

    /** The timer of all nodes in a JVM. */
    public static final Timer OF_NODES = new Timer("raft-timer");

    /** The timer of all clients in a JVM.  */
    public static final Timer OF_CLIENTS = new Timer("raft-client-timer");

    private static final long IDLE_SECONDS = 1;

    private final ScheduledThreadPoolExecutor scheduler;

    /** Creates a timer whose thread has this name. */
    public Timer(String name) {
        scheduler = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            // The thread may outlive the application that first needs it, so it must not hold that class loader.
            thread.setContextClassLoader(Timer.class.getClassLoader());
            return thread;
        });
        scheduler.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        scheduler.allowCoreThreadTimeOut(true);
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Runs a task on the timer's thread after a delay, and logs its failure. */
    public void after(long nanos, Runnable task) {
        var _ = schedule(Duration.ofNanos(nanos), () -> runSafely(task));
    }

    /** Passes a task to {@code executor} after a delay. */
    public void after(Duration pause, Executor executor, Runnable task) {
        var _ = schedule(pause, () -> executor.execute(task));
    }

    /** Runs a task on the timer's thread after a delay, unless the returned future is canceled. */
    public Future<?> schedule(Duration pause, Runnable task) {
        // Unlike toNanos(), this does not overflow for a delay of 300 years.
        return scheduler.schedule(task, TimeUnit.NANOSECONDS.convert(pause), TimeUnit.NANOSECONDS);
    }

    /** Runs a task periodically on the timer's thread. The task must not throw. */
    public Future<?> every(Duration period, Runnable task) {
        return scheduler.scheduleWithFixedDelay(task, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs a task after a delay, and then periodically until it is canceled, also if it fails for lack of memory or threads. */
    public Future<?> every(Duration delay, Duration period, Runnable task) {
        Runnable surviving = () -> {
            try {
                task.run();
            } catch (OutOfMemoryError passing) {
                // Logging would need memory too, and an error from here would end the repetition.
            }
        };
        return scheduler.scheduleWithFixedDelay(surviving, delay.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Completes a future on {@code executor} if it is still open after {@code limit}; returns that future. */
    public <T> CompletableFuture<T> completeAfter(
            Duration limit, CompletableFuture<T> open, Supplier<T> value, Executor executor) {
        return unlessDone(open, limit, () -> open.completeAsync(value, executor));
    }

    /** Returns a copy of a future that completes with {@code late} after {@code limit}. Attach no slow callbacks to it. */
    @SuppressWarnings("exports") // The annotation is needed only to compile this module.
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> open, @Nullable T late) {
        CompletableFuture<T> copy = open.copy();
        return unlessDone(copy, limit, () -> copy.complete(late));
    }

    private <T> CompletableFuture<T> unlessDone(CompletableFuture<T> open, Duration limit, Runnable task) {
        Future<?> end = schedule(limit, task);
        var _ = open.whenComplete((known, failure) -> end.cancel(false));
        return open;
    }

    /** Runs a task whose failure must not keep others from running, and logs that failure. */
    public static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (Throwable failure) {
            logger.error("task failed", failure);
        }
    }

    /** Discards the scheduled tasks, and all later ones. Only the creator of a timer may close it. */
    public void close() {
        scheduler.shutdownNow();
    }
}
