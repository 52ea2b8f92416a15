package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import io.undertow.server.HttpHandler;
import io.undertow.server.protocol.http.HttpServerConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DepartureConduitTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String GET = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private final int port = FreePorts.next();

    /** Sends requests, ends the output as netcat does, and returns all that the server sends until it closes the connection. */
    @SuppressWarnings("try") // The server works by being open.
    private String sendAndLeave(String requests, HttpHandler handler) throws IOException {
        var settings = new HttpServer.Settings("127.0.0.1", port, Optional.empty(), true, Duration.ofSeconds(5));
        try (HttpServer server = HttpServer.start(settings, handler);
                Socket caller = new Socket(InetAddress.getLoopbackAddress(), port)) {
            caller.setSoTimeout((int) WAIT.toMillis());
            caller.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
            caller.shutdownOutput();
            return new String(caller.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void a_caller_that_leaves_gets_all_its_responses_and_another_thread_closes_its_connection() throws Exception {
        CompletableFuture<Boolean> isClosedByOwnThread = new CompletableFuture<>();

        String responses = sendAndLeave(GET + GET, exchange -> {
            Thread own = Thread.currentThread();
            exchange.getConnection()
                    .addCloseListener(closed ->
                            isClosedByOwnThread.complete(Thread.currentThread().equals(own)));
            exchange.dispatch(() -> exchange.getResponseSender().send("served"));
        });

        assertThat(responses.split("served", -1)).hasSize(3);
        assertThat(isClosedByOwnThread).succeedsWithin(WAIT).isEqualTo(false);
    }

    @Test
    void the_handler_of_an_open_request_sees_that_its_caller_has_left() throws Exception {
        CompletableFuture<Integer> count = new CompletableFuture<>();

        String responses = sendAndLeave(GET, exchange -> {
            var socket = ((HttpServerConnection) exchange.getConnection()).getOriginalSourceConduit();
            int read = 0;
            for (long end = System.nanoTime() + WAIT.toNanos(); read == 0 && System.nanoTime() < end; ) {
                read = socket.read(ByteBuffer.allocate(1));
            }
            count.complete(read);
            exchange.getResponseSender().send("served");
        });

        assertThat(count).succeedsWithin(WAIT).isEqualTo(-1);
        assertThat(responses).endsWith("served");
    }
}
