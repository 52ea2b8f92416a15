package io.raftlite.protocol;

import com.google.gson.stream.JsonWriter;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/**
 * Writes the keys of a store as JSON Lines in ASCII. The last line shows that nothing was cut off.
 *
 * <pre>
 *   {"export":1,"prefix":"app/","index":57}
 *   {"key":"app/logo","base64":"iVBORw=="}
 *   {"key":"app/session","value":"ann","ttlMillis":8000}
 *   {"key":"app/worker","value":"up","ttlMillis":9000,"leased":true}
 *   {"end":true,"keys":3}
 * </pre>
 */
public final class ExportWriter {
    public static final String CONTENT_TYPE = "application/x-ndjson; charset=utf-8";
    public static final int FORMAT = 1;

    private static final int BUFFER_CHARACTERS = 64 << 10;

    /**
     * One key.
     *
     * @param ttlMillis what is left of its TTL, or of its lease; empty if it does not expire
     * @param isLeased whether it belongs to the lease of a client
     */
    public record Item(String key, Content value, OptionalLong ttlMillis, boolean isLeased) {
        /** Writes the fields for a key that expires into an open object. */
        public void writeExpiry(JsonWriter json) throws IOException {
            if (ttlMillis.isPresent()) {
                json.name("ttlMillis").value(ttlMillis.getAsLong());
            }
            if (isLeased) {
                json.name("leased").value(true);
            }
        }
    }

    private final Writer out;
    private long keys;

    /** Writes the first line. */
    public ExportWriter(OutputStream target, String prefix, long index) throws IOException {
        this.out = new BufferedWriter(
                new OutputStreamWriter(new AsciiJsonOutput(target), StandardCharsets.UTF_8), BUFFER_CHARACTERS);
        JsonWriter json = beginLine();
        json.name("export").value(FORMAT).name("prefix").value(prefix);
        endLine(json.name("index").value(index));
    }

    public void write(Item item) throws IOException {
        JsonWriter json = beginLine().name("key").value(item.key);
        item.value.writeField(json);
        item.writeExpiry(json);
        endLine(json);
        keys++;
    }

    /** Writes the last line, and leaves the stream open. */
    public void end() throws IOException {
        endLine(beginLine().name("end").value(true).name("keys").value(keys));
        out.flush();
    }

    private JsonWriter beginLine() throws IOException {
        return new JsonWriter(out).beginObject();
    }

    private void endLine(JsonWriter json) throws IOException {
        json.endObject();
        out.write('\n');
    }
}
