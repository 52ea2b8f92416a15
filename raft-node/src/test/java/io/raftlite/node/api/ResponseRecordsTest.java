package io.raftlite.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.protocol.Inline;
import io.raftlite.protocol.Omitted;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the records that clients and nodes share with the document {@code openapi.json}. */
class ResponseRecordsTest {
    private static final Map<Type, String> PRIMITIVES = Map.of(
            String.class, "string",
            Instant.class, "string",
            long.class, "integer",
            OptionalLong.class, "integer",
            boolean.class, "boolean",
            Boolean.class, "boolean");

    private static JsonObject document;

    private record Field(Type type, boolean isAlwaysSent) {}

    @BeforeAll
    static void read() throws IOException {
        try (InputStream in = ApiDocument.class.getResourceAsStream("openapi.json")) {
            document = JsonParser.parseString(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .getAsJsonObject();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "get, /api/v1/status, StatusResponse",
        "get, /api/v1/cluster, ClusterResponse",
        "get, /api/v1/members, MembersResponse",
        "post, /api/v1/members, MembersResponse",
        "post, /api/v1/transfer, TransferResponse",
        "get, /api/v1/digest, DigestResponse",
        "post, /api/v1/members/upgrade, UpgradeResponse",
        "get, /api/v1/versions/{groups}, VersionsResponse",
        "get, /api/v1/drain, DrainResponse",
        "get, /groups, GroupsResponse",
        "get, /api/v1/overview, OverviewResponse",
        "get, /api/v1/groups, CatalogResponse",
        "get, /api/v1/groups/{group}, CatalogResponse$Entry",
        "put, /api/v1/groups/{group}, CatalogResponse$Change",
        "post, /api/v1/groups/{group}, CatalogResponse$Change",
        "delete, /api/v1/groups/{group}, CatalogResponse$Change"
    })
    void a_record_has_the_documented_fields_with_their_types(String method, String path, String name)
            throws ClassNotFoundException {
        JsonObject schema = at("paths", path, method, "responses", "200", "content", "application/json", "schema");

        compare(name, Class.forName("io.raftlite.protocol." + name), schema);
    }

    private static JsonObject at(String... names) {
        JsonObject object = document;
        for (String name : names) {
            object = object.getAsJsonObject(name);
        }
        return object;
    }

    private static void compare(String where, Type type, JsonObject schema) {
        if (schema.has("$ref")) {
            compare(
                    where,
                    type,
                    at(schema.get("$ref").getAsString().substring(2).split("/")));
        } else if (schema.has("oneOf")) {
            assertThat(isOptional(type)).as("%s may be null", where).isTrue();
            compare(where, type, schema.getAsJsonArray("oneOf").get(0).getAsJsonObject());
        } else {
            List<String> types = schema.has("type") ? texts(schema.get("type")) : List.of("string");
            assertThat(isOptional(type) || !types.contains("null"))
                    .as("%s may be null", where)
                    .isTrue();
            compareContent(where, withoutOptional(type), types.get(0), schema);
        }
    }

    private static void compareContent(String where, Type type, String documented, JsonObject schema) {
        boolean isList = type instanceof ParameterizedType generic && generic.getRawType() == List.class;
        assertThat(isList ? "array" : PRIMITIVES.getOrDefault(type, "object"))
                .as(where)
                .isEqualTo(documented);
        if (isList) {
            compare(where + "[]", argument(type), schema.getAsJsonObject("items"));
        } else if (type instanceof Class<?> record && record.isRecord()) {
            Map<String, Field> fields = fields(record, true);
            JsonObject properties = schema.getAsJsonObject("properties");
            assertThat(fields.keySet()).as(where).containsExactlyInAnyOrderElementsOf(properties.keySet());
            fields.forEach((name, field) -> compare(where + "." + name, field.type, properties.getAsJsonObject(name)));
            assertThat(texts(schema.has("required") ? schema.get("required") : new JsonArray()))
                    .as("the required fields of %s", where)
                    .allMatch(name -> fields.get(name).isAlwaysSent);
        }
    }

    private static Map<String, Field> fields(Class<?> record, boolean isAlwaysSent) {
        Map<String, Field> fields = new TreeMap<>();
        for (RecordComponent component : record.getRecordComponents()) {
            Type type = component.getGenericType();
            if (withoutOptional(type) instanceof Class<?> part && Inline.class.isAssignableFrom(part)) {
                fields.putAll(fields(part, isAlwaysSent && !isOptional(type)));
            } else {
                fields.put(
                        component.getName(),
                        new Field(type, isAlwaysSent && !component.isAnnotationPresent(Omitted.class)));
            }
        }
        return fields;
    }

    private static boolean isOptional(Type type) {
        return type == OptionalLong.class || !withoutOptional(type).equals(type);
    }

    private static Type withoutOptional(Type type) {
        return type instanceof ParameterizedType generic && generic.getRawType() == Optional.class
                ? argument(type)
                : type;
    }

    private static Type argument(Type generic) {
        return ((ParameterizedType) generic).getActualTypeArguments()[0];
    }

    private static List<String> texts(JsonElement oneOrMany) {
        return oneOrMany instanceof JsonArray many
                ? many.asList().stream().map(JsonElement::getAsString).toList()
                : List.of(oneOrMany.getAsString());
    }
}
