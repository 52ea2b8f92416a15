package io.raftlite.client.leases;

import io.raftlite.client.calls.ClientFutures;
import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the leases that a client has in one group when the JVM exits, so that others need not wait for the TTL.
 *
 * <pre>
 *   exit                                    all locks are closed, or the grace is over
 *   |---------------------------------------|
 *   users without a held lock are notified  locks that are still held are notified, and left to their TTL
 *   leases without one are revoked          the other leases are revoked
 * </pre>
 *
 * <p>Without a grace, no lock counts as held. A lease is revoked only after its listeners have returned, or after ten seconds.
 */
public final class LeaseShutdown {
    private static final Logger logger = LoggerFactory.getLogger(LeaseShutdown.class);
    private static final int MAX_STOP_SECONDS = 10;

    /**
     * Enough for a change of leader with the default timeouts. No guarantee needs the revocation: without it, others wait for the TTL. And the
     * last process of a cluster has no quorum, so it would wait for the client's whole timeout in vain.
     */
    private static final Duration MAX_REVOKE_WAIT = Duration.ofSeconds(2);

    private final LeaseRenewer renewer;
    private final LeaseOwner owner;

    LeaseShutdown(LeaseRenewer renewer, LeaseOwner owner) {
        this.renewer = renewer;
        this.owner = owner;
    }

    /** Blocks until all leases have ended. The owner must refuse new ones by now. */
    void run(Optional<Duration> grace) {
        List<Runnable> listeners = new ArrayList<>();
        List<CompletableFuture<Void>> holds = new ArrayList<>();
        List<LeaseState> unheld = new ArrayList<>();
        for (LeaseState lease : renewer.left(owner)) {
            int before = holds.size();
            if (grace.isPresent()) {
                renewer.users(lease).forEach(user -> user.beginExit(listeners).ifPresent(holds::add));
            }
            if (holds.size() == before) {
                unheld.add(lease);
            }
        }
        CompletableFuture<Void> ended = end(unheld, unheld, listeners);
        if (!holds.isEmpty()) {
            ClientFutures.awaitQuietly(Timer.OF_CLIENTS.within(grace.orElseThrow(), allOf(holds), null));
            ClientFutures.awaitQuietly(endAfterGrace());
        }
        ClientFutures.awaitQuietly(ended);
    }

    /** A lease that was lost during the grace is no longer left. It is not revoked, because a thread may still work under it. */
    private CompletableFuture<Void> endAfterGrace() {
        List<LeaseState> left = renewer.left(owner);
        List<LeaseState> unheld = left.stream()
                .filter(lease -> renewer.users(lease).stream().noneMatch(LeaseUser::holdsLock))
                .toList();
        if (unheld.size() < left.size()) {
            logger.warn("locks are still held after the grace of closeAtExit, and are left to their TTL");
        }
        return end(left, unheld, List.of());
    }

    private CompletableFuture<Void> end(List<LeaseState> lost, List<LeaseState> revoked, List<Runnable> listeners) {
        // The leases are lost before any listener runs. Otherwise a leader's place would be released while its task
        // still runs.
        CountDownLatch notified = renewer.lose(lost, ClientFutures.closed(), listeners);
        return CompletableFuture.runAsync(
                        () -> awaitListeners(notified), owner.leader().connections()::execute)
                .thenCompose(stopped ->
                        briefly(allOf(revoked.stream().map(LeaseRequests::end).toList())));
    }

    /** Returns a future that completes when a revocation has ended in any way, or has taken too long for a process that is leaving. */
    public static CompletableFuture<Void> briefly(CompletableFuture<?> revocation) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var _ = revocation.whenComplete((result, failure) -> ended.complete(null));
        return Timer.OF_CLIENTS.within(MAX_REVOKE_WAIT, ended, null);
    }

    private static void awaitListeners(CountDownLatch notified) {
        try {
            if (!notified.await(MAX_STOP_SECONDS, TimeUnit.SECONDS)) {
                logger.warn("what runs under a lease does not stop");
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }

    private static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }
}
