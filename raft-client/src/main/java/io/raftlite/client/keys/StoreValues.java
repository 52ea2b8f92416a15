package io.raftlite.client.keys;

import com.google.gson.JsonObject;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.ErrorCodes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Reads values, which responses and the public records have as a text, or as base64 if they are binary. */
public final class StoreValues {
    private StoreValues() {}

    public static boolean isBinary(JsonObject json) {
        return Json.has(json, Content.BASE64_FIELD);
    }

    /** Returns the text or the base64 in an object; empty if it has no value. */
    public static Optional<String> of(JsonObject json) {
        return Json.optional(json, isBinary(json) ? Content.BASE64_FIELD : Content.TEXT_FIELD);
    }

    public static byte[] bytes(String value, boolean isBinary) {
        return isBinary ? Base64.getDecoder().decode(value) : value.getBytes(StandardCharsets.UTF_8);
    }

    public static String text(String key, byte[] value) {
        Content content = Content.of(value);
        if (content.isBinary()) {
            throw new Refused(notText(key), ErrorCodes.NOT_TEXT, Advice.BYTES);
        }
        return content.text();
    }

    /** Refuses to show a binary value to a reader of text. */
    public static void requireText(String key, boolean isBinary) {
        if (isBinary) {
            throw new Refused(notText(key), ErrorCodes.NOT_TEXT, "read it with bytes() or getBytes()");
        }
    }

    private static String notText(String key) {
        return "the value of the key '" + key + "' is binary, not text";
    }
}
