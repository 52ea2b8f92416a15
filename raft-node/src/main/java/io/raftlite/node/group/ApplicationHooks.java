package io.raftlite.node.group;

import io.raftlite.Status;
import io.raftlite.node.Leadership;
import io.raftlite.node.calls.ReplicaCalls;
import io.raftlite.node.metrics.LeaderTaskFailures;
import io.raftlite.node.threads.SerialTask;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the application's status listeners, and its tasks for the leader. */
public final class ApplicationHooks {
    private static final Logger logger = LoggerFactory.getLogger(ApplicationHooks.class);
    private static final long NONE = 0;

    private final String node;
    private final ReplicaCalls calls;
    private final LeaderTaskFailures failures;
    private final Executor threads;
    private final List<SerialTask> listeners = new CopyOnWriteArrayList<>();
    private final List<LeaderTask> tasks = new CopyOnWriteArrayList<>();
    private volatile Status latest;
    private volatile @Nullable Leadership leadership;

    /** Whether the latest leadership is over. Each has its own. */
    private volatile AtomicBoolean isOver = new AtomicBoolean();

    private volatile boolean takesTasks = true;
    private volatile boolean takesListeners = true;
    private long leadingTerm = NONE;
    private long firstIndex;

    /** @param threads run the listeners, and start the tasks */
    ApplicationHooks(String node, Status initial, ReplicaCalls calls, LeaderTaskFailures failures, Executor threads) {
        this.node = node;
        this.latest = initial;
        this.calls = calls;
        this.failures = failures;
        this.threads = threads;
    }

    /** Handles the status after a loop iteration; called by one thread at a time. */
    void publish(Status status) {
        Status before = latest;
        latest = status;
        if (!listeners.isEmpty() && Status.differ(before, status)) {
            listeners.forEach(SerialTask::wake);
        }
        followLeadership(status);
    }

    /**
     * A node that transfers leadership accepts no commands, so its leadership counts as over. If the transfer fails, a
     * new one begins.
     */
    private void followLeadership(Status status) {
        long term = status.isLeader() && status.transferTarget().isNone() ? status.term() : NONE;
        Leadership current = leadership;
        if (term != leadingTerm) {
            leadingTerm = term;
            firstIndex = status.lastIndex();
            if (current != null && !current.isOver()) {
                isOver.set(true);
                tasks.forEach(LeaderTask::wake);
            }
        }
        // The last entry of a leader's log is of its own term: when that is applied, so is everything committed before.
        boolean mayBegin = takesTasks && (current == null || current.isOver());
        if (term != NONE && mayBegin && status.appliedIndex() >= firstIndex) {
            isOver = new AtomicBoolean();
            leadership = new Leadership(term, calls, isOver::get);
            tasks.forEach(LeaderTask::wake);
        }
    }

    /** See {@code RaftNode.onChange}. Does nothing if the node has stopped. */
    public void onChange(Consumer<Status> listener) {
        Status[] notified = new Status[1];
        SerialTask reaction = new SerialTask(node + " [STATE] a listener", threads, () -> {
            Status now = latest;
            if (notified[0] == null || Status.differ(notified[0], now)) {
                notified[0] = now;
                listener.accept(now);
            }
        });
        // Added before it runs, so that it is ended even if its first run ends all listeners.
        listeners.add(reaction);
        if (takesListeners) {
            reaction.wake();
        }
    }

    /** See {@code RaftNode.whileLeading}. Does nothing if the node is closed. */
    public void whileLeading(Leadership.Task task) {
        LeaderTask added = new LeaderTask(node, task, () -> leadership, failures, threads);
        // Added before it runs, like a listener.
        tasks.add(added);
        if (takesTasks) {
            added.wake();
        }
    }

    /** Interrupts all tasks, except for one that calls this. */
    void endTasks() {
        takesTasks = false;
        isOver.set(true);
        tasks.forEach(LeaderTask::end);
    }

    /** Waits for the tasks after {@link #endTasks}, except for one that calls this. */
    void awaitTasks(long deadlineNanos) throws InterruptedException {
        for (LeaderTask task : tasks) {
            warnUnless(task.await(deadlineNanos), "a task");
        }
    }

    /** Interrupts all listeners, except for one that calls this. */
    void endListeners() {
        takesListeners = false;
        listeners.forEach(SerialTask::end);
    }

    /** Waits for the listeners after {@link #endListeners}, except for one that calls this. */
    void awaitListeners(long deadlineNanos) throws InterruptedException {
        for (SerialTask listener : listeners) {
            warnUnless(listener.await(deadlineNanos), "a listener");
        }
    }

    private void warnUnless(boolean hasEnded, String what) {
        if (!hasEnded) {
            logger.warn("{} [STATE] {} ignores its interrupt, and is still running while the node stops", node, what);
        }
    }
}
