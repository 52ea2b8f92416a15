package io.raftlite.client.older;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.keys.StoreValues;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.protocol.StoreTransactionResult.Item;
import io.raftlite.protocol.StoreTransactionResult.Outcome;
import java.util.HexFormat;
import java.util.List;

/** A transaction and its result in JSON. */
public final class TransactionJson {

    private TransactionJson() {}

    public static ClientRequest request(StoreTransaction transaction) {
        JsonObject body = new JsonObject();
        if (!transaction.conditions().isEmpty()) {
            JsonArray conditions = new JsonArray();
            transaction.conditions().forEach(condition -> conditions.add(of(condition)));
            body.add("if", conditions);
        }
        JsonArray steps = new JsonArray();
        transaction.steps().forEach(step -> steps.add(of(step)));
        body.add("then", steps);
        return ClientRequest.post(ApiRoute.TRANSACTION, "?binary=true", body);
    }

    private static JsonObject of(Condition condition) {
        JsonObject json = Json.of("key", condition.key());
        if (condition.test() == StoreTransaction.Test.VALUE) {
            json.addProperty(condition.value().field(), condition.value().toString());
        } else if (condition.versions().get(0) == 0) {
            json.addProperty("absent", true);
        } else {
            json.addProperty("version", condition.versions().get(0));
        }
        return json;
    }

    private static JsonObject of(Step step) {
        String verb = switch (step.action()) {
            case SET -> "set";
            case DELETE -> "delete";
            case GET, GET_BYTES -> "get";
            case APPEND -> "append";
            case DELETE_PREFIX -> "deletePrefix";
            case CHANGE -> throw new IllegalArgumentException("in JSON, a compare-and-set has its own route");
        };
        JsonObject json = Json.of(verb, step.key());
        if (step.key().isEmpty()) {
            json.addProperty("all", true);
        }
        if (step.hasValue()) {
            json.addProperty(step.value().field(), step.value().toString());
        }
        if (step.ttlMillis() != 0) {
            json.addProperty("ttl", step.ttlMillis() + "ms");
        }
        if (step.lease() != 0) {
            json.addProperty("lease", HexFormat.of().toHexDigits(step.lease()));
        }
        return json;
    }

    /** Returns the result in a response of the node, as a frame would have it. */
    static CommandFrames.Done result(StoreTransaction transaction, NodeResponse response) {
        JsonObject json = response.json();
        List<Item> items = Json.objects(json, response.isSuccess() ? "results" : NodeResponse.FAILED).stream()
                .map(TransactionJson::item)
                .toList();
        Outcome outcome = response.isSuccess() ? Outcome.DONE : Outcome.COMPARE_FAILED;
        // JSON does not say which key is before an appended one. The waiter for a lock asks for its rank after a
        // repeated result.
        boolean appends =
                transaction.steps().stream().anyMatch(step -> step.action() == StoreTransaction.Action.APPEND);
        return new CommandFrames.Done(
                new StoreTransactionResult(outcome, items).encode(),
                Json.number(json, "index"),
                Json.number(json, "term"),
                appends);
    }

    private static Item item(JsonObject json) {
        long deleted = Json.optionalNumber(json, "count").orElse(Json.isTrue(json, "deleted") ? 1 : 0);
        return new Item(
                Json.string(json, "key"),
                Json.optionalNumber(json, "version").orElse(deleted),
                StoreValues.of(json).map(value -> Content.of(StoreValues.bytes(value, StoreValues.isBinary(json)))));
    }
}
