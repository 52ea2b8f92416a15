package io.raftlite.client.leases;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.http.Connections;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Json;
import io.raftlite.common.Durations;
import io.raftlite.common.Timer;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.StoreTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and renews the leases that a client has in one group, for all of its handles. All that are due, or soon will be, are renewed in one request, so leases with
 * the same time to live share all their requests.
 */
public final class LeaseRenewer {
    private static final Logger logger = LoggerFactory.getLogger(LeaseRenewer.class);
    private static final Duration MIN_TTL = Duration.ofMillis(StoreTransaction.MIN_TTL_MILLIS);
    private static final Duration MAX_TTL = Duration.ofMillis(StoreTransaction.MAX_TTL_MILLIS);
    private static final int MAX_OPENED_TOGETHER = 1_000;
    private static final int MAX_TOGETHER = 10_000;

    /** A check that has failed, as for lack of memory, is repeated after this time. */
    private static final Duration CHECK_RETRY = Duration.ofMillis(200);

    private final Connections connections;
    private final LeaseRequests requests;

    /** How long opening may take, with the wait for earlier requests. The failure of its own request comes sooner, and says more. */
    private final long openNanos;

    // Guarded by this object. Requests are sent and listeners notified without the lock.
    private final Map<String, LeaseState> all = new HashMap<>();
    private final List<LeaseState> unsent = new ArrayList<>();

    /** The leases that may get further users, the oldest first, so that a surplus stays unused and expires. */
    private final Set<LeaseState> shared = new LinkedHashSet<>();

    /** The TTLs for which a request to open leases is in flight. */
    private final Set<Duration> opening = new HashSet<>();

    private boolean isTimed;
    private long wakeNanos;
    private Future<?> timer = CompletableFuture.completedFuture(null);

    public LeaseRenewer(LeaderCaller group) {
        this.connections = group.connections();
        this.openNanos = connections.timeout().plus(CHECK_RETRY).toNanos();
        this.requests = new LeaseRequests(group);
    }

    Callbacks callbacks() {
        return connections.callbacks();
    }

    /** Opens a lease; a shared one only if the owner has none with this time to live, and none is free. */
    LeaseUser open(LeaseOwner owner, Duration ttl, boolean isShared) {
        requireTtl(ttl);
        long now = System.nanoTime();
        LeaseUser lease;
        synchronized (this) {
            if (owner.isClosing()) {
                throw ClientFutures.closed();
            }
            Optional<LeaseState> known = isShared ? reusable(owner, ttl, now) : Optional.empty();
            if (known.isPresent()) {
                known.get().owner = owner;
                return use(known.get());
            }
            LeaseState opened = new LeaseState(owner, ttl, isShared, now);
            all.put(opened.id(), opened);
            if (isShared) {
                shared.add(opened);
            }
            lease = use(opened);
            unsent.add(opened);
            opened.openByNanos = now + openNanos;
            setTimer(openNanos);
            if (!opening.add(ttl)) {
                return lease;
            }
        }
        openNext(ttl);
        return lease;
    }

    private Optional<LeaseState> reusable(LeaseOwner owner, Duration ttl, long nowNanos) {
        return shared.stream()
                .filter(lease -> lease.ttl().equals(ttl) && (lease.owner.equals(owner) || lease.isFree()))
                .filter(lease -> !(lease.isOpen() && lease.isOver(nowNanos)))
                .min(Comparator.comparing(LeaseState::isFree));
    }

    private LeaseUser use(LeaseState state) {
        LeaseUser lease = new LeaseUser(this, state);
        state.users.add(lease);
        state.holders++;
        return lease;
    }

    public static void requireTtl(Duration ttl) {
        if (Objects.requireNonNull(ttl, "ttl").compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw StoreRequests.invalid(
                    "a time to live is 1 second to 365 days, not " + Durations.format(ttl),
                    "choose another time to live");
        }
    }

