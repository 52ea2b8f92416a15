package io.raftlite.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.http.Identity;
import io.raftlite.http.SnapshotPuller;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.replica.MemoryStorage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader sends half of a snapshot in the first session. It sends the rest only in another session, and only as a range. */
class SnapshotDownloaderTest {
    private static final NodeId LEADER = NodeId.of("L");
    private static final SnapshotMeta SNAPSHOT =
            new SnapshotMeta(new EntryId(9, 1), 0, 0, Configuration.ofVoters(List.of(LEADER)));

    private final MemoryStorage storage = new MemoryStorage();
    private final CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
    private final CompletableFuture<Boolean> hasEnded = new CompletableFuture<>();
    private final SnapshotPuller puller =
            new SnapshotPuller(new Identity("c", NodeId.of("F"), "F", 1), Duration.ofSeconds(30));
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        puller.close();
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        Headers request = exchange.getRequestHeaders();
        Headers response = exchange.getResponseHeaders();
        List.of("X-Raft-Cluster", "X-Raft-Incarnation", "X-Raft-Session", "X-Raft-Nonce")
                .forEach(name -> response.add(name, request.getFirst(name)));
        response.add("X-Raft-From", "L");
        response.add("X-Raft-To", "F");
        response.add("ETag", "\"tag\"");
        try (exchange) {
            if (!"bytes=3-".equals(request.getFirst("Range"))) {
                exchange.sendResponseHeaders(200, 6);
                exchange.getResponseBody().write((isInterrupted.isDone() ? "xxx" : "abc").getBytes(UTF_8));
                exchange.getResponseBody().flush();
                exchange.getResponseBody().close();
            } else if (request.getFirst("X-Raft-Session").equals("1")) {
                exchange.sendResponseHeaders(502, -1);
                isInterrupted.complete(true);
            } else {
                response.add("Content-Range", "bytes 3-5/6");
                exchange.sendResponseHeaders(206, 3);
                exchange.getResponseBody().write("def".getBytes(UTF_8));
            }
        }
    }

    @Test
    void a_new_offer_of_the_same_snapshot_continues_with_the_bytes_that_have_arrived() throws Exception {
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        SnapshotDownloader downloader = new SnapshotDownloader(
                "F",
                () -> puller,
                new MemorySnapshots(storage),
                DiskBudget.UNLIMITED,
                node -> Optional.of(address),
                call -> hasEnded.complete(true),
                () -> 0);
        downloader.fetch(new Ready.Fetch(LEADER, 1, SNAPSHOT));
        isInterrupted.get(60, SECONDS);

        downloader.fetch(new Ready.Fetch(LEADER, 2, SNAPSHOT));

        hasEnded.get(60, SECONDS);
        assertThat(storage.content(SNAPSHOT.last())).contains(ByteBuffer.wrap("abcdef".getBytes(UTF_8)));
    }
}
