package io.raftlite.node.store;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** All watchers of the same key or prefix; each event is encoded once for them. Used by the thread of {@link Watches}. */
final class WatchTopic {
    /**
     * A request that waits for the first change after an index.
     *
     * @param done gets an index up to which there was none
     */
    record Waiter(long after, CompletableFuture<Long> done) {}

    private final WatchScope scope;
    private final Set<Watcher> watchers = new LinkedHashSet<>(2);
    private final Set<Waiter> waiters = new LinkedHashSet<>(2);

    WatchTopic(WatchScope scope) {
        this.scope = scope;
    }

    WatchScope scope() {
        return scope;
    }

    Set<Watcher> watchers() {
        return watchers;
    }

    Set<Waiter> waiters() {
        return waiters;
    }

    boolean isUnused() {
        return watchers.isEmpty() && waiters.isEmpty();
    }

    void wakeWaiters(long index) {
        if (!waiters.isEmpty()) {
            List<Waiter> over =
                    waiters.stream().filter(waiter -> index > waiter.after).toList();
            over.forEach(waiters::remove);
            over.forEach(waiter -> waiter.done.complete(index - 1));
        }
    }

    /** Wakes all waiters, because it is not known what has changed. */
    void wakeAllWaiters() {
        List.copyOf(waiters).forEach(waiter -> waiter.done.complete(waiter.after));
    }
}
