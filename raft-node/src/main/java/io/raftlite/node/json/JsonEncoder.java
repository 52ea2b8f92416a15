package io.raftlite.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.raftlite.version.Schema;
import io.raftlite.version.ValueBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import okio.Buffer;
import okio.ByteString;

/** Turns JSON into bytes that a codec can read. A value that does not fit its type causes an {@link IllegalArgumentException} that says where. */
final class JsonEncoder {
    /** The time to parse a number grows with the square of its length. A huge exponent would stall the arithmetic of a machine. */
    private static final int MAX_DIGITS = 1_000;

    private static final Pattern NUMBER = Pattern.compile("-?(\\d+(\\.\\d+)?([eE][+-]?\\d{1,4})?|Infinity)|NaN");

    private final JsonReader in;
    private final Set<String> laterParts;

    /** @param laterParts the components that may be left out, besides those of the type {@code Optional} */
    JsonEncoder(JsonReader in, Set<String> laterParts) {
        this.in = in;
        this.laterParts = laterParts;
    }

    ByteBuffer encode(Schema type) throws IOException {
        Buffer out = new Buffer().writeByte(ValueBytes.FORMAT);
        value(type, out);
        expect(JsonToken.END_DOCUMENT, "the end of the text");
        return ByteBuffer.wrap(out.readByteArray());
    }

    private void expect(JsonToken token, String what) throws IOException {
        if (in.peek() != token) {
            String found = in.peek().name().replace("BEGIN_", "").replace('_', ' ');
            throw wrong(in.getPath(), "expected " + what + ", but found: " + found.toLowerCase(Locale.ROOT));
        }
    }

    private static IllegalArgumentException wrong(String path, String fault) {
        return new IllegalArgumentException("at " + path + ": " + fault);
    }

    private void value(Schema type, Buffer out) throws IOException {
        switch (type.kind()) {
            case BINARY, TEXT, ENUM -> scalar(type, in.getPath(), text(type), out);
            case OPTIONAL -> {
                if (in.peek() == JsonToken.NULL) {
                    in.nextNull();
                    out.writeByte(0);
                } else {
                    value(type.element(), out.writeByte(1));
                }
            }
            case LIST, SET, MAP -> elements(type, out);
            case ENTRY -> throw new IllegalStateException("only a map has entries");
            case RECORD -> components(type, out);
            case CHOICE -> choice(type, out);
        }
    }

    /** A number may be in quotes, because JavaScript would round a large one. */
    private String text(Schema type) throws IOException {
        if (type.kind() == Schema.Kind.BINARY && type.name().equals("Boolean")) {
            expect(JsonToken.BOOLEAN, "true or false");
            return String.valueOf(in.nextBoolean());
        }
        if (!isNumber(type) || in.peek() != JsonToken.NUMBER) {
            expect(JsonToken.STRING, (isNumber(type) ? "a number" : "a string") + " (" + type.name() + ")");
        }
        return in.nextString();
    }

    private static boolean isNumber(Schema type) {
        return type.isBigNumber()
                || (type.kind() == Schema.Kind.BINARY
                        && !List.of("Boolean", "Character", "byte[]").contains(type.name()));
    }

    private static void scalar(Schema type, String path, String text, Buffer out) {
        if (isNumber(type)
                && (text.length() > MAX_DIGITS || !NUMBER.matcher(text).matches())) {
            throw wrong(
                    path,
                    "this is no number of at most " + MAX_DIGITS + " characters, and four digits in its exponent");
        }
        try {
            switch (type.kind() == Schema.Kind.ENUM ? "" : type.name()) {
                case "Boolean" -> out.writeByte(require(text.matches("true|false"), text.equals("true") ? 1 : 0));
                case "Byte" -> out.writeByte(Byte.parseByte(text));
                case "Short" -> out.writeShort(Short.parseShort(text));
                case "Integer" -> out.writeInt(Integer.parseInt(text));
                case "Long" -> out.writeLong(Long.parseLong(text));
                case "Float" -> out.writeInt(Float.floatToIntBits(inRange(Float.parseFloat(text), text)));
                case "Double" -> out.writeLong(Double.doubleToLongBits(inRange(Double.parseDouble(text), text)));
                case "Character" ->
                    out.writeShort(require(text.length() == 1, text).charAt(0));
                case "byte[]" -> bytes(Base64.getDecoder().decode(text), out);
                default ->
                    bytes(require(UTF_8.newEncoder().canEncode(text), text).getBytes(UTF_8), out);
            }
        } catch (IllegalArgumentException unfit) {
            throw wrong(path, "this is no " + (type.name().equals("byte[]") ? "base64" : type.name()));
        }
    }