    /** Returns a time to live as nodes read it. */
    public static String text(Duration ttl) {
        return ttl.toMillis() % 1_000 == 0 ? ttl.toSeconds() + "s" : ttl.toMillis() + "ms";
    }

    /**
     * Opens the next leases with this time to live: the first one at once, and those that come before its response together.
     * The client chooses the ids, so that a repeated request opens no second lease.
     */
    private void openNext(Duration ttl) {
        List<LeaseState> next;
        synchronized (this) {
            unsent.removeIf(lease -> lease.opened().isDone());
            next = unsent.stream()
                    .filter(lease -> lease.ttl().equals(ttl))
                    .limit(MAX_OPENED_TOGETHER)
                    .toList();
            unsent.removeAll(new HashSet<>(next));
            if (next.isEmpty()) {
                opening.remove(ttl);
                return;
            }
        }
        long begun = System.nanoTime();
        next.forEach(lease -> lease.renewed(begun));
        var _ = requests.open(next).whenComplete((response, failure) -> opened(next, failure));
    }

    private void opened(List<LeaseState> leases, @Nullable Throwable failure) {
        openNext(leases.getFirst().ttl());
        if (failure != null) {
            lose(leases, ClientFutures.toClientException(failure));
            return;
        }
        long now = System.nanoTime();
        List<LeaseState> late = new ArrayList<>();
        synchronized (this) {
            for (LeaseState lease : leases) {
                if (lease.isOver(now)) {
                    late.add(lease);
                } else {
                    lease.open();
                    setTimer(lease.nextNanos(now));
                }
            }
        }
        if (!late.isEmpty()) {
            // Opening took about a TTL, and it is unknown when the cluster began to count, so renew first.
            renew(late);
        }
        completeOpened(leases);
    }

    /**
     * Schedules a check of all leases after this time, or earlier. The timer repeats until a check has ended without a failure, because a holder
     * that is not notified would keep working beside its successor. The caller must hold the lock.
     */
    private void setTimer(long inNanos) {
        long at = System.nanoTime() + Math.max(0, inNanos);
        if (!connections.isClosed() && (!isTimed || at - wakeNanos < 0)) {
            Future<?> replaced = timer;
            timer = Timer.OF_CLIENTS.every(
                    Duration.ofNanos(inNanos), CHECK_RETRY, () -> connections.execute(this::check));
            isTimed = true;
            wakeNanos = at;
            replaced.cancel(false);
        }
    }

    private void check() {
        List<LeaseState> lost = new ArrayList<>();
        List<LeaseState> unopened = new ArrayList<>();
        List<LeaseState> due = new ArrayList<>();
        synchronized (this) {
            long now = System.nanoTime();
            if (connections.isClosed() || (isTimed && wakeNanos - now > 0)) {
                return;
            }
            isTimed = false;
            shared.removeIf(lease -> lease.isUnused(now));
            all.values().removeIf(lease -> lease.isUnused(now));
            // Leases that would be due before the next renewal join this one.
            OptionalLong period = all.values().stream()
                    .filter(lease -> lease.isDue(now))
                    .mapToLong(LeaseState::periodNanos)
                    .min();
            long next = Long.MAX_VALUE;
            for (LeaseState lease : all.values()) {
                if (!lease.isOpen()) {
                    long leftNanos = lease.openByNanos - now;
                    if (leftNanos > 0) {
                        next = Math.min(next, leftNanos);
                    } else {
                        unopened.add(lease);
                    }
                    continue;
                }
                if (lease.isOver(now)) {
                    lost.add(lease);
                    continue;
                }
                if (period.isPresent() && lease.isDue(now + period.getAsLong())) {
                    lease.isRenewing = true;
                    due.add(lease);
                }
                next = Math.min(next, lease.nextNanos(now));
            }
            // If the report of a lost lease fails before it has removed the lease, the next check repeats it.
            if (next != Long.MAX_VALUE || !lost.isEmpty()) {
                setTimer(lost.isEmpty() ? next : Math.min(next, CHECK_RETRY.toNanos()));
            } else {
                timer.cancel(false);
            }
        }
        for (int i = 0; i < due.size(); i += MAX_TOGETHER) {
            renew(due.subList(i, Math.min(due.size(), i + MAX_TOGETHER)));
        }
        if (!unopened.isEmpty()) {
            lose(
                    unopened,
                    new Unavailable("the lease was not opened in time", ClientCodes.UNREACHABLE, Advice.SEE_STATUS));
        }
        if (!lost.isEmpty()) {
            lose(
                    lost,
                    new Refused(
                            "the lease was not renewed in time",
                            ErrorCodes.LEASE_EXPIRED,
                            "see which nodes are up: status()"));
        }
    }

