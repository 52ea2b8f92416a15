package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.http.Security;
import io.raftlite.node.api.FakeLeader;
import io.raftlite.node.store.OneNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeerApiClientTest {
    private volatile String startId = "one";
    private volatile int versionOfOrders = 2;
    private volatile boolean hasOrdersStopped;

    /** A process with the groups {@code accounts} and {@code orders}. */
    private FakeLeader process() throws IOException {
        return new FakeLeader(exchange -> {
            boolean isOrders = exchange.getRequestURI().getPath().startsWith("/groups/orders/");
            String id = startId;
            String unready = isOrders && hasOrdersStopped ? "\"the node is about to stop\"" : "null";
            byte[] status = ("{\"startId\":\"" + id + "\",\"unready\":" + unready + ",\"commandLevel\":"
                            + (isOrders ? versionOfOrders : 3) + "}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, status.length);
            exchange.getResponseBody().write(status);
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
    @Tag("long")
    void a_group_asks_its_own_member_only_after_a_start_in_that_process() throws Exception {
        try (OneNode cluster = OneNode.start();
                FakeLeader process = process();
                PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty())) {
            CommonVersion version = new CommonVersion(peers, cluster.node()::status, 3, () -> 1);
            cluster.node()
                    .change(ConfigurationChange.of(
                            new ConfigurationChange.Add(NodeId.of("B"), process.address() + "/groups/orders", false)))
                    .join();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> PeerApiClient.others(cluster.node().status()).size() == 1);
            long since = System.nanoTime();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> peers.ofProcess(
                                    process.address() + "/groups/accounts", PeerReport.Fact.COMMAND_VERSION, since)
                            .isPresent());
            await().atMost(Duration.ofMinutes(1)).until(version::refresh, common -> common == 2);

            versionOfOrders = 1;
            assertThat(version.refresh()).as("without a start").isEqualTo(2);

            startId = "two";
            await().atMost(Duration.ofMinutes(1)).until(version::refresh, common -> common == 1);

            // While a group starts again, its stopped predecessor still responds, with the new id.
            hasOrdersStopped = true;
            versionOfOrders = 3;
            startId = "three";
            await().atMost(Duration.ofMinutes(1)).until(version::refresh, common -> common == 3);
            versionOfOrders = 2;
            hasOrdersStopped = false;
            assertThat(version.refresh()).as("of the successor").isEqualTo(2);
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
                        .until(() -> peers.ofProcess(member, PeerReport.Fact.COMMAND_VERSION, since)
                                .isPresent());
            }

            assertThat(peers.ofProcess(member, PeerReport.Fact.COMMAND_VERSION, System.nanoTime()))
                    .isEmpty();
        }
    }
}
