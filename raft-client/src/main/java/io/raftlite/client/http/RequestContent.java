package io.raftlite.client.http;

import io.raftlite.protocol.CommandFrames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The body of a request, with its media type and the method that sends it. Its bytes are never modified.
 *
 * @param isReadingWrite whether it counts against {@link CommandFrames#MAX_READING_WRITES}
 */
@SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
public record RequestContent(String type, byte[] bytes, String method, boolean isReadingWrite) {
    public static final String JSON = "application/json";
    public static final String BYTES = "application/octet-stream";

    RequestContent(String type, byte[] bytes) {
        this(type, bytes, "POST", false);
    }

    static RequestContent of(String type, String text) {
        return new RequestContent(type, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the frame of a command or a query. It copies the remaining bytes, and does not change the buffer's position. */
    static RequestContent frame(ByteBuffer command) {
        return new RequestContent(
                CommandFrames.CONTENT_TYPE, CommandFrames.command(Objects.requireNonNull(command, "bytes")));
    }

    static RequestContent ofFrame(byte[] frame, boolean isReadingWrite) {
        return new RequestContent(CommandFrames.CONTENT_TYPE, frame, "POST", isReadingWrite);
    }
}
