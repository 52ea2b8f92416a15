package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.node.api.MembershipView;
import io.raftlite.node.http.AdmissionFilter;
import io.raftlite.node.http.ApiDispatcher;
import io.raftlite.node.http.CrossSiteFilter;
import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.Limit;
import io.raftlite.node.route.Permission;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.Route;
import io.raftlite.node.store.OneNode;
import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** More clients than a node allows. */
@Tag("jvm")
class ConnectionLimitTest {
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ConnectionLimit.class);
    private OneNode cluster;
    private Undertow server;
    private int port;

    @BeforeEach
    void start() throws Exception {
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        cluster = OneNode.start();
        port = FreePorts.next();
        MembershipView members = new MembershipView(cluster.node().served());
        ApiDispatcher pages = new ApiDispatcher(
                List.of(
                        new Route(Permission.READ, "GET", "/path", request -> done()),
                        new Route(Permission.READ, "GET", "/api/v1/leases/renew", request -> done()),
                        new Route(Permission.READ, "GET", "/livez", request -> done())),
                members,
                cluster.memoryBudgets(),
                Path.of(""));
        CrossSiteFilter guard = new CrossSiteFilter(cluster.node().config().advertise(), "localhost", List.of());
        AdmissionFilter gate = new AdmissionFilter(guard, new ConnectionLimit(2), members, Requester.anybody(pages));
        server = Undertow.builder()
                .addHttpListener(port, "localhost")
                .setHandler(gate)
                .build();
        server.start();
    }

    private static CompletableFuture<ApiResponse> done() {
        return CompletableFuture.completedFuture(ApiResponse.text("done"));
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        server.stop();
        cluster.close();
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static String ask(Socket socket, String path) throws IOException {
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        InputStream in = socket.getInputStream();
        String status = new String(in.readNBytes(12), StandardCharsets.US_ASCII);
        byte[] rest = new byte[4_096];
        int length = in.read(rest);
        return status + new String(rest, 0, length, StandardCharsets.US_ASCII);
    }

    @Test
    void a_renewal_is_served_beyond_the_limit_and_a_refusal_is_counted() throws IOException {
        try (Socket first = connect();
                Socket second = connect();
                Socket holder = connect();
                Socket other = connect()) {
            ask(first, "/path");
            ask(second, "/path");

            assertThat(ask(holder, "/api/v1/leases/renew")).startsWith("HTTP/1.1 200");
            assertThat(ask(other, "/path")).startsWith("HTTP/1.1 503");
            assertThat(new MembershipView(cluster.node().served()).overload().totals())
                    .containsEntry(Limit.CONNECTIONS, 1L);
        }
    }

    @Test
    void a_client_leaves_half_of_the_connections_to_others() {
        assertThat(new ConnectionLimit(120).requests().limit()).isEqualTo(60);
        assertThat(new ConnectionLimit(100_000).requests().limit()).isEqualTo(5_000);
    }

    @Test
    void connections_with_tls_fit_into_their_part_of_the_heap() {
        MemoryPlan plan = new MemoryPlan(128 << 20, 128 << 20);
        ConnectionLimit connections =
                new ConnectionLimit((int) plan.connections(), plan.bytes(MemoryPlan.Part.CONNECTIONS));
        long handshakeBytes = 15_000;

        connections.fitTls();

        assertThat(connections.limit() * handshakeBytes).isBetween(1L << 20, plan.bytes(MemoryPlan.Part.CONNECTIONS));
        assertThat(connections.requests().limit()).isEqualTo(connections.limit() / 2);
    }

    @Test
    void tls_does_not_raise_the_limit_that_the_open_files_set() {
        ConnectionLimit connections = new ConnectionLimit(100, 1 << 30);

        connections.fitTls();

        assertThat(connections.limit()).isEqualTo(100);
    }

    @Test
    void one_client_too_many_is_refused_and_those_before_it_continue() throws Exception {
        try (Socket first = connect();
                Socket second = connect()) {
            assertThat(ask(first, "/path")).startsWith("HTTP/1.1 200");
            assertThat(ask(second, "/path")).startsWith("HTTP/1.1 200");
            for (int i = 0; i < 3; i++) {
                try (Socket third = connect()) {
                    assertThat(ask(third, "/path"))
                            .startsWith("HTTP/1.1 503")
                            .contains("more than 2 clients are connected", "\r\nConnection: close\r\n");
                    assertThat(third.getInputStream().read()).isEqualTo(-1);
                }
            }
            try (Socket check = connect()) {
                assertThat(ask(check, "/livez")).startsWith("HTTP/1.1 200").contains("\r\nConnection: close\r\n");
            }
            assertThat(ask(first, "/path")).startsWith("HTTP/1.1 200");
        }

        assertThat(log.list).hasSize(1);
        while (true) {
            try (Socket next = connect()) {
                if (ask(next, "/path").startsWith("HTTP/1.1 200")) {
                    return;
                }
            }
        }
    }
}
