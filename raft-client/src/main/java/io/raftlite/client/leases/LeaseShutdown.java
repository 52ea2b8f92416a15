package io.raftlite.client.leases;

import io.raftlite.client.calls.ClientFutures;
import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the leases that a client has in one group when the JVM exits, so that others need not wait for the TTL. Each lease takes these steps by itself:
 *
 * <pre>
 *   exit                     its locks are closed,     its listeners have returned,
 *                            or the grace is over      or the stop timeout is over
 *   |------------------------|-------------------------|
 *   users without a held     all other users           it is revoked, unless a lock
 *   lock are notified        are notified              is open or a listener runs
 * </pre>
 *
 * <p>A lease that is not revoked is renewed until the client closes, and then left to its TTL. So nobody gets a lock beside work that is known to run.
 */
public final class LeaseShutdown {
    /** How long the exit waits for the listeners of a lease. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger logger = LoggerFactory.getLogger(LeaseShutdown.class);

    /**
     * Enough for a change of leader with the default timeouts. No guarantee needs the revocation: without it, others wait for the TTL. And the
     * last process of a cluster has no quorum, so it would wait for the client's whole timeout in vain.
     */
    private static final Duration MAX_REVOKE_WAIT = Duration.ofSeconds(2);

    private final LeaseRenewer renewer;
    private final LeaseOwner owner;
    private final Duration grace;
    private final Duration stopTimeout;

    LeaseShutdown(LeaseRenewer renewer, LeaseOwner owner, Duration grace, Duration stopTimeout) {
        this.renewer = renewer;
        this.owner = owner;
        this.grace = grace;
        this.stopTimeout = stopTimeout;
    }

    /** Returns a future that completes when each lease is revoked, or left to its TTL. The owner must refuse new leases by now. */
    CompletableFuture<Void> begin() {
        return allOf(renewer.left(owner).stream().map(this::end).toList());
    }

    private CompletableFuture<Void> end(LeaseState lease) {
        List<LeaseUser> users = renewer.users(lease);
        List<Runnable> listeners = new ArrayList<>();
        List<CompletableFuture<Void>> holds = new ArrayList<>();
        users.forEach(user -> user.beginExit(listeners).ifPresent(holds::add));
        if (holds.isEmpty()) {
            return stop(lease, users, listeners);
        }
        renewer.runListeners(listeners);
        // A hold ends under the lock of its user, so another thread takes the next step.
        return Timer.OF_CLIENTS
                .within(grace, allOf(holds), null)
                .thenComposeAsync(
                        over -> stop(lease, users, new ArrayList<>()),
                        owner.leader().connections()::execute);
    }

    private CompletableFuture<Void> stop(LeaseState lease, List<LeaseUser> users, List<Runnable> listeners) {
        // This comes before the listeners. Otherwise a place would release itself while its holder still works.
        lease.abandon();
        users.forEach(user -> listeners.addAll(user.lose()));
        lease.opened().completeExceptionally(ClientFutures.closed());
        renewer.runListeners(listeners);
        return Timer.OF_CLIENTS
                .within(stopTimeout, lease.listenersReturned().thenApply(returned -> true), false)
                .thenCompose(hasStopped -> hasStopped && users.stream().noneMatch(LeaseUser::hasOpenLostLock)
                        ? revoke(lease)
                        : leaveToTtl());
    }

    private CompletableFuture<Void> revoke(LeaseState lease) {
        renewer.lose(List.of(lease), ClientFutures.closed());
        return briefly(LeaseRequests.end(lease));
    }

    private static CompletableFuture<Void> leaveToTtl() {
        logger.warn("work under a lock or a lease has not ended at exit, so others must wait for its TTL");
        return CompletableFuture.completedFuture(null);
    }

    /** Returns a future that completes when a revocation has ended in any way, or has taken too long for a process that is leaving. */
    public static CompletableFuture<Void> briefly(CompletableFuture<?> revocation) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var _ = revocation.whenComplete((result, failure) -> ended.complete(null));
        return Timer.OF_CLIENTS.within(MAX_REVOKE_WAIT, ended, null);
    }

    private static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }
}
