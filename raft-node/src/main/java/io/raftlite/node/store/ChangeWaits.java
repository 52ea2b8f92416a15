package io.raftlite.node.store;

import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Completes long polls when their keys change. It shares the topics and the thread of {@link Watches}. */
final class ChangeWaits {
    private final Watches watches;
    private final ChangeHistory history;
    private final WatchTopics topics;
    private final AtomicInteger longPolls = new AtomicInteger();

    ChangeWaits(Watches watches, ChangeHistory history, WatchTopics topics) {
        this.watches = watches;
        this.history = history;
        this.topics = topics;
    }

    int longPolls() {
        return longPolls.get();
    }

    /**
     * Completes once a scope has changed after an index, after {@code wait}, and also if the history can no longer tell. The result is an index up to
     * which there was no change, so the history before it is not needed any more. The caller counts as a watcher meanwhile. Cancel the future to stop waiting.
     *
     * @param after an index that this node has applied
     */
    CompletableFuture<Long> whenChanged(WatchScope scope, long after, Duration wait) {
        longPolls.incrementAndGet();
        WatchTopic.Waiter waiter = new WatchTopic.Waiter(after, new CompletableFuture<>());
        watches.run(() -> register(scope, waiter));
        var _ = waiter.done().whenComplete((index, cancelled) -> longPolls.decrementAndGet());
        return Timer.OF_NODES.completeAfter(
                wait, waiter.done(), () -> Math.max(after, watches.publishedIndex()), watches::run);
    }

    private void register(WatchScope scope, WatchTopic.Waiter waiter) {
        watches.publish();
        WatchTopic topic = topics.open(scope);
        watches.publish();
        topic.waiters().add(waiter);
        if (watches.isClosed() || wasMet(scope, waiter)) {
            waiter.done().complete(waiter.after());
        }
        Runnable leave = () -> {
            topic.waiters().remove(waiter);
            topics.closeUnused(scope);
        };
        var _ = waiter.done().whenComplete((index, cancelled) -> watches.run(leave));
    }

    private boolean wasMet(WatchScope scope, WatchTopic.Waiter waiter) {
        AtomicBoolean isMet = new AtomicBoolean();
        long next = waiter.after();
        while (next != ChangeHistory.FORGOTTEN && next < watches.publishedIndex() && !isMet.get()) {
            next = history.read(next, watches.publishedIndex(), scope, (_, _, _) -> isMet.set(true));
        }
        return next == ChangeHistory.FORGOTTEN || isMet.get();
    }
}