    private void renew(List<LeaseState> leases) {
        long begun = System.nanoTime();
        requests.renew(
                leases, requiredKeys(leases), begun, (response, failure) -> renewed(leases, begun, response, failure));
    }

    private synchronized List<String> requiredKeys(List<LeaseState> leases) {
        return leases.stream()
                .flatMap(lease -> lease.users.stream())
                .flatMap(user -> user.checkedKeys().stream())
                .toList();
    }

    private void renewed(
            List<LeaseState> leases, long begun, @Nullable NodeResponse response, @Nullable Throwable failure) {
        Set<String> expired = new HashSet<>();
        if (response != null) {
            Json.array(response.json(), "expired").forEach(id -> expired.add(id.getAsString()));
        } else {
            logger.debug("leases not renewed count={}", leases.size(), failure);
        }
        RaftClientException reason = failure == null
                ? new Refused("the cluster has ended the lease", ErrorCodes.LEASE_EXPIRED, "open another one")
                : ClientFutures.toClientException(failure);
        List<LeaseState> gone = new ArrayList<>();
        Map<LeaseUser, LeaseState> users = new HashMap<>();
        synchronized (this) {
            long now = System.nanoTime();
            for (LeaseState lease : leases) {
                lease.isRenewing = false;
                if (expired.contains(lease.id()) || (failure != null && !lease.isOpen())) {
                    gone.add(lease);
                    continue;
                }
                if (failure == null) {
                    lease.renewed(begun);
                    lease.open();
                    lease.users.forEach(user -> users.put(user, lease));
                } else {
                    lease.setDue(now + lease.ttl().toNanos() / LeaseRequests.RETRY_DIVISOR);
                }
                setTimer(lease.nextNanos(now));
            }
        }
        if (!gone.isEmpty()) {
            lose(gone, reason);
        }
        Set<String> existing = response == null ? Set.of() : LeaseRequests.existing(response);
        users.forEach((user, lease) -> checkKeys(user, lease, existing));
        completeOpened(leases);
    }

    /** Reads the keys that a user requires or monitors. A read that fails is repeated after the next renewal. */
    private void checkKeys(LeaseUser user, LeaseState lease, Set<String> existing) {
        for (String key : user.checkedKeys()) {
            CompletableFuture<Boolean> check = existing.contains(key)
                    ? CompletableFuture.completedFuture(true)
                    : requests.exists(key, lease.ttl());
            var _ = check.thenAccept(exists -> {
                user.onChecked(key, exists);
                if (!exists && user.requires(key)) {
                    onDeleted(key, user, lease);
                }
            });
        }
    }

    private void onDeleted(String key, LeaseUser user, LeaseState lease) {
        synchronized (this) {
            if (!lease.users.remove(user)) {
                return;
            }
            lease.usedUntil(System.nanoTime());
            if (!lease.isShared()) {
                all.remove(lease.id(), lease);
                lease.end();
            }
        }
        logger.warn("lease lost, because its key was deleted key={}", key);
        runListeners(user.lose());
    }

    private static void completeOpened(List<LeaseState> leases) {
        leases.stream()
                .filter(LeaseState::isOpen)
                .forEach(lease -> lease.opened().complete(null));
    }

