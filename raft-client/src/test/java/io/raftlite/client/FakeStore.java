package io.raftlite.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.older.OlderScans;
import io.raftlite.client.older.TransactionJson;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.protocol.StoreTransactionResult.Item;
import io.raftlite.protocol.StoreTransactionResult.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Lets a test script the store's frames as JSON: a transaction at {@code /api/v1/txn}, and a scan or the read of a key at {@code /api/v1/kv}. */
final class FakeStore {
    private FakeStore() {}

    static Response respond(CommandFrames.Command frame, Function<Received, Response> script) {
        return switch (frame.kind()) {
            case KEY -> read(StandardCharsets.UTF_8.decode(frame.bytes()).toString(), script);
            case SCAN -> scan(Scan.decode(frame.bytes()), script);
            default -> execute(StoreTransaction.decode(frame.bytes()), script);
        };
    }

    private static Response scan(Scan scan, Function<Received, Response> script) {
        Response page =
                script.apply(new Received("GET", OlderScans.request(scan).pathAndQuery(), ""));
        return page.status() == 200 ? done(page, OlderScans.page(json(page)).encode()) : page;
    }

    private static Response read(String key, Function<Received, Response> script) {
        Response page = script.apply(new Received("GET", "/api/v1/kv?prefix=" + StoreRequests.encode(key), ""));
        if (page.status() != 200) {
            return page;
        }
        return Json.objects(json(page), "items").stream()
                .filter(item -> Json.string(item, "key").equals(key))
                .findFirst()
                .map(item -> done(page, ByteBuffer.wrap(StoreRequests.item(item).bytes())))
                .orElse(FakeNode.problem(404, "not-found", "not-applied", false));
    }

    private static Response execute(StoreTransaction transaction, Function<Received, Response> script) {
        // The scripts know no TTLs, so a change is a set to them.
        List<StoreTransaction.Step> steps = transaction.steps().stream()
                .map(step -> step.action() == StoreTransaction.Action.CHANGE
                        ? StoreTransaction.Step.set(step.key(), step.value().text())
                        : step)
                .toList();
        byte[] body = TransactionJson.request(new StoreTransaction(transaction.conditions(), steps))
                .content()
                .orElseThrow()
                .bytes();
        Response response = script.apply(new Received("POST", "/api/v1/txn", new String(body, StandardCharsets.UTF_8)));
        if (response.status() == 412) {
            List<Item> failed = Json.objects(json(response), "failed").stream()
                    .map(FakeStore::item)
                    .toList();
            return done(response, new StoreTransactionResult(Outcome.COMPARE_FAILED, failed).encode());
        }
        if (response.status() != 200) {
            return response;
        }
        List<JsonObject> results = Json.objects(json(response), "results");
        List<Item> items = IntStream.range(0, transaction.steps().size())
                .mapToObj(i -> item(
                        i < results.size()
                                ? results.get(i)
                                : Json.of("key", transaction.steps().get(i).key())))
                .toList();
        return done(response, new StoreTransactionResult(Outcome.DONE, items).encode());
    }

    private static Item item(JsonObject json) {
        long deleted = Json.isTrue(json, "deleted") ? 1 : Json.number(json, "count");
        return new Item(
                Json.string(json, "key"),
                Json.optionalNumber(json, "version").orElse(deleted),
                Json.has(json, "value") ? Optional.of(Content.of(Json.string(json, "value"))) : Optional.empty());
    }

    static Response done(Response scripted, ByteBuffer result) {
        byte[] bytes = new byte[result.remaining()];
        result.get(bytes);
        JsonObject json = Json.of("result", Base64.getEncoder().encodeToString(bytes));
        json.addProperty("isBase64", true);
        json.addProperty("index", Json.number(json(scripted), "index"));
        json.addProperty("term", Json.number(json(scripted), "term"));
        if (Json.isTrue(json(scripted), "replayed")) {
            json.addProperty("replayed", true);
        }
        return new Response(200, json.toString()).ofDisks(scripted.disks());
    }

    static JsonObject json(Response response) {
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }
}
