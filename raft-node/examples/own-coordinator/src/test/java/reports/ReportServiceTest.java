package reports;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.node.NodeConfig;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.convention.TestBean;

@SpringBootTest(properties = "raft.id=A")
class ReportServiceTest {
    @TestBean
    NodeConfig config;

    static NodeConfig config() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            return NodeConfig.fromEnvironment(Map.of("RAFT_ID", "A", "RAFT_PORT", "" + free.getLocalPort()))
                    .inMemory()
                    .build();
        }
    }

    @Autowired
    RaftClient client;

    @Autowired
    ReportService.Routes routes;

    @Test
    void the_only_instance_runs_the_job() {
        await().atMost(1, MINUTES)
                .untilAsserted(() -> assertThat(LeaderElection.leader(client, "jobs/reports"))
                        .contains("A"));
    }

    @Test
    void a_new_setting_reaches_the_cache() {
        client.set("config/topic", "sales").join();

        await().atMost(1, MINUTES).until(() -> routes.currentTopic().equals("sales"));
    }

    @Test
    void an_invoice_releases_its_lock() {
        assertThat(routes.invoice("Ada Lovelace"))
                .startsWith("invoiced Ada Lovelace")
                .isNotEqualTo(routes.invoice("Ada Lovelace"));
    }

    @Test
    void the_only_instance_bills_every_customer() {
        await().atMost(1, MINUTES).until(() -> routes.biller("Ada Lovelace").equals("A"));
    }
}
