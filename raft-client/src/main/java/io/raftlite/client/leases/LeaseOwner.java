package io.raftlite.client.leases;

import io.raftlite.client.RaftClient;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.calls.LeaderCaller;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one {@link RaftClient}, which may be a handle on a group for a single call. The {@link LeaseRenewer} of the group renews those
 * of all handles. A lease has one owner at a time, and is lost when that closes, or the client that owns the connections. Thread-safe.
 */
public final class LeaseOwner {
    private final LeaderCaller leader;
    private final LeaseRenewer renewer;

    /** The leases of the client that owns the connections; this object for that client itself. */
    private final LeaseOwner root;

    /** The renewers of this client's group, and at the root those of all groups. Guarded by this object. */
    private final Set<LeaseRenewer> renewers = Collections.newSetFromMap(new WeakHashMap<>());

    private volatile boolean isClosing;
    private volatile long noticeNanos;

    /** The lease that was opened last, if this client {@linkplain #loseEarly wants notice}. */
    private volatile @Nullable LeaseState latest;

    public LeaseOwner(LeaderCaller leader, LeaseRenewer renewer, @Nullable LeaseOwner root) {
        this.leader = leader;
        this.renewer = renewer;
        this.root = root == null ? this : root;
        add(renewer);
        this.root.add(renewer);
    }

    private synchronized void add(LeaseRenewer ofGroup) {
        renewers.add(ofGroup);
    }

    public LeaseUser open(Duration ttl, boolean isShared) {
        LeaseUser user = renewer.open(this, ttl, isShared);
        if (noticeNanos > 0) {
            latest = user.state();
        }
        return user;
    }

    /**
     * Makes the leases that are opened from now on count as lost earlier, so that their work has time to stop before they expire.
     *
     * @param notice positive, and less than half of their TTL
     * @return reports for how many nanoseconds the cluster certainly keeps the lease that was opened last
     */
    public LongSupplier loseEarly(Duration notice) {
        noticeNanos = notice.toNanos();
        return () -> {
            LeaseState lease = latest;
            return lease == null ? 0 : lease.heldNanos(System.nanoTime());
        };
    }

    long noticeNanos() {
        return noticeNanos;
    }

    LeaderCaller leader() {
        return leader;
    }

    /** Returns whether its leases are lost for that reason. {@link #close} reports it later, perhaps on another thread. */
    boolean isClosed() {
        return leader.isClosed();
    }

    /** Returns whether it may open no more leases. */
    boolean isClosing() {
        return isClosing || isClosed() || root.isClosing;
    }

    /** Returns whether a lease ends with this client. A free one is left to the next handle of its group. */
    boolean endsWith(LeaseState lease) {
        return root.equals(this) || (lease.owner.equals(this) && !lease.isFree());
    }

    /** Ends its leases in the cluster, those of all groups at the same time; blocks. */
    public void end(Duration grace) {
        ClientFutures.awaitQuietly(CompletableFuture.allOf(beginClose().stream()
                .map(one -> new LeaseShutdown(one, this, grace, LeaseShutdown.STOP_TIMEOUT).begin())
                .toArray(CompletableFuture<?>[]::new)));
    }

    /** Fails the leases that are not open yet. Call it after the caller is closed. */
    public void failUnopened() {
        beginClose().forEach(one -> one.failUnopened(this));
    }

    /** Notifies all users that their leases are lost. Call it after the caller is closed. */
    public void close() {
        beginClose().forEach(one -> one.close(this));
    }

    private synchronized List<LeaseRenewer> beginClose() {
        isClosing = true;
        return List.copyOf(renewers);
    }
}
