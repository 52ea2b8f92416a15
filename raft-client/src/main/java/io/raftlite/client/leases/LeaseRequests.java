package io.raftlite.client.leases;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.calls.BackgroundRetry;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.calls.NodeOrder;
import io.raftlite.client.calls.NodeOrder.Purpose;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Json;
import io.raftlite.client.text.Keys;
import io.raftlite.common.Durations;
import io.raftlite.common.Timer;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends the requests that open, renew, check and end leases. {@link LeaseRenewer} decides when. */
final class LeaseRequests {
    /** A renewal that has failed is sent again after the TTL divided by this. */
    static final int RETRY_DIVISOR = 30;

    /** The first hedge of a renewal comes after the TTL divided by this. More haste would multiply the load of busy nodes. */
    private static final int HEDGE_DIVISOR = 6;

    private static final Duration MAX_ATTEMPT = Duration.ofMinutes(1);
    private static final Duration MAX_HEDGE_DELAY = Duration.ofSeconds(3);
    private static final int MAX_CHECKED_CHARACTERS = 512;

    /** The codes of a refusal by a proxy, and by the client's own full queue, which a retry skips. */
    private static final Set<String> TRANSIENT_REFUSALS = Set.of(ClientCodes.NO_NODE, ErrorCodes.OVERLOADED);

    /** One of so many renewals tries to move, so that the clients do not all come at once. */
    private static final int SPREAD_RENEWALS = 4;

    private final LeaderCaller leader;
    private final NodeOrder order;
    private final AtomicBoolean isSpreading = new AtomicBoolean();
    private final AtomicBoolean isLeaving = new AtomicBoolean();

    /** @param leader the caller of a group, which outlives its handles */
    LeaseRequests(LeaderCaller leader) {
        this.leader = leader;
        this.order = leader.order();
    }

    /** Opens leases that have the same time to live. */
    CompletableFuture<NodeResponse> open(List<LeaseState> leases) {
        JsonObject body = leases.size() == 1 ? Json.of("lease", leases.get(0).id()) : ids(leases);
        body.addProperty("ttl", LeaseRenewer.text(leases.get(0).ttl()));
        return leader.send(ClientRequest.post(ApiRoute.LEASES, body).repeatable());
    }

    private static JsonObject ids(List<LeaseState> leases) {
        JsonArray ids = new JsonArray();
        leases.forEach(lease -> ids.add(lease.id()));
        JsonObject body = new JsonObject();
        body.add("leases", ids);
        return body;
    }

    /**
     * Renews leases with a hedged request, because a slow node looks like a dead one. The first request waits for as long as its response can
     * save the leases. While it has none, further ones try other nodes, or other connections of a load balancer.
     *
     * @param keys the response may {@linkplain #existing confirm} some of them
     * @param outcome receives the first response, or the failure of the first request; after that, a hedge may still have a response
     */
    void renew(
            List<LeaseState> leases,
            List<String> keys,
            long begunNanos,
            BiConsumer<@Nullable NodeResponse, @Nullable Throwable> outcome) {
        long leftNanos = Long.MAX_VALUE;
        Duration ttl = leases.get(0).ttl();
        for (LeaseState lease : leases) {
            leftNanos = Math.min(leftNanos, lease.leftNanos(begunNanos));
            ttl = Durations.min(ttl, lease.ttl());
        }
        ClientRequest request = ClientRequest.post(ApiRoute.RENEW_LEASES, check(keys), ids(leases))
                .repeatable();
        Deadline deadline = Deadline.in(Duration.ofNanos(leftNanos), begunNanos);
        Duration hedgeDelay = Durations.min(ttl.dividedBy(HEDGE_DIVISOR), MAX_HEDGE_DELAY);
        CompletableFuture<Void> responded = new CompletableFuture<>();
        Function<Deadline, CompletableFuture<NodeResponse>> send = limit -> {
            CompletableFuture<NodeResponse> sent = leader.send(request, limit, MAX_ATTEMPT);
            // Otherwise it would take a handshake from another client's renewal, which may wait behind it at that node.
            var _ = responded.thenRun(() -> sent.cancel(false));
            return sent;
        };
        Consumer<NodeResponse> report = response -> {
            JsonObject checked = Json.object(response.json(), "checked");
            leader.group()
                    .confirmMembers(
                            response.from(),
                            Json.number(checked, "configurationIndex"),
                            Json.string(checked, "leader"));
            if (order.isStopping(response.from())) {
                leave(response.from(), request);
            } else {
                spread(response.from());
            }
            order.probeSilent();
            if (responded.complete(null)) {
                outcome.accept(response, null);
            }
        };
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        hedge(deadline, hedgeDelay, hedgeDelay, ended, limit -> {
            var _ = send.apply(limit).thenAccept(response -> {
                ended.complete(true);
                report.accept(response);
            });
        });
        var _ = send.apply(deadline).whenComplete((response, failure) -> {
            ended.complete(true);
            if (failure == null) {
                report.accept(response);
            } else if (!responded.isDone()) {
                outcome.accept(null, failure);
            }
        });
    }

