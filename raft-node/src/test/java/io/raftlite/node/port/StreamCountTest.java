package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.http.BatchConnection;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.node.route.PerClientLimit;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import io.undertow.server.HttpHandler;
import io.undertow.server.handlers.ResponseCodeHandler;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A {@link BatchConnection} counts as a request of its client. */
@Tag("jvm")
class StreamCountTest {
    private static final String CLIENT = "resets its stream";
    private static final String UPGRADE =
            "GET /api/v1/batches HTTP/1.1\r\nHost: localhost\r\nConnection: upgrade\r\nUpgrade: raft-lite-batches\r\n\r\n";

    private final PerClientLimit requests = ConnectionLimit.ofProcess().requests();
    private final CompletableFuture<Void> asked = new CompletableFuture<>();
    private final CompletableFuture<Void> reset = new CompletableFuture<>();
    private final CompletableFuture<Void> handled = new CompletableFuture<>();

    private HttpHandler upgradeAfterReset() {
        HttpHandler streams = BatchConnection.before(
                ResponseCodeHandler.HANDLE_404, (opening, target) -> Optional.empty(), MemoryBudgets.ofHeap());
        return exchange -> {
            new Requester(Optional.of(new AccessRights(CLIENT, TokenRole.WRITE, "")), () -> true).attachTo(exchange);
            asked.complete(null);
            reset.join();
            streams.handleRequest(exchange);
            exchange.getIoThread().execute(() -> handled.complete(null));
        };
    }

    @Test
    void a_connection_that_is_reset_during_its_upgrade_does_not_count() throws Exception {
        int port = FreePorts.next();
        HttpServer server = HttpServer.start(
                new HttpServer.Settings("127.0.0.1", port, Optional.empty(), false, Duration.ofSeconds(5)),
                upgradeAfterReset());
        IntStream.range(1, requests.limit()).forEach(other -> requests.open(CLIENT));
        try (server) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoLinger(true, 0);
                socket.getOutputStream().write(UPGRADE.getBytes(StandardCharsets.US_ASCII));
                asked.join();
            }
            reset.complete(null);
            handled.join();

            assertThat(requests.isFull(CLIENT)).isFalse();
        } finally {
            IntStream.range(1, requests.limit()).forEach(other -> requests.close(CLIENT));
        }
    }
}
