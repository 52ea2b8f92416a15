package io.raftlite.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares {@link ApiRoute} and {@link ErrorCodes} with the document {@code openapi.json}. */
class ApiDeclarationsTest {
    /** OpenAPI can describe neither an upgraded connection, nor a path that contains another one. */
    private static final Set<ApiRoute> DOCUMENTED =
            EnumSet.complementOf(EnumSet.of(ApiRoute.BATCH_STREAM, ApiRoute.FORWARD));

    /** The client never asks whether these responses are from a node. */
    private static final Set<ApiRoute> WITHOUT_NODE_FIELDS = EnumSet.of(
            ApiRoute.WATCH,
            ApiRoute.EVENTS,
            ApiRoute.RECOVERY,
            ApiRoute.DIAGNOSIS,
            ApiRoute.LIVENESS,
            ApiRoute.READINESS,
            ApiRoute.VERSION);

    private static JsonObject document;

    @BeforeAll
    static void read() throws IOException {
        try (InputStream in = ApiDocument.class.getResourceAsStream("openapi.json")) {
            document = JsonParser.parseString(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .getAsJsonObject();
        }
    }

    @Test
    void routes_are_those_of_the_document() {
        assertThat(DOCUMENTED.stream().map(ApiRoute::path))
                .containsExactlyInAnyOrderElementsOf(at("#/paths").keySet());
    }

    @Test
    void error_codes_are_those_of_the_document() throws IllegalAccessException {
        List<String> declared = new ArrayList<>();
        for (Field code : ErrorCodes.class.getFields()) {
            declared.add((String) code.get(null));
        }

        assertThat(at("#/components/schemas/Problem/properties/code").getAsJsonArray("enum"))
                .map(JsonElement::getAsString)
                .containsExactlyInAnyOrderElementsOf(declared);
    }

    @Test
    void route_with_a_json_response_declares_some_of_its_fields() {
        assertThat(DOCUMENTED).allSatisfy(route -> {
            List<String> documented = at("#/paths").getAsJsonObject(route.path()).entrySet().stream()
                    .filter(method -> method.getValue().isJsonObject())
                    .flatMap(method ->
                            method.getValue().getAsJsonObject().getAsJsonObject("responses").entrySet().stream())
                    .filter(response -> response.getKey().startsWith("2"))
                    .flatMap(response -> fields(response.getValue()))
                    .toList();

            assertThat(route.nodeFields()).isSubsetOf(documented);
            assertThat(route.nodeFields().isEmpty())
                    .as("declares none of %s", documented)
                    .isEqualTo(documented.isEmpty() || WITHOUT_NODE_FIELDS.contains(route));
        });
    }

    /** Returns the properties of the outermost schemas in a part of the document. */
    private static Stream<String> fields(JsonElement part) {
        if (!(part instanceof JsonObject object)) {
            return Stream.empty();
        }
        if (object.has("$ref")) {
            return fields(at(object.get("$ref").getAsString()));
        }
        return object.has("properties")
                ? object.getAsJsonObject("properties").keySet().stream()
                : object.entrySet().stream().flatMap(entry -> fields(entry.getValue()));
    }

    private static JsonObject at(String reference) {
        JsonObject part = document;
        for (String name : reference.substring("#/".length()).split("/", -1)) {
            part = part.getAsJsonObject(name);
        }
        return part;
    }
}