    /**
     * Sends hedges until a renewal has ended. Their pauses double while much time is left, and shrink shortly before the leases are lost: with
     * the default TTL they come after 2.5, 5.9, 7.6, 8.4 and 9 of 9.25 seconds. Each one ends before many others have followed it.
     */
    private void hedge(
            Deadline deadline,
            Duration delay,
            Duration backoff,
            CompletableFuture<Boolean> ended,
            Consumer<Deadline> send) {
        Duration pause = Duration.ofNanos(Math.max(
                delay.toNanos() / 4, Math.min(backoff.toNanos(), deadline.left().toNanos() / 2)));
        var _ = Timer.OF_CLIENTS.within(pause, ended, false).thenAccept(hasEnded -> {
            if (!hasEnded && !deadline.isOver()) {
                leader.connections().execute(() -> {
                    order.onRenewalOverdue();
                    send.accept(deadline.orEarlier(Deadline.in(backoff.multipliedBy(2))));
                    hedge(deadline, delay, Durations.min(backoff.multipliedBy(2), MAX_ATTEMPT), ended, send);
                });
            }
        });
    }

    /**
     * With TLS, moves the renewals to the first node of this client's order once a connection to it is open. Otherwise the failure of one node
     * would make all clients shake hands before their leases end.
     */
    private void spread(URI current) {
        if (!order.endpoints().hasEncrypted() || ThreadLocalRandom.current().nextInt(SPREAD_RENEWALS) != 0) {
            return;
        }
        Optional<URI> better = order.betterForRenewals(current);
        if (better.isPresent() && !isSpreading.getAndSet(true)) {
            var _ = leader.caller()
                    .get(better.get(), ApiRoute.READINESS.path(), HttpCaller.BACKGROUND_CONNECT)
                    .whenComplete((probe, failure) -> {
                        isSpreading.set(false);
                        if (failure == null && probe.isSuccess()) {
                            order.prefer(Purpose.RENEWAL, better.get());
                        }
                    });
        }
    }

    /**
     * Moves the renewals away from a node that is about to stop, once another node has responded to one. The stopping node serves them meanwhile, so
     * this request needs no hedge, and costs one handshake. If it fails, the next renewal tries another node.
     */
    private void leave(URI stopping, ClientRequest renewal) {
        Optional<URI> next = order.successorForRenewals(stopping);
        if (next.isPresent() && !isLeaving.getAndSet(true)) {
            var _ = leader.caller()
                    .poll(next.get(), renewal, HttpCaller.BACKGROUND_CONNECT)
                    .whenComplete((response, failure) -> {
                        isLeaving.set(false);
                        if (failure == null && response.isSuccess() && !order.isStopping(next.get())) {
                            order.prefer(Purpose.RENEWAL, next.get());
                        } else {
                            order.onFailed(Purpose.RENEWAL, next.get());
                        }
                    });
        }
    }

    /** Many keys are better read in a batch. */
    private static String check(List<String> keys) {
        String text = StoreRequests.encode(keys.stream().filter(Keys::isPlain).collect(Collectors.joining(" ")));
        return "?check=" + (text.length() <= MAX_CHECKED_CHARACTERS ? text : "");
    }

    /** Returns the keys that certainly existed after a renewal. */
    static Set<String> existing(NodeResponse renewal) {
        return Json.elements(Json.object(renewal.json(), "checked"), "keys")
                .map(JsonElement::getAsString)
                .collect(Collectors.toSet());
    }

    /** Returns whether a key exists, or fails. */
    CompletableFuture<Boolean> exists(String key, Duration ttl) {
        Deadline deadline = Deadline.in(Durations.min(ttl, leader.deadline().timeout()));
        return leader.send(ClientRequest.value(key), deadline, MAX_ATTEMPT)
                .thenApply(response -> true)
                .exceptionallyCompose(failure ->
                        ClientFutures.toClientException(failure).code().equals(ErrorCodes.NOT_FOUND)
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(failure));
    }

    /**
     * Ends a lease. A refusal that may pass is retried for the client's timeout, because others may wait for its keys.
     * Without a cluster the future fails, but the request is repeated until there is one.
     */
    static CompletableFuture<?> end(LeaseState lease) {
        LeaderCaller ofOwner = lease.owner.leader();
        ClientRequest request = ClientRequest.delete(ApiRoute.LEASE, lease.id());
        Deadline deadline = ofOwner.deadline();
        CompletableFuture<NodeResponse> outage = new CompletableFuture<>();
        CompletableFuture<NodeResponse> last = BackgroundRetry.run(
                ofOwner,
                isFirst -> isFirst && !ofOwner.isClosed() ? ofOwner.send(request) : ofOwner.sendEvenIfClosed(request),
                reason -> {
                    if (ofOwner.isClosed() || (TRANSIENT_REFUSALS.contains(reason.code()) && !deadline.isOver())) {
                        return true;
                    }
                    outage.completeExceptionally(reason);
                    return !ClientFutures.isFinal(reason);
                });
        return CompletableFuture.anyOf(last, outage);
    }
}
