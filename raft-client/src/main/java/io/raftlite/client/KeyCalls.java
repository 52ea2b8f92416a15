package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Json;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The calls of the store for which there is no text command. Writes are transactions, and reads are listings. */
final class KeyCalls {
    /** A node takes 16 KiB before the body of a request, and a character may take nine bytes there. */
    private static final int MAX_ENCODED_KEY_LENGTH = 8 << 10;

    private final ClientContext cluster;

    KeyCalls(ClientContext cluster) {
        this.cluster = cluster;
    }

    private Transaction transaction() {
        return new Transaction(cluster, cluster.caller().incarnation());
    }

    <T> CompletableFuture<T> write(UnaryOperator<Transaction> steps, Function<NodeResponse, T> done) {
        return cluster.calls().begin(() -> steps.apply(transaction()).send(), done);
    }

    /** Returns the outcome of a transaction that sets one key. */
    static Applied applied(NodeResponse response) {
        return new Applied("OK", Json.number(response.json(), "index"), Json.number(response.json(), "term"));
    }

    /** Reads a key as the first of its prefix, because a path cannot contain every key. A very long one needs a transaction. */
    <T> CompletableFuture<Optional<T>> read(String key, ReadOptions options, Function<KeyPage.Item, T> value) {
        Supplier<CompletableFuture<NodeResponse>> request = () -> {
            if (StoreRequests.encode(StoreRequests.requireKey(key)).length() > MAX_ENCODED_KEY_LENGTH) {
                return transaction().get(key).send();
            }
            String parameters =
                    Objects.requireNonNull(options, "options").parameters().replace('?', '&');
            ClientRequest first = StoreRequests.scan(key, "", 1, parameters);
            return cluster.leader()
                    .send(options.minIndex() > 0 ? first.of(cluster.caller().incarnation()) : first);
        };
        return cluster.calls().begin(request, response -> find(key, response.json())
                .map(StoreRequests::item)
                .map(value));
    }

    private static Optional<JsonObject> find(String key, JsonObject response) {
        return Json.objects(response, response.has("items") ? "items" : "results").stream()
                .filter(item -> Json.string(item, "key").equals(key) && Json.has(item, "version"))
                .findFirst();
    }

    CompletableFuture<Optional<Duration>> ttl(String key) {
        return list(() -> StoreRequests.scan(StoreRequests.requireKey(key), "", 1, "&keys=true"), response -> find(
                        key, OlderNodes.requireRepeated("keys", response).json())
                .filter(item -> Json.has(item, "ttlMillis"))
                .map(item -> Duration.ofMillis(Json.number(item, "ttlMillis"))));
    }

    CompletableFuture<KeyPage> scan(String prefix, String after, int limit, List<ScanOption> options) {
        return list(() -> StoreRequests.scan(prefix, after, limit, parameters(options)), response -> {
            if (options.contains(ScanOption.CHILDREN)) {
                OlderNodes.requireRepeated("children", response);
            }
            if (options.contains(ScanOption.KEYS)) {
                // A node of release 1.5 has sent them.
                Json.objects(response.json(), "items").forEach(item -> item.remove("value"));
            }
            return StoreRequests.page(response.json());
        });
    }

    CompletableFuture<Long> count(String prefix, List<ScanOption> options) {
        return list(
                () -> StoreRequests.scan(prefix, "", 1, parameters(options) + "&count=true"),
                response -> Json.number(
                        OlderNodes.requireRepeated("count", response).json(), "count"));
    }

    private <T> CompletableFuture<T> list(Supplier<ClientRequest> request, Function<NodeResponse, T> done) {
        return cluster.calls().begin(() -> cluster.leader().send(request.get()), done);
    }

    private static String parameters(List<ScanOption> options) {
        return (options.contains(ScanOption.CHILDREN) ? "&children=true" : "")
                + (options.contains(ScanOption.KEYS) ? "&keys=true" : "");
    }
}
