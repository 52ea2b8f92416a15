package io.raftlite.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Hands tasks to executors when they are due. All nodes in a JVM share its thread, which does no other work, and ends when
 * nothing is scheduled.
 *
 * <p>The timer thread of {@link CompletableFuture} is unsuitable. Callbacks of any library may run on it, so a single slow
 * one would stop all nodes. It also never ends, which keeps a redeployed application in memory.
 */
public final class SharedTimer {
    private static final long IDLE_SECONDS = 1;
    private static final ScheduledThreadPoolExecutor THREAD = thread();

    private SharedTimer() {}

    private static ScheduledThreadPoolExecutor thread() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "raft-timer");
            thread.setDaemon(true);
            // The thread may outlive the application that first needs it, so it must not hold that class loader.
            thread.setContextClassLoader(SharedTimer.class.getClassLoader());
            return thread;
        });
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /** Passes a task to {@code executor} after a delay. */
    public static void after(Duration pause, Executor executor, Runnable task) {
        var unused = schedule(pause, () -> executor.execute(task));
    }

    /**
     * Returns a delay between 0.5 and 1.5 times {@code pause} that ends on a multiple of it. Tasks that repeat with the same
     * period are then due together, and wake their threads once.
     */
    public static Duration aligned(Duration pause) {
        long nanos = pause.toNanos();
        return Duration.ofNanos(nanos + nanos / 2 - Math.floorMod(System.nanoTime() + nanos / 2, nanos));
    }

    /** Completes a future on {@code executor} if it is still open after {@code limit}; returns that future. */
    public static <T> CompletableFuture<T> completeAfter(
            Duration limit, CompletableFuture<T> open, Supplier<T> value, Executor executor) {
        Future<?> end = schedule(limit, () -> open.completeAsync(value, executor));
        var unused = open.whenComplete((known, failure) -> end.cancel(false));
        return open;
    }

    /** Runs a task periodically on the shared timer thread. The task must only hand work to an executor, and must not throw. */
    public static Future<?> every(Duration period, Runnable task) {
        return THREAD.scheduleWithFixedDelay(task, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs a task after a delay on the shared timer thread. The task must only hand work to an executor. */
    public static Future<?> schedule(Duration pause, Runnable task) {
        // Unlike toNanos(), this does not overflow for a delay of 300 years.
        return THREAD.schedule(task, TimeUnit.NANOSECONDS.convert(pause), TimeUnit.NANOSECONDS);
    }
}
