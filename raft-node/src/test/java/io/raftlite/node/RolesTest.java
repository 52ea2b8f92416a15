package io.raftlite.node;

import static io.raftlite.routes.RouteTable.HONOUR_KEYS;
import static io.raftlite.routes.RouteTable.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.routes.RouteTable;
import io.raftlite.routes.RouteTable.Row;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tries the {@link RouteTable} at a node with groups, over HTTP and on a stream of batches. The table is written out, so that
 * it also detects a route with the wrong permission. Its routes are also tried with an idempotency key.
 */
class RolesTest {
    private static final String NOBODY = "nobody";
    private static final int DECLINED = 421;

    /** The rules of each client. The group {@code orders} is a store, and {@code sums} another state machine. */
    private static final Map<String, String> CLIENTS = new TreeMap<>(Map.of(
            "outsider", "admin accounts=",
            "prefix", "write app/",
            "read", "read",
            "write", "write",
            "tenant", "admin orders= admin sums=",
            "admin", "admin"));

    private static final Set<String> TAKE_BATCHES = Set.of(
            "/groups/orders/api/v1/submit-batch",
            "/groups/sums/api/v1/machine/submit",
            "/groups/sums/api/v1/machine/read");

    /** Changes of members and groups have never had an idempotency key; the manual says how to repeat them. */
    private static final Pattern WITHOUT_KEYS =
            Pattern.compile("\\w+ /api/v1/(members|groups|leftovers|damaged|trash|recover|restore/).*");

    /** The routes that ignore an idempotency key, because a repeat changes neither keys, nor members, nor groups. */
    private static final Set<String> HARMLESS_TO_REPEAT = Set.of(
            "POST /api/v1/machine/read",
            "POST /api/v1/sessions",
            "POST /api/v1/subscriptions",
            "POST /api/v1/subscriptions/{subscription}",
            "DELETE /api/v1/leases",
            "POST /api/v1/transfer",
            "POST /api/v1/snapshot",
            "POST /api/v1/log",
            "PUT /api/v1/drain",
            "DELETE /api/v1/drain");

    private static final URI ADDRESS = URI.create("http://localhost:" + FreePorts.next());
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Map<String, String> TOKENS = new TreeMap<>();

    private static @TempDir Path directory;
    private static RaftGroups node;

    static Stream<String> clients() {
        return Stream.concat(Stream.of(NOBODY), CLIENTS.keySet().stream());
    }

    @BeforeAll
    static void start() throws Exception {
        List<String> lines = new ArrayList<>();
        CLIENTS.forEach((name, rules) -> {
            String token = TokenLine.newToken();
            TOKENS.put(name, token);
            lines.add(TokenLine.of(new AccessRights(name, TokenLine.rules(rules)), token, Optional.empty())
                    .text());
        });
        node = RaftGroups.builder(NodeConfig.builder("shop", "A", Map.of("A", ADDRESS))
                        .tokens(Files.write(directory.resolve("tokens"), lines))
                        .data(directory.resolve("A"))
                        .build())
                .stores()
                .start();
        node.store("orders").ready().join();
        node.group("sums", new Sum()).ready().join();
        node.catalog().orElseThrow().ready().join();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static HttpResponse<String> send(String client, String method, String target) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(ADDRESS.resolve(target))
                .header("Content-Type", TAKE_BATCHES.contains(target) ? CommandFrames.CONTENT_TYPE : "application/json")
                .method(
                        method,
                        TAKE_BATCHES.contains(target) ? BodyPublishers.ofByteArray(batch()) : BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(1));
        if (!client.equals(NOBODY)) {
            request.header("Authorization", "Bearer " + TOKENS.get(client));
        }
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }

