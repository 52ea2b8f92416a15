package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.node.http.AdmissionFilter;
import io.raftlite.node.http.BatchConnection;
import io.raftlite.node.http.BatchRoute;
import io.raftlite.node.http.CrossSiteFilter;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.FixedContext;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.node.route.Permission;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.Route;
import io.raftlite.ports.FreePorts;
import io.raftlite.tls.Tls;
import io.raftlite.tls.TlsFiles;
import io.undertow.server.HttpHandler;
import io.undertow.server.handlers.ResponseCodeHandler;
import java.io.DataInputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams of batches on which nothing happens. */
class IdleStreamTest {
    private static final String PATH = "/api/v1/submit-batch";
    private static final Duration LONG = Duration.ofMinutes(10);

    private final int port = FreePorts.next();
    private final ConnectionLimit connections = new ConnectionLimit(100);
    private final CompletableFuture<Void> asked = new CompletableFuture<>();
    private final CompletableFuture<ApiResponse> response = new CompletableFuture<>();
    private final Semaphore upgrades = new Semaphore(0);
    private SocketFactory sockets = SocketFactory.getDefault();
    private HttpServer server;

    @TempDir
    Path directory;

    private void start(boolean hasTls, int limit, Duration streamTimeout) throws Exception {
        start(hasTls, new IdleConnectionCloser(limit, LONG, streamTimeout));
    }

    private void start(boolean hasTls, IdleConnectionCloser closer) throws Exception {
        CrossSiteFilter guard = new CrossSiteFilter(URI.create("http://localhost:" + port), "localhost", List.of());
        Route route = new Route(Permission.READ, "POST", PATH, request -> {
            asked.complete(null);
            return response;
        });
        MemoryBudgets memory = MemoryBudgets.ofHeap();
        BatchRoute.Api api = new BatchRoute.Api(
                List.of(route),
                new FixedContext(),
                new AdmissionFilter(guard, connections, new FixedContext(), ResponseCodeHandler.HANDLE_404),
                memory);
        HttpHandler streams = BatchConnection.before(
                ResponseCodeHandler.HANDLE_404,
                (opening, target) -> BatchRoute.find(api, Requester.ANYBODY, target),
                memory);
        // A client gets the response to its upgrade before the server counts the stream as idle.
        HttpHandler counted = exchange -> {
            streams.handleRequest(exchange);
            exchange.getIoThread().execute(upgrades::release);
        };
        server = HttpServer.start(
                new HttpServer.Settings(
                        "localhost",
                        port,
                        hasTls ? Optional.of(tls()) : Optional.empty(),
                        false,
                        Duration.ofSeconds(5)),
                new AdmissionFilter(guard, connections, new FixedContext(), Requester.anybody(counted)),
                closer);
    }

    private Tls tls() throws Exception {
        HeldCertificate own = new HeldCertificate.Builder().build();
        Optional<Path> file = Optional.of(
                Files.writeString(directory.resolve("own.pem"), own.certificatePem() + own.privateKeyPkcs8Pem()));
        Tls tls = Tls.read(new TlsFiles(file, file, file, Optional.empty()));
        sockets = tls.sockets();
        return tls;
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private Socket open() throws Exception {
        Socket stream = sockets.createSocket("localhost", port);
        stream.setSoTimeout(60_000);
        String request = """
                GET /api/v1/batches HTTP/1.1\r
                Host: localhost\r
                Connection: upgrade\r
                Upgrade: raft-lite-batches\r
                \r
                """;
        stream.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        DataInputStream in = new DataInputStream(stream.getInputStream());
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readByte());
        }
        assertThat(head).startsWith("HTTP/1.1 101");
        assertThat(upgrades.tryAcquire(1, TimeUnit.MINUTES)).as("the upgrade").isTrue();
        return stream;
    }

    /** Sends a batch whose response waits for {@link #response}. */
    private void send(Socket stream) throws Exception {
        ByteBuffer frame = ByteBuffer.allocate(12 + PATH.length());
        frame.putInt(frame.capacity() - 4).putInt(1).putShort((short) PATH.length());
        stream.getOutputStream()
                .write(frame.put(PATH.getBytes(StandardCharsets.US_ASCII)).array());
        asked.get(1, TimeUnit.MINUTES);
    }

    private static int status(Socket stream) throws Exception {
        DataInputStream in = new DataInputStream(stream.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt())).getShort(Integer.BYTES);
    }

    private static boolean ends(Socket stream) throws Exception {
        try {
            return stream.getInputStream().read() < 0;
        } catch (SSLException | SocketException cutOff) {
            return true;
        }
    }

    private void awaitOpenConnections(int count) {
        await().atMost(Duration.ofMinutes(1)).until(() -> connections.open() == count);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_silent_stream_is_closed_and_no_longer_counted(boolean hasTls) throws Exception {
        start(hasTls, 10, Duration.ofMillis(100));

        try (Socket silent = open()) {
            assertThat(ends(silent)).isTrue();
            awaitOpenConnections(0);
        }
    }

    @Test
    void the_end_of_a_stream_is_left_to_the_stream_and_not_taken_for_an_idle_caller() throws Exception {
        IdleConnectionCloser closer = new IdleConnectionCloser(10, LONG, LONG);
        start(false, closer);

        try (Socket stream = open()) {
            assertThat(closer.isBetweenRequests(stream.getLocalSocketAddress())).isFalse();
        }
    }

    @Test
    @Tag("long")
    void the_timeout_of_a_stream_begins_after_its_last_response() throws Exception {
        start(false, 10, Duration.ofSeconds(3));

        try (Socket waiting = open()) {
            send(waiting);
            try (Socket later = open()) {
                assertThat(ends(later)).isTrue();
            }
            response.complete(ApiResponse.text("done"));

            assertThat(status(waiting)).isEqualTo(200);
            assertThat(ends(waiting)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("try") // The newcomer works by being open.
    void a_new_connection_evicts_a_silent_stream_and_not_one_that_waits(boolean hasTls) throws Exception {
        start(hasTls, 2, LONG);

        try (Socket waiting = open()) {
            send(waiting);
            try (Socket silent = open();
                    Socket newcomer = open()) {
                assertThat(ends(silent)).isTrue();
                awaitOpenConnections(2);

                response.complete(ApiResponse.text("done"));
                assertThat(status(waiting)).isEqualTo(200);
            }
        }
    }
}
