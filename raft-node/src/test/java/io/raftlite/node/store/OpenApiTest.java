package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.raftlite.node.api.ApiDocument;
import io.raftlite.node.route.ApiRequest;
import io.raftlite.node.route.EtagCondition;
import io.raftlite.node.route.Parameter;
import io.raftlite.node.route.Problem;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.Route;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the document {@code openapi.json} with the actual routes and responses. */
class OpenApiTest {
    private static final List<String> METHODS = List.of("get", "put", "post", "delete", "patch", "head", "options");
    private static final Pattern PART = Pattern.compile("\\{([^}]+)}");

    private static OneNode node;
    private static JsonObject document;

    /** What a kind of node serves, and how it describes that. */
    record Api(String name, JsonObject document, List<Route> routes) {
        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        node = OneNode.start();
        document = json(node.send("GET", "/openapi.json", ""));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static List<Api> apis() {
        List<Route> ofAnyNode = node.nodeRoutes();
        Route describing = ofAnyNode.stream()
                .filter(route -> route.path().equals("/openapi.json"))
                .findFirst()
                .orElseThrow();
        ApiRequest request = new ApiRequest(
                "GET",
                "/openapi.json",
                Map.of(),
                ByteBuffer.allocate(0),
                Optional.empty(),
                "",
                "",
                EtagCondition.NONE,
                "",
                Requester.UNAUTHENTICATED);
        String text = StandardCharsets.UTF_8
                .decode(describing.handler().apply(request).join().body())
                .toString();
        return List.of(
                new Api("store", document, node.routes()),
                new Api("any node", JsonParser.parseString(text).getAsJsonObject(), ofAnyNode));
    }

    private interface Visitor {
        void visit(String name, JsonObject operation);
    }

    private static void forEachOperation(JsonObject document, Visitor visitor) {
        for (Map.Entry<String, JsonElement> path :
                document.getAsJsonObject("paths").entrySet()) {
            JsonObject item = path.getValue().getAsJsonObject();
            item.keySet().stream()
                    .filter(METHODS::contains)
                    .forEach(method -> visitor.visit(
                            method.toUpperCase(Locale.ROOT) + " " + path.getKey(), item.getAsJsonObject(method)));
        }
    }

