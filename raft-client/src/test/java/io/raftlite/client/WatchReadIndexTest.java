package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A node sends the index of a page of keys only as a header, which a {@link FakeNode} cannot do. */
class WatchReadIndexTest {
    private static final String GONE =
            FakeNode.problem(410, "history-gone", "not-applied", false).body();

    @Test
    void the_header_of_the_first_read_shows_that_a_watch_has_not_caught_up() throws IOException {
        AtomicInteger streams = new AtomicInteger();
        AtomicBoolean hasRead = new AtomicBoolean();
        CompletableFuture<String> outcome = new CompletableFuture<>();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/api/v1/kv", exchange -> {
            if (hasRead.getAndSet(true)) {
                outcome.complete("it has read the keys again");
            }
            exchange.getResponseHeaders().set("X-Raft-Index", "8");
            respond(exchange, 200, "{\"items\":[],\"next\":null}");
        });
        node.createContext("/api/v1/watch", exchange -> {
            int stream = streams.incrementAndGet();
            // The watch asks the leader too, before it gives up.
            if (stream == 2 || stream == 3) {
                respond(exchange, 410, GONE);
            } else {
                respond(exchange, 200, stream == 1 ? "id: 5\n\n" : "id: 90\n\n");
            }
        });
        node.start();
        URI url = URI.create("http://localhost:" + node.getAddress().getPort());
        try (RaftClient client = FakeNode.connect(url)) {
            Watch watch = client.watchPrefix("", 5, change -> {});
            var unused = watch.failure().thenAccept(failure -> outcome.complete(failure.getMessage()));

            assertThat(outcome.join()).contains("before it had caught up");
        } finally {
            node.stop(0);
        }
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
