package io.raftlite.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Json;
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
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends the requests that open, renew, check and end leases. {@link LeaseRenewer} decides when. */
final class LeaseRequests {
    /** A renewal that has failed is sent again after the TTL divided by this. */
    static final int RETRY_DIVISOR = 30;

    /** The hedge of a renewal comes after the TTL divided by this, and gives each node twice as long. More haste would multiply the load of busy nodes. */
    private static final int HEDGE_DIVISOR = 6;

    private static final Duration MAX_ATTEMPT = Duration.ofMinutes(1);
    private static final Duration MAX_HEDGE_DELAY = Duration.ofSeconds(3);
    private static final int MAX_CHECKED_CHARACTERS = 512;
    private static final Duration END_PAUSE = Duration.ofMillis(500);

    /** The codes of a refusal by a proxy, and by the client's own full queue, which a retry skips. */
    private static final Set<String> TRANSIENT_REFUSALS = Set.of(ClientCodes.NO_NODE, ErrorCodes.OVERLOADED);

    /** One of so many renewals tries to move, so that the clients do not all come at once. */
    private static final int SPREAD_RENEWALS = 4;

    private final ClientContext cluster;

    LeaseRequests(ClientContext cluster) {
        this.cluster = cluster;
    }

    /** Opens leases that have the same time to live. */
    CompletableFuture<NodeResponse> open(List<LeaseState> leases) {
        JsonObject body = leases.size() == 1 ? Json.of("lease", leases.get(0).id()) : ids(leases);
        body.addProperty("ttl", LeaseRenewer.text(leases.get(0).ttl()));
        return cluster.leader().send(ClientRequest.post(ApiRoute.LEASES, body).repeatable());
    }

    private static JsonObject ids(List<LeaseState> leases) {
        JsonArray ids = new JsonArray();
        leases.forEach(lease -> ids.add(lease.id()));
        JsonObject body = new JsonObject();
        body.add("leases", ids);
        return body;
    }

    /**
     * Renews leases with a hedged request, because a slow node looks like a dead one. The first request waits for as long as its
     * response can save the leases. If it takes a while, a second one tries the other nodes.
     *
     * @param keys the response may {@linkplain #existing confirm} some of them
     * @param outcome receives the first response or failure, and after a failure also a response to the other request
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
        Optional<URI> first = cluster.endpoints().renewer();
        AtomicBoolean hasOutcome = new AtomicBoolean();
        AtomicBoolean hasResponse = new AtomicBoolean();
        BiConsumer<@Nullable NodeResponse, @Nullable Throwable> report = (response, failure) -> {
            if (response != null) {
                JsonObject checked = Json.object(response.json(), "checked");
                cluster.leader()
                        .confirmMembers(
                                response.from(),
                                Json.number(checked, "configurationIndex"),
                                Json.string(checked, "leader"));
                spread(response.from(), hedgeDelay);
            }
            boolean isFirst = !hasOutcome.getAndSet(true);
            if (response == null ? isFirst : !hasResponse.getAndSet(true)) {
                outcome.accept(response, failure);
            }
        };
        Future<?> hedge =
                Timer.OF_CLIENTS.schedule(hedgeDelay, () -> cluster.caller().execute(() -> {
                    first.ifPresent(cluster.endpoints()::forget);
                    var unused = cluster.leader()
                            .send(request, deadline, hedgeDelay.multipliedBy(2))
                            .whenComplete(report);
                }));
        var unused = cluster.leader()
                .send(request, deadline, MAX_ATTEMPT)
                .whenComplete((response, failure) -> hedge.cancel(false))
                .whenComplete(report);
    }

    /**
     * With TLS, moves the renewals to this client's favourite node once a connection to it is open. Otherwise the failure of one node would make all
     * clients shake hands before their leases end.
     */
    private void spread(URI current, Duration timeout) {
        URI favourite = cluster.endpoints().favourite();
        if (cluster.endpoints().hasEncrypted()
                && !favourite.equals(current)
                && ThreadLocalRandom.current().nextInt(SPREAD_RENEWALS) == 0) {
            var unused = cluster.caller()
                    .get(favourite, ApiRoute.READINESS.path(), timeout)
                    .thenAccept(probe -> {
                        if (probe.isSuccess()) {
                            cluster.endpoints().setRenewer(favourite);
                        }
                    });
        }
    }

