package io.raftlite.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.Page;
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

/**
 * Lets a test script the results of the store's frames: those of transactions at {@code /api/v1/txn}, and those of scans and reads of a key at
 * {@code /api/v1/kv}. A script writes them in the JSON of these routes, and the client gets them as frames.
 */
public final class FakeStore {
    private static final String TRANSACTIONS = "/api/v1/txn";

    private FakeStore() {}

    /** Returns the transactions that a node has received, in order; those that join the queue of a scripted lock are not among them. */
    public static List<StoreTransaction> transactions(FakeNode node) {
        return node.received(TRANSACTIONS).stream().map(FakeStore::transaction).toList();
    }

    /** Returns the transaction for which a script is called. */
    public static StoreTransaction transaction(Received request) {
        return StoreTransaction.decode(StandardCharsets.ISO_8859_1.encode(request.body()));
    }

    static Response respond(CommandFrames.Command frame, Function<Received, Response> script) {
        return switch (frame.kind()) {
            case KEY -> read(StandardCharsets.UTF_8.decode(frame.bytes()).toString(), script);
            case SCAN -> scan(Scan.decode(frame.bytes()), script);
            default -> execute(frame.bytes(), script);
        };
    }

    private static Response scan(Scan scan, Function<Received, Response> script) {
        String path =
                StoreRequests.listing(scan.prefix(), scan.after(), scan.limit()).pathAndQuery();
        Response response = script.apply(new Received("GET", path, ""));
        if (response.status() != 200) {
            return response;
        }
        JsonObject page = json(response);
        List<Page.Item> items =
                Json.objects(page, "items").stream().map(FakeStore::listed).toList();
        return done(
                response,
                new Page(items, Json.optional(page, "next").isPresent(), Json.number(page, "count")).encode());
    }

    private static Page.Item listed(JsonObject json) {
        ExportWriter.Item stored = new ExportWriter.Item(
                Json.string(json, "key"),
                Content.of(StoreRequests.item(json).bytes()),
                Json.optionalNumber(json, "ttlMillis"),
                Json.isTrue(json, "leased"));
        return new Page.Item(stored, Json.number(json, "version"), Json.isTrue(json, "folder"));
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

    private static Response execute(ByteBuffer command, Function<Received, Response> script) {
        Received request = new Received(
                "POST",
                TRANSACTIONS,
                StandardCharsets.ISO_8859_1.decode(command.duplicate()).toString());
        StoreTransaction transaction = transaction(request);
        Response response = script.apply(request);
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
