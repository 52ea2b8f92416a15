package io.raftlite.node.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.raftlite.http.codec.BoundedJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Reads JSON whose fields are not known in advance, such as the responses of other nodes, with limited memory. */
public final class JsonTree {
    /** Several times what the status of the largest cluster has. */
    private static final int MAX_VALUES = 100_000;

    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    private JsonTree() {}

    /**
     * Parses a whole object.
     *
     * @throws com.google.gson.JsonParseException if the text is anything else, or beyond a limit
     */
    public static JsonObject object(String text) {
        try (JsonReader reader = new BoundedJson(text, MAX_VALUES)) {
            JsonElement tree = JsonParser.parseReader(reader);
            if (!tree.isJsonObject() || reader.peek() != JsonToken.END_DOCUMENT) {
                throw new JsonSyntaxException("the text is not one JSON object");
            }
            return tree.getAsJsonObject();
        } catch (IOException malformed) {
            throw new JsonSyntaxException(malformed);
        }
    }

    /** Reads the body of another node's response. */
    public static String text(InputStream body) throws IOException {
        byte[] bytes = body.readNBytes(MAX_RESPONSE_BYTES + 1);
        if (bytes.length > MAX_RESPONSE_BYTES) {
            throw new IOException("the response has more than " + MAX_RESPONSE_BYTES + " bytes");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
