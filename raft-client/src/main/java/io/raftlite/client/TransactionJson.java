package io.raftlite.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.leases.LeaseRenewer;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;

/** A transaction as a request of its own with an idempotency key, for a client without sessions. */
final class TransactionJson {

    private TransactionJson() {}

    static ClientRequest request(StoreTransaction transaction) {
        JsonObject body = new JsonObject();
        if (!transaction.conditions().isEmpty()) {
            JsonArray conditions = new JsonArray();
            transaction.conditions().forEach(condition -> conditions.add(of(condition)));
            body.add("if", conditions);
        }
        JsonArray steps = new JsonArray();
        transaction.steps().forEach(step -> steps.add(of(step)));
        body.add("then", steps);
        return ClientRequest.post(ApiRoute.TRANSACTION, "?binary=true", body)
                .keyed(UUID.randomUUID().toString());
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
            json.addProperty("ttl", LeaseRenewer.text(Duration.ofMillis(step.ttlMillis())));
        }
        if (step.lease() != 0) {
            json.addProperty("lease", HexFormat.of().toHexDigits(step.lease()));
        }
        return json;
    }
}
