package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlite.client.http.RequestContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that sends nothing in response to a backup request, and reports its work in its status. */
@Tag("long")
@Timeout(60)
class StreamingCallTest {
    /** The client polls twice a second at most. */
    private static final int POLLS_BEYOND_THE_TIMEOUT = 13;

    private final CompletableFuture<HttpExchange> backup = new CompletableFuture<>();
    private final AtomicInteger polls = new AtomicInteger();
    private volatile int transfers;
    private HttpServer node;
    private RaftClient client;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/api/v1/backup", backup::complete);
        node.createContext("/api/v1/status", exchange -> {
            respond(exchange, "{\"role\":\"leader\",\"transfers\":" + transfers + "}");
            if (polls.incrementAndGet() == POLLS_BEYOND_THE_TIMEOUT) {
                respond(backup.join(), "data");
            }
        });
        node.start();
        client = RaftClient.builder()
                .endpoints(List.of(
                        URI.create("http://localhost:" + node.getAddress().getPort())))
                .timeout(Duration.ofSeconds(5))
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        node.stop(0);
    }

    private static void respond(HttpExchange exchange, String body) throws IOException {
        exchange.getResponseHeaders().add("Content-Type", RequestContent.JSON);
        exchange.sendResponseHeaders(200, body.length());
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }

    @Test
    void a_backup_waits_beyond_the_timeout_for_a_node_that_copies_its_state() throws IOException {
        transfers = 1;
        List<String> steps = new ArrayList<>();

        ClusterAdmin.Backup saved = client.admin()
                .reportingTo(progress -> steps.add(progress.step()))
                .backup(new ByteArrayOutputStream());

        assertThat(saved.bytes()).isEqualTo(4);
        assertThat(steps).startsWith("the node copies its state").endsWith("receiving the backup");
    }

    @Test
    void a_backup_waits_for_an_election() throws IOException {
        try (FakeNode electing = new FakeNode();
                RaftClient patient = RaftClient.builder()
                        .endpoints(List.of(electing.url()))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            String noLeader = """
                    {"code":"no-leader","detail":"there was no leader","outcome":"not-applied"}""";
            electing.on("/api/v1/backup", new FakeNode.Response(503, noLeader), new FakeNode.Response(200, "data"));

            assertThat(patient.admin().backup(new ByteArrayOutputStream()).bytes())
                    .isEqualTo(4);
        }
    }

    @Test
    void a_backup_that_times_out_gives_no_advice_about_writes() throws IOException {
        try (FakeNode behind = new FakeNode();
                RaftClient other = RaftClient.builder()
                        .endpoints(List.of(behind.url()))
                        .timeout(Duration.ofMillis(300))
                        .build()) {
            behind.on("/api/v1/backup", new FakeNode.Response(504, """
                    {"code":"outcome-unknown","detail":"no result","outcome":"unknown","hint":"read the value"}"""));

            assertThatThrownBy(() -> other.admin().backup(new ByteArrayOutputStream()))
                    .isInstanceOfSatisfying(
                            RaftClientException.class,
                            failure -> assertThat(failure.hint()).doesNotContain("read the value"));
        }
    }

    @Test
    void a_backup_ends_if_the_node_does_not_work_on_it() {
        assertThatThrownBy(() -> client.admin().backup(new ByteArrayOutputStream()))
                .hasMessageContaining("no node could send the backup");
    }
}
