package io.raftlite.arch;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the changes of {@code openapi.json} that break clients of a release.
 *
 * <p>Nothing may be removed or renamed, a request may require nothing new, and a response may gain no type or value of an enum. It may gain a field
 * where the release has {@code "additionalProperties": true}. A further exception is a schema with {@code "x-opt-in": {"FIELD OR VALUE": "NAME"}}. NAME is the new parameter, field of a request, or operation by
 * which a client asks for that.
 */
final class OpenApiComparison {
    private static final String OPT_IN = "x-opt-in";

    /** Texts, which change no generated type. */
    private static final Set<String> IGNORED = Set.of("description", "summary", "example", "examples", OPT_IN);

    private static final Set<String> LIMITS =
            Set.of("pattern", "minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems");

    private static final Set<String> SETS = Set.of("type", "enum", "required");

    private enum Direction {
        REQUEST,
        RESPONSE
    }

    private record Addition(String description, String optIn) {}

    private final JsonObject released;
    private final JsonObject today;
    private final Set<String> breaks = new TreeSet<>();
    private final Set<String> visited = new HashSet<>();
    private final Set<String> newInRequests = new HashSet<>();
    private final Set<String> oldInRequests = new HashSet<>();
    private final List<Addition> newInResponses = new ArrayList<>();

    private OpenApiComparison(JsonObject released, JsonObject today) {
        this.released = released;
        this.today = today;
    }

    static Set<String> breaks(JsonObject released, JsonObject today) {
        OpenApiComparison comparison = new OpenApiComparison(released, today);
        comparison.newInRequests.addAll(without(operations(today), operations(released)));
        comparison.compare("paths", released.get("paths"), today.get("paths"), Direction.REQUEST);
        comparison.compare(
                "security",
                object(object(released, "components"), "securitySchemes"),
                object(object(today, "components"), "securitySchemes"),
                Direction.REQUEST);
        // Released clients may send such a name already, at another operation.
        comparison.newInRequests.removeAll(comparison.oldInRequests);
        comparison.newInResponses.stream()
                .filter(addition -> !comparison.newInRequests.contains(addition.optIn))
                .forEach(addition -> comparison.breaks.add(addition.description));
        return comparison.breaks;
    }

    private static Set<String> operations(JsonObject document) {
        Set<String> names = new TreeSet<>();
        object(document, "paths").asMap().values().stream()
                .flatMap(path -> path.getAsJsonObject().asMap().values().stream())
                .filter(JsonElement::isJsonObject)
                .forEach(operation -> names.addAll(texts(operation.getAsJsonObject(), "operationId")));
        return names;
    }

    private void compare(String where, JsonElement before, JsonElement now, Direction direction) {
        if (before instanceof JsonObject old && now instanceof JsonObject current) {
            compareKeywords(where, old, current, direction);
            compareSets(where, old, current, direction);
            compareParameters(where, parameters(released, old), parameters(today, current));
            compareFields(where, old, current, direction);
        } else if (before instanceof JsonArray old
                && now instanceof JsonArray current
                && old.size() == current.size()) {
            for (int i = 0; i < old.size(); i++) {
                compare(where + "/" + i, old.get(i), current.get(i), direction);
            }
        } else if (!before.equals(now)) {
            breaks.add(where + " has changed");
        }
    }

    private void compareKeywords(String where, JsonObject before, JsonObject now, Direction direction) {
        for (String key : before.keySet()) {
            if (!IGNORED.contains(key)
                    && !SETS.contains(key)
                    && !key.equals("parameters")
                    && !key.equals("properties")) {
                compareMember(
                        where,
                        Map.entry(key, before.get(key)),
                        now,
                        key.equals("responses") ? Direction.RESPONSE : direction);
            }
        }
        for (String key : without(now.keySet(), before.keySet())) {
            boolean isRequiredBody = key.equals("requestBody") && isRequired(object(now, key));
            boolean isSuccess = where.endsWith("/responses") && key.startsWith("2");
            boolean addsMapInGo = key.equals("additionalProperties") && isComparableInGo(before);
            if (isRequiredBody
                    || isSuccess
                    || addsMapInGo
                    || (direction == Direction.REQUEST && LIMITS.contains(key))
                    || Set.of("$ref", "allOf", "anyOf", "oneOf", "format", "enum")
                            .contains(key)) {
                breaks.add(where + " gains " + key);
            }
        }
        // Generated types have the names of the components, so a changed reference is a break already.
        if (before.get("$ref") instanceof JsonPrimitive reference
                && reference.equals(now.get("$ref"))
                && visited.add(direction + reference.getAsString())) {
            compare(
                    reference.getAsString().replace("#/components/", ""),
                    resolve(released, before),
                    resolve(today, now),
                    direction);
        }
    }

