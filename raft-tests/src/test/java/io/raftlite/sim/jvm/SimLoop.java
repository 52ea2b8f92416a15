package io.raftlite.sim.jvm;

import io.raftlite.node.engine.GroupScheduler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the rounds of a {@link GroupScheduler} as events, instead of on a thread that parks between them. */
public final class SimLoop {
    private final SimExecutor thread;
    private final GroupScheduler scheduler;

    /** What the last round has returned. */
    private long dueNanos = GroupScheduler.NEVER;

    /** The time of the earliest planned {@link #ring}. */
    private long alarmNanos = GroupScheduler.NEVER;

    private SimLoop(ThreadFactory threads, Consumer<Runnable> batched) {
        this.thread = new SimExecutor(1, threads);
        this.scheduler = new GroupScheduler(SimJvm::nanoTime, batched, () -> thread.execute(this::round));
    }

    /** Replaces the constructor of {@link GroupScheduler} that starts a thread. */
    public static GroupScheduler create(ThreadFactory threads, Consumer<Runnable> batched) {
        return new SimLoop(threads, batched).scheduler;
    }

    private void round() {
        dueNanos = scheduler.round();
        if (dueNanos <= SimJvm.nanoTime()) {
            thread.execute(this::round);
        } else {
            setAlarm();
        }
    }

    private void setAlarm() {
        if (dueNanos < alarmNanos) {
            long atNanos = dueNanos;
            alarmNanos = atNanos;
            var _ = thread.schedule(() -> ring(atNanos), atNanos - SimJvm.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /** Runs no round before it is due, which would hide a lost signal. */
    private void ring(long atNanos) {
        if (atNanos != alarmNanos) {
            return;
        }
        alarmNanos = GroupScheduler.NEVER;
        if (dueNanos <= SimJvm.nanoTime()) {
            round();
        } else {
            setAlarm();
        }
    }
}
