package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.api.MembershipView;
import io.raftlite.node.port.ConnectionLimit;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.Permission;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.Route;
import io.raftlite.node.store.OneNode;
import io.raftlite.node.store.RawRequest;
import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that stop reading or writing in the middle. */
class SlowClientMonitorTest {
    private static final int LARGE_BYTES = 32 << 20;

    private final int port;
    private OneNode cluster;
    private AdmissionFilter gate;
    private Undertow server;

    private final CountDownLatch written = new CountDownLatch(1);

    @TempDir
    private Path directory;

    SlowClientMonitorTest() throws Exception {
        this.port = FreePorts.next();
    }

    @BeforeEach
    void start() throws Exception {
        cluster = OneNode.start();
        MembershipView members = new MembershipView(cluster.node().served());
        ApiDispatcher dispatcher = new ApiDispatcher(
                List.of(
                        new Route(Permission.READ, "GET", "/held", request -> done(large())),
                        new Route(
                                Permission.READ,
                                "GET",
                                "/streamed",
                                request -> done(ApiResponse.stream("text/plain", out -> {
                                    out.write(new byte[LARGE_BYTES]);
                                    written.countDown();
                                }))),
                        new Route(
                                Permission.READ,
                                "POST",
                                "/spooled",
                                List.of(),
                                Optional.of(request -> Optional.empty()),
                                request -> done(ApiResponse.text("kept")))),
                members,
                cluster.memoryBudgets(),
                directory,
                new SlowClientMonitor(Duration.ofMillis(300), 1));
        gate = new AdmissionFilter(
                new CrossSiteFilter(cluster.node().config().advertise(), "localhost", List.of()),
                ConnectionLimit.ofProcess(),
                members,
                Requester.anybody(dispatcher));
        server = Undertow.builder()
                .addHttpListener(port, "localhost")
                .setHandler(gate)
                .build();
        server.start();
    }

    private static CompletableFuture<ApiResponse> done(ApiResponse response) {
        return CompletableFuture.completedFuture(response);
    }

    private static ApiResponse large() {
        return new ApiResponse(200, ApiResponse.TEXT, Map.of(), ByteBuffer.allocate(LARGE_BYTES));
    }

    @AfterEach
    void stop() {
        server.stop();
        cluster.close();
    }

    private void awaitNothingInFlight() {
        while (gate.inFlight() > 0) {
            Thread.onSpinWait();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /held", "GET /streamed"})
    void a_client_that_stops_reading_is_disconnected(String request) throws Exception {
        try (RawRequest stalled = new RawRequest(port, request, 0)) {
            assertThat(stalled.head()).startsWith("HTTP/1.1 200 ");

            awaitNothingInFlight();
        }
        awaitStream();
    }

    @Test
    void who_does_not_read_a_backup_does_not_keep_the_store_as_it_was() throws Exception {
        try (RawRequest stalled = new RawRequest(port, "GET /streamed", 0)) {
            assertThat(written.await(60, TimeUnit.SECONDS)).isTrue();

            assertThat(stalled.head()).contains("Content-Length: " + LARGE_BYTES);
        }
    }

    /** Asks until the only slot is free again. */
    private void awaitStream() throws Exception {
        String head = "";
        while (!head.startsWith("HTTP/1.1 200 ")) {
            try (RawRequest next = new RawRequest(port, "GET /streamed", 0)) {
                head = next.head();
            }
        }
    }

    @Test
    void who_stops_to_send_a_body_is_given_up() throws Exception {
        try (RawRequest stalled = new RawRequest(port, "POST /spooled", 1_000)) {
            stalled.write("a");

            assertThatThrownBy(stalled::head)
                    .as("the server ends the connection")
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);
            awaitNothingInFlight();
        }
    }
}