    /** A node before release 1.8 ignores the parameter. Many keys are better read in a batch. */
    private static String check(List<String> keys) {
        String text = StoreRequests.encode(
                keys.stream().filter(StoreRequests::isPlain).collect(Collectors.joining(" ")));
        return "?check=" + (text.length() <= MAX_CHECKED_CHARACTERS ? text : "");
    }

    /** Returns the keys that certainly existed after a renewal. */
    static Set<String> existing(NodeResponse renewal) {
        return Json.elements(Json.object(renewal.json(), "checked"), "keys")
                .map(JsonElement::getAsString)
                .collect(Collectors.toSet());
    }

    /** Returns whether a key exists, or fails. The reads of many plain keys share a batch. */
    CompletableFuture<Boolean> exists(String key, Duration ttl) {
        Deadline deadline = Deadline.in(Durations.min(ttl, cluster.timeout()));
        if (StoreRequests.isPlain(key)) {
            return cluster.leader()
                    .send(StoreRequests.get(key), deadline, MAX_ATTEMPT)
                    .thenApply(response -> true)
                    .exceptionallyCompose(failure -> switch (ClientFutures.toClientException(failure)
                            .code()) {
                        case ErrorCodes.NOT_FOUND -> CompletableFuture.completedFuture(false);
                        case ErrorCodes.NOT_TEXT -> CompletableFuture.completedFuture(true);
                        default -> CompletableFuture.failedFuture(failure);
                    });
        }
        return cluster.leader()
                .send(StoreRequests.scan(key, "", 1, ""), deadline, MAX_ATTEMPT)
                .thenApply(response -> StoreRequests.page(response.json()).items().stream()
                        .anyMatch(item -> item.key().equals(key)));
    }

    /**
     * Ends a lease. A refusal that may pass is retried for the client's timeout, because others may wait for its keys.
     * Without a cluster the future fails, but the request is repeated until there is one.
     */
    CompletableFuture<?> end(LeaseState lease) {
        CompletableFuture<NodeResponse> ended = new CompletableFuture<>();
        ClientRequest request = ClientRequest.delete(ApiRoute.LEASE, lease.id());
        retryRefusal(request, cluster.leader().send(request), Deadline.in(cluster.timeout()), ended);
        return ended;
    }

    private void retryRefusal(
            ClientRequest request,
            CompletableFuture<NodeResponse> sent,
            Deadline deadline,
            CompletableFuture<NodeResponse> ended) {
        boolean isLast = cluster.caller().isClosed();
        var unused = cluster.leader().orAfterClose(sent, request).whenComplete((response, failure) -> {
            if (failure == null) {
                ended.complete(response);
            } else if (isLast) {
                ended.completeExceptionally(failure);
            } else if (cluster.caller().isClosed()) {
                retryRefusal(request, sent, deadline, ended);
            } else if (TRANSIENT_REFUSALS.contains(
                            ClientFutures.toClientException(failure).code())
                    && deadline.left().compareTo(END_PAUSE) > 0) {
                cluster.caller()
                        .later(
                                END_PAUSE.toNanos(),
                                () -> retryRefusal(request, cluster.leader().send(request, deadline), deadline, ended));
            } else {
                ended.completeExceptionally(failure);
                if (!ClientFutures.isFinal(failure)) {
                    cluster.caller()
                            .later(
                                    END_PAUSE.toNanos(),
                                    () -> retryRefusal(request, cluster.leader().send(request), deadline, ended));
                }
            }
        });
    }
}
