package io.raftlite.node;

import io.raftlite.Status;
import io.raftlite.node.metrics.TaskFailures;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The application's reactions to changes of its node: its listeners, and its tasks for the leader. */
final class Reactions {
    private static final Logger logger = LoggerFactory.getLogger(Reactions.class);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long NONE = 0;

    private final String node;
    private final ReplicaCalls calls;
    private final TaskFailures failures;
    private final boolean rests;
    private final List<Reaction> listeners = new CopyOnWriteArrayList<>();
    private final List<LeaderTask> tasks = new CopyOnWriteArrayList<>();
    private volatile Status latest;
    private volatile @Nullable Leadership leadership;
    private volatile boolean takesTasks = true;
    private volatile boolean takesListeners = true;
    private long leadingTerm = NONE;
    private long firstIndex;

    /**
     * @param rests whether threads end while nothing changes, because the process has many nodes
     */
    Reactions(String node, Status initial, ReplicaCalls calls, TaskFailures failures, boolean rests) {
        this.node = node;
        this.latest = initial;
        this.calls = calls;
        this.failures = failures;
        this.rests = rests;
    }

    /** Handles the status after a turn; called by one thread at a time. */
    void publish(Status status) {
        Status before = latest;
        latest = status;
        if (!listeners.isEmpty() && differ(before, status)) {
            listeners.forEach(Reaction::wake);
        }
        followLeadership(status);
    }

    private static boolean differ(Status one, Status other) {
        return one.term() != other.term()
                || one.role() != other.role()
                || !one.leader().equals(other.leader())
                || !one.configuration().equals(other.configuration());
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
                current.end();
                tasks.forEach(LeaderTask::wake);
            }
        }
        // The last entry of a leader's log is of its own term: when that is applied, so is everything committed before.
        boolean mayBegin = takesTasks && (current == null || current.isOver());
        if (term != NONE && mayBegin && status.appliedIndex() >= firstIndex) {
            leadership = new Leadership(term, calls);
            tasks.forEach(LeaderTask::wake);
        }
    }

    /** See {@link RaftNode#onChange}. Does nothing if the node has stopped. */
    void onChange(Consumer<Status> listener) {
        Status[] told = new Status[1];
        Reaction reaction = new Reaction("raft-listener-" + node, rests, () -> {
            Status now = latest;
            if (told[0] == null || differ(told[0], now)) {
                told[0] = now;
                listener.accept(now);
            }
        });
        // Added before it runs, so that it is ended even if its first run ends all listeners.
        listeners.add(reaction);
        if (takesListeners) {
            reaction.wake();
        }
    }

    /** See {@link RaftNode#whileLeading}. Does nothing if the node is closed. */
    void whileLeading(Leadership.Task task) {
        LeaderTask added = new LeaderTask(node, task, () -> leadership, failures, rests);
        // Added before it runs, like a listener.
        tasks.add(added);
        if (takesTasks) {
            added.wake();
        }
    }

    /** Interrupts all tasks and waits for them, except for one that calls this. */
    void endTasks() throws InterruptedException {
        takesTasks = false;
        Leadership last = leadership;
        if (last != null) {
            last.end();
        }
        tasks.forEach(LeaderTask::end);
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        await(tasks.stream().map(LeaderTask::starter).flatMap(Stream::ofNullable), deadline);
        await(tasks.stream().map(LeaderTask::running).flatMap(Stream::ofNullable), deadline);
    }

    /** Interrupts all listeners and waits for them, except for one that calls this. */
    void endListeners() {
        takesListeners = false;
        listeners.forEach(Reaction::end);
        try {
            await(
                    listeners.stream().map(Reaction::thread).flatMap(Stream::ofNullable),
                    System.nanoTime() + PATIENCE_NANOS);
        } catch (InterruptedException stopNow) {
            Thread.currentThread().interrupt();
        }
    }

    private void await(Stream<Thread> threads, long deadlineNanos) throws InterruptedException {
        for (Thread thread : threads.toList()) {
            if (thread != Thread.currentThread()) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
                if (thread.isAlive()) {
                    logger.warn(
                            "{} [STATE] {} ignores its interrupt, and is still running while the node stops",
                            node,
                            thread.getName());
                }
            }
        }
    }
}