    /** Marks leases as lost, and then notifies their users. */
    void lose(List<LeaseState> lost, RaftClientException reason) {
        List<Runnable> listeners = new ArrayList<>();
        synchronized (this) {
            for (LeaseState lease : lost) {
                if (all.remove(lease.id(), lease)) {
                    shared.remove(lease);
                    lease.end();
                    lease.users.forEach(user -> listeners.addAll(user.lose()));
                }
            }
        }
        lost.forEach(lease -> lease.opened().completeExceptionally(reason));
        // The listeners come before all that may fail for lack of memory, because no later check finds them.
        runListeners(listeners);
        if (!reason.code().equals(ClientCodes.CLOSED)) {
            logger.warn("leases lost count={} reason={}", lost.size(), reason.getMessage());
            for (LeaseState lease : lost) {
                var _ = revokeIfReleased(lease);
            }
        }
    }

    void runListeners(List<Runnable> listeners) {
        listeners.forEach(listener -> callbacks().execute(() -> runListener(listener)));
    }

    private static void runListener(Runnable listener) {
        try {
            listener.run();
        } catch (Throwable failure) {
            logger.warn("the listener for a lost lease failed", failure);
        }
    }

    /** Renews a lease now, because the cluster may have ended it. */
    void renewNow(LeaseState lease) {
        synchronized (this) {
            if (lease.isOpen() && !lease.isRenewing) {
                lease.setDue(System.nanoTime());
                setTimer(0);
            }
        }
    }

    /**
     * Ends a lease with its last user. A shared one stays for the next user, until it has been unused for a TTL. A lost one is revoked too,
     * because the cluster does not count the time of an outage. Nobody waits for a lost or shared one, unless the client is closed.
     */
    CompletableFuture<?> release(LeaseState lease, LeaseUser user) {
        boolean isAwaited;
        synchronized (this) {
            lease.users.remove(user);
            lease.holders--;
            lease.usedUntil(System.nanoTime());
            boolean isLost = !all.containsKey(lease.id());
            isAwaited = !lease.isShared() && !isLost;
            if (lease.holders > 0 || (lease.isShared() && !isLost && !lease.owner.isClosed())) {
                return CompletableFuture.completedFuture(null);
            }
            all.remove(lease.id());
            shared.remove(lease);
        }
        CompletableFuture<?> revoked = revokeIfReleased(lease);
        return isAwaited || (lease.owner.isClosed() && lease.isOpen())
                ? revoked
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<?> revokeIfReleased(LeaseState lease) {
        synchronized (this) {
            if (lease.holders > 0 || lease.isRevoked) {
                return CompletableFuture.completedFuture(null);
            }
            lease.isRevoked = true;
        }
        return lease.opened().thenCompose(open -> connections.delayClose(LeaseRequests.end(lease)));
    }

    synchronized void add(LeaseState lease, PlaceRequests place) {
        lease.places.add(place);
    }

    synchronized void remove(LeaseState lease, PlaceRequests place) {
        lease.places.remove(place);
    }

    synchronized List<PlaceRequests> places(LeaseState lease) {
        return List.copyOf(lease.places);
    }

    synchronized void stopSharing(LeaseState lease) {
        shared.remove(lease);
    }

    synchronized List<LeaseUser> users(LeaseState lease) {
        return List.copyOf(lease.users);
    }

    /** Returns the leases that end with a client, and gives them no further users. */
    synchronized List<LeaseState> left(LeaseOwner owner) {
        List<LeaseState> left = all.values().stream().filter(owner::endsWith).toList();
        left.forEach(shared::remove);
        return left;
    }

    /** Fails the leases that a closed client has not opened. No timer ends the wait for those any more. */
    void failUnopened(LeaseOwner owner) {
        lose(left(owner).stream().filter(lease -> !lease.isOpen()).toList(), ClientFutures.closed());
    }

    /** Notifies the users of a closed client's leases that these are lost. */
    void close(LeaseOwner owner) {
        synchronized (this) {
            if (connections.isClosed()) {
                // The timer would keep the closed client in memory.
                timer.cancel(false);
            }
        }
        lose(left(owner), ClientFutures.closed());
    }
}
