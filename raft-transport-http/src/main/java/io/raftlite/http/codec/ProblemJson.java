package io.raftlite.http.codec;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A {@link Refusal} as a problem document. RFC 9457 "Problem Details for HTTP APIs". */
public final class ProblemJson {
    public static final String CONTENT_TYPE = "application/problem+json";

    private ProblemJson() {}

    public static ByteBuffer write(Refusal refusal) {
        JsonObject json = new JsonObject();
        json.addProperty("type", "about:blank");
        json.addProperty("title", refusal.title());
        json.addProperty("status", refusal.status());
        json.addProperty("detail", refusal.detail());
        json.addProperty("code", refusal.code());
        json.add("leader", JsonNull.INSTANCE);
        json.addProperty("outcome", "not-applied");
        json.addProperty("retryable", refusal.status() == 503);
        json.addProperty("hint", refusal.hint());
        return ByteBuffer.wrap(json.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Reads why a peer has refused a request. Only a problem document with a code and a detail is that of a node. */
    public static Refusal read(int status, byte[] body) {
        try {
            return read(status, JsonFields.parse(body));
        } catch (MalformedException e) {
            return Refusal.notANode(status, "it responds with status " + status);
        }
    }

    /** Reads the document in a frame. */
    public static Refusal read(ByteBuffer content) throws MalformedException {
        byte[] body = new byte[content.remaining()];
        content.get(body);
        JsonFields fields = JsonFields.parse(body);
        return read((int) fields.number("status"), fields);
    }

    private static Refusal read(int status, JsonFields fields) throws MalformedException {
        return new Refusal(
                status,
                fields.text("code"),
                fields.textOrEmpty("title"),
                fields.text("detail"),
                fields.textOrEmpty("hint"));
    }
}