    private static <T extends Number> T inRange(T value, String text) {
        return require(Double.isInfinite(value.doubleValue()) == text.endsWith("Infinity"), value);
    }

    private static <T> T require(boolean fits, T value) {
        if (!fits) {
            throw new IllegalArgumentException();
        }
        return value;
    }

    private static void bytes(byte[] bytes, Buffer out) {
        out.writeInt(bytes.length).write(bytes);
    }

    private void elements(Schema type, Buffer out) throws IOException {
        Schema element = type.element();
        Buffer elements = new Buffer();
        int count = 0;
        Set<ByteString> keys = new HashSet<>();
        if (type.kind() == Schema.Kind.MAP && TypedJson.isScalar(element.element())) {
            expect(JsonToken.BEGIN_OBJECT, "an object (" + type.name() + ")");
            for (in.beginObject(); in.hasNext(); count++) {
                String name = in.nextName();
                Buffer key = new Buffer();
                scalar(element.element(), in.getPath(), name, key);
                entry(element, key, keys, elements);
            }
            in.endObject();
        } else {
            expect(JsonToken.BEGIN_ARRAY, "an array (" + type.name() + ")");
            for (in.beginArray(); in.hasNext(); count++) {
                if (type.kind() == Schema.Kind.MAP) {
                    pair(element, keys, elements);
                } else {
                    value(element, elements);
                }
            }
            in.endArray();
        }
        out.writeInt(count).writeAll(elements);
    }

    private void pair(Schema type, Set<ByteString> keys, Buffer out) throws IOException {
        expect(JsonToken.BEGIN_ARRAY, "an array of a key and a value");
        in.beginArray();
        Buffer key = new Buffer();
        value(type.element(), key);
        entry(type, key, keys, out);
        expect(JsonToken.END_ARRAY, "the end of the pair");
        in.endArray();
    }

    private void entry(Schema type, Buffer key, Set<ByteString> keys, Buffer out) throws IOException {
        if (!keys.add(key.snapshot())) {
            throw wrong(in.getPath(), "this key is given twice");
        }
        out.writeAll(key);
        value(type.parts().getLast().type(), out);
    }

    private void components(Schema type, Buffer out) throws IOException {
        String path = in.getPath();
        List<String> names = type.partNames();
        String fields = "the fields of " + type.name() + " are " + names;
        expect(JsonToken.BEGIN_OBJECT, "an object (" + fields + ")");
        Buffer[] given = new Buffer[names.size()];
        for (in.beginObject(); in.hasNext(); ) {
            String name = in.nextName();
            int position = names.indexOf(name);
            if (position < 0 || given[position] != null) {
                throw wrong(
                        path, "the field '" + name + "' is " + (position < 0 ? "unknown; " : "given twice; ") + fields);
            }
            given[position] = new Buffer();
            value(type.parts().get(position).type(), given[position]);
        }
        in.endObject();
        out.writeByte(given.length);
        for (int i = 0; i < given.length; i++) {
            Schema.Part part = type.parts().get(i);
            boolean mayLack =
                    part.type().kind() == Schema.Kind.OPTIONAL || laterParts.contains(type.name() + "." + part.name());
            Optional<ByteBuffer> omitted = ValueBytes.ofOmitted(part.type()).filter(_ -> mayLack);
            if (given[i] == null && omitted.isEmpty()) {
                throw wrong(path, "the field '" + part.name() + "' is missing; " + fields);
            }
            out.write(given[i] == null ? omitted.get().array() : given[i].readByteArray());
        }
    }

    private void choice(Schema type, Buffer out) throws IOException {
        String path = in.getPath();
        String form = "an object with exactly one of the fields " + type.partNames();
        expect(JsonToken.BEGIN_OBJECT, form);
        in.beginObject();
        expect(JsonToken.NAME, form);
        String name = in.nextName();
        if (!type.partNames().contains(name)) {
            throw wrong(path, "there is no " + type.name() + " '" + name + "'; expected " + form);
        }
        bytes(name.getBytes(UTF_8), out);
        value(type.alternative(name), out);
        expect(JsonToken.END_OBJECT, form);
        in.endObject();
    }
}
