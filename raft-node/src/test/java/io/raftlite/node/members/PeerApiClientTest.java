package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.http.Security;
import io.raftlite.node.api.FakeLeader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerApiClientTest {
    private static FakeLeader process() throws IOException {
        return new FakeLeader(exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
    }

    @Test
    void a_request_to_a_distant_node_outlasts_the_timeout_for_one_nearby() throws Exception {
        Duration brief = Duration.ofMillis(1);
        try (PeerApiClient near = new PeerApiClient(Security.NONE, Optional.empty());
                PeerApiClient far = new PeerApiClient(Security.NONE, Optional.empty(), Duration.ofMinutes(1));
                ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                FakeLeader distant = new FakeLeader(exchange -> {
                    var _ = near.tryStatus("http://127.0.0.1:" + silent.getLocalPort(), brief.multipliedBy(100));
                    exchange.sendResponseHeaders(200, 2);
                    exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                })) {
            assertThat(far.tryStatus(distant.address().toString(), brief)).isPresent();
        }
    }

    @Test
    void a_report_from_before_the_given_time_does_not_count() throws Exception {
        try (PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty())) {
            String member;
            try (FakeLeader process = process()) {
                member = process.address() + "/groups/orders";
                long since = System.nanoTime();
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> peers.ofProcess(member, since).isPresent());
            }

            assertThat(peers.ofProcess(member, System.nanoTime())).isEmpty();
        }
    }
}
