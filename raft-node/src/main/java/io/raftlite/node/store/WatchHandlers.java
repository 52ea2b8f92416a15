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
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.Content;
import io.raftlite.replica.Consistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The route for watches, which streams changes to clients. Each node serves it from its own state, and forwards
 * nothing.
 */
final class WatchHandlers {

    /** A long poll returns further pages of the history only while its keys and values are shorter than this. */
    private static final int POLL_CHARS = 64 << 10;

    /** @param value null if the key was removed */
    private record Change(long index, String key, @Nullable Content value) {
        boolean isBinary() {
            return value != null && value.isBinary();
        }

        JsonBuilder describe() {
            JsonBuilder json = new JsonBuilder().put("index", index).put("key", key);
            return value == null ? json.put("deleted", true) : json.add(value::writeField);
        }
    }

    /** The changes up to an index, or {@link ChangeHistory#FORGOTTEN}. */
    private record Changes(List<Change> all, long index, int characters) {
        Optional<Change> firstBinary() {
            return all.stream().filter(Change::isBinary).findFirst();
        }
    }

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
                ApiRoute.WATCH.path(),
                this::watch,
                Parameter.KEY,
                Parameter.PREFIX,
                Parameter.FROM,
                Parameter.WAIT,
                Parameter.BINARY,
                Parameter.LAST_EVENT_ID));
    }

    private CompletableFuture<ApiResponse> watch(ApiRequest request) {
        WatchScope scope = WatchScope.of(request);
        Optional<Long> from = from(request);
        if (gateway.node().isStopping()) {
            return completedFuture(Problem.NODE_STOPPING.response("this node is stopping", members));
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
        boolean takesBinary = request.has(Parameter.BINARY);
        Executor background = gateway.node().background();
        if (wait.isEmpty()) {
            ApiResponse stream =
                    ServerSentEventStream.response(client -> watches.add(client, scope, from, takesBinary));
            if (takesBinary || from >= history.lastIndex()) {
                return completedFuture(stream);
            }
            return CompletableFuture.supplyAsync(() -> read(scope, from, 1), background)
                    .thenCompose(next -> refusal(next).orElseGet(() -> completedFuture(stream)));
        }
        CompletableFuture<Void> change =
                Timer.OF_NODES.completeAfter(wait.get(), watches.whenChanged(scope, from), () -> null, background);
        // The read keeps a node that is cut off from reporting that nothing has changed.
        return LongPoll.of(
                request,
                members,
                change,
                () -> afterRead(now -> CompletableFuture.supplyAsync(() -> read(scope, from, POLL_CHARS), background)
                        .thenCompose(changes -> polled(changes, from, takesBinary))));
    }

    /** Reads pages of the history until their keys and values have this length. */
    private Changes read(WatchScope scope, long from, int enoughCharacters) {
        List<Change> changes = new ArrayList<>();
        AtomicInteger characters = new AtomicInteger();
        long last = history.lastIndex();
        long next = from;
        while (next != ChangeHistory.FORGOTTEN && next < last && characters.get() < enoughCharacters) {
            next = history.read(next, last, scope::covers, (index, key, value) -> {
                characters.addAndGet(key.length() + (value == null ? 0 : value.length()));
                changes.add(new Change(index, key, value));
            });
        }
        return new Changes(changes, next, characters.get());
    }

    /** Returns the response to a long poll. A reader of text gets the changes before the first binary value. */
    private CompletableFuture<ApiResponse> polled(Changes changes, long from, boolean takesBinary) {
        if (changes.index == ChangeHistory.FORGOTTEN) {
            return completedFuture(forgotten(from));
        }
        Optional<Change> binary = takesBinary ? Optional.empty() : changes.firstBinary();
        long index = binary.map(change -> change.index - 1).orElse(changes.index);
        gateway.requireMemoryFor(changes.characters);
        List<JsonBuilder> shown = changes.all.stream()
                .filter(change -> change.index <= index)
                .map(Change::describe)
                .toList();
        return binary.flatMap(any -> refusal(changes))
                .orElseGet(() -> completedFuture(new JsonBuilder()
                        .put("index", index)
                        .put("changes", shown)
                        .response()));
    }

    /**
     * Refuses a reader of text whose next event has a binary value. Once the key has no such value, the reader is sent to read the keys
     * again. Otherwise it would be refused for as long as the history has that event.
     */
    private Optional<CompletableFuture<ApiResponse>> refusal(Changes next) {
        return next.firstBinary()
                .filter(binary -> binary.index == next.all.get(0).index)
                .map(binary -> gateway.read(() -> gateway.node()
                        .calls()
                        .read(Query.get(binary.key), Consistency.STALE, 0)
                        .thenApply(now -> StoreHandlers.isBinary(Reply.decode(now.result()))
                                ? StoreHandlers.notText(binary.key, members)
                                : gone("the key '" + binary.key + "' had a binary value at index " + binary.index
                                        + ", which only a watch with binary=true gets"))));
    }

    private ApiResponse forgotten(long from) {
        return gone("this node knows the changes after index " + history.oldest() + ", not all after " + from);
    }

    private ApiResponse gone(String detail) {
        return Problem.HISTORY_GONE.response(
                detail, members, json -> json.name("oldest").value(history.oldest()));
    }
}
