package io.raftlite.http.codec;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.common.BoundedJson;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one JSON object, read strictly. A field is called {@code lastLogIndex} here; a body may write
 * {@code last_log_index} as well.
 *
 * <p>Gson's reader is too lenient for a protocol: it reads the string {@code "7"} and the fraction {@code 7.0} as the number
 * 7, and accepts a field that comes twice. Here each value must have exactly the type that is asked for. Fields that are not
 * read may hold anything, down to the depth {@link BoundedJson#MAX_DEPTH}.
 */
public final class JsonFields {
    private static final int MAX_DIGITS = 16;
    private static final int MAX_PATH_LENGTH = 120;
    /** The maximum number of fields in an object; it leaves space for those of later releases. */
    private static final int MAX_FIELDS = 256;

    private static final int MAX_NAME_LENGTH = 256;
    /**
     * A program may allow commands above 1 MiB, so the limit grows with the heap. Parsing copies a string up to four times, and a
     * node leaves an eighth of its heap for such copies.
     */
    private static final long MAX_STRING_BYTES =
            Math.max(2 << 20, Runtime.getRuntime().maxMemory() / 32);

    private static final String ENTRIES = "entries";

    /** A value as it is written; the text of an object, an array and null is empty. */
    private record Value(JsonToken type, String text) {}

    private final String path;
    private final Map<String, Value> values = new HashMap<>();
    private final List<Entry> entries = new ArrayList<>();

    private JsonFields(String path) {
        this.path = path;
    }

    /** Reads a body that must be one JSON object and nothing else. */
    public static JsonFields parse(byte[] body) throws MalformedException {
        if (JsonStringSizes.of(ByteBuffer.wrap(body)).longestBytes() > MAX_STRING_BYTES) {
            throw new MalformedException("body has a string of more than " + MAX_STRING_BYTES
                    + " bytes: send smaller commands, or give this node a larger heap");
        }
        try {
            return parse(BoundedJson.reader(ByteBuffer.wrap(body)), body.length == 0);
        } catch (CharacterCodingException e) {
            throw new MalformedException("body is not valid UTF-8");
        }
    }

    private static JsonFields parse(JsonReader reader, boolean isEmpty)
            throws MalformedException, CharacterCodingException {
        try {
            JsonFields fields = read(reader);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new MalformedException("body continues after the end of the JSON object");
            }
            return fields;
        } catch (CharacterCodingException e) {
            throw e;
        } catch (EOFException e) {
            throw new MalformedException(
                    isEmpty ? "body is empty: send a JSON object" : "body ends in the middle of the JSON object");
        } catch (IOException e) {
            throw new MalformedException("body is not valid JSON at " + Quote.plain(reader.getPath(), MAX_PATH_LENGTH)
                    + ": send one JSON object, nested at most " + BoundedJson.MAX_DEPTH + " levels deep");
        }
    }

    private static JsonFields read(JsonReader reader) throws IOException, MalformedException {
        JsonFields fields = new JsonFields(reader.getPath());
        if (reader.peek() != JsonToken.BEGIN_OBJECT) {
            throw new MalformedException(fields.path + " must be a JSON object, not " + describe(reader.peek()));
        }
        boolean isBody = fields.path.equals("$");
        reader.beginObject();
        while (reader.hasNext()) {
            String name = reader.nextName();
            fields.requireCapacityFor(name);
            JsonToken type = reader.peek();
            String text = "";
            if (type == JsonToken.NUMBER || type == JsonToken.STRING) {
                text = reader.nextString();
            } else if (type == JsonToken.BEGIN_ARRAY && isBody && name.equals(ENTRIES)) {
                fields.readEntries(reader);
            } else if (type == JsonToken.BOOLEAN) {
                text = String.valueOf(reader.nextBoolean());
            } else {
                reader.skipValue();
            }
            if (fields.values.put(camelCase(name), new Value(type, text)) != null) {
                throw new MalformedException(
                        "field " + Quote.plain(fields.path + "." + name, MAX_PATH_LENGTH) + " is there twice");
            }
        }
        reader.endObject();
        return fields;
    }

    private void requireCapacityFor(String name) throws MalformedException {
        if (values.size() == MAX_FIELDS) {
            throw new MalformedException(path + " has more than " + MAX_FIELDS + " fields");
        }
        if (name.length() > MAX_NAME_LENGTH) {
            throw new MalformedException(path + " has a field name of more than " + MAX_NAME_LENGTH + " characters");
        }
    }

    /**
     * Reads the entries of an append. Only the size of the body limits their number, which the sender's settings decide; the
     * JSON fields of an entry are not kept.
     */
    private void readEntries(JsonReader reader) throws IOException, MalformedException {
        reader.beginArray();
        while (reader.hasNext()) {
            entries.add(JsonEntries.decode(read(reader)));
        }
        reader.endArray();
    }

    private static String camelCase(String name) {
        StringBuilder camelCase = new StringBuilder();
        for (String word : name.split("_", -1)) {
            boolean isFirst = camelCase.isEmpty() || word.isEmpty();
            camelCase.append(isFirst ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1));
        }
        return camelCase.toString();
    }

    private static String describe(JsonToken type) {
        return switch (type) {
            case BEGIN_ARRAY, END_ARRAY -> "an array";
            case BEGIN_OBJECT, END_OBJECT, NAME -> "an object";
            case STRING -> "a string";
            case NUMBER -> "a number";
            case BOOLEAN -> "true or false";
            case NULL -> "null";
            case END_DOCUMENT -> "the end of the body";
        };
    }

    /** Returns the path of a field in the body, such as {@code $.entries[2].term}. */
    String path(String name) {
        return path + "." + name;
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns a whole number. */
    public long number(String name) throws MalformedException {
        String digits = value(name, JsonToken.NUMBER);
        boolean isWhole = digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (isWhole && digits.length() <= MAX_DIGITS) {
            long value = Long.parseLong(digits);
            if (value <= EntryId.MAX) {
                return value;
            }
        }
        String shown = digits.length() <= 2 * MAX_DIGITS ? digits : digits.substring(0, MAX_DIGITS) + "…";
        throw new MalformedException(
                "field " + path(name) + " must be a whole number in 0.." + EntryId.MAX + ", not " + shown);
    }

    long numberOrZero(String name) throws MalformedException {
        return has(name) ? number(name) : 0;
    }

    OptionalLong optionalNumber(String name) throws MalformedException {
        return has(name) ? OptionalLong.of(number(name)) : OptionalLong.empty();
    }

    /** Returns the text of this field, which must be there. */
    public String text(String name) throws MalformedException {
        return value(name, JsonToken.STRING);
    }

    /** Returns the text of this field, or an empty one if it is missing. */
    public String textOrEmpty(String name) throws MalformedException {
        return has(name) ? text(name) : "";
    }

    /** Returns the bytes that this field holds in base64. */
    ByteBuffer binary(String name) throws MalformedException {
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(text(name)));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("field " + path(name) + " is not base64");
        }
    }

    boolean flag(String name) throws MalformedException {
        return Boolean.parseBoolean(value(name, JsonToken.BOOLEAN));
    }

    boolean flagOrFalse(String name) throws MalformedException {
        return has(name) && flag(name);
    }

    List<Entry> entries() throws MalformedException {
        value(ENTRIES, JsonToken.BEGIN_ARRAY);
        return entries;
    }

    private String value(String name, JsonToken type) throws MalformedException {
        @Nullable Value value = values.get(name);
        if (value == null) {
            throw new MalformedException("field " + path(name) + " is missing");
        }
        if (value.type != type) {
            throw new MalformedException(
                    "field " + path(name) + " must be " + describe(type) + ", not " + describe(value.type));
        }
        return value.text;
    }
}
