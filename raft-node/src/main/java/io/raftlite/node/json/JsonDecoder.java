package io.raftlite.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.stream.JsonWriter;
import io.raftlite.version.Schema;
import io.raftlite.version.ValueBytes;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import okio.ByteString;

/** Turns the bytes of a codec into JSON. Bytes of another type cause an {@link IllegalArgumentException}, or end too early. */
final class JsonDecoder {
    private JsonDecoder() {}

    static ByteBuffer decode(Schema type, ByteBuffer in) throws IOException {
        require(in.get() == ValueBytes.FORMAT);
        StringWriter text = new StringWriter();
        value(type, in, new JsonWriter(text));
        require(!in.hasRemaining());
        return UTF_8.encode(text.toString());
    }

    private static void require(boolean fits) {
        if (!fits) {
            throw new IllegalArgumentException("the bytes have another type");
        }
    }

    private static JsonWriter value(Schema type, ByteBuffer in, JsonWriter out) throws IOException {
        return switch (type.kind()) {
            case BINARY, TEXT, ENUM ->
                switch (scalar(type, in)) {
                    case Boolean flag -> out.value(flag);
                    case Number number when Double.isFinite(number.doubleValue()) -> out.value(number);
                    case Object other ->
                        type.isBigNumber() ? out.jsonValue(other.toString()) : out.value(other.toString());
                };
            case OPTIONAL -> in.get() == 0 ? out.nullValue() : value(type.element(), in, out);
            case LIST, SET, MAP -> elements(type.element(), in, out);
            case ENTRY ->
                value(type.parts().getLast().type(), in, value(type.element(), in, out.beginArray()))
                        .endArray();
            case RECORD -> components(type, in, out.beginObject()).endObject();
            case CHOICE -> {
                String name = UTF_8.decode(ValueBytes.bytes(in)).toString();
                yield value(type.alternative(name), in, out.beginObject().name(name))
                        .endObject();
            }
        };
    }

    private static Object scalar(Schema type, ByteBuffer in) {
        Object value =
                type.kind() == Schema.Kind.BINARY ? ValueBytes.binary(type, in) : UTF_8.decode(ValueBytes.bytes(in));
        return value instanceof ByteBuffer bytes ? ByteString.of(bytes).base64() : value;
    }

    private static JsonWriter elements(Schema element, ByteBuffer in, JsonWriter out) throws IOException {
        boolean isObject = element.kind() == Schema.Kind.ENTRY && TypedJson.isScalar(element.element());
        var _ = isObject ? out.beginObject() : out.beginArray();
        for (int left = in.getInt(); left > 0; left--) {
            if (isObject) {
                out.name(scalar(element.element(), in).toString());
            }
            value(isObject ? element.parts().getLast().type() : element, in, out);
        }
        return isObject ? out.endObject() : out.endArray();
    }

    /** The codec leaves out the last components if they are empty. JSON has all of them. */
    private static JsonWriter components(Schema type, ByteBuffer in, JsonWriter out) throws IOException {
        int written = Byte.toUnsignedInt(in.get());
        require(written <= type.parts().size());
        for (Schema.Part part : type.parts()) {
            ByteBuffer from =
                    written-- > 0 ? in : ValueBytes.ofOmitted(part.type()).orElseThrow(IllegalArgumentException::new);
            value(part.type(), from, out.name(part.name()));
        }
        return out;
    }
}
