package io.raftlite.client.leases;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that {@link LeaseRenewer} renews, with its deadlines and users.
 *
 * <pre>
 *   request sent     due         2nd due                ends here   ends in the cluster, which began to count later
 *   |----------------|-----------|----------------------|-----------|
 *                    ttl / 3                            ttl - margin
 * </pre>
 *
 * <p>If its owner {@linkplain LeaseOwner#loseEarly wants notice}, it ends here earlier by that time.
 */
final class LeaseState {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int PARTS = 3;
    private static final int MARGIN_PART = 20;
    private static final Duration MAX_MARGIN = Duration.ofSeconds(1);

    private final String id;
    private final Duration ttl;
    private final boolean isShared;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private volatile boolean isOpen;
    private volatile boolean isAbandoned;

    // Guarded by this object.
    private long renewedNanos;
    private long heldUntilNanos;
    private long endNanos;
    private boolean wasSeenOver;

    /** The listeners of a loss that have not returned. They may still be stopping the work. */
    private int runningListeners;

    private CompletableFuture<Void> listenersReturned = CompletableFuture.completedFuture(null);

    // Guarded by LeaseRenewer.
    final Set<LeaseUser> users = new LinkedHashSet<>();
    boolean isRenewing;
    boolean isRevoked;
    long openByNanos;

    /** The users that have not closed it. One that has lost it may still work under it. */
    int holders;

    /** The places that are not removed yet. A lock closes its lease before its place. */
    final Set<PlaceRequests> places = new LinkedHashSet<>();

    /** The client that uses it, or has used it last. */
    volatile LeaseOwner owner;

    private long dueNanos;
    private long usedNanos;

    LeaseState(LeaseOwner owner, Duration ttl, boolean isShared, long nowNanos) {
        // Nodes read it as a positive number.
        this.id = HexFormat.of().toHexDigits(RANDOM.nextLong() & Long.MAX_VALUE);
        this.owner = owner;
        this.ttl = ttl;
        this.isShared = isShared;
        this.usedNanos = nowNanos;
        renewed(nowNanos);
    }

    String id() {
        return id;
    }

    Duration ttl() {
        return ttl;
    }

    boolean isShared() {
        return isShared;
    }

    CompletableFuture<Void> opened() {
        return opened;
    }

    void open() {
        isOpen = true;
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean isAlive(long nowNanos) {
        return isOpen && !isOver(nowNanos);
    }

    /** Returns whether the lease has expired. An open lease then stays expired, because its users may act on that. */
    synchronized boolean isOver(long nowNanos) {
        boolean isPast = nowNanos - endNanos >= 0;
        wasSeenOver |= isOpen && isPast;
        return wasSeenOver || isPast;
    }

    /** Records that the lease is lost, and will not be renewed again. */
    synchronized void end() {
        wasSeenOver = true;
    }

    /** Records that the exit takes the lease from all of its users. It is still renewed, because their work may take a while to stop. */
    void abandon() {
        isAbandoned = true;
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** Counts a listener as running from now on, until the returned task has run it. */
    synchronized Runnable counted(Runnable listener) {
        if (runningListeners++ == 0) {
            listenersReturned = new CompletableFuture<>();
        }
        return () -> {
            try {
                listener.run();
            } finally {
                onListenerReturned();
            }
        };
    }

    private void onListenerReturned() {
        CompletableFuture<Void> returned;
        synchronized (this) {
            if (--runningListeners > 0) {
                return;
            }
            returned = listenersReturned;
        }
        returned.complete(null);
    }

    /** Returns a future that completes when no {@linkplain #counted listener} runs any more. */
    synchronized CompletableFuture<Void> listenersReturned() {
        return listenersReturned;
    }

    /** Returns how long a renewal may take. */
    synchronized long leftNanos(long nowNanos) {
        return isOpen ? Math.max(1, endNanos - nowNanos) : ttl.toNanos();
    }

    /** Records a renewal whose request began at this time. Its response may come too late, or after that of a later one. */
    synchronized void renewed(long begunNanos) {
        if (wasSeenOver || (isOpen && begunNanos - renewedNanos < 0)) {
            return;
        }
        renewedNanos = begunNanos;
        long ttlNanos = ttl.toNanos();
        dueNanos = begunNanos + periodNanos();
        heldUntilNanos = begunNanos + ttlNanos - Math.min(ttlNanos / MARGIN_PART, MAX_MARGIN.toNanos());
        endNanos = heldUntilNanos - owner.noticeNanos();
    }

    /** Returns for how long the cluster certainly keeps the lease, unless somebody revokes it. That is negative afterwards. */
    synchronized long heldNanos(long nowNanos) {
        return heldUntilNanos - nowNanos;
    }

    /** Sets the time of the next renewal. */
    void setDue(long atNanos) {
        dueNanos = atNanos;
    }

    /** Returns whether the lease must be renewed before this time. */
    boolean isDue(long byNanos) {
        return isOpen && !isRenewing && byNanos - dueNanos >= 0;
    }

    /** Returns the time between two renewals. */
    long periodNanos() {
        return ttl.toNanos() / PARTS;
    }

    /** Returns the time until the lease is due for renewal or expires. */
    synchronized long nextNanos(long nowNanos) {
        long untilEnd = endNanos - nowNanos;
        return isRenewing ? untilEnd : Math.min(dueNanos - nowNanos, untilEnd);
    }

    /** Returns whether nothing of its owner depends on it, so that another handle may take it. */
    boolean isFree() {
        return holders == 0 && places.isEmpty();
    }

    void usedUntil(long nowNanos) {
        usedNanos = nowNanos;
    }

    /** Returns whether the lease has had no user for a whole TTL. Only shared leases stay without a user. */
    boolean isUnused(long nowNanos) {
        return users.isEmpty() && nowNanos - usedNanos >= ttl.toNanos();
    }
}
