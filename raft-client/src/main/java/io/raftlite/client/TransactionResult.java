package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Json;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The outcome of a {@link Transaction}.
 *
 * @param isDone whether all conditions held, so that the steps were done
 * @param results a key for each step, in order; empty if a condition failed
 * @param failed the keys whose conditions failed, as they are; empty if it was done
 * @param index the index of the transaction in the log; 0 if a condition failed
 */
public record TransactionResult(boolean isDone, List<KeyState> results, List<KeyState> failed, long index) {
    /**
     * A key after a step, or one whose condition failed.
     *
     * @param key the key; for {@link Transaction#append} the new one
     * @param value the value that was read; empty if it has none, and for steps that change it
     * @param version the index of its last change; 0 if it has no value
     */
    public record KeyState(String key, Optional<String> value, long version) {
        public KeyState {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(value, "value");
        }
    }

    public TransactionResult {
        results = List.copyOf(results);
        failed = List.copyOf(failed);
    }

    /** Returns what {@link Transaction#get} read; empty if the key had no value, or a condition failed. */
    public Optional<String> value(String key) {
        return results.stream()
                .filter(result -> result.key.equals(key))
                .flatMap(result -> result.value.stream())
                .findFirst();
    }

    static TransactionResult of(NodeResponse response) {
        JsonObject json = response.json();
        return response.isSuccess()
                ? new TransactionResult(true, keys(json, "results"), List.of(), Json.number(json, "index"))
                : new TransactionResult(false, List.of(), keys(json, NodeResponse.FAILED), 0);
    }

    private static List<KeyState> keys(JsonObject json, String field) {
        return Json.objects(json, field).stream()
                .map(key ->
                        new KeyState(Json.string(key, "key"), Json.optional(key, "value"), Json.number(key, "version")))
                .toList();
    }
}
