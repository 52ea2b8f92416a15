package io.raftlite.node.engine;

import io.raftlite.Status;
import io.raftlite.common.ConditionWait;
import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Holds the latest status of a node, for any thread, and lets callers wait for a condition without polling. */
public final class StatusMonitor {
    private record Waiter(Predicate<Status> condition, CompletableFuture<Status> change) {
        /** An exception in the condition counts as met: it must not end the publishing thread. */
        boolean isMet(Status status) {
            try {
                return condition.test(status);
            } catch (Exception failure) {
                return true;
            }
        }
    }

    private final Set<Waiter> waiting = new LinkedHashSet<>();
    private volatile boolean hasWaiters;
    private volatile Status status;
    /**
     * Written after the status, so the time since the last leader contact may briefly seem longer, but never shorter.
     */
    private volatile long publishedNanos = System.nanoTime();

    private final Executor background;
    private volatile Consumer<Status> listener = newer -> {};

    /** @param background runs the callbacks of the waiters */
    public StatusMonitor(Status initial, Executor background) {
        this.status = initial;
        this.background = background;
    }

    /**
     * Returns the latest status. A quiescent group publishes none, so the time since then is added to its last
     * contacts.
     */
    public Status status() {
        Status latest = status;
        return latest.asleep() ? latest.after(System.nanoTime() - publishedNanos) : latest;
    }

    /** Returns the latest status as it was published: the same object as long as nothing happens. */
    public Status published() {
        return status;
    }

    /** Passes every later status to {@code follower}, on the publishing thread; so it must not block. */
    public void follow(Consumer<Status> listener) {
        this.listener = listener;
    }

    /** Sets a newer status; called by one thread. */
    public void publish(Status newer) {
        status = newer;
        publishedNanos = System.nanoTime();
        listener.accept(newer);
        if (hasWaiters) {
            release(newer);
        }
    }

    private void release(Status newer) {
        List<CompletableFuture<Status>> released = new ArrayList<>();
        synchronized (waiting) {
            waiting.removeIf(waiter -> {
                boolean met = waiter.isMet(newer);
                if (met) {
                    released.add(waiter.change);
                }
                return met;
            });
            hasWaiters = !waiting.isEmpty();
        }
        // Callbacks run on other threads, so that a slow one does not delay the publisher.
        released.forEach(waiter -> waiter.completeAsync(() -> newer, background));
    }

    /**
     * Waits until a status meets a condition, but at most for {@code limit}. Returns a future of the status at that
     * moment; it never fails. Canceling it ends the wait.
     */
    public CompletableFuture<Status> await(Predicate<Status> condition, Duration limit) {
        CompletableFuture<Status> change = new CompletableFuture<>();
        Waiter added = new Waiter(condition, change);
        synchronized (waiting) {
            waiting.add(added);
            hasWaiters = true;
        }
        Status now = status;
        if (added.isMet(now)) {
            change.complete(now);
        }
        var _ = Timer.OF_NODES.completeAfter(limit, change, () -> status, background);
        CompletableFuture<Status> ended = change.whenComplete((newer, canceled) -> {
            synchronized (waiting) {
                waiting.remove(added);
            }
        });
        return ConditionWait.canceling(change, ended.thenApply(newer -> status));
    }
}