    /** Returns the frame of a command that both state machines take. */
    private static byte[] batch() {
        return ByteBuffer.allocate(13)
                .putInt(9)
                .put((byte) 0)
                .put("GET else".getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    @Test
    void the_document_of_a_group_has_its_prefix_as_the_server() throws Exception {
        for (String prefix : List.of("", "/groups/orders", "/groups/sums")) {
            String document = send("admin", "GET", prefix + "/openapi.json").body();

            assertThat(JsonParser.parseString(document).getAsJsonObject().get("servers"))
                    .hasToString("[{\"url\":\"" + (prefix.isEmpty() ? "/" : prefix) + "\"}]");
        }
    }

    @Test
    void the_table_has_every_route() throws Exception {
        Set<String> served = new TreeSet<>();
        for (String prefix : List.of("", "/groups/orders", "/groups/sums")) {
            JsonParser.parseString(
                            send("admin", "GET", prefix + "/openapi.json").body())
                    .getAsJsonObject()
                    .getAsJsonObject("paths")
                    .asMap()
                    .forEach((path, methods) -> methods.getAsJsonObject().keySet().stream()
                            .filter(method -> !method.equals("parameters"))
                            .forEach(method -> served.add(method.toUpperCase(Locale.ROOT) + " " + prefix + path)));
        }

        assertThat(rows()).map(Row::toString).doesNotHaveDuplicates().containsAll(served);
    }

    @ParameterizedTest
    @MethodSource("clients")
    void a_request_is_served_if_and_only_if_the_table_allows_it(String client) throws Exception {
        List<String> wrong = new ArrayList<>();
        for (Row row : rows()) {
            // Some responses to GET have no end.
            int status = send(client, row.method().equals("GET") ? "HEAD" : row.method(), row.target())
                    .statusCode();
            boolean isRight = row.allowed().contains(client)
                    ? status != 401 && status != 403
                    : status == (client.equals(NOBODY) ? 401 : 403);
            if (!isRight) {
                wrong.add(row + ": " + status);
            }
        }

        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("clients")
    void a_stream_serves_the_routes_for_batches_that_the_table_allows_and_no_other(String client) throws Exception {
        try (Socket stream = new Socket(ADDRESS.getHost(), ADDRESS.getPort())) {
            String head = upgrade(stream, client);
            if (client.equals(NOBODY)) {
                assertThat(head).startsWith("HTTP/1.1 401");
                return;
            }
            for (Row row : rows()) {
                boolean isServed = row.allowed().contains(client) && TAKE_BATCHES.contains(row.path());

                assertThat(status(stream, row.target())).as(row.toString()).isEqualTo(isServed ? 200 : DECLINED);
            }
        }
    }

    @Test
    void every_write_honours_an_idempotency_key_or_is_harmless_to_repeat_or_refuses_the_key() throws Exception {
        sendWithKey("PUT", "/groups/orders/api/v1/kv/first", "use");
        sendWithKey("POST", "/groups/sums/api/v1/machine/submit", "firstuse");

        for (Row row :
                rows().stream().filter(row -> !row.method().equals("GET")).toList()) {
            String route = row.toString().replaceFirst(" /groups/\\w+", " ");
            String body = route.endsWith("/submit-batch") ? "{\"command\":\"INCR n\"}" : "";
            List<String> request = HONOUR_KEYS.getOrDefault(route, List.of("", body));
            String target = row.target().replace("leases/other", "leases/0123456789abcdef") + request.get(0);

            String response = sendWithKey(row.method(), target, request.get(1));

            if (HONOUR_KEYS.containsKey(route)) {
                assertThat(response).as(row.toString()).contains("was used for another command");
            } else if (HARMLESS_TO_REPEAT.contains(route)
                    || WITHOUT_KEYS.matcher(route).matches()) {
                assertThat(response).as(row.toString()).doesNotContain("Idempotency-Key");
            } else if (route.endsWith("/api/v1/restore")) {
                // ApiBackupTest and NodeBackupTest repeat a restore with a real backup.
                assertThat(response).as(row.toString()).contains("bad-backup");
            } else {
                assertThat(response).as(row.toString()).containsPattern("(not take|cannot have an) Idempotency-Key");
            }
        }
    }

    private static String sendWithKey(String method, String target, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(ADDRESS.resolve(target))
                .header("Authorization", "Bearer " + TOKENS.get("admin"))
                .header("Idempotency-Key", "used")
                .method(method, BodyPublishers.ofString(body))
                .timeout(Duration.ofMinutes(1))
                .build();
        return HTTP.send(request, BodyHandlers.ofString()).body();
    }

    private static String upgrade(Socket stream, String client) throws IOException {
        stream.setSoTimeout(60_000);
        String token = client.equals(NOBODY) ? "" : "Authorization: Bearer " + TOKENS.get(client) + "\r\n";
        stream.getOutputStream()
                .write(("GET /api/v1/batches HTTP/1.1\r\nHost: localhost\r\nConnection: upgrade\r\n"
                                + "Upgrade: raft-lite-batches\r\n" + token + "\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        DataInputStream in = new DataInputStream(stream.getInputStream());
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readByte());
        }
        return head.toString();
    }

    private static int status(Socket stream, String target) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream frame = new DataOutputStream(bytes);
        frame.writeLong(0);
        frame.writeUTF(target);
        frame.writeUTF("");
        frame.write(batch());
        byte[] request = bytes.toByteArray();
        ByteBuffer.wrap(request).putInt(request.length - Integer.BYTES);
        stream.getOutputStream().write(request);
        DataInputStream in = new DataInputStream(stream.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt())).getShort(Integer.BYTES);
    }

    @Test
    void only_an_admin_of_all_groups_sees_the_addresses_of_clients() throws Exception {
        assertThat(send("tenant", "GET", "/groups/orders/api/v1/clients").body())
                .contains("\"addresses\":[]");
        assertThat(send("admin", "GET", "/groups/orders/api/v1/clients").body()).contains("\"address\":");
    }
}
