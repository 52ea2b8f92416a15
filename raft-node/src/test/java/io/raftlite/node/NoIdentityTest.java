package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.NodeId;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.api.NodeApi;
import io.raftlite.node.calls.Call;
import io.raftlite.node.calls.CallWriter;
import io.raftlite.node.port.HttpServer;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.node.route.Problem;
import io.raftlite.node.route.ProblemException;
import io.raftlite.ports.FreePorts;
import io.undertow.server.HttpHandler;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What reaches a route without the identity that this node's own filter gives it is refused. */
class NoIdentityTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private static NodeConfig.Builder config() {
        return NodeConfig.builder("shop", "A", Map.of("A", URI.create("http://localhost:" + FreePorts.next())))
                .inMemory();
    }

    private HttpResponse<String> get(int port, String path) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                        .build(),
                BodyHandlers.ofString());
    }

    @Test
    @SuppressWarnings("try") // The server works by being open.
    void routes_without_a_filter_serve_only_what_is_open_to_everybody() throws Exception {
        int port = FreePorts.next();
        try (RaftNode node = RaftNode.start(config().build(), new Sum());
                HttpServer server = HttpServer.start(
                        new HttpServer.Settings("localhost", port, Optional.empty(), true, Duration.ofSeconds(5)),
                        new NodeApi(node.served(), directory, MemoryBudgets.ofHeap(), List::of))) {
            node.ready().join();

            HttpResponse<String> refused = get(port, "/api/v1/status");

            assertThat(refused.statusCode()).isEqualTo(401);
            assertThat(refused.headers().firstValue("WWW-Authenticate")).contains("Bearer");
            assertThat(refused.body()).contains("\"leader\":null");
            assertThat(get(port, "/livez").statusCode()).isEqualTo(200);
        }
    }

    @Test
    @SuppressWarnings("try") // The node works by being open.
    void a_node_without_tokens_cannot_vouch_for_a_request_to_one_with_tokens() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), "ops admin cert:ops");
        AtomicReference<HttpHandler> closedApi = new AtomicReference<>();
        try (RaftNode closed = RaftNode.start(config().tokens(tokens).build(), new Sum(), (node, api) -> {
                    closedApi.set(api);
                    return api;
                });
                RaftNode open = RaftNode.start(config().build(), new Sum(), (node, api) -> closedApi.get())) {
            assertThat(get(open.config().port(), "/api/v1/status").statusCode()).isEqualTo(401);
        }
    }

    @Test
    void a_forwarded_call_needs_a_sender() throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), new Sum());
                ByteBudget.Share memory = MemoryBudgets.ofHeap().responses().open()) {
            node.ready().join();
            ByteBuffer call = CallWriter.calls(List.of(new Call.Transfer(NodeId.of("A"))));

            assertThatThrownBy(() -> node.group().callContext().take(NodeId.NONE, call.duplicate(), memory))
                    .isInstanceOfSatisfying(
                            ProblemException.class,
                            refused -> assertThat(refused.problem()).isEqualTo(Problem.UNAUTHORIZED));
            assertThat(node.group().callContext().take(NodeId.of("B"), call, memory))
                    .succeedsWithin(Duration.ofMinutes(1));
        }
    }
}
