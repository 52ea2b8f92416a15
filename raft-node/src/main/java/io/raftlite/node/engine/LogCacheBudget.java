package io.raftlite.node.engine;

import java.util.concurrent.atomic.AtomicInteger;

/** Divides the memory for log caches equally among the groups of a node that are not quiescent. Thread-safe. */
public final class LogCacheBudget {
    /** A larger cache gains little, because entries that are not cached are read from the disk. */
    static final long MAX_PER_GROUP = 8 << 20;

    private final long limitBytes;
    private final AtomicInteger active = new AtomicInteger();

    public LogCacheBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** The part of one group. Not thread-safe. */
    public final class Share {
        private boolean isActive;

        /**
         * Records whether the group is active, and returns the size of its cache. A quiescent group empties its cache
         * itself.
         */
        public long bytes(boolean isActiveNow) {
            if (isActive != isActiveNow) {
                isActive = isActiveNow;
                active.addAndGet(isActive ? 1 : -1);
            }
            return Math.min(MAX_PER_GROUP, limitBytes / Math.max(1, active.get()));
        }
    }
}
