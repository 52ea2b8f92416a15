package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlite.RaftException;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.http.CallHandler;
import io.raftlite.node.calls.Call;
import io.raftlite.node.calls.CallReader;
import io.raftlite.node.calls.CallWriter;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Applied;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client that reaches only a follower. The leader applies each new batch but closes the connection before it responds,
 * and is overloaded afterwards.
 */
class ClientUnknownOutcomeTest {
    private static final String NOT_HERE =
            "{\"status\":503,\"code\":\"not-leader\",\"outcome\":\"not-applied\",\"retryable\":true}";

    private final Set<String> applied = ConcurrentHashMap.newKeySet();
    private HttpServer leader;
    private RaftNode follower;

    @BeforeEach
    void start() throws Exception {
        leader = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        leader.createContext("/", this::answer);
        leader.start();
        String address = "http://127.0.0.1:" + leader.getAddress().getPort();
        URI own = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig config = NodeConfig.builder(
                        "raft", own.toString(), Map.of(own.toString(), own, address, URI.create(address)))
                .inMemory()
                .electionTimeout(Duration.ofSeconds(20))
                .build();
        follower = RaftNode.start(config);
        HttpRequest heartbeat = HttpRequest.newBuilder(
                        URI.create(follower.config().advertise() + "/append_entries"))
                .header("X-Raft-Cluster", follower.served().report().cluster())
                .header("X-Raft-From", address)
                .header("X-Raft-To", follower.status().self().value())
                .header("X-Raft-Incarnation", "5")
                .header("X-Raft-Session", "0")
                .header("X-Raft-Nonce", "1")
                .POST(BodyPublishers.ofString("{\"term\":1,\"leaderId\":\"" + address + "\",\"leaderCommit\":0}"))
                .build();
        HttpClient.newHttpClient().send(heartbeat, BodyHandlers.ofString());
        follower.await(status -> !status.leader().isNone(), Duration.ofSeconds(30))
                .get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        leader.stop(0);
        follower.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (!exchange.getRequestURI().getPath().equals(CallHandler.PATH)) {
            // Clients get nothing done here.
            exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
            exchange.sendResponseHeaders(503, NOT_HERE.length());
            exchange.getResponseBody().write(NOT_HERE.getBytes(StandardCharsets.US_ASCII));
            exchange.close();
            return;
        }
        List<Call> calls = CallReader.calls(ByteBuffer.wrap(body));
        List<String> commands = calls.stream()
                .filter(Call.Submit.class::isInstance)
                .map(call -> StandardCharsets.UTF_8
                        .decode(((Call.Submit) call).command().duplicate())
                        .toString())
                .toList();
        if (!applied.addAll(commands)) {
            send(
                    exchange,
                    CallWriter.results(
                            calls.stream().map(ClientUnknownOutcomeTest::answer).toList()));
        }
        exchange.close();
    }

    private static CompletableFuture<Applied> answer(Call call) {
        return call instanceof Call.Register
                ? CompletableFuture.completedFuture(new Applied(ByteBuffer.allocate(0), 12, 1))
                : CompletableFuture.failedFuture(new RaftException.Overloaded("65536 requests are open"));
    }

    private static void send(HttpExchange exchange, ByteBuffer answer) throws IOException {
        Headers asked = exchange.getRequestHeaders();
        Headers told = exchange.getResponseHeaders();
        for (String same : List.of("X-Raft-Cluster", "X-Raft-Session", "X-Raft-Nonce")) {
            told.set(same, asked.getFirst(same));
        }
        told.set("X-Raft-From", asked.getFirst("X-Raft-To"));
        told.set("X-Raft-To", asked.getFirst("X-Raft-From"));
        told.set("X-Raft-Incarnation", "5");
        exchange.sendResponseHeaders(200, answer.remaining());
        exchange.getResponseBody().write(answer.array(), answer.arrayOffset(), answer.remaining());
    }

    @Test
    @Tag("long")
    void an_applied_command_is_never_reported_as_not_applied() throws Exception {
        try (RaftClient client = RaftClient.builder()
                .endpoints(List.of(follower.config().advertise()))
                .onlyEndpoints(true)
                .timeout(Duration.ofSeconds(4))
                .build()) {
            List<CompletableFuture<?>> ends = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                ends.add(client.submit("INCR n" + i));
            }

            assertThat(ends)
                    .allSatisfy(end -> assertThat(failure(end)).isInstanceOf(RaftClientException.OutcomeUnknown.class));
            assertThat(applied).isNotEmpty();
        }
    }

    private static Throwable failure(CompletableFuture<?> end) {
        try {
            throw new AssertionError("the client was told " + end.join());
        } catch (CompletionException failed) {
            return failed.getCause() == null ? failed : failed.getCause();
        }
    }
}
