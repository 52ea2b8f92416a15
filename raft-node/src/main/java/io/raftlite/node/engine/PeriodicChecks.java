package io.raftlite.node.engine;

import io.raftlite.common.Timer;
import io.raftlite.node.threads.SerialTask;
import java.time.Duration;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * The periodic work of a node and its groups. One timer tests all conditions once a second, so an idle group costs neither a
 * task nor a thread. Thread-safe.
 */
public final class PeriodicChecks implements AutoCloseable {
    private record Check(BooleanSupplier isDue, SerialTask task) {}

    private final Queue<Check> checks = new ConcurrentLinkedQueue<>();
    private final Executor background;
    private final Future<?> timer;

    public PeriodicChecks(Executor background) {
        this.background = background;
        this.timer = Timer.OF_NODES.every(
                Duration.ofSeconds(1), new SerialTask("a periodic check", background, this::test)::wake);
    }

    /**
     * Runs a task in each second in which it is due and not still running, until the returned handle is ended.
     *
     * @param isDue must be cheap, and must not block
     */
    public SerialTask add(String name, BooleanSupplier isDue, Runnable task) {
        SerialTask added = new SerialTask(name, background, task);
        checks.add(new Check(isDue, added));
        return added;
    }

    /** Tests all conditions now. */
    void test() {
        for (Iterator<Check> all = checks.iterator(); all.hasNext(); ) {
            Check check = all.next();
            if (check.task.isEnded()) {
                all.remove();
            } else if (!check.task.isScheduled() && check.isDue.getAsBoolean()) {
                check.task.wake();
            }
        }
    }

    /** Stops the timer, and interrupts the running tasks. */
    @Override
    public void close() {
        timer.cancel(false);
        checks.forEach(check -> check.task.end());
    }
}
