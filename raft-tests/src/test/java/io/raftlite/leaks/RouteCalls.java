package io.raftlite.leaks;

import static io.raftlite.leaks.Nodes.unique;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.access.TokenLine;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.routes.RouteTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/** Sends each row of the {@link RouteTable} to the leader and to the other nodes. A route needs a case here only if it needs input. */
final class RouteCalls implements AutoCloseable {
    /** These are no rows of the table. */
    static final Set<ApiRoute> WITHOUT_ROW = Set.of(ApiRoute.BATCH_STREAM, ApiRoute.FORWARD);

    /**
     * These may refuse their request. {@link AdminCalls} sends valid ones, except for a recovery and for the level of the log, which an
     * embedded node does not set.
     */
    private static final Pattern OPERATIONS =
            Pattern.compile("(POST|PUT|DELETE) /api/v1/(members|transfer|restore|recover|groups|log).*");

    private static final Pattern ONLY_WITH_GROUPS =
            Pattern.compile("/groups|/api/v1/(groups|overview|versions|leftovers|damaged|trash|restore/).*");

    private static final String WATCHES = "{\"watches\":[{\"watch\":1,\"key\":\"%s\"}]}";

    /** @param prefix the path of the group, if any */
    private record Target(URI node, String prefix) {}

    private final Nodes nodes;
    private final OkHttpClient http = new OkHttpClient.Builder()
            .readTimeout(Nodes.WAIT)
            .connectTimeout(Nodes.WAIT)
            .followRedirects(false)
            .build();
    private final OkHttpClient http2 =
            http.newBuilder().protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE)).build();
    private final Target store;

    /** A dashboard that stays open, while other readers of the feed come and go. */
    private final okhttp3.Call dashboard;

    RouteCalls(Nodes nodes) throws IOException {
        this.nodes = nodes;
        this.store = new Target(nodes.urls(Nodes.STORE).get(0), nodes.hasGroups ? "/groups/" + Nodes.STORE : "");
        this.dashboard =
                http.newCall(request(store, "GET " + ApiRoute.EVENTS.path(), "").build());
        Response feed = dashboard.execute();
        new Thread(new FutureTask<>(() -> {
                    try (feed) {
                        return feed.body().byteStream().transferTo(OutputStream.nullOutputStream());
                    }
                }))
                .start();
    }

    /** Returns the path of a row as {@link ApiRoute} has it. */
    static String route(RouteTable.Row row) {
        return row.path().replaceFirst("^/groups/\\w+", "");
    }

    Map<String, Call> all() {
        Map<String, Call> calls = new LinkedHashMap<>();
        for (RouteTable.Row row : RouteTable.rows()) {
            if (nodes.hasGroups || !ONLY_WITH_GROUPS.matcher(route(row)).matches()) {
                calls.put(row.toString(), () -> sendToAll(row));
            }
        }
        String status = "GET " + ApiRoute.STATUS.path();
        Target port = new Target(store.node, "");
        String forward = "GET " + ApiRoute.FORWARD.prefix()
                + nodes.urls(Nodes.STORE).get(1).getAuthority() + store.prefix + ApiRoute.STATUS.path();
        calls.put("a forwarded request", () -> expect(200, http, request(port, forward, "")));
        calls.put("a stream of batches", this::upgrade);
        calls.put(
                "the dashboard's page",
                () -> expect(200, http, request(store, "GET /", "").header("Accept", "text/html")));
        calls.put(
                "a new connection",
                () -> expect(
                        200,
                        http.newBuilder().connectionPool(new ConnectionPool()).build(),
                        request(store, status, "").header("Connection", "close")));
        calls.put("HTTP/2", () -> expect(200, http2, request(store, status, "")));
        calls.put(
                "the feed over HTTP/2", () -> expect(200, http2, request(store, "GET " + ApiRoute.EVENTS.path(), "")));
        calls.put(
                "a long poll",
                () -> expect(200, http, request(store, "GET /api/v1/watch?wait=10ms&key=" + unique(), "")));
        calls.put("an unknown path", () -> expect(404, http, request(store, "GET /" + unique(), "")));
        calls.put(
                "an unknown group",
                () -> assertThat(send(port, "GET /groups/" + unique() + "/api/v1/kv", ""))
                        .isIn(404, 503));
        calls.put(
                "an unknown token",
                () -> expect(
                        401,
                        http,
                        request(store, status, "").header("Authorization", "Bearer " + TokenLine.newToken())));
        return calls;
    }

    private void sendToAll(RouteTable.Row row) throws IOException {
        String route = row.method() + " " + route(row);
        String prefix = row.path().substring(0, row.path().length() - route(row).length());
        List<Integer> statuses = new ArrayList<>();
        for (URI node : nodes.urls(prefix.endsWith(Nodes.COUNTER) ? Nodes.COUNTER : Nodes.STORE)) {
            statuses.add(send(new Target(node, nodes.hasGroups ? prefix : ""), route));
        }
        if (Collections.min(statuses) >= (OPERATIONS.matcher(route).matches() ? 500 : 300)) {
            throw new IOException("no node has served it: " + statuses);
        }
    }

    private int send(Target to, String route) throws IOException {
        String body =
                RouteTable.HONOUR_KEYS.getOrDefault(route, List.of("", "")).get(1);
        return switch (route) {
            case "GET /api/v1/watch" -> send(to, route + "?key=" + unique(), "");
            case "POST /api/v1/subscriptions" -> send(to, route, WATCHES.formatted(unique()));
            case "POST /api/v1/subscriptions/{subscription}" -> changeSubscription(to);
            case "POST /api/v1/submit-batch" -> send(to, route, "{\"command\":\"INCR n\"}");
            case "POST /api/v1/machine/read" -> send(to, route, "query");
            case "POST /api/v1/transfer" -> send(to, route, "{\"to\":\"" + unique() + "\"}");
            case "PUT /api/v1/drain" -> Math.max(send(to, route, ""), send(to, "DELETE /api/v1/drain", ""));
            case "POST /api/v1/log" -> send(to, route, "{\"level\":\"error\"}");
            case "GET /api/v1/kv/{key}" -> send(to, route.replace("{key}", "other"), "");
            case "GET /api/v1/groups/{group}" -> send(to, route.replace("{group}", Nodes.STORE), "");
            case "GET /api/v1/leases", "DELETE /api/v1/leases" -> send(to, route + "?idle=1h", "");
            case "POST /api/v1/compare-and-set" ->
                withKey(key -> send(to, route, body.replace("\"n\"", '"' + key + '"')));
            case "PUT /api/v1/kv/{key}", "POST /api/v1/kv/{key}" ->
                withKey(key -> send(to, route.replace("{key}", key), body));
            case "POST /api/v1/leases",
                    "POST /api/v1/leases/renew",
                    "DELETE /api/v1/leases/{lease}",
                    "PUT /api/v1/locks/{name}",
                    "GET /api/v1/locks/{name}",
                    "DELETE /api/v1/locks/{name}" -> useLock(to);
            default -> send(to, route.replaceAll("\\{\\w+}", unique()), body);
        };
    }

    private int send(Target to, String line, String body) throws IOException {
        return status(http, request(to, line, body));
    }

    private interface Write {
        int send(String key) throws IOException;
    }

    private int withKey(Write write) throws IOException {
        String key = unique();
        try {
            return write.send(key);
        } finally {
            nodes.store.delete(key).join();
        }
    }

    /** Uses all routes of leases and locks, and returns the worst status. */
    private int useLock(Target to) throws IOException {
        String lease = field("lease", request(to, "POST /api/v1/leases", "{\"ttl\":\"1h\"}"));
        String key = field(
                "key",
                request(to, "PUT /api/v1/locks/" + unique() + "?lease=" + lease, "{\"value\":\"1\"}")
                        .header("Idempotency-Key", unique()));
        return Collections.max(List.of(
                send(to, "POST /api/v1/leases/renew", "{\"leases\":[\"" + lease + "\"]}"),
                send(to, "GET /api/v1/locks/" + key + "?wait=1m", ""),
                send(to, "DELETE /api/v1/locks/" + key, ""),
                send(to, "DELETE /api/v1/leases/" + lease, "")));
    }

    private int changeSubscription(Target to) throws IOException {
        okhttp3.Call call = http.newCall(request(to, "POST /api/v1/subscriptions", WATCHES.formatted(unique()))
                .build());
        try (Response stream = call.execute()) {
            int status = send(
                    to, "POST /api/v1/subscriptions/" + field("subscription", stream), WATCHES.formatted(unique()));
            call.cancel();
            return status;
        }
    }

    private String field(String name, Request.Builder request) throws IOException {
        try (Response response = http.newCall(request.build()).execute()) {
            return field(name, response);
        }
    }

    private static String field(String name, Response response) throws IOException {
        Pattern field = Pattern.compile('"' + name + "\":\"([^\"]+)");
        return new BufferedReader(response.body().charStream())
                .lines()
                .flatMap(line -> field.matcher(line).results())
                .findFirst()
                .orElseThrow(() -> new IOException("no " + name + " in " + response))
                .group(1);
    }

    private void upgrade() throws IOException {
        try (Socket socket = new Socket(store.node.getHost(), store.node.getPort())) {
            socket.setSoTimeout((int) Nodes.WAIT.toMillis());
            String head =
                    "GET " + ApiRoute.BATCH_STREAM.path() + " HTTP/1.1\r\nHost: localhost\r\nConnection: upgrade\r\n"
                            + "Upgrade: raft-lite-batches\r\nAuthorization: Bearer " + nodes.token + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(StandardCharsets.US_ASCII)
                    .isEqualTo("HTTP/1.1 101");
        }
    }

    /** @param line a method, a space, and a path */
    private Request.Builder request(Target to, String line, String body) {
        String method = line.substring(0, line.indexOf(' '));
        return new Request.Builder()
                .url(to.node + to.prefix + line.substring(method.length() + 1))
                .header("Authorization", "Bearer " + nodes.token)
                .method(
                        method,
                        method.equals("GET") ? null : RequestBody.create(body.getBytes(StandardCharsets.UTF_8)));
    }

    private static void expect(int status, OkHttpClient client, Request.Builder request) throws IOException {
        assertThat(status(client, request)).isEqualTo(status);
    }

    /** Reads a whole response, or leaves a stream of events after its first byte. */
    private static int status(OkHttpClient client, Request.Builder request) throws IOException {
        okhttp3.Call call = client.newCall(request.build());
        try (Response response = call.execute()) {
            if (String.valueOf(response.header("Content-Type")).startsWith("text/event-stream")) {
                response.body().source().require(1);
                call.cancel();
            } else {
                response.body().byteStream().transferTo(OutputStream.nullOutputStream());
            }
            return response.code();
        }
    }

    @Override
    public void close() {
        dashboard.cancel();
        http.connectionPool().evictAll();
    }
}
