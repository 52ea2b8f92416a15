package io.raftlite.node.engine;

import io.raftlite.Message;
import io.raftlite.Status;
import io.raftlite.node.memory.GroupMemory;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.replica.Replica;
import java.util.Optional;

/** One group's shares of the memory that the groups of a node have in common: log cache, disk queue and sessions. */
final class BudgetShares {
    private final LogCacheBudget.Share cache;
    private final DiskQueueBudget.Share diskQueue;
    private final GroupMemory sessionMemory;
    private final GroupLifecycle lifecycle;
    private final long maxCacheBytes;

    /** The directory whose waiting writes count for the disk queue; empty if the group is exempt. */
    private final Optional<DataDirectory> queued;

    private long cacheBytes;

    BudgetShares(
            EngineHost host,
            EngineSettings config,
            NodeBudgets budgets,
            Optional<DataDirectory> directory,
            GroupLifecycle lifecycle) {
        this.lifecycle = lifecycle;
        this.cache = budgets.caches().new Share();
        this.maxCacheBytes = config.snapshotBytes();
        this.cacheBytes = share(false);
        this.diskQueue = budgets.diskQueue().new Share();
        // The one leader of a plain node limits what it sends. The catalog must bring the delete that frees a full
        // disk.
        this.queued = host.isPlain() || config.group().isCatalog() ? Optional.empty() : directory;
        this.sessionMemory = host.memory().openGroup();
        lifecycle.onStop(diskQueue::close);
        lifecycle.onStop(sessionMemory::close);
    }

    long cacheBytes() {
        return cacheBytes;
    }

    GroupMemory sessionMemory() {
        return sessionMemory;
    }

    /** Returns whether there is room for a message; for any thread. */
    boolean admits(Message message) {
        return queued.isEmpty() || diskQueue.admits(message);
    }

    /** Adapts the shares to the status after a step, on the loop. */
    void follow(Status status, Replica replica) {
        long share = share(!status.asleep() && !lifecycle.isStopping());
        if (share != cacheBytes) {
            cacheBytes = share;
            replica.limitCache(share);
        }
        if (queued.isPresent()) {
            // A leader's entries count as open calls.
            diskQueue.set(status.isLeader() ? 0 : queued.get().log().waitingBytes());
        }
    }

    private long share(boolean isActive) {
        return Math.min(cache.bytes(isActive), maxCacheBytes);
    }
}
