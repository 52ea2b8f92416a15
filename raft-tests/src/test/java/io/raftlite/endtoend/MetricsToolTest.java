package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets the tool of Prometheus check the alert rules, and the metrics of a node. */
@Tag("deploy")
@ExtendWith(SkipReason.class)
class MetricsToolTest {
    private static final String TOOL = "promtool";

    @TempDir
    Path directory;

    @BeforeEach
    void requireTool() throws InterruptedException {
        boolean isThere = true;
        try {
            SystemCommand.run(TOOL, "--version");
        } catch (IOException missing) {
            isThere = false;
        }
        assumeTrue(isThere, "skipped: there is no " + TOOL + " on the path; it comes with Prometheus");
    }

    @Test
    void the_alert_rules_are_valid() throws Exception {
        assertThat(SystemCommand.run(TOOL, "check", "rules", "../raft-node/deploy/prometheus-rules.yml"))
                .contains("SUCCESS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alerts.yml", "alerts-after-a-week.yml"})
    void the_alerts_fire_when_they_should(String file) throws Exception {
        assertThat(SystemCommand.run(TOOL, "test", "rules", "src/test/resources/" + file))
                .contains("SUCCESS");
    }

    @Test
    void the_metrics_are_named_as_prometheus_recommends() throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        Path metrics = directory.resolve("metrics");
        try (RaftNode node = RaftNode.start(NodeConfig.builder("raft", "A", Map.of("A", address))
                .data(directory.resolve("data"))
                .build())) {
            node.ready().join();
            HttpRequest scrape =
                    HttpRequest.newBuilder(address.resolve("/metrics")).build();
            HttpClient.newHttpClient().send(scrape, BodyHandlers.ofFile(metrics));
        }

        assertThat(metrics).isNotEmptyFile();
        assertThat(SystemCommand.run("sh", "-c", TOOL + " check metrics < '" + metrics + "'"))
                .isEmpty();
    }
}