    /** Returns whether {@code ==} compares the values of a struct. An optional field is a pointer. */
    private boolean isComparableInGo(JsonObject schema) {
        JsonObject fields = object(schema, "properties");
        return !fields.isEmpty()
                && !schema.has("allOf")
                && texts(schema, "required").containsAll(fields.keySet())
                && fields.asMap().values().stream()
                        .map(JsonElement::getAsJsonObject)
                        .allMatch(field -> field.has("enum")
                                || (field.get("type") instanceof JsonPrimitive type
                                        && !Set.of("array", "object").contains(type.getAsString())));
    }

    private void compareMember(
            String where, Map.Entry<String, JsonElement> before, JsonObject now, Direction direction) {
        if (now.has(before.getKey())) {
            compare(where + "/" + before.getKey(), before.getValue(), now.get(before.getKey()), direction);
        } else {
            breaks.add(where + " loses " + before.getKey());
        }
    }

    /** A field that becomes optional or required gets another type in Go, so both are breaks in either direction. */
    private void compareSets(String where, JsonObject before, JsonObject now, Direction direction) {
        for (String key : SETS) {
            without(texts(before, key), texts(now, key))
                    .forEach(lost -> breaks.add(where + " loses " + key + " " + lost));
            for (String added : without(texts(now, key), texts(before, key))) {
                if (key.equals("enum")) {
                    noteAddition(where, added, now, direction);
                } else {
                    breaks.add(where + " gains " + key + " " + added);
                }
            }
        }
    }

    private void compareParameters(String where, JsonObject before, JsonObject now) {
        oldInRequests.addAll(before.keySet());
        before.entrySet().forEach(parameter -> compareMember(where, parameter, now, Direction.REQUEST));
        for (String name : without(now.keySet(), before.keySet())) {
            newInRequests.add(name);
            if (isRequired(object(now, name))) {
                breaks.add(where + " gains required " + name);
            }
        }
    }

    private void compareFields(String where, JsonObject before, JsonObject now, Direction direction) {
        JsonObject old = object(before, "properties");
        JsonObject current = object(now, "properties");
        if (direction == Direction.REQUEST) {
            oldInRequests.addAll(old.keySet());
        }
        old.entrySet().forEach(field -> compareMember(where, field, current, direction));
        if (direction == Direction.REQUEST
                || texts(before, "additionalProperties").isEmpty()) {
            without(current.keySet(), old.keySet()).forEach(name -> noteAddition(where, name, now, direction));
        }
    }

    private void noteAddition(String where, String name, JsonObject schema, Direction direction) {
        if (direction == Direction.REQUEST) {
            newInRequests.add(name);
        } else {
            JsonObject optIns = object(schema, OPT_IN);
            newInResponses.add(new Addition(
                    where + " gains " + name,
                    optIns.has(name) ? optIns.get(name).getAsString() : ""));
        }
    }

    /** Returns the parameters of a path or an operation by their names. */
    private static JsonObject parameters(JsonObject document, JsonObject owner) {
        JsonObject byName = new JsonObject();
        if (owner.get("parameters") instanceof JsonArray parameters) {
            for (JsonElement one : parameters) {
                JsonObject parameter = resolve(document, one.getAsJsonObject());
                byName.add(parameter.get("name").getAsString(), parameter);
            }
        }
        return byName;
    }

    /** Returns what a {@code $ref} refers to, and any other object itself. */
    private static JsonObject resolve(JsonObject document, JsonObject object) {
        if (!object.has("$ref")) {
            return object;
        }
        JsonObject target = document;
        for (String name :
                object.get("$ref").getAsString().substring("#/".length()).split("/", -1)) {
            target = object(target, name);
        }
        return target;
    }

    private static boolean isRequired(JsonObject parameterOrBody) {
        return !texts(parameterOrBody, "required").isEmpty();
    }

    private static JsonObject object(JsonObject parent, String key) {
        return parent.get(key) instanceof JsonObject child ? child : new JsonObject();
    }

    /** Returns one value or many; none for {@code false}, which is the default. */
    private static Set<String> texts(JsonObject parent, String key) {
        Set<String> texts = new TreeSet<>();
        if (parent.get(key) instanceof JsonArray many) {
            many.forEach(one -> texts.add(one.isJsonNull() ? "null" : one.getAsString()));
        } else if (parent.get(key) instanceof JsonPrimitive one && !one.equals(new JsonPrimitive(false))) {
            texts.add(one.getAsString());
        }
        return texts;
    }

    private static Set<String> without(Set<String> names, Set<String> others) {
        Set<String> rest = new TreeSet<>(names);
        rest.removeAll(others);
        return rest;
    }
}
