package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.Bootstrap;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the status says about the bootstrap: the policy where it has a meaning, and who is missing. */
@SuppressWarnings("try")
class BootstrapStatusTest {
    private final URI url = URI.create("http://localhost:" + FreePorts.next());

    @TempDir
    Path data;

    private NodeConfig.Builder founder() {
        return NodeConfig.builder("shop", "A", Map.of("A", url)).data(data.resolve("A"));
    }

    private static String status(URI node, String group) throws IOException {
        try (InputStream body = node.resolve(group + "/api/v1/status").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void a_founder_reports_its_policy_and_a_joining_node_none() throws Exception {
        URI other = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig joining = NodeConfig.joining("B", other, url)
                .data(data.resolve("B"))
                .bootstrap(Bootstrap.ALL)
                .build();

        try (RaftNode a = RaftNode.start(founder().build(), new Sum());
                RaftNode b = RaftNode.start(joining, new Sum())) {
            assertThat(status(url, "")).contains("\"bootstrap\":\"majority\"");
            assertThat(status(other, "")).doesNotContain("\"bootstrap\":");
        }
    }

    @Test
    void a_founder_with_another_list_of_founders_counts_as_missing() throws Exception {
        URI other = URI.create("http://localhost:" + FreePorts.next());
        URI absent = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig ofTwo = NodeConfig.builder("shop", "A", Map.of("A", url, "B", other))
                .data(data.resolve("A"))
                .bootstrap(Bootstrap.ALL)
                .build();
        NodeConfig ofThree = NodeConfig.builder("shop", "B", Map.of("A", url, "B", other, "C", absent))
                .data(data.resolve("B"))
                .build();

        try (RaftNode b = RaftNode.start(ofThree, new Sum());
                RaftNode a = RaftNode.start(ofTwo, new Sum())) {
            await().atMost(1, MINUTES).until(() -> status(url, "").contains("foreign-cluster"));

            assertThat(status(url, "")).contains("\"founder-missing\"");
        }
    }

    @Test
    @Tag("long")
    void the_catalog_reports_the_policy_and_a_run_time_group_none() throws Exception {
        NodeConfig config = founder().bootstrap(Bootstrap.ALL).build();

        try (RaftGroups node =
                RaftGroups.builder(config).kind("sum", name -> new Sum()).start()) {
            node.create("orders", "sum", Set.of(), Duration.ofMinutes(1)).get(2, MINUTES);

            assertThat(status(url, "/groups/_catalog")).contains("\"bootstrap\":\"all\"");
            assertThat(status(url, "/groups/orders")).doesNotContain("\"bootstrap\":");
        }
    }
}
