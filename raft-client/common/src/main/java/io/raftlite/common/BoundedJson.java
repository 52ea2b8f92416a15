package io.raftlite.common;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/**
 * Reads JSON from the network, and stops at the first value or level too many. A limit on bytes is not enough: the three bytes
 * of an empty object in a list take forty times as much heap. Gson has no limit on values, and an older one that an
 * application may bring has none on depth.
 */
public final class BoundedJson extends JsonReader {
    /** The maximum depth of nested objects and arrays; messages and responses need five levels. */
    public static final int MAX_DEPTH = 16;

    /** A longer body is decoded as a stream; for a short one, the stream's buffer would cost more than a copy. */
    private static final int MAX_COPIED_BYTES = 64 << 10;

    private final int maxValues;
    private int values;
    private int depth;

    private BoundedJson(Reader text, int maxValues) {
        super(text);
        this.maxValues = maxValues;
    }

    /**
     * Parses a whole object, as leniently as Gson does by default.
     *
     * @throws com.google.gson.JsonParseException if the text is anything else, or beyond a limit
     */
    public static JsonObject object(String text, int maxValues) {
        try (JsonReader reader = new BoundedJson(new StringReader(text), maxValues)) {
            JsonElement tree = JsonParser.parseReader(reader);
            if (!tree.isJsonObject() || reader.peek() != JsonToken.END_DOCUMENT) {
                throw new JsonSyntaxException("the text is not one JSON object");
            }
            return tree.getAsJsonObject();
        } catch (IOException malformed) {
            throw new JsonSyntaxException(malformed);
        }
    }

    /**
     * Returns a reader of standard JSON. The caller limits the number of values that it keeps, and the size of their strings.
     *
     * @throws CharacterCodingException here or from the reader, if the bytes are not UTF-8
     */
    public static JsonReader reader(ByteBuffer utf8) throws CharacterCodingException {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        Reader text = utf8.remaining() <= MAX_COPIED_BYTES
                ? new StringReader(decoder.decode(utf8.duplicate()).toString())
                : new InputStreamReader(stream(utf8.duplicate()), decoder);
        JsonReader reader = new BoundedJson(text, Integer.MAX_VALUE);
        reader.setStrictness(Strictness.STRICT);
        return reader;
    }

    private static InputStream stream(ByteBuffer bytes) {
        return new InputStream() {
            @Override
            public int read() {
                return bytes.hasRemaining() ? bytes.get() & 0xFF : -1;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                int count = Math.min(length, bytes.remaining());
                bytes.get(into, offset, count);
                return count == 0 && length > 0 ? -1 : count;
            }
        };
    }

    @Override
    public boolean hasNext() throws IOException {
        boolean hasNext = super.hasNext();
        if (hasNext && ++values > maxValues) {
            throw new MalformedJsonException("the JSON has more than " + maxValues + " values");
        }
        return hasNext;
    }

    @Override
    public void beginArray() throws IOException {
        descend();
        super.beginArray();
    }

    @Override
    public void beginObject() throws IOException {
        descend();
        super.beginObject();
    }

    private void descend() throws IOException {
        if (++depth > MAX_DEPTH) {
            throw new MalformedJsonException("the JSON is nested more than " + MAX_DEPTH + " levels deep");
        }
    }

    @Override
    public void endArray() throws IOException {
        depth--;
        super.endArray();
    }

    @Override
    public void endObject() throws IOException {
        depth--;
        super.endObject();
    }

    /** Gson's own method does not call the ones above, so it would not count the levels. */
    @Override
    public void skipValue() throws IOException {
        switch (peek()) {
            case BEGIN_ARRAY -> {
                beginArray();
                while (hasNext()) {
                    skipValue();
                }
                endArray();
            }
            case BEGIN_OBJECT -> {
                beginObject();
                while (hasNext()) {
                    var _ = nextName();
                    skipValue();
                }
                endObject();
            }
            default -> super.skipValue();
        }
    }
}
