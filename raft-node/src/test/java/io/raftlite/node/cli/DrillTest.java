package io.raftlite.node.cli;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.NodeId;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.host.NodeSecurity;
import io.raftlite.ports.LocalNodes;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The standby S is recovered beside production, which is the voter A. */
@Tag("operations")
class DrillTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String KEY = "/api/v1/kv/key";

    @TempDir
    Path directory;

    private final LocalNodes<AutoCloseable> nodes = new LocalNodes<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private boolean hasGroups;

    @AfterEach
    void stopAll() {
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_unmarked_drill_is_held_through_silence_until_recover_is_repeated(boolean groups) throws Exception {
        foundAndStopStandby(groups);
        assertThat(recover(0, "--members", "S")).contains("until raft-node reinstate");

        startStandby("S");

        assertThat(get("S", "/api/v1/status").body()).contains("recovery-held", "found running at A");
        assertThat(get("S", KEY + "?consistency=stale").statusCode()).isEqualTo(503);
        assertThat(get("S", "/livez").statusCode()).isEqualTo(groups ? 503 : 200);
        try (RaftClient client = client("A")) {
            assertThat(client.admin().examine().findings())
                    .anyMatch(finding -> finding.what().contains("the recovery of S is held back"));
        }
        nodes.stop("A");
        startProduction();
        write("A", "production");
        assertThat(get("A", "/api/v1/status").body()).doesNotContain("recovered-beside");
        nodes.close();
        startStandby("S");
        assertThat(get("S", "/api/v1/status").body()).contains("recovery-held");
        nodes.stop("S");

        assertThat(recover(0, "--members", "S")).contains("the hold is lifted");
        startStandby("S");

        awaitBody("S", KEY, "old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_client_lifts_a_hold_only_while_the_old_members_are_silent(boolean groups) throws Exception {
        foundAndStopStandby(groups);
        recover(0, "--members", "S");
        startStandby("S");

        try (RaftClient client = client("S")) {
            ClusterAdmin admin = client.admin();
            assertThatThrownBy(() -> admin.planRecovery(List.of("A"))).hasMessageContaining("A responds");
            nodes.stop("A");
            assertThat(admin.recover(admin.planRecovery(List.of("A"))).restart())
                    .containsExactly("S");
        }
        nodes.stop("S");
        startStandby("S");

        awaitBody("S", KEY, "old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_marked_drill_runs_only_at_another_address_and_names_no_old_member(boolean groups) throws Exception {
        foundAndStopStandby(groups);
        assertThat(recover(2, "--members", "S,A", "--drill")).contains("name only the node of this copy");
        assertThat(recover(0, "--members", "S", "--drill")).contains("a drill for good");
        assertThat(recover(0, "--members", "S")).contains("a drill for good");
        assertThatThrownBy(() -> startStandby("S")).hasMessageContaining("is the address of an old member");

        startStandby("elsewhere");

        assertThat(get("elsewhere", "/api/v1/cluster").body())
                .contains(address("elsewhere"))
                .doesNotContain(address("A"), address("S"));
        awaitBody("elsewhere", KEY, "old");
        write("elsewhere", "drill");
        try (RaftClient client = client("elsewhere")) {
            assertThat(client.admin().examine().findings())
                    .anyMatch(finding -> finding.what().contains("is a drill"))
                    .noneMatch(finding -> finding.what().contains("one member is left"));
        }
        assertThat(get("A", KEY).body()).contains("old");
        NodeConfig drill = standby("elsewhere").data(directory.resolve("S")).build();
        try (NodeSecurity security = NodeSecurity.of(drill)) {
            assertThatThrownBy(() -> security.peers().status(address("A"))).hasMessageContaining("is a drill");
        }
    }

    @Test
    void another_name_of_the_recorded_address_is_held_too() throws Exception {
        foundAndStopStandby(false);
        recover(0, "--members", "S");
        nodes.addresses().put("alias", URI.create(address("S").replace("localhost", "127.0.0.1")));

        startStandby("alias");

        assertThat(get("S", "/api/v1/status").body()).contains("recovery-held");
    }

    @Test
    void the_only_voter_steps_down_when_the_survivor_is_back() throws Exception {
        foundAndStopStandby(false);

        split("S");

        awaitBody("A", "/api/v1/status", "left-behind");
        awaitBody("A", "/api/v1/status", "no-leader");
        assertThat(get("S", KEY).body()).contains("recovered");
    }

    @Test
    void a_second_recovery_of_the_same_image_stops_the_reinstated_voter_again() throws Exception {
        foundAndStopStandby(false);
        Path image = Files.createDirectory(directory.resolve("image"));
        try (Stream<Path> files = Files.list(directory.resolve("S"))) {
            for (Path file : files.toList()) {
                Files.copy(file, image.resolve(file.getFileName()));
            }
        }
        split("S");
        awaitBody("A", "/api/v1/status", "no-leader");
        nodes.close();
        offline(0, "A", Stream.of("reinstate"));
        startProduction();
        write("A", "reinstated");
        Files.move(directory.resolve("S"), directory.resolve("mistake"));
        Files.move(image, directory.resolve("S"));

        split("S");

        awaitBody("A", "/api/v1/status", "left-behind");
    }

    @Test
    void a_recovery_at_another_address_stops_no_leader() throws Exception {
        foundAndStopStandby(false);

        split("elsewhere");

        awaitBody("A", "/api/v1/status", "recovered-beside");
        write("A", "later");
    }

    @Test
    void one_of_two_survivors_asks_the_old_members_from_another_address_too() throws Exception {
        foundWithTwoStandbys();
        recover(0, "--members", "S,T");

        startStandby("elsewhere");

        assertThat(get("elsewhere", "/api/v1/status").body()).contains("recovery-held");
    }

    @Test
    void a_removed_node_stops_nobody_with_its_proof() throws Exception {
        foundWithTwoStandbys();
        nodes.stop("A");
        recover(0, "--members", "S");
        startStandby("S");
        write("S", "recovered");
        startSecondStandby();
        awaitBody("T", "/api/v1/status", "left-behind");
        nodes.close();
        startProduction();
        try (RaftClient client = client("A")) {
            var _ = client.admin().remove("T");
        }

        startSecondStandby();

        // A has read the headers of T before it responds.
        await().atMost(WAIT)
                .until(() -> ((RaftNode) nodes.get("T"))
                        .served().report().status().members().stream()
                                .anyMatch(member -> member.id().equals("A") && member.reachable()));
        write("A", "later");
    }

    @Test
    void two_nodes_that_were_recovered_alone_do_not_both_serve() throws Exception {
        foundWithTwoStandbys();
        nodes.stop("A");
        recover(0, "--members", "S");
        offline(0, "T", Stream.of("recover", "--yes", "--members", "T"));
        NodeConfig config = standby("S").data(directory.resolve("S")).build();

        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<RaftNode> first = thread.submit(() -> RaftNode.start(config));
            startSecondStandby();
            nodes.put("S", first.get());
        }

        try (RaftClient client = RaftClient.connect(address("S") + "," + address("T"))) {
            await().atMost(WAIT)
                    .untilAsserted(() -> assertThat(client.admin().examine().findings())
                            .singleElement()
                            .satisfies(finding -> assertThat(finding.what())
                                    .matches("the cluster is split: .*(held back|only . serves)")));
        }
    }

    private void foundWithTwoStandbys() throws Exception {
        foundAndStopStandby(false);
        nodes.reserve("T");
        startSecondStandby();
        startStandby("S");
        awaitRecorded("T");
        write("A", "both");
        for (String standby : List.of("S", "T")) {
            awaitBody(standby, KEY + "?consistency=stale", "both");
            nodes.stop(standby);
        }
    }

    private void startSecondStandby() throws Exception {
        start(
                "T",
                NodeConfig.joining("T", URI.create(address("T")), URI.create(address("A")))
                        .standby());
    }

    /** Lets each side take a write while the other is down. Then the survivor returns at its recorded address. */
    private void split(String firstAddress) throws Exception {
        nodes.stop("A");
        recover(0, "--members", "S");
        startStandby(firstAddress);
        write(firstAddress, "recovered");
        nodes.stop("S");
        startProduction();
        write("A", "split");
        startStandby("S");
        awaitBody("S", KEY, "recovered");
    }

    private void foundAndStopStandby(boolean groups) throws Exception {
        hasGroups = groups;
        nodes.reserve("A", "S", "elsewhere");
        startProduction();
        startStandby("S");
        try (RaftClient client = client("A")) {
            assertThat(!groups || client.admin().createGroup("orders", "store", List.of("A"), WAIT))
                    .isTrue();
        }
        awaitRecorded("S");
        write("A", "old");
        awaitBody("S", KEY + "?consistency=stale", "old");
        nodes.stop("S");
    }

    private void awaitRecorded(String id) {
        await().atMost(WAIT)
                .until(() -> production()
                        .status()
                        .configuration()
                        .member(NodeId.of(id))
                        .filter(standby -> standby.incarnation() != 0)
                        .isPresent());
    }

    private RaftNode production() {
        return nodes.get("A") instanceof RaftGroups groups
                ? groups.find("orders").orElseThrow()
                : (RaftNode) nodes.get("A");
    }

    private void startProduction() throws Exception {
        start("A", NodeConfig.builder("raft", "A", Map.of("A", URI.create(address("A")))));
    }

    private void startStandby(String at) throws Exception {
        start("S", standby(at));
    }

    private NodeConfig.Builder standby(String at) {
        return NodeConfig.joining("S", URI.create(address(at)), URI.create(address("A")))
                .standby();
    }

    private void start(String id, NodeConfig.Builder settings) throws Exception {
        NodeConfig config = settings.data(directory.resolve(id)).build();
        nodes.put(id, hasGroups ? RaftGroups.builder(config).stores().start() : RaftNode.start(config));
    }

    private String recover(int exitCode, String... options) {
        return offline(exitCode, "S", Stream.concat(Stream.of("recover", "--yes"), Stream.of(options)));
    }

    private String offline(int exitCode, String node, Stream<String> command) {
        StringWriter text = new StringWriter();
        String[] arguments = Stream.concat(
                        command, Stream.of("--data", directory.resolve(node).toString()))
                .toArray(String[]::new);
        int result = NodeProgram.run(new PrintWriter(text), new PrintWriter(text), arguments);
        assertThat(result).as(text.toString()).isEqualTo(exitCode);
        return text.toString();
    }

    private String address(String node) {
        return String.valueOf(nodes.addresses().get(node));
    }

    private RaftClient client(String node) {
        return RaftClient.builder()
                .endpoints(List.of(URI.create(address(node))))
                .timeout(WAIT)
                .build();
    }

    private void write(String node, String value) throws Exception {
        try (RaftClient client = client(node)) {
            (hasGroups ? client.group("orders") : client).set("key", value).get(1, MINUTES);
        }
    }

    private HttpResponse<String> get(String node, String path) throws Exception {
        URI url = URI.create(address(node) + (hasGroups ? "/groups/orders" : "") + path);
        return http.send(HttpRequest.newBuilder(url).timeout(WAIT).build(), HttpResponse.BodyHandlers.ofString());
    }

    private void awaitBody(String node, String path, String text) {
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(get(node, path).body()).contains('"' + text + '"'));
    }
}
