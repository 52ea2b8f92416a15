package io.raftlite.node.store;

import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.memory.MemoryPlan.Part;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the messages that wait for the watchers of all stores of a node. Thread-safe. */
final class WatchBudget {
    private final long limitBytes;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicInteger watchedStores = new AtomicInteger();

    WatchBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    static WatchBudget ofHeap() {
        return new WatchBudget(MemoryPlan.ofProcess().bytes(Part.WATCHES));
    }

    /** One store's part of the budget. Not thread-safe. */
    final class Share {
        private boolean isWatched;
        private long bytes;

        /** Sets whether the store has watchers. */
        void watched(boolean isWatchedNow) {
            if (isWatched != isWatchedNow) {
                isWatched = isWatchedNow;
                watchedStores.addAndGet(isWatched ? 1 : -1);
            }
            if (!isWatched) {
                count(0);
            }
        }

        /** Returns how many bytes may be queued for this store's watchers, whatever the other stores use. */
        long reservedBytes() {
            return limitBytes / Math.max(1, watchedStores.get());
        }

        /** Sets how many bytes are queued for this store's watchers. */
        void count(long now) {
            waitingBytes.addAndGet(now - bytes);
            bytes = now;
        }

        /** Returns whether the node is beyond its limit, and this store beyond its share. */
        boolean isExceeded() {
            return waitingBytes.get() > limitBytes && bytes > reservedBytes();
        }
    }
}
