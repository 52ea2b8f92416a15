package io.raftlite.node.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlite.EntryId;
import io.raftlite.common.Timer;
import io.raftlite.node.api.Gateway;
import io.raftlite.node.api.MembershipView;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.ApiResponse;
import io.raftlite.node.http.JsonBuilder;
import io.raftlite.node.http.LongPoll;
import io.raftlite.node.http.Parameter;
import io.raftlite.node.http.Permission;
import io.raftlite.node.http.Problem;
import io.raftlite.node.http.Route;
import io.raftlite.node.http.ServerSentEventStream;
import io.raftlite.node.http.WaitingRoute;
import io.raftlite.node.kv.Query;
import io.raftlite.replica.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

/**
 * The route for watches, which streams changes to clients. Each node serves it from its own state, and forwards
 * nothing.
 */
final class WatchHandlers {
    /** Below the node's limit of open requests, so that other requests still get through. */
    private static final int MAX_WATCHERS = 10_000;
    /** The limit of watchers for all stores of a node. Higher than that of one store, which so cannot use it up. */
    static final int MAX_PER_NODE = 15_000;

    /** A long poll returns further pages of the history only while its keys and values are shorter than this. */
    private static final int POLL_CHARS = 64 << 10;

    private final MembershipView members;
    private final Gateway gateway;
    private final ChangeHistory history;
    private final Watches watches;

    WatchHandlers(Gateway gateway, ChangeHistory history, Watches watches) {
        this.gateway = gateway;
        this.members = gateway.members();
        this.history = history;
        this.watches = watches;
    }

    List<Route> routes() {
        return List.of(new Route(
                Permission.READ,
                "GET",
                WaitingRoute.WATCH.path(),
                this::watch,
                Parameter.KEY,
                Parameter.PREFIX,
                Parameter.FROM,
                Parameter.WAIT,
                Parameter.LAST_EVENT_ID));
    }

    private CompletableFuture<ApiResponse> watch(ApiRequest request) {
        WatchScope scope = WatchScope.of(request);
        Optional<Long> from = from(request);
        if (gateway.node().isStopping()) {
            return completedFuture(Problem.NODE_STOPPING.response("this node is stopping", members));
        }
        if (watches.count() >= MAX_WATCHERS || watches.countOfNode() >= MAX_PER_NODE) {
            return completedFuture(Problem.OVERLOADED.response(
                    watches.countOfNode() + " clients watch keys at this node already; try another one", members));
        }
        // Compare with the history, not the status: after a start, that counts a snapshot that is still being read.
        if (from.isPresent() && from.get() <= history.lastIndex()) {
            // This read needs no leader, but an outdated copy fails it.
            return afterRead(Consistency.STALE, now -> begin(request, scope, from.get()));
        }
        return afterRead(now -> from.orElse(now) <= now
                ? begin(request, scope, from.orElse(now))
                : completedFuture(gone(
                        "the cluster is only at index " + now + ", so " + from.get() + " is one of another cluster")));
    }

    /** Continues with an index that includes every write that was acknowledged before, on any node. */
    private CompletableFuture<ApiResponse> afterRead(LongFunction<CompletableFuture<ApiResponse>> next) {
        return afterRead(Consistency.LINEARIZABLE, next);
    }

    private CompletableFuture<ApiResponse> afterRead(
            Consistency consistency, LongFunction<CompletableFuture<ApiResponse>> next) {
        return gateway.read(() ->
                gateway.node().calls().read(Query.load(), consistency, 0).thenCompose(now -> next.apply(now.index())));
    }

    /** Returns the last index that the client knows, if it says one. */
    private static Optional<Long> from(ApiRequest request) {
        Parameter name =
                request.parameter(Parameter.LAST_EVENT_ID).isPresent() ? Parameter.LAST_EVENT_ID : Parameter.FROM;
        return request.parameter(name).map(text -> request.number(name, 0, 0, EntryId.MAX));
    }

    private CompletableFuture<ApiResponse> begin(ApiRequest request, WatchScope scope, long from) {
        if (from < history.oldest()) {
            return completedFuture(forgotten(from));
        }
        Optional<Duration> wait = LongPoll.waitOf(request);
        if (wait.isEmpty()) {
            return completedFuture(ServerSentEventStream.response(client -> watches.add(client, scope, from)));
        }
        Executor background = gateway.node().background();
        CompletableFuture<Void> change =
                Timer.OF_NODES.completeAfter(wait.get(), watches.whenChanged(scope, from), () -> null, background);
        // The read keeps a node that is cut off from reporting that nothing has changed.
        return LongPoll.of(
                request,
                members,
                change,
                () -> afterRead(now -> CompletableFuture.supplyAsync(() -> changes(scope, from), background)));
    }

    /** Returns the response to a long poll. */
    private ApiResponse changes(WatchScope scope, long from) {
        List<JsonBuilder> changes = new ArrayList<>();
        AtomicInteger chars = new AtomicInteger();
        long last = history.lastIndex();
        long next = from;
        while (next < last && chars.get() < POLL_CHARS) {
            next = history.read(next, last, scope::covers, (index, key, value) -> {
                chars.addAndGet(key.length() + (value == null ? 0 : value.length()));
                JsonBuilder change = new JsonBuilder().put("index", index).put("key", key);
                changes.add(value == null ? change.put("deleted", true) : change.put("value", value));
            });
            if (next == ChangeHistory.FORGOTTEN) {
                return forgotten(from);
            }
        }
        gateway.requireMemoryFor(chars.get());
        return new JsonBuilder().put("index", next).put("changes", changes).response();
    }

    private ApiResponse forgotten(long from) {
        return gone("this node knows the changes after index " + history.oldest() + ", not all after " + from);
    }

    private ApiResponse gone(String detail) {
        return Problem.HISTORY_GONE.response(
                detail, members, json -> json.name("oldest").value(history.oldest()));
    }
}
