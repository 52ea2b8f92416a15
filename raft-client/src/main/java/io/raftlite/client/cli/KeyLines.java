package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.Keys;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.ErrorCodes;
import java.util.Optional;

/**
 * Formats keys with their values: {@code name=ann}, {@code "full name"=Ann Lee}, {@code logo base64 iVBORw==}.
 *
 * @param takesBinary whether {@code --binary} is given; otherwise a binary value is an error
 */
record KeyLines(boolean takesBinary) {
    /** Returns a key, in the quotes of JSON unless it is one word without {@code =}. */
    static String key(String key) {
        return Keys.isPlain(key) ? key : new JsonPrimitive(key).toString();
    }

    /** Returns the line of a key; one without a value has no {@code =}. */
    String line(String key, Optional<byte[]> bytes) {
        return key(key)
                + bytes.map(value -> content(key, value))
                        .map(value -> (value.isBinary() ? " base64 " : "=") + value)
                        .orElse("");
    }

    /** Returns a value alone. */
    String value(String key, byte[] bytes) {
        Content value = content(key, bytes);
        return (value.isBinary() ? "base64 " : "") + value;
    }

    /** Returns an object with the key and its value; that is null if there is none. */
    JsonObject json(String key, Optional<byte[]> bytes) {
        JsonObject json = new JsonObject();
        json.addProperty("key", key);
        Optional<Content> value = bytes.map(present -> content(key, present));
        json.addProperty(
                value.map(Content::field).orElse(Content.TEXT_FIELD),
                value.map(Content::toString).orElse(null));
        return json;
    }

    private Content content(String key, byte[] bytes) {
        Content value = Content.of(bytes);
        if (value.isBinary() && !takesBinary) {
            throw new Refused(
                    "the value of the key '" + key + "' is binary, not text", ErrorCodes.NOT_TEXT, "add --binary");
        }
        return value;
    }
}