    @ParameterizedTest
    @MethodSource("apis")
    void every_route_is_documented_and_every_documented_operation_is_a_route(Api api) {
        List<String> operations = new ArrayList<>();
        forEachOperation(api.document, (name, operation) -> operations.addAll(withPlainTextForm(name)));

        assertThat(operations)
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(api.routes.stream()
                        .map(route -> route.method() + " " + route.path())
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("apis")
    void every_route_declares_the_documented_parameters_with_their_types(Api api) {
        Map<String, List<String>> documented = new TreeMap<>();
        forEachOperation(
                api.document,
                (name, operation) -> withPlainTextForm(name).forEach(form -> documented.put(form, queryOf(operation))));
        // JSON needs no parameter for bytes, so only the description of the body names that of PUT.
        documented.computeIfPresent(
                "PUT /api/v1/kv/{key}",
                (name, query) -> Stream.concat(query.stream(), Stream.of("binary boolean"))
                        .toList());

        for (Route route : api.routes) {
            String name = route.method() + " " + route.path();
            assertThat(route.parameters().stream()
                            .filter(declared -> declared != Parameter.CONDITION && declared != Parameter.LAST_EVENT_ID)
                            .map(declared -> declared + " " + schemaType(declared)))
                    .as(name)
                    .containsExactlyInAnyOrderElementsOf(documented.get(name));
        }
    }

    /** Two operations also describe a route with a plain text body, which generated clients must not call. */
    private static List<String> withPlainTextForm(String operation) {
        return switch (operation) {
            case "POST /api/v1/kv/{key}" -> List.of(operation, "PUT /api/v1/kv/{key}");
            case "PUT /api/v1/locks/{name}" -> List.of(operation, "POST /api/v1/locks/{name}");
            default -> List.of(operation);
        };
    }

    private static String schemaType(Parameter parameter) {
        return switch (parameter.type()) {
            case BOOLEAN -> "boolean";
            case NUMBER -> "integer";
            default -> "string";
        };
    }

    private static List<String> queryOf(JsonObject operation) {
        List<JsonElement> all = operation.has("parameters")
                ? operation.getAsJsonArray("parameters").asList()
                : List.of();
        return all.stream()
                .map(JsonElement::getAsJsonObject)
                .map(one -> one.has("$ref")
                        ? schema("parameters", one.get("$ref").getAsString().replaceFirst(".*/", ""))
                        : one)
                .filter(one -> one.get("in").getAsString().equals("query"))
                .map(one -> one.get("name").getAsString() + " "
                        + one.getAsJsonObject("schema").get("type").getAsString())
                .toList();
    }

    @Test
    void every_part_of_a_path_is_a_documented_parameter() {
        for (String path : document.getAsJsonObject("paths").keySet()) {
            Matcher part = PART.matcher(path);
            while (part.find()) {
                JsonObject parameter = schema("parameters", part.group(1));

                assertThat(parameter.get("in").getAsString()).isEqualTo("path");
                assertThat(document.getAsJsonObject("paths")
                                .getAsJsonObject(path)
                                .get("parameters"))
                        .hasToString("[{\"$ref\":\"#/components/parameters/" + part.group(1) + "\"}]");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("apis")
    void every_operation_has_a_name_of_its_own_a_summary_and_a_default_response(Api api) {
        List<String> names = new ArrayList<>();
        forEachOperation(api.document, (name, operation) -> {
            names.add(operation.get("operationId").getAsString());
            assertThat(operation.get("summary").getAsString()).as(name).isNotBlank();
            assertThat(operation.getAsJsonObject("responses").keySet()).as(name).contains("200", "default");
        });

        assertThat(names).doesNotHaveDuplicates();
    }

    @Test
    void problem_codes_and_outcomes_are_those_of_the_program() {
        JsonObject properties = schema("schemas", "Problem").getAsJsonObject("properties");

        assertThat(strings(properties.getAsJsonObject("code").get("enum")))
                .containsExactlyElementsOf(
                        Arrays.stream(Problem.values()).map(Problem::code).toList());
        assertThat(strings(properties.getAsJsonObject("outcome").get("enum")))
                .containsExactlyElementsOf(Arrays.stream(Problem.Outcome.values())
                        .map(Problem.Outcome::toString)
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("apis")
    void every_reference_leads_somewhere_and_every_component_is_used(Api api) {
        Stream<String> references =
                objectsWith("$ref", api.document).map(one -> one.get("$ref").getAsString());
        List<String> components = new ArrayList<>();
        JsonObject referred = api.document.getAsJsonObject("components").deepCopy();
        referred.remove("securitySchemes");
        referred.entrySet()
                .forEach(kind -> kind.getValue()
                        .getAsJsonObject()
                        .keySet()
                        .forEach(name -> components.add("#/components/" + kind.getKey() + "/" + name)));

        assertThat(references.distinct()).containsExactlyInAnyOrderElementsOf(components);
    }

    /** Returns the objects at any depth that have this field. */
    private static Stream<JsonObject> objectsWith(String field, JsonElement element) {
        if (element.isJsonArray()) {
            return element.getAsJsonArray().asList().stream().flatMap(item -> objectsWith(field, item));
        }
        if (!(element instanceof JsonObject object)) {
            return Stream.of();
        }
        return Stream.concat(
                Stream.of(object).filter(own -> own.has(field)),
                object.asMap().values().stream().flatMap(value -> objectsWith(field, value)));
    }

    /** Returns the document with the routes of all kinds of nodes. */
    private static JsonObject wholeDocument() throws IOException {
        try (Reader in =
                new InputStreamReader(ApiDocument.class.getResourceAsStream("openapi.json"), StandardCharsets.UTF_8)) {
            return JsonParser.parseReader(in).getAsJsonObject();
        }
    }

    private static Stream<JsonObject> schemasOfType(String type) throws IOException {
        return objectsWith("type", wholeDocument())
                .filter(schema -> schema.get("type") instanceof JsonArray types
                        ? types.contains(new JsonPrimitive(type))
                        : schema.get("type").equals(new JsonPrimitive(type)));
    }

    /** Without the format, OpenAPI Generator chooses 32 bits in Go, Java, C# and Rust. */
    @Test
    void every_integer_has_64_bits() throws IOException {
        assertThat(schemasOfType("integer"))
                .isNotEmpty()
                .allMatch(schema -> new JsonPrimitive("int64").equals(schema.get("format")));
    }

    /**
     * OpenAPI Generator for Go refuses unknown fields without {@code additionalProperties}. With it, a struct has a map, and a program that
     * compares the struct no longer compiles. So objects that have only required plain values need not be open.
     */
    @Test
    void an_object_in_a_response_admits_unknown_fields_unless_programs_may_compare_it() throws IOException {
        JsonObject whole = wholeDocument();
        List<JsonElement> responses = objectsWith("responses", whole.get("paths"))
                .flatMap(operation -> withReferred(operation.get("responses"), whole))
                .distinct()
                .toList();

        Stream<JsonObject> objects = responses.stream()
                .flatMap(part -> Stream.concat(objectsWith("properties", part), objectsWith("allOf", part)));

        assertThat(objects.filter(schema -> schema.has("allOf") || !hasOnlyPlainValues(schema)))
                .isNotEmpty()
                .allMatch(schema -> new JsonPrimitive(true).equals(schema.get("additionalProperties")));
    }

    private static boolean hasOnlyPlainValues(JsonObject schema) {
        JsonObject fields = schema.getAsJsonObject("properties");
        return schema.has("required")
                && strings(schema.get("required")).containsAll(fields.keySet())
                && fields.asMap().values().stream()
                        .map(JsonElement::getAsJsonObject)
                        .allMatch(field -> field.has("enum")
                                || (field.get("type") instanceof JsonPrimitive type
                                        && !Set.of("object", "array").contains(type.getAsString())));
    }

    /** Returns a part of the document, and all components to which it leads. */
    private static Stream<JsonElement> withReferred(JsonElement part, JsonObject whole) {
        Stream<JsonElement> referred = objectsWith("$ref", part)
                .map(reference -> reference.get("$ref").getAsString().split("/", -1))
                .map(path ->
                        whole.getAsJsonObject(path[1]).getAsJsonObject(path[2]).get(path[3]));
        return Stream.concat(Stream.of(part), referred.flatMap(component -> withReferred(component, whole)));
    }

    /** For {@code "type": ["object", "null"]}, openapi-python-client may generate code that imports a missing class. */
    @Test
    void an_object_that_may_be_null_is_one_of_two_schemas() throws IOException {
        assertThat(schemasOfType("object")).noneMatch(schema -> schema.get("type") instanceof JsonArray);
    }

    @Test
    void no_schema_has_the_name_that_go_gives_to_the_constructor_of_another() throws IOException {
        Set<String> names = wholeDocument()
                .getAsJsonObject("components")
                .getAsJsonObject("schemas")
                .keySet();

        assertThat(names).noneMatch(name -> names.contains("New" + name));
    }

    /** Without a charset, Python's requests reads text as ISO 8859-1. JSON is always UTF-8, and has no such parameter. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "HEAD /",
                "HEAD /metrics",
                "HEAD /api/v1/events",
                "HEAD /api/v1/watch?key=text",
                "GET /api/v1/kv/text?raw",
                "GET /api/v1/export",
                "POST /api/v1/submit-batch {\"command\":\"DEL none\"}"
            })
    void every_text_names_its_charset(String request) throws Exception {
        String[] parts = request.split(" ", 3);
        node.submit("SET text=1");

        HttpResponse<String> response = node.send(parts[0], parts[1], parts.length > 2 ? parts[2] : "");

        assertThat(response.headers().firstValue("Content-Type").orElseThrow()).endsWith("; charset=utf-8");
    }

    @Test
    void responses_hold_the_fields_that_the_document_promises() throws Exception {
        requireFits(node.submit("SET shape=1"), 200, "Submitted");
        requireFits(node.send("PUT", "/api/v1/kv/shape", "2"), 200, "Submitted");
        requireFits(node.send("GET", "/api/v1/kv/shape", ""), 200, "Value");
        requireFits(node.send("DELETE", "/api/v1/kv/shape", ""), 200, "Submitted");
        requireFits(node.send("GET", "/api/v1/kv", ""), 200, "Listing");
        requireFits(node.send("GET", "/api/v1/watch?key=shape&wait=0s", ""), 200, "Changes");
        requireFits(node.send("GET", "/api/v1/status", ""), 200, "Status");
        requireFits(node.send("GET", "/api/v1/cluster", ""), 200, "Cluster");
        requireFits(node.send("GET", "/api/v1/members", ""), 200, "Members");
        requireFits(node.send("POST", "/api/v1/sessions", ""), 200, "Session");
        requireFits(node.send("POST", "/api/v1/snapshot", ""), 200, "Snapshot");
        requireFits(node.send("GET", "/api/v1/digest", ""), 200, "Digest");
        requireFits(node.send("GET", "/livez", ""), 200, "Health");
        requireFits(node.send("GET", "/readyz", ""), 200, "Health");
        requireFits(node.send("GET", "/version", ""), 200, "Version");
        requireFits(node.send("GET", "/api/v1/diagnosis", ""), 200, "Diagnosis");
        requireFits(node.send("GET", "/api/v1/clients", ""), 200, "Clients");
        requireFits(node.send("GET", "/api/v1/log", ""), 200, "Log");
    }

    @Test
    void only_a_method_that_older_nodes_refuse_unwraps_a_value() throws Exception {
        String wrapped = "{\"value\":\"a \\\"b\\\"\"}";

        node.send("POST", "/api/v1/kv/unwrapped", wrapped);
        node.send("PUT", "/api/v1/kv/document", wrapped);

        assertThat(node.send("GET", "/api/v1/kv/unwrapped?raw", "").body()).isEqualTo("a \"b\"");
        assertThat(node.send("GET", "/api/v1/kv/document?raw", "").body()).isEqualTo(wrapped);
        for (String body : List.of("", "\"text\"", "{}", "{\"value\":1}", "{\"value\":\"\\ud800\"}")) {
            requireFits(node.send("POST", "/api/v1/kv/refused", body), 400, "Problem");
        }
        String large = "{\"value\":\"" + "x".repeat(1 << 20) + "\"}";
        requireFits(node.send("POST", "/api/v1/kv/refused", large), 413, "Problem");
    }

    @Test
    void nested_objects_hold_the_fields_that_the_document_promises() throws Exception {
        requireFits(node.submit("SET nested=1"), 200, "Submitted");
        JsonObject listing = json(node.send("GET", "/api/v1/kv?prefix=nested", ""));
        JsonObject status = json(node.send("GET", "/api/v1/status", ""));

        requireFields(listing.getAsJsonArray("items").get(0).getAsJsonObject(), "Item");
        requireFields(status.getAsJsonObject("leader"), "Leader");
        requireFields(status.getAsJsonArray("members").get(0).getAsJsonObject(), "Member");
        requireFields(status.getAsJsonObject("snapshot"), "LatestSnapshot");
    }

    @Test
    void problems_hold_the_fields_that_the_document_promises() throws Exception {
        requireFits(node.send("GET", "/api/v1/kv/nobody-set-this", ""), 404, "Problem");
        requireFits(node.submit("SET"), 400, "Problem");
        requireFits(node.send("GET", "/nowhere", ""), 404, "Problem");
        requireFits(node.send("DELETE", "/submit", ""), 405, "Problem");
    }

    private static void requireFits(HttpResponse<String> response, int status, String schema) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        requireFields(json(response), schema);
    }

    private static void requireFields(JsonObject object, String name) {
        JsonObject schema = schema("schemas", name);

        assertThat(schema.getAsJsonObject("properties").keySet()).as(name).containsAll(object.keySet());
        assertThat(object.keySet()).as(name).containsAll(strings(schema.get("required")));
    }

    private static JsonObject json(HttpResponse<String> response) {
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private static JsonObject schema(String kind, String name) {
        return document.getAsJsonObject("components").getAsJsonObject(kind).getAsJsonObject(name);
    }

    private static List<String> strings(JsonElement array) {
        return array.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }
}
