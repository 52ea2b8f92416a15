package io.raftlite.node.store;

import com.google.gson.JsonObject;
import io.raftlite.node.http.Problem;
import io.raftlite.node.kv.ChangeListener;
import io.raftlite.protocol.Content;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Encodes changes as server-sent events: one for all changes of an index, which is its id. */
final class WatchEventEncoder implements ChangeListener {
    private static final String END = "]}\n\n";

    /** The encoded events. The last one lacks its {@link #END}, because more changes of its index may come. */
    private StringBuilder text = new StringBuilder();

    private long index;

    /** Where the last event begins, with the end of the one before. */
    private int eventAt;

    /** Where the first event with a binary value begins; negative if there is none. */
    private int binaryAt = -1;

    private String binaryKey = "";

    /** Returns an event without data, which says that there is no other change up to an index. */
    static ByteBuffer progress(long index) {
        return bytes("id: " + index + "\n\n");
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();
    }

    @Override
    public void changed(long at, String key, @Nullable Content value) {
        if (text.isEmpty() || at != index) {
            eventAt = text.length();
            text.append(text.isEmpty() ? "" : END).append("id: " + at + "\ndata: {\"index\":" + at + ",\"changes\":[");
            index = at;
        } else {
            text.append(',');
        }
        if (value != null && value.isBinary() && !hasBinary()) {
            binaryAt = eventAt;
            binaryKey = key;
        }
        JsonObject change = new JsonObject();
        change.addProperty("key", key);
        if (value == null) {
            change.addProperty("deleted", true);
        } else {
            change.addProperty(value.field(), value.toString());
        }
        // JSON escapes line breaks, so it is one line.
        text.append(change);
    }

    /** Returns the number of characters since the last call of {@link #take}. */
    int length() {
        return text.length();
    }

    /** Returns all events since the last call; there is at least one. */
    ByteBuffer take() {
        ByteBuffer message = bytes(text.append(END).toString());
        text = new StringBuilder();
        binaryAt = -1;
        return message;
    }

    boolean hasBinary() {
        return binaryAt >= 0;
    }

    /**
     * Returns the events before the first one with a binary value, and then an error. That has no id, so a client resumes before the
     * binary value, and is refused again.
     */
    ByteBuffer takeUntilBinary() {
        JsonObject error = new JsonObject();
        error.addProperty("code", Problem.NOT_TEXT.code());
        error.addProperty("key", binaryKey);
        return bytes(
                text.substring(0, binaryAt) + (binaryAt == 0 ? "" : END) + "event: error\ndata: " + error + "\n\n");
    }
}
