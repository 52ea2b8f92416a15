package io.raftlite.node.group;

import io.raftlite.node.Leadership;
import io.raftlite.node.metrics.LeaderTaskFailures;
import io.raftlite.node.threads.SerialTask;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task once in each leadership of this node, never twice at a time.
 *
 * <p>Each run has its own thread, which a {@link SerialTask} starts and interrupts. So an interrupt, which may close a
 * file or a socket, affects only this task.
 */
final class LeaderTask {
    private static final Logger logger = LoggerFactory.getLogger(LeaderTask.class);
    private static final long STOP_TIMEOUT_MILLIS = 5_000;
    /** How long a task that has failed pauses. */
    private static final long PAUSE_MILLIS = 1_000;

    private final String node;
    private final Leadership.Task task;
    private final Supplier<@Nullable Leadership> latest;
    private final LeaderTaskFailures failures;
    private final SerialTask starter;
    private @Nullable Leadership served;
    private volatile @Nullable Thread running;
    private volatile boolean hasEnded;

    /** @param latest returns the latest leadership, even if it is over; null if there was none */
    LeaderTask(
            String node,
            Leadership.Task task,
            Supplier<@Nullable Leadership> latest,
            LeaderTaskFailures failures,
            Executor threads) {
        this.node = node;
        this.task = task;
        this.latest = latest;
        this.failures = failures;
        this.starter = new SerialTask(node + " [STATE] the start of a task", threads, this::follow);
    }

    /** Called at the start, and when a leadership has begun or ended. */
    void wake() {
        starter.wake();
    }

    private void follow() {
        Thread last = running;
        // The starter is woken again when the current leadership is over. Only then may the next run start.
        if (last != null && served != null && (!served.isOver() || !stops(last))) {
            return;
        }
        // The last run may have taken long to end, so the current leadership is read again.
        Leadership now = latest.get();
        if (now != null && now != served && !now.isOver()) {
            served = now;
            Thread next = new Thread(() -> run(now), "raft-lead-" + node);
            next.setDaemon(true);
            running = next;
            next.start();
        }
    }

    /** Interrupts a run and waits for its end; returns false if this task is ended meanwhile. */
    private boolean stops(Thread run) {
        try {
            run.interrupt();
            run.join(STOP_TIMEOUT_MILLIS);
            if (run.isAlive()) {
                logger.warn(
                        "{} [STATE] a task is still running although this node no longer leads; its next run waits",
                        node);
                run.join();
            }
            return true;
        } catch (InterruptedException ended) {
            return false;
        }
    }

    private void run(Leadership leadership) {
        boolean runsAgain = !hasEnded;
        while (runsAgain) {
            runsAgain = fails(leadership);
        }
    }

    /** Runs the task, and returns whether it has failed and must run again in the same leadership. */
    private boolean fails(Leadership leadership) {
        try {
            task.run(leadership);
            return false;
        } catch (Throwable failure) {
            // Clear the interrupt flag, which the task may have set again.
            var _ = Thread.interrupted();
            // A command may fail because this node no longer leads before the leadership is marked as over.
            if (!isOver(leadership)) {
                pause();
            }
            if (isOver(leadership)) {
                logger.debug("{} [STATE] a task ended with its leadership", node, failure);
                return false;
            }
            failures.add(failure, System.nanoTime());
            logger.warn("{} [STATE] a task failed; it runs again", node, failure);
            return true;
        }
    }

    private boolean isOver(Leadership leadership) {
        return hasEnded || leadership.isOver();
    }

    /** Ends early when the leadership does. */
    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException early) {
            logger.trace("a pause was interrupted", early);
        }
    }

    /** Prevents further runs, and interrupts the current one unless it is the caller; returns at once. */
    void end() {
        hasEnded = true;
        starter.end();
        Thread last = running;
        if (last != null && last != Thread.currentThread()) {
            last.interrupt();
        }
    }

    /** Waits for the current run after {@link #end}, unless that calls this; returns false if the deadline comes first. */
    boolean await(long deadlineNanos) throws InterruptedException {
        // Once the starter has ended, no other run begins.
        boolean hasStarterEnded = starter.await(deadlineNanos);
        Thread last = running;
        if (last == null || last == Thread.currentThread()) {
            return hasStarterEnded;
        }
        TimeUnit.NANOSECONDS.timedJoin(last, deadlineNanos - System.nanoTime());
        return !last.isAlive();
    }
}
