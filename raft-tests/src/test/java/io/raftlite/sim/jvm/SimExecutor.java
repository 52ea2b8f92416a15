package io.raftlite.sim.jvm;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * What the production code gets instead of a thread pool. It starts no thread: each task becomes an event of the {@link
 * SimJvm} that has added it. So the nodes of a run can share a pool that is a static field.
 */
public class SimExecutor extends ScheduledThreadPoolExecutor {
    private final boolean isSerial;
    private String name;
    private boolean isShutDown;

    /** Replaces the constructor of {@link ScheduledThreadPoolExecutor}. */
    public SimExecutor(int threads, ThreadFactory factory) {
        super(0, factory);
        this.isSerial = threads == 1;
    }

    /** Replaces the constructor of {@link java.util.concurrent.ThreadPoolExecutor}. */
    public SimExecutor(
            int core, int max, long idle, TimeUnit unit, BlockingQueue<Runnable> queue, ThreadFactory factory) {
        this(max, factory);
    }

    /** Returns whether this executor runs one task after the other. */
    boolean isSerial() {
        return isSerial;
    }

    /** Returns the name that its threads would have. */
    String name() {
        if (name == null) {
            name = getThreadFactory().newThread(() -> {}).getName();
        }
        return name;
    }

    @Override
    public void execute(Runnable task) {
        if (accepts(task)) {
            SimJvm.current().execute(this, task);
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return plan(task, unit.toNanos(delay), 0);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long period, TimeUnit unit) {
        return plan(task, unit.toNanos(first), unit.toNanos(period));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, first, period, unit);
    }

    private Planned plan(Runnable task, long delayNanos, long periodNanos) {
        Planned planned = new Planned(task, periodNanos);
        if (accepts(task)) {
            planned.after(delayNanos);
        }
        return planned;
    }

    private boolean accepts(Runnable task) {
        if (isShutDown) {
            getRejectedExecutionHandler().rejectedExecution(task, this);
        }
        return !isShutDown;
    }

    @Override
    public void shutdown() {
        isShutDown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return isShutDown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        SimJvm jvm = SimJvm.current();
        jvm.await(() -> jvm.isIdle(this));
        return true;
    }

    private final class Planned extends CompletableFuture<Void> implements ScheduledFuture<Void> {
        private final Runnable task;
        private final long periodNanos;
        private long deadlineNanos;

        private Planned(Runnable task, long periodNanos) {
            this.task = task;
            this.periodNanos = periodNanos;
        }

        private void after(long nanos) {
            deadlineNanos = SimJvm.nanoTime() + nanos;
            SimJvm.current().executeAt(deadlineNanos, SimExecutor.this, this::run, () -> isDone() || isShutDown);
        }

        private void run() {
            task.run();
            if (periodNanos > 0) {
                after(periodNanos);
            } else {
                complete(null);
            }
        }

        /**
         * Cancels the task. Unlike the superclass, this creates no exception, which would take much of the time of a
         * run.
         */
        @Override
        public boolean cancel(boolean interrupts) {
            return complete(null);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(deadlineNanos - SimJvm.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
