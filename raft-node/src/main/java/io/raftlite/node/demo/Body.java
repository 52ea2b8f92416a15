package io.raftlite.node.demo;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.raftlite.node.http.JsonTree;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of a request for an {@link Action}.
 *
 * @param nodes the one or two names in it
 * @param value its number; 0 if the action has none
 */
record Body(List<String> nodes, int value) {
    /** @throws IllegalArgumentException if it is malformed */
    static Body read(Action action, String text) {
        JsonObject json;
        try {
            json = JsonTree.object(text.isBlank() ? "{}" : text);
        } catch (JsonParseException malformed) {
            throw new IllegalArgumentException("the body is not a JSON object", malformed);
        }
        List<String> nodes = new ArrayList<>();
        for (String name : List.of("node", "from", "to")) {
            if (json.has(name)) {
                nodes.add(text(json, name));
            }
        }
        return new Body(nodes, action.hasValue() ? number(json, action.valueName()) : 0);
    }

    private static String text(JsonObject json, String name) {
        JsonElement value = json.get(name);
        if (!value.isJsonPrimitive() || !value.getAsJsonPrimitive().isString()) {
            throw new IllegalArgumentException("'" + name + "' is not a text");
        }
        return value.getAsString();
    }

    private static int number(JsonObject json, String name) {
        JsonElement value = json.get(name);
        if (value == null || !value.toString().matches("\\d{1,6}")) {
            throw new IllegalArgumentException("'" + name + "' is missing, or not a number");
        }
        return value.getAsInt();
    }

    /** Returns the body for a request. */
    static String write(Action action, List<String> nodes, int value) {
        JsonObject json = new JsonObject();
        if (nodes.size() == 1) {
            json.addProperty("node", nodes.get(0));
        } else if (nodes.size() == 2) {
            json.addProperty("from", nodes.get(0));
            json.addProperty("to", nodes.get(1));
        }
        if (action.hasValue()) {
            json.addProperty(action.valueName(), value);
        }
        return json.toString();
    }
}
