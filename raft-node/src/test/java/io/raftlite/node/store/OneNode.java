package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.api.NodeApi;
import io.raftlite.node.cli.Flags;
import io.raftlite.node.route.ApiRequest;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.node.route.Route;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An in-memory cluster of one node for HTTP requests. */
public final class OneNode implements AutoCloseable {
    /**
     * Who starts the node. Both kinds have the same HTTP API, but their commands reach the leader by different paths.
     *
     * <p>The short election timeout only speeds up the start: no other voter could depose this one on a busy machine.
     */
    enum Starter {
        COMMAND_LINE {
            @Override
            NodeConfig config(String cluster) {
                return Flags.config(
                        "id", "A",
                        "port", String.valueOf(FreePorts.next()),
                        "in-memory", "true",
                        "cluster", cluster,
                        "heartbeat", "20ms",
                        "election-timeout", "100ms");
            }
        },
        PROGRAM {
            @Override
            NodeConfig config(String cluster) {
                return NodeConfig.builder(cluster, "A", Map.of("A", URI.create("http://localhost:" + FreePorts.next())))
                        .inMemory()
                        .heartbeat(Duration.ofMillis(20))
                        .electionTimeout(Duration.ofMillis(100))
                        .build();
            }
        };

        abstract NodeConfig config(String cluster);
    }

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Bound, and not listening. */
    private static final Queue<Socket> CLOSED = new ConcurrentLinkedQueue<>();

    private final RaftNode node;
    private final StoreMachine machine;
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(LIMIT)
            .build();

    private OneNode(RaftNode node, StoreMachine machine) {
        this.node = node;
        this.machine = machine;
    }

    public static OneNode start() throws Exception {
        return start("raft");
    }

    /**
     * Starts one of another cluster.
     *
     * @param name of the cluster
     */
    public static OneNode start(String name) throws Exception {
        return start(Starter.COMMAND_LINE.config(name));
    }

    /** Starts one of each kind, the next when the tests of the last are over. */
    static Stream<OneNode> ofEachKind() {
        return Arrays.stream(Starter.values()).map(OneNode::start);
    }

    private static OneNode start(Starter starter) {
        try {
            return start(starter.config("raft"));
        } catch (Exception failure) {
            throw new IllegalStateException("no node was started by " + starter, failure);
        }
    }

    static OneNode start(NodeConfig config) throws Exception {
        StoreMachine machine = Machines.named("A");
        return lead(startNode(config, machine), machine);
    }

    static OneNode atVersion3() throws Exception {
        return atVersion3(Starter.COMMAND_LINE.config("raft"));
    }

    static OneNode atVersion3(NodeConfig config) throws Exception {
        StoreMachine machine = Machines.atVersion3();
        return lead(startNode(config, machine), machine);
    }

    static NodeConfig.Builder onDisk(Path data) {
        return NodeConfig.builder("raft", "A", Map.of("A", URI.create("http://localhost:" + FreePorts.next())))
                .data(data)
                .heartbeat(Duration.ofMillis(20))
                .electionTimeout(Duration.ofMillis(100));
    }

    /** Starts a node without the store's routes and background work. */
    static OneNode withoutPages() throws Exception {
        StoreMachine machine = Machines.named("A");
        return lead(RaftNode.start(Starter.COMMAND_LINE.config("raft"), machine), machine);
    }

    /** Starts a node with a store that the test has made. */
    static RaftNode startNode(NodeConfig config, StoreMachine machine) throws Exception {

        RaftNode started = RaftNode.start(
                config, machine, (node, api) -> KeyValueRoutes.of(node.served(), machine, config.spoolDirectory()));
        var _ = started.stopped().whenComplete((done, failure) -> machine.release());
        return started;
    }

    private static OneNode lead(RaftNode node, StoreMachine machine) throws Exception {
        node.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return new OneNode(node, machine);
    }

    /**
     * Returns a port that refuses connections: it stays taken as long as the tests run, and nobody listens on it.
     *
     * <p>For members that never run. Their address must not lead to another program or machine.
     */
    public static int closedPort() {
        Socket socket = new Socket();
        try {
            socket.bind(new InetSocketAddress(0));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        CLOSED.add(socket);
        return socket.getLocalPort();
    }

    /** Adds a member that never runs. It keeps the version from rising. */
    void addAbsentLearner(String id) throws Exception {
        changeMembers("{'change':'add','id':'" + id + "','voter':false,'url':'http://127.0.0.1:" + closedPort() + "'}");
    }

    void removeMember(String id) throws Exception {
        changeMembers("{'change':'remove','id':'" + id + "'}");
    }

    private void changeMembers(String change) throws Exception {
        HttpResponse<String> response = send("POST", "/api/v1/members", change.replace('\'', '"'));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    public RaftNode node() {
        return node;
    }

    /** Returns the routes that every node has. */
    public List<Route> nodeRoutes() {
        return new NodeApi(
                        node.served(), Path.of(System.getProperty("java.io.tmpdir")), MemoryBudgets.ofHeap(), List::of)
                .routes();
    }

    /** Returns a second set of this node's routes. Its watches replace those that the node serves over HTTP. */
    public List<Route> routes() {
        return KeyValueRoutes.of(node.served(), machine, Path.of(System.getProperty("java.io.tmpdir")))
                .routes();
    }

    StoreMachine machine() {
        return machine;
    }

    /** Returns how much clients may make the store hold. */
    public MemoryBudgets memoryBudgets() {
        return machine.memoryBudgets();
    }

    public HttpResponse<String> send(String method, String path, String body) throws Exception {
        return client.send(request(method, path, body).build(), BodyHandlers.ofString());
    }

    public HttpResponse<String> sendWithKey(String method, String path, String body, String idempotencyKey)
            throws Exception {
        return sendWithHeader(method, path, body, ApiRequest.IDEMPOTENCY_KEY, idempotencyKey);
    }

    HttpResponse<String> sendWithHeader(String method, String path, String body, String name, String value)
            throws Exception {
        HttpRequest request = request(method, path, body).header(name, value).build();
        return client.send(request, BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(node.config().advertise() + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .timeout(LIMIT);
    }

    public HttpResponse<byte[]> sendBytes(String path, String contentType, byte[] body) throws Exception {
        HttpRequest request = request("POST", path, "")
                .header("Content-Type", contentType)
                .POST(BodyPublishers.ofByteArray(body))
                .build();
        return client.send(request, BodyHandlers.ofByteArray());
    }

    public HttpResponse<byte[]> send(String method, String path, Map<String, JsonElement> headers, byte[] body)
            throws Exception {
        HttpRequest.Builder request = request(method, path, "").method(method, BodyPublishers.ofByteArray(body));
        headers.forEach((name, value) -> request.header(name, value.getAsString()));
        return client.send(request.build(), BodyHandlers.ofByteArray());
    }

    public byte[] backup() throws Exception {
        return client.send(request("GET", "/api/v1/backup", "").build(), BodyHandlers.ofByteArray())
                .body();
    }

    public HttpResponse<String> restore(String query, byte[] backup) throws Exception {
        HttpRequest request = request("POST", "/api/v1/restore" + query, "")
                .POST(BodyPublishers.ofByteArray(backup))
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    public HttpResponse<String> submit(String command) throws Exception {
        return send("POST", "/submit", "{\"command\":\"" + command + "\"}");
    }

    @Override
    public void close() {
        node.close();
    }
}
