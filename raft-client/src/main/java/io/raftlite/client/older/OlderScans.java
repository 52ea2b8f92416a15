package io.raftlite.client.older;

import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.keys.StoreValues;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.Scan;
import java.util.List;

/** Turns a scan into the request that a node of 1.10 takes, and its JSON into a page. */
public final class OlderScans {
    private OlderScans() {}

    public static ClientRequest request(Scan scan) {
        String options = (scan.has(Scan.Option.CHILDREN) ? "&children=true" : "")
                + (scan.has(Scan.Option.KEYS) ? "&keys=true" : "")
                + (scan.has(Scan.Option.COUNT) ? "&count=true" : "");
        return StoreRequests.listing(scan.prefix(), scan.after(), scan.limit(), options);
    }

    public static Page page(JsonObject json) {
        List<Page.Item> items =
                Json.objects(json, "items").stream().map(OlderScans::item).toList();
        return new Page(items, Json.optional(json, "next").isPresent(), Json.number(json, "count"));
    }

    private static Page.Item item(JsonObject json) {
        byte[] value = StoreValues.bytes(StoreValues.of(json).orElse(""), StoreValues.isBinary(json));
        ExportWriter.Item stored = new ExportWriter.Item(
                Json.string(json, "key"),
                Content.of(value),
                Json.optionalNumber(json, "ttlMillis"),
                Json.isTrue(json, "leased"));
        return new Page.Item(stored, Json.number(json, "version"), Json.isTrue(json, "folder"));
    }
}
