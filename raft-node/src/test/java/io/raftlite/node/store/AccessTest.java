package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.gson.JsonParser;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.StableLeader;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.api.NodeApi;
import io.raftlite.node.cli.Flags;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.node.route.Permission;
import io.raftlite.node.route.Route;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.CommandFrames;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Who may do what with tokens, at a leader, at a follower, and at a node with pages of an application. */
class AccessTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Map<String, String> TOKENS = new TreeMap<>();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static @TempDir Path directory;
    private static Path file;
    private static RaftNode leader;
    private static RaftNode follower;
    /** Serves any state machine, and a page of its own. */
    private static RaftNode application;

    @BeforeAll
    static void start() throws Exception {
        file = directory.resolve("tokens");
        List<String> lines = new ArrayList<>();
        for (AccessRights rights : List.of(
                new AccessRights("read", TokenRole.READ, ""),
                new AccessRights("refused", TokenRole.READ, ""),
                new AccessRights("batch", TokenRole.READ, ""),
                new AccessRights("write", TokenRole.WRITE, ""),
                new AccessRights("admin", TokenRole.ADMIN, ""),
                new AccessRights("app", TokenRole.WRITE, "app/"),
                new AccessRights(
                        "two",
                        List.of(
                                new AccessRights.Rule(TokenRole.READ, "shared/"),
                                new AccessRights.Rule(TokenRole.WRITE, "app/"))))) {
            String token = TokenLine.newToken();
            TOKENS.put(rights.name(), token);
            lines.add(TokenLine.of(rights, token, Optional.empty()).text());
        }
        TOKENS.put("wrong", TokenLine.newToken());
        String old = TokenLine.newToken();
        TOKENS.put("old", old);
        lines.add(TokenLine.of(
                        new AccessRights("old", TokenRole.ADMIN, ""), old, Optional.of(LocalDate.parse("2020-01-31")))
                .text());
        Files.write(file, lines);
        int one = FreePorts.next();
        int other = FreePorts.next();
        leader = RaftNode.start(Flags.config(flags("A", one, other)));
        Map<String, String> flags = flags("B", other, one);
        flags.put("priority", "0");
        follower = RaftNode.start(Flags.config(flags));
        application = RaftNode.start(
                Flags.config(flags("C", FreePorts.next(), 0)), Machines.named("C"), AccessTest::withPage);
        StableLeader.elect(leader);
        for (RaftNode node : List.of(leader, follower, application)) {
            node.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static Map<String, String> flags(String id, int port, int peer) {
        Map<String, String> flags = new TreeMap<>(Map.of(
                "id",
                id,
                "port",
                String.valueOf(port),
                "in-memory",
                "true",
                "tokens",
                file.toString(),
                "heartbeat",
                "20ms"));
        if (peer != 0) {
            flags.put("election-timeout", StableLeader.ELECTION_TIMEOUT_FLAG);
            flags.put("peers", "http://localhost:" + peer);
        }
        return flags;
    }

    private static HttpHandler withPage(RaftNode node, HttpHandler api) {
        return exchange -> {
            if (exchange.getRequestPath().equals("/page")) {
                exchange.getResponseSender().send("a page");
            } else {
                api.handleRequest(exchange);
            }
        };
    }

    private static RaftClient client(String token, boolean sessions) {
        return RaftClient.builder()
                .endpoints(List.of(
                        URI.create("http://localhost:" + follower.config().port())))
                .token(TOKENS.get(token))
                .sessions(sessions)
                .timeout(LIMIT)
                .build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactions_and_bytes_need_the_same_rights_in_a_batch_as_alone(boolean sessions) {
        try (RaftClient two = client("two", sessions);
                RaftClient reader = client("read", sessions)) {
            assertThat(two.transaction()
                            .ifAbsent("shared/none")
                            .set("app/framed", "1")
                            .submit()
                            .join()
                            .isDone())
                    .isTrue();
            assertThat(reader.transaction().get("app/framed").submit().join().value("app/framed"))
                    .contains("1");
            assertThat(reader.getBytes("app/framed").join()).isPresent();
            assertThat(List.of(
                            two.getBytes("other"),
                            two.setIfAbsent("shared/x", "1"),
                            two.transaction()
                                    .ifAbsent("other")
                                    .delete("app/framed")
                                    .submit(),
                            two.transaction().get("other").submit(),
                            two.transaction().deleteAll().submit(),
                            reader.transaction().delete("app/framed").submit()))
                    .allSatisfy(call -> assertThatThrownBy(call::join)
                            .cause()
                            .isInstanceOfSatisfying(
                                    RaftClientException.Refused.class,
                                    refusal -> assertThat(refusal.code()).isEqualTo("forbidden")));
        }
    }

    @AfterAll
    static void stop() {
        StableLeader.close(List.of(follower, leader, application));
    }

    /** @param who the name of a token, or nothing */
    private static HttpRequest request(RaftNode node, String who, String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(node.config().advertise() + path))
                .method(method, BodyPublishers.ofString(body))
                .timeout(LIMIT);
        if (!who.isEmpty()) {
            request.header("Authorization", "Bearer " + TOKENS.get(who));
        }
        return request.build();
    }

    private static HttpResponse<String> send(RaftNode node, String who, String method, String path, String body)
            throws IOException, InterruptedException {
        return CLIENT.send(request(node, who, method, path, body), BodyHandlers.ofString());
    }

    /** Returns the path of a route for a key, or for another thing of that name. */
    private static String path(Route route, String key) {
        return route.path().replaceAll("\\{\\w+}", key);
    }

    private static String outcome(HttpResponse<String> response) {
        return response.statusCode() == 200 ? "200" : ApiResponses.problem(response);
    }

    @Test
    void only_the_token_that_has_opened_a_subscription_may_change_it() throws Exception {
        HttpRequest open = request(leader, "app", "POST", "/api/v1/subscriptions", "{\"watches\":[]}");
        try (Stream<String> events = CLIENT.send(open, BodyHandlers.ofLines()).body()) {
            String first = events.filter(line -> !line.isEmpty()).findFirst().orElseThrow();
            String path = "/api/v1/subscriptions/"
                    + JsonParser.parseString(first.substring("data: ".length()))
                            .getAsJsonObject()
                            .get("subscription")
                            .getAsString();
            String change = "{\"watches\":[{\"watch\":1,\"key\":\"app/x\"}]}";

            assertThat(send(leader, "admin", "POST", path, change).statusCode()).isEqualTo(404);
            assertThat(send(leader, "app", "POST", path, change).statusCode()).isEqualTo(200);
        }
    }

    /** A node, and every route that it has. */
    record Served(RaftNode node, List<Route> routes) {
        @Override
        public String toString() {
            return node.config().name();
        }
    }

    static Stream<Served> served() {
        List<Route> store = KeyValueRoutes.of(leader.served(), Machines.named("A"), directory)
                .routes();
        return Stream.of(
                new Served(leader, store),
                new Served(follower, store),
                new Served(
                        application,
                        new NodeApi(application.served(), directory, MemoryBudgets.ofHeap(), List::of).routes()));
    }

    @ParameterizedTest
    @MethodSource("served")
    void no_route_serves_who_has_not_what_it_needs(Served served) throws Exception {
        for (Route route : served.routes) {
            String path = path(route, "other");
            String name = route.method() + " " + path;
            if (route.permission() == Permission.NOTHING) {
                assertThat(outcome(send(served.node, "", route.method(), path, "")))
                        .as(name)
                        .isEqualTo("200");
                assertThat(outcome(send(served.node, "wrong", route.method(), path, "")))
                        .as(name)
                        .isEqualTo("200");
                continue;
            }
            TokenRole needed = TokenRole.valueOf(route.permission().name().replace("_ALL", ""));
            for (String who : List.of("", "old")) {
                HttpResponse<String> response = send(served.node, who, route.method(), path, "{}");
                assertThat(outcome(response)).as(name).isEqualTo("401 unauthorized");
                assertThat(response.headers().firstValue("WWW-Authenticate"))
                        .as(name)
                        .contains("Bearer");
                assertThat(response.body()).as(name).contains("\"leader\":null").doesNotContain("localhost");
            }
            List<String> refused = new ArrayList<>(Arrays.stream(TokenRole.values())
                    .filter(role -> role.compareTo(needed) < 0)
                    .map(TokenRole::toString)
                    .toList());
            if (route.permission().compareTo(Permission.READ_ALL) >= 0
                    || route.path().contains("{key}")
                    || path.equals("/api/v1/kv")) {
                refused.add("app");
            }
            for (String who : refused) {
                assertThat(outcome(send(served.node, who, route.method(), path, "{}")))
                        .as(who + " " + name)
                        .isEqualTo("403 forbidden");
            }
        }
    }

    @Test
    void only_health_and_version_are_open_and_show_little_without_a_token() throws Exception {
        assertThat(served().flatMap(each -> each.routes.stream())
                        .filter(route -> route.permission() == Permission.NOTHING)
                        .map(Route::path)
                        .distinct())
                .containsExactlyInAnyOrder("/livez", "/readyz", "/version");
        assertThat(send(leader, "", "GET", "/version", "").body()).doesNotContain("java");
        assertThat(send(leader, "read", "GET", "/version", "").body()).contains("java");
        for (String path : List.of("/livez?x=%FF", "/version/", "/nowhere", "//livez")) {
            assertThat(send(leader, "", "GET", path, "").body()).as(path).doesNotContain("localhost:");
        }
        assertThat(outcome(send(leader, "", "POST", "/livez", ""))).isEqualTo("401 unauthorized");
    }

    @Test
    void a_wrong_token_opens_no_route() {
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
        // All at once, because the responses are delayed after a while.
        served().forEach(served -> served.routes.stream()
                .filter(route -> route.permission() != Permission.NOTHING)
                .forEach(route -> responses.add(CLIENT.sendAsync(
                        request(served.node, "wrong", route.method(), path(route, "app"), "{}"),
                        BodyHandlers.ofString()))));

        assertThat(responses).hasSizeGreaterThan(40).allSatisfy(response -> {
            assertThat(outcome(response.join())).isEqualTo("401 unauthorized");
            assertThat(response.join().body()).doesNotContain(TOKENS.get("wrong"));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "app, SET app/a=1, 200",
        "app, SET other=1, 403 forbidden",
        "app, set  other = 1, 403 forbidden",
        "app, UPDATE other=1, 403 forbidden",
        "app, GET app/none, 404 not-found",
        "app, GET other, 403 forbidden",
        "app, DEL app/b app/c, 200",
        "app, DEL app/b other, 403 forbidden",
        "app, CAS other 1 2, 403 forbidden",
        "app, CAS app/none 1 2, 412 compare-failed",
        "app, INCR other, 403 forbidden",
        "app, INCR app/n 2, 200",
        "app, a line of a log, 403 forbidden",
        "two, GET shared/none, 404 not-found",
        "two, SET shared/a=1, 403 forbidden",
        "two, SET app/two=1, 200",
        "two, GET other, 403 forbidden",
        "two, DEL app/b shared/b, 403 forbidden",
        "app, SET, 400 invalid-command",
        "read, GET none, 404 not-found",
        "read, SET x=1, 403 forbidden",
        "read, a line of a log, 403 forbidden",
        "write, a line of a log, 200",
    })
    void each_command_needs_the_role_and_the_prefix_wherever_it_comes_in(String who, String command, String expected)
            throws Exception {
        String body = "{\"command\":\"" + command + "\"}";
        for (RaftNode node : List.of(leader, follower)) {
            assertThat(outcome(send(node, who, "POST", "/submit", body))).isEqualTo(expected);

            HttpResponse<String> batch =
                    send(node, who, "POST", "/api/v1/submit-batch", body + "\n{\"command\":\"GET app/none\"}\n");
            assertThat(batch.statusCode()).isEqualTo(200);
            String first = batch.body().lines().findFirst().orElseThrow();
            assertThat(first)
                    .contains(
                            expected.equals("200") ? "\"success\":true" : "\"code\":\"" + expected.substring(4) + "\"");
            assertThat(batch.body().lines().skip(1)).singleElement().asString().contains("\"not-found\"");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "app, '', set|app/t, 200",
        "app, app/none, set|app/t, 200",
        "app, other, set|app/t, 403 forbidden",
        "app, '', set|other, 403 forbidden",
        "app, '', get|other, 403 forbidden",
        "app, '', delete|other, 403 forbidden",
        "app, '', append|app, 403 forbidden",
        "app, '', deletePrefix|app/gone/, 200",
        "app, '', deletePrefix|app, 403 forbidden",
        "two, '', deletePrefix|shared/, 403 forbidden",
        "read, '', deletePrefix|other, 403 forbidden",
        "app, '', set|other key, 403 forbidden",
        "read, other, get|other, 200",
        "two, shared/none, set|app/t, 200",
        "two, shared/none, set|shared/t, 403 forbidden",
        "read, '', set|other, 403 forbidden",
        "read, '', delete|other, 403 forbidden",
    })
    void each_key_of_a_transaction_needs_the_role_and_the_prefix(
            String who, String condition, String step, String expected) throws Exception {
        String[] last = step.split("\\|", -1);
        String value = last[0].equals("set") || last[0].equals("append") ? ",'value':'1'" : "";
        String body = ("{'if':[" + (condition.isEmpty() ? "" : "{'key':'" + condition + "','absent':true}")
                        + "],'then':[{'get':'app/first'},{'" + last[0] + "':'" + last[1] + "'" + value + "}]}")
                .replace('\'', '"');

        for (RaftNode node : List.of(leader, follower)) {
            assertThat(outcome(send(node, who, "POST", "/api/v1/txn", body))).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "app, key=app/a, 200",
        "app, prefix=app/, 200",
        "app, prefix=app/a, 200",
        "app, key=other, 403",
        "app, prefix=, 403",
        "app, prefix=ap, 403",
        "read, prefix=, 200",
        "wrong, key=app/a, 401",
    })
    void watching_needs_the_prefix(String who, String query, int expected) throws Exception {
        for (RaftNode node : List.of(leader, follower)) {
            // The response to GET would never end.
            assertThat(send(node, who, "HEAD", "/api/v1/watch?" + query, "").statusCode())
                    .isEqualTo(expected);
        }
    }

    @Test
    void commands_in_frames_and_in_base64_need_the_same() throws Exception {
        byte[] command = "SET other=frames".getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(5 + command.length)
                .putInt(1 + command.length)
                .put((byte) 0)
                .put(command);
        String data = java.util.Base64.getEncoder().encodeToString(command);
        for (RaftNode node : List.of(leader, follower)) {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create(node.config().advertise() + "/api/v1/submit-batch"))
                    .header("Authorization", "Bearer " + TOKENS.get("app"))
                    .header("Content-Type", CommandFrames.CONTENT_TYPE)
                    .POST(BodyPublishers.ofByteArray(frame.array()))
                    .build();

            assertThat(CLIENT.send(request, BodyHandlers.ofString()).body()).contains("\"code\":\"forbidden\"");
            assertThat(outcome(send(node, "app", "POST", "/submit", "{\"data\":\"" + data + "\"}")))
                    .isEqualTo("403 forbidden");
        }
    }

    @Test
    void a_key_in_a_body_counts_like_one_in_the_path() throws Exception {
        for (RaftNode node : List.of(leader, follower)) {
            for (String key : List.of("other", "app/compared")) {
                String body = "{\"key\":\"" + key + "\",\"expected\":\"no such value\",\"value\":\"1\"}";

                assertThat(outcome(send(node, "app", "POST", "/api/v1/compare-and-set", body)))
                        .isEqualTo(key.equals("other") ? "403 forbidden" : "412 compare-failed");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', 403",
        "?prefix=ap, 403",
        "?prefix=app/, 200",
        "?prefix=app/x, 200",
        "?prefix=app/&after=app/x, 200",
        "?prefix=app/&after=a, 403",
        "?prefix=app/&prefix=, 200",
        "?after=app/, 403",
    })
    void a_listing_stays_within_the_prefix(String query, int status) throws Exception {
        assertThat(outcome(send(leader, "write", "PUT", "/api/v1/kv/app", "no part of app/")))
                .isEqualTo("200");

        HttpResponse<String> response = send(leader, "app", "GET", "/api/v1/kv" + query, "");

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).doesNotContain("no part");
    }

    @ParameterizedTest
    @CsvSource({"export, 403", "export?prefix=app, 403", "export?prefix=app/, 200", "kv?count&prefix=app, 403"})
    void an_export_and_a_count_stay_within_the_prefix(String path, int status) throws Exception {
        for (RaftNode node : List.of(leader, follower)) {
            assertThat(send(node, "app", "GET", "/api/v1/" + path, "").statusCode())
                    .isEqualTo(status);
        }
    }

    @Test
    void a_reader_cannot_raise_the_version_of_the_store() throws Exception {
        String read = "{\"then\":[{\"get\":\"a b\"}]}";
        try (RaftNode fresh = OneNode.startNode(Flags.config(flags("D", FreePorts.next(), 0)), Machines.atVersion3())) {
            fresh.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);

            assertThat(outcome(send(fresh, "read", "POST", "/api/v1/txn", read)))
                    .isEqualTo("403 forbidden");
            assertThat(send(fresh, "read", "GET", "/api/v1/status", "").body()).contains("\"inForce\":3");

            assertThat(outcome(send(fresh, "write", "POST", "/api/v1/txn", read)))
                    .isEqualTo("200");
            await().atMost(LIMIT)
                    .until(() -> outcome(send(fresh, "read", "POST", "/api/v1/txn", read))
                            .equals("200"));
        }
    }

    @Test
    void a_token_with_a_prefix_cannot_delete_every_key() throws Exception {
        String all = "{\"then\":[{\"deletePrefix\":\"\",\"all\":true}]}";

        assertThat(outcome(send(leader, "app", "POST", "/api/v1/txn", all))).isEqualTo("403 forbidden");
    }

    @Test
    void commands_that_travel_together_keep_the_rights_of_their_senders() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
        List<String> senders = List.of("app", "write", "read");
        for (int i = 0; i < 200; i++) {
            String who = senders.get(i % 3);
            String key = i % 2 == 0 ? "app/together" : "together";
            String body = "{\"command\":\"INCR " + key + "\"}";
            responses.add(CLIENT.sendAsync(request(follower, who, "POST", "/submit", body), BodyHandlers.ofString()));
        }

        for (int i = 0; i < responses.size(); i++) {
            boolean isAllowed = i % 3 == 1 || (i % 3 == 0 && i % 2 == 0);
            assertThat(outcome(responses.get(i).join()))
                    .as("command " + i)
                    .isEqualTo(isAllowed ? "200" : "403 forbidden");
        }
    }

    @ParameterizedTest
    @CsvSource({"/api/v1/watch?prefix=,HTTP_1_1", "/api/v1/events,HTTP_1_1", "/api/v1/events,HTTP_2"})
    void a_stream_ends_when_its_token_is_removed(String path, HttpClient.Version version) throws Exception {
        byte[] before = Files.readAllBytes(file);
        String token = TokenLine.newToken();
        TOKENS.put("removed", token);
        String line = TokenLine.of(new AccessRights("removed", TokenRole.READ, ""), token, Optional.empty())
                .text();
        Files.write(file, (line + "\n").getBytes(StandardCharsets.UTF_8), StandardOpenOption.APPEND);
        HttpRequest request = HttpRequest.newBuilder(request(leader, "removed", "GET", path, ""), (name, value) -> true)
                .version(version)
                .build();
        try (var reading = CLIENT.send(request, BodyHandlers.ofInputStream()).body()) {
            assertThat(reading.read()).isPositive();

            Files.write(file, before);

            CompletableFuture.runAsync(() -> readToTheEnd(reading)).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            Files.write(file, before);
        }
    }

    @Test
    void a_waiter_whose_token_is_removed_gets_no_lock() throws Exception {
        byte[] before = Files.readAllBytes(file);
        String token = TokenLine.newToken();
        TOKENS.put("waiter", token);
        String line = TokenLine.of(new AccessRights("waiter", TokenRole.WRITE, ""), token, Optional.empty())
                .text();
        Files.write(file, (line + "\n").getBytes(StandardCharsets.UTF_8), StandardOpenOption.APPEND);
        try {
            String lease = field(send(leader, "write", "POST", "/api/v1/leases", "{\"ttl\":\"1h\"}"), "lease");
            String lock = "/api/v1/locks/job?wait=1m&lease=" + lease;
            String held = field(CLIENT.send(acquisition("write", lock, "first"), BodyHandlers.ofString()), "key");
            await().atMost(LIMIT).until(() -> statusFor("waiter") == 200);
            CompletableFuture<HttpResponse<String>> waiting =
                    CLIENT.sendAsync(acquisition("waiter", lock, "second"), BodyHandlers.ofString());
            await().atMost(LIMIT)
                    .until(() -> send(leader, "write", "GET", "/api/v1/kv?prefix=job/", "")
                            .body()
                            .contains("second"));
            Files.write(file, before);
            await().atMost(LIMIT).until(() -> statusFor("waiter") == 401);

            send(leader, "write", "DELETE", "/api/v1/locks/" + held, "");

            assertThat(outcome(waiting.get(LIMIT.toSeconds(), TimeUnit.SECONDS)))
                    .isEqualTo("403 forbidden");
            send(leader, "write", "DELETE", "/api/v1/leases/" + lease, "");
        } finally {
            Files.write(file, before);
        }
    }

    private static HttpRequest acquisition(String who, String path, String text) {
        return HttpRequest.newBuilder(request(leader, who, "POST", path, text), (name, value) -> true)
                .header("Idempotency-Key", text)
                .build();
    }

    private static int statusFor(String who) throws Exception {
        return send(leader, who, "GET", "/api/v1/members", "").statusCode();
    }

    private static String field(HttpResponse<String> response, String name) {
        return JsonParser.parseString(response.body())
                .getAsJsonObject()
                .get(name)
                .getAsString();
    }

    private static void readToTheEnd(InputStream in) {
        try {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException cutShort) {
            // It has ended too.
        }
    }

    @Test
    @Tag("long")
    void one_client_cannot_take_all_event_streams() throws Exception {
        List<InputStream> open = new ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                open.add(CLIENT.send(
                                request(application, "read", "GET", "/api/v1/events", ""), BodyHandlers.ofInputStream())
                        .body());
            }

            assertThat(outcome(send(application, "read", "GET", "/api/v1/events", "")))
                    .isEqualTo("503 overloaded");
            open.add(CLIENT.send(
                            request(application, "write", "GET", "/api/v1/events", ""), BodyHandlers.ofInputStream())
                    .body());
            assertThat(open.get(50).read()).isPositive();
        } finally {
            for (InputStream response : open) {
                response.close();
            }
        }
    }

    private static HttpResponse<String> sendWithKey(RaftNode node, String who, String path, String body, String key)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(request(node, who, "POST", path, body), (name, value) -> true)
                .header("Idempotency-Key", key)
                .build();
        return CLIENT.send(request, BodyHandlers.ofString());
    }

    @Test
    void a_key_is_for_the_client_alone_that_has_sent_it() throws Exception {
        String open = "{\"ttl\":\"1m\"}";
        for (RaftNode node : List.of(leader, follower)) {
            String key = node.config().name();
            String lease = sendWithKey(leader, "write", "/api/v1/leases", open, key + " lease")
                    .body();
            String secret = "{\"then\":[{\"set\":\"app/a\",\"value\":\"1\"},{\"get\":\"app/b\"}]}";
            assertThat(outcome(sendWithKey(leader, "write", "/api/v1/txn", secret, key)))
                    .isEqualTo("200");

            assertThat(sendWithKey(node, "app", "/api/v1/leases", open, key + " lease")
                            .body())
                    .contains("\"lease\"")
                    .isNotEqualTo(lease);
            assertThat(sendWithKey(node, "write", "/api/v1/leases", open, key + " lease")
                            .body())
                    .isEqualTo(lease);
            HttpResponse<String> other = sendWithKey(node, "app", "/api/v1/txn", secret, key);
            assertThat(outcome(other)).isEqualTo("200");
            assertThat(other.headers().firstValue("X-Raft-Replayed")).isEmpty();
        }
    }

    @Test
    void a_key_stays_that_of_its_client_while_a_member_has_not_reported_its_version() throws Exception {
        String path = "/api/v1/machine/submit";
        sendWithKey(application, "write", path, "SET x=1", "before");
        String silent = "http://localhost:" + FreePorts.next();
        String learner = "{\"change\":\"add\",\"id\":\"" + silent + "\",\"url\":\"" + silent + "\",\"voter\":false}";
        assertThat(outcome(send(application, "admin", "POST", "/api/v1/members", learner)))
                .isEqualTo("200");

        sendWithKey(application, "write", path, "SET x=1", "silent");
        HttpResponse<String> other = sendWithKey(application, "admin", path, "SET x=1", "silent");
        String removal = "{\"change\":\"remove\",\"id\":\"" + silent + "\"}";
        send(application, "admin", "POST", "/api/v1/members", removal);

        assertThat(outcome(other)).isEqualTo("200");
        assertThat(other.headers().firstValue("X-Raft-Replayed")).isEmpty();
    }

    @Test
    void a_write_never_vanishes_behind_another_with_its_key() throws Exception {
        String command = "{\"command\":\"INCR %s\"}";
        for (RaftNode node : List.of(leader, follower)) {
            String key = "once " + node.config().name();
            assertThat(outcome(sendWithKey(leader, "write", "/submit", command.formatted("first"), key)))
                    .isEqualTo("200");

            assertThat(outcome(sendWithKey(node, "write", "/submit", command.formatted("second"), key)))
                    .isEqualTo("400 invalid-command");
            assertThat(sendWithKey(node, "write", "/submit", command.formatted("first"), key)
                            .body())
                    .contains("\"replayed\":true");
        }
    }

    private static String numbered(String command, long session, long sequence, long seen) {
        return "{\"command\":\"%s\",\"session\":%d,\"sequence\":%d,\"seen\":%d}"
                .formatted(command, session, sequence, seen);
    }

    private static long openSession(RaftNode node) throws Exception {
        return JsonParser.parseString(
                        send(node, "write", "POST", "/api/v1/sessions", "").body())
                .getAsJsonObject()
                .get("session")
                .getAsLong();
    }

    @Test
    void a_session_is_for_the_client_alone_that_has_opened_it() throws Exception {
        for (RaftNode opener : List.of(leader, follower)) {
            long session = openSession(opener);
            String foreign = numbered("SET app/taken=1", session, 9_000, 8_999);
            for (RaftNode node : List.of(leader, follower)) {
                assertThat(outcome(send(node, "app", "POST", "/submit", foreign)))
                        .isEqualTo("410 session-expired");
                assertThat(send(node, "app", "POST", "/api/v1/submit-batch", foreign + "\n{\"command\":\"INCR app/n\"}")
                                .body()
                                .lines())
                        .satisfiesExactly(
                                first -> assertThat(first).contains("\"session-expired\""),
                                second -> assertThat(second).contains("\"success\":true"));
            }
            assertThat(outcome(send(opener, "write", "POST", "/submit", numbered("SET x=1", session, 1, 0))))
                    .isEqualTo("200");
        }
        String place = "/api/v1/machine/submit?session=" + openSession(application) + "&sequence=1";
        assertThat(outcome(send(application, "admin", "POST", place, "SET x=1")))
                .isEqualTo("410 session-expired");
        assertThat(send(application, "write", "POST", place, "SET x=1").statusCode())
                .isEqualTo(200);
    }

    @Test
    void nobody_ends_a_lease_whose_keys_he_may_not_write() throws Exception {
        for (RaftNode node : List.of(leader, follower)) {
            for (String key : List.of("other", "app/leased")) {
                boolean isAllowed = key.startsWith("app/");
                String lease = JsonParser.parseString(
                                send(leader, "write", "POST", "/api/v1/leases", "{\"ttl\":\"1h\"}")
                                        .body())
                        .getAsJsonObject()
                        .get("lease")
                        .getAsString();
                send(node, "write", "PUT", "/api/v1/kv/" + key + "?lease=" + lease, "1");

                String sooner = "{\"ttl\":\"1m\",\"lease\":\"" + lease + "\"}";
                assertThat(outcome(send(node, "app", "POST", "/api/v1/leases", sooner)))
                        .isEqualTo(isAllowed ? "200" : "403 forbidden");
                assertThat(outcome(send(node, "app", "DELETE", "/api/v1/leases/" + lease, "")))
                        .isEqualTo(isAllowed ? "200" : "403 forbidden");
                assertThat(send(node, "write", "DELETE", "/api/v1/leases/" + lease, "")
                                .body())
                        .contains(isAllowed ? ":0" : ":1");
            }
        }
    }

    @Test
    @Tag("long")
    void a_client_at_its_lease_quota_is_refused_until_its_own_have_ended() throws Exception {
        for (int i = 0; i < 5; i++) {
            String ids = IntStream.range(i * 1_000, (i + 1) * 1_000)
                    .mapToObj("\"0abc%012d\""::formatted)
                    .collect(Collectors.joining(","));
            String body = "{\"ttl\":\"365d\",\"leases\":[" + ids + "]}";
            assertThat(outcome(send(leader, "two", "POST", "/api/v1/leases", body)))
                    .isEqualTo("200");
        }
        String one = "{\"ttl\":\"1m\"}";
        assertThat(outcome(send(leader, "two", "POST", "/api/v1/leases", one))).isEqualTo("503 overloaded");
        assertThat(outcome(send(leader, "app", "POST", "/api/v1/leases", one))).isEqualTo("200");
        assertThat(send(follower, "admin", "GET", "/api/v1/leases?idle=0s", "").body())
                .contains("\"lease\":\"0abc0", "\"more\":true");
        assertThat(send(follower, "admin", "GET", "/api/v1/leases", "").body())
                .startsWith("{\"leases\":[],\"more\":false}");

        while (send(follower, "admin", "DELETE", "/api/v1/leases?idle=0s", "")
                .body()
                .contains("\"more\":true")) {
            // Each request ends some of them.
        }

        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!outcome(send(leader, "two", "POST", "/api/v1/leases", one)).equals("200")) {
            // The node asks which leases are left, once none of their requests can be in flight.
            assertThat(System.nanoTime()).isLessThan(deadline);
        }
    }

    @Test
    void the_leader_checks_the_token_of_a_request_that_another_node_forwards() throws Exception {
        for (String who : List.of("", "read")) {
            HttpRequest.Builder forwarded = HttpRequest.newBuilder(
                            URI.create(leader.config().advertise() + "/submit"))
                    .header("X-Raft-Forwarded", "1")
                    .POST(BodyPublishers.ofString("{\"command\":\"SET x=1\"}"));
            if (!who.isEmpty()) {
                forwarded.header("Authorization", "Bearer " + TOKENS.get(who));
            }

            assertThat(CLIENT.send(forwarded.build(), BodyHandlers.ofString()).statusCode())
                    .isEqualTo(who.isEmpty() ? 401 : 403);
        }
    }

    @Test
    void pages_of_an_application_need_any_good_token() throws Exception {
        assertThat(outcome(send(application, "", "GET", "/page", ""))).isEqualTo("401 unauthorized");
        assertThat(outcome(send(application, "old", "GET", "/page", ""))).isEqualTo("401 unauthorized");
        assertThat(send(application, "app", "GET", "/page", "").body()).isEqualTo("a page");
    }

    @Test
    void a_node_with_the_same_tokens_becomes_a_member_by_itself() throws Exception {
        Map<String, String> flags = flags("D", FreePorts.next(), 0);
        flags.put("join", application.config().advertise().toString());
        try (RaftNode joining = RaftNode.start(Flags.config(flags), Machines.named("D"))) {
            var members = application
                    .await(
                            status -> status.configuration().voters().size() == 2
                                    && !status.configuration().isJoint()
                                    && status.configurationIndex() <= status.commitIndex(),
                            LIMIT)
                    .get()
                    .configuration();

            assertThat(members.contains(joining.status().self())).isTrue();
            // It votes, and must not take the majority with it.
            String removal =
                    "{\"change\":\"remove\",\"id\":\"" + joining.status().self().value() + "\"}";
            assertThat(outcome(send(application, "admin", "POST", "/api/v1/members", removal)))
                    .isEqualTo("200");
        }
    }

    private interface Requests {
        void send() throws Exception;
    }

    /** Returns what nodes log about requests, as it is with {@code --log-writes}. */
    private static List<String> logged(Requests requests) throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.raftlite.node.http");
        logger.setLevel(ch.qos.logback.classic.Level.DEBUG);
        logger.addAppender(log);
        try {
            requests.send();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    @Tag("long")
    void an_administrative_change_is_a_line_in_the_log_without_the_token() throws Exception {
        List<String> lines = logged(() -> send(
                leader,
                "admin",
                "POST",
                "/api/v1/transfer?access_token=" + TOKENS.get("admin"),
                "{\"to\":\n\"nobody\"}"));

        assertThat(lines)
                .containsExactly("A [ADMIN] admin at 127.0.0.1: POST /api/v1/transfer {\"to\": \"nobody\"}:"
                        + " 400 invalid-change");
    }

    @Test
    @Tag("long")
    void a_malformed_administrative_request_is_a_line_in_the_log_too() throws Exception {
        List<String> lines = logged(() -> {
            send(leader, "admin", "POST", "/api/v1/members", "no\nJSON");
            send(leader, "admin", "POST", "/api/v1/snapshot?ttl=1s", "");
            send(leader, "admin", "POST", "/api/v1/restore?force=perhaps", "");
            send(leader, "admin", "POST", "/api/v1/transfer", " ".repeat((8 << 20) + 1));
        });

        assertThat(lines)
                .containsExactly(
                        "A [ADMIN] admin at 127.0.0.1: POST /api/v1/members no JSON: 400 malformed",
                        "A [ADMIN] admin at 127.0.0.1: POST /api/v1/snapshot: 400 malformed",
                        "A [ADMIN] admin at 127.0.0.1: POST /api/v1/restore: 400 malformed",
                        "A [ADMIN] admin at 127.0.0.1: POST /api/v1/transfer: 413 too-large");
    }

    @Test
    @Tag("long")
    void a_change_is_a_line_in_the_log_without_the_value() throws Exception {
        String transaction =
                "{\"then\":[{\"set\":\"app/a\",\"value\":\"VALUE\"},{\"delete\":\"app/b\"},{\"get\":\"app/c\"}]}";

        List<String> lines = logged(() -> {
            send(leader, "app", "PUT", "/api/v1/kv/app/put", "VALUE");
            send(follower, "app", "POST", "/api/v1/submit-batch", "{\"command\":\"SET app/x=VALUE\"}");
            send(leader, "app", "POST", "/api/v1/txn", transaction);
            send(leader, "app", "POST", "/submit", "{\"command\":\"CAS app/x other VALUE\"}");
            send(leader, "app", "GET", "/api/v1/kv/app/x", "");
        });

        assertThat(lines)
                .map(line -> line.replaceFirst("index=\\d+", "index=N"))
                .containsExactly(
                        "A [WRITE] app at 127.0.0.1 index=N: app/put",
                        "B [WRITE] app at 127.0.0.1 index=N: app/x",
                        "A [WRITE] app at 127.0.0.1 index=N: app/a app/b");
    }

    @Test
    @Tag("long")
    void refused_requests_of_a_sender_are_one_line_in_the_log_without_the_key() throws Exception {
        List<String> lines = logged(() -> {
            send(leader, "refused", "DELETE", "/api/v1/kv/SECRET", "");
            send(leader, "refused", "DELETE", "/api/v1/kv/SECRET", "");
        });

        assertThat(lines)
                .singleElement()
                .asString()
                .startsWith("A [ACCESS] refuses refused at 127.0.0.1: DELETE /api/v1/kv/…: 403 forbidden");
    }

    @Test
    @Tag("long")
    void a_refused_command_of_a_batch_is_a_line_in_the_log() throws Exception {
        List<String> lines = logged(
                () -> send(leader, "batch", "POST", "/api/v1/submit-batch", "{\"command\":\"SET SECRET=VALUE\"}"));

        assertThat(lines)
                .singleElement()
                .asString()
                .startsWith("A [ACCESS] refuses batch at 127.0.0.1: a command of a batch: 403 forbidden");
    }

    @Test
    @Tag("long")
    void a_refused_web_page_is_a_line_in_the_log() throws Exception {
        List<String> lines;
        // The other nodes have just logged a line about unauthenticated clients at this address.
        try (RaftNode fresh = RaftNode.start(Flags.config(flags("A", FreePorts.next(), 0)))) {
            HttpRequest page = HttpRequest.newBuilder(URI.create(fresh.config().advertise() + "/api/v1/status"))
                    .header("Origin", "http://example.org")
                    .build();

            lines = logged(() -> CLIENT.send(page, BodyHandlers.discarding()));
        }

        assertThat(lines)
                .singleElement()
                .asString()
                .startsWith(
                        "A [ACCESS] refuses an unauthenticated client at 127.0.0.1: GET /api/v1/status: 403 forbidden-origin");
    }

    @Test
    void a_problem_says_what_to_do() throws Exception {
        HttpResponse<String> response = send(leader, "app", "GET", "/api/v1/kv", "");

        assertThat(JsonParser.parseString(response.body())
                        .getAsJsonObject()
                        .get("detail")
                        .getAsString())
                .isEqualTo("'app' can read only keys that begin with 'app/', and this request asks for all;"
                        + " ask with prefix=app/");
    }
}
