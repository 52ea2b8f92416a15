package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftlite.node.store.OneNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsTest {
    private static List<String> lines(PrometheusRegistry registry) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(text, registry.scrape());
        return text.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static HttpResponse<String> scrape(OneNode node, String accept) throws Exception {
        URI address = node.node().config().advertise().resolve("/metrics");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address).header("Accept", accept).build(), BodyHandlers.ofString());
    }

    @Test
    void nodes_of_one_process_share_a_registry() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.withStableLeader()) {
            PrometheusRegistry registry = new PrometheusRegistry();
            for (RaftNode node : cluster.nodes().values()) {
                registry.register(node.metrics());
                node.ready().join();
            }
            RaftNode first = cluster.nodes().get("A");
            first.submit(EmbeddedCluster.Numbers.bytes(1)).join();

            List<String> lines = lines(registry);

            assertThat(lines).filteredOn(line -> line.startsWith("# TYPE")).doesNotHaveDuplicates();
            assertThat(lines.stream().map(line -> line.substring(0, line.lastIndexOf(' '))))
                    .contains("raft_term{cluster=\"numbers\",node=\"A\"}", "raft_term{cluster=\"numbers\",node=\"B\"}");
            assertThat(lines)
                    .filteredOn(line -> line.matches("raft_role\\{.*role=\"leader\"} 1.0"))
                    .hasSize(1);
            assertThat(lines)
                    .filteredOn(line -> line.startsWith("raft_append_round_trip_seconds_count{"))
                    .isNotEmpty();

            registry.unregister(first.metrics());

            assertThat(lines(registry)).noneMatch(line -> line.contains("node=\"A\""));
        }
    }

    /** Its lag would be the whole log, and the alert would blame its disk. */
    @Test
    void a_new_leader_reports_no_lag_of_a_member_that_is_dead() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.withStableLeader()) {
            for (RaftNode node : cluster.nodes().values()) {
                node.ready().join();
            }
            List<RaftNode> followers = cluster.nodes().values().stream()
                    .filter(node -> !node.status().isLeader())
                    .toList();
            RaftNode next = followers.get(0);
            RaftNode dead = followers.get(1);
            dead.close();
            Handover.to(next);
            next.submit(EmbeddedCluster.Numbers.bytes(1)).join();
            PrometheusRegistry registry = new PrometheusRegistry();
            registry.register(next.metrics());

            assertThat(lines(registry))
                    .filteredOn(line -> line.startsWith("raft_peer_lag_entries{"))
                    .singleElement()
                    .asString()
                    .doesNotContain("peer=\"" + dead.config().name() + "\"");
        }
    }

    @Test
    void a_node_serves_the_format_that_the_scraper_asks_for() throws Exception {
        try (OneNode node = OneNode.start()) {
            node.submit("SET x=1");
            node.submit("SET");

            HttpResponse<String> plain = scrape(node, "*/*");
            HttpResponse<String> open = scrape(node, "application/openmetrics-text;version=1.0.0");

            assertThat(plain.headers().firstValue("Content-Type")).contains(PrometheusTextFormatWriter.CONTENT_TYPE);
            assertThat(plain.body().lines())
                    .contains(
                            "raft_store_keys{cluster=\"raft\",node=\"A\"} 1.0",
                            "raft_commands_total{cluster=\"raft\",node=\"A\",outcome=\"applied\"} 1.0",
                            "raft_http_problems_total{cluster=\"raft\",code=\"invalid-command\",node=\"A\"} 1.0")
                    .anyMatch(line -> line.startsWith("process_start_time_seconds "));
            assertThat(open.headers().firstValue("Content-Type")).contains(OpenMetricsTextFormatWriter.CONTENT_TYPE);
            assertThat(open.body()).endsWith("# EOF\n");
        }
    }

    @Test
    void a_prometheus_that_prefers_protobuf_gets_text() throws Exception {
        String preferred =
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.7";
        try (OneNode node = OneNode.start()) {
            for (String accept : List.of(preferred, preferred + ",text/plain;version=0.0.4;q=0.3")) {
                HttpResponse<String> response = scrape(node, accept);

                assertThat(response.statusCode()).isEqualTo(200);
                assertThat(response.headers().firstValue("Content-Type").orElseThrow())
                        .startsWith("text/plain");
                assertThat(response.body()).contains("raft_term{");
            }
        }
    }
}
