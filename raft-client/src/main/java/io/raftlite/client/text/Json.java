package io.raftlite.client.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.raftlite.common.BoundedJson;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads the fields of JSON responses. A missing field, or one of another type, has a default value: empty, 0 or false. */
public final class Json {
    /** Far more than any response of a node has. */
    private static final int MAX_VALUES = 250_000;

    private Json() {}

    /** Parses a response; empty if it is not one object, or has too many values or levels. */
    public static Optional<JsonObject> object(String text) {
        return object(text, MAX_VALUES);
    }

    /** Parses a text with a custom limit on the number of values. */
    public static Optional<JsonObject> object(String text, int maxValues) {
        try {
            return Optional.of(BoundedJson.object(text, maxValues));
        } catch (JsonParseException notJson) {
            return Optional.empty();
        }
    }

    private static Optional<JsonObject> object(JsonElement element) {
        return element.isJsonObject() ? Optional.of(element.getAsJsonObject()) : Optional.empty();
    }

    public static JsonObject object(JsonObject parent, String name) {
        JsonElement element = parent.get(name);
        return element == null ? new JsonObject() : object(element).orElseGet(JsonObject::new);
    }

    public static JsonArray array(JsonObject parent, String name) {
        JsonElement element = parent.get(name);
        return element != null && element.isJsonArray() ? element.getAsJsonArray() : new JsonArray();
    }

    /** Returns the elements of an array. */
    public static Stream<JsonElement> elements(JsonObject parent, String name) {
        return StreamSupport.stream(array(parent, name).spliterator(), false);
    }

    /** Returns the objects in an array. */
    public static List<JsonObject> objects(JsonObject parent, String name) {
        return elements(parent, name)
                .flatMap(element -> object(element).stream())
                .toList();
    }

    /** Creates an object with one field. */
    public static JsonObject of(String name, String value) {
        JsonObject object = new JsonObject();
        object.addProperty(name, value);
        return object;
    }

    public static Optional<String> optional(JsonObject parent, String name) {
        return has(parent, name) ? Optional.of(string(parent, name)) : Optional.empty();
    }

    public static boolean has(JsonObject parent, String name) {
        JsonElement element = parent.get(name);
        return element != null && element.isJsonPrimitive();
    }

    public static String string(JsonObject parent, String name) {
        return has(parent, name) ? parent.get(name).getAsString() : "";
    }

    public static long number(JsonObject parent, String name) {
        try {
            return has(parent, name) ? parent.get(name).getAsLong() : 0;
        } catch (NumberFormatException notNumber) {
            return 0;
        }
    }

    public static OptionalLong optionalNumber(JsonObject parent, String name) {
        return has(parent, name) ? OptionalLong.of(number(parent, name)) : OptionalLong.empty();
    }

    public static boolean isTrue(JsonObject parent, String name) {
        return has(parent, name) && parent.get(name).getAsBoolean();
    }
}
