package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.NodeId;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.RaftClient;
import io.raftlite.ports.LocalNodes;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gate of a restart, drain, pinned leaders, and what an operator sees of a fault. */
class OperationsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final List<String> IDS = List.of("A", "B", "C");
    private static final List<String> GROUPS = List.of("one", "two", "three");
    private static final String STARTUP_PROBE = "/readyz?all&skipLeaderless";

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();
    private final HttpClient http = HttpClient.newHttpClient();
    private RaftClient client;

    @BeforeEach
    void choosePorts() {
        nodes.reserve(IDS.toArray(String[]::new));
        client = RaftClient.connect(List.copyOf(members.values()));
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    private NodeConfig config(String id) {
        return NodeConfig.builder("shop", id, members)
                .data(directory.resolve(id))
                .build();
    }

    private void start(String id, List<String> groups) throws NodeException {
        nodes.put(id, RaftGroups.start(config(id)));
        for (String group : groups) {
            nodes.get(id).store(group);
        }
    }

    private void startAll() throws NodeException {
        for (String id : IDS) {
            start(id, GROUPS);
        }
        IDS.forEach(id -> eventually(() -> get(id, "/readyz?all").statusCode() == 200));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(WAIT).ignoreExceptions().until(condition);
    }

    private HttpResponse<String> get(String id, String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(members.get(id).resolve(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private RaftNode group(String id, String name) {
        return nodes.get(id).find(name).orElseThrow();
    }

    private List<String> ledBy(String id) {
        return GROUPS.stream()
                .filter(name -> group(id, name).status().isLeader())
                .toList();
    }

    private List<String> findings() {
        return client.admin().examine().findings().stream().map(Finding::what).toList();
    }

    @Test
    @Tag("long")
    void a_dead_node_is_one_finding_and_the_gate_stays_closed_until_it_has_opened_all_groups() throws Exception {
        startAll();
        nodes.get("C").close();

        eventually(() -> findings().size() == 1);
        assertThat(findings().get(0))
                .startsWith("C (" + members.get("C") + ") does not respond")
                .endsWith("stops 3");
        assertThat(get("A", "/groups?all").body())
                .contains('"' + members.get("C").toString() + "\":\"unreachable\"");

        start("C", List.of("one", "three"));
        eventually(() ->
                get("C", "/readyz?all").body().contains("2 of 3 groups are ready; two: the node has not opened it"));
        assertThat(get("C", "/readyz?all").statusCode()).isEqualTo(503);
        assertThat(get("C", "/readyz").statusCode()).isEqualTo(200);
        assertThat(findings())
                .containsExactly("in two: C (" + members.get("C") + ") runs, but has not opened the group");

        nodes.get("C").store("two");
        eventually(() -> get("C", "/readyz?all").statusCode() == 200);

        group("C", "two").group().halt(new Error("a bug"));
        eventually(() ->
                findings().stream().anyMatch(what -> what.startsWith("in two: C (") && what.contains("has halted")));
        assertThat(get("C", "/readyz?all").statusCode()).isEqualTo(503);
    }

    @Test
    @Tag("long")
    void the_startup_probe_skips_a_group_without_a_leader_after_a_full_restart() throws Exception {
        startAll();
        nodes.close();

        start("A", GROUPS);
        assertThat(get("A", STARTUP_PROBE).statusCode()).isEqualTo(503);
        start("B", List.of("one", "three"));

        eventually(() -> get("A", STARTUP_PROBE).statusCode() == 200);
        eventually(() -> get("B", STARTUP_PROBE).statusCode() == 200);
        assertThat(get("A", "/readyz?all").statusCode()).isEqualTo(503);
    }

    @Test
    @Tag("long")
    void the_startup_probe_waits_for_a_group_that_has_a_leader_elsewhere() throws Exception {
        startAll();
        nodes.get("C").close();

        start("C", List.of("one", "three"));

        eventually(() ->
                get("C", STARTUP_PROBE).body().contains("2 of 3 groups are ready; two: the node has not opened it"));
        nodes.get("C").store("two");
        eventually(() -> get("C", STARTUP_PROBE).statusCode() == 200);
    }

    @Test
    void the_startup_probe_skips_nothing_at_a_node_that_reaches_no_other() throws Exception {
        start("A", List.of("one"));

        nodes.get("A")
                .group("own", Set.of("A"), new Waiting(CompletableFuture.completedFuture(null)))
                .ready()
                .join();

        assertThat(get("A", "/readyz").statusCode()).isEqualTo(200);
        assertThat(get("A", STARTUP_PROBE))
                .returns(503, HttpResponse::statusCode)
                .extracting(HttpResponse::body)
                .asString()
                .contains("no majority of the nodes responds");
    }

    @Test
    @Tag("long")
    void the_metrics_of_the_catalogs_leader_list_a_group_until_it_is_deleted() throws Exception {
        for (String id : IDS) {
            nodes.put(id, RaftGroups.builder(config(id)).stores().start());
        }
        nodes.get("A").store("fixed");

        assertThat(nodes.get("A").create("orders", "store", 1, WAIT).join()).isTrue();
        eventually(() -> listedGroups().equals(List.of("_catalog", "fixed", "orders")));

        assertThat(client.admin().deleteGroup("orders", WAIT)).isTrue();
        eventually(() -> listedGroups().equals(List.of("_catalog", "fixed")));
    }

    private List<String> listedGroups() throws Exception {
        List<String> groups = new ArrayList<>();
        for (String id : IDS) {
            Pattern.compile("raft_group_listed\\{cluster=\"shop/_catalog\",group=\"(.+)\",node=\"" + id
                            + "/_catalog\"} 1")
                    .matcher(get(id, "/metrics").body())
                    .results()
                    .forEach(sample -> groups.add(sample.group(1)));
        }
        return groups;
    }

    @Test
    @Tag("long")
    void a_drained_node_stays_so_after_a_restart_and_the_balancer_leaves_a_transfer_alone() throws Exception {
        startAll();

        assertThat(client.admin().drain("A", WAIT)).isTrue();
        nodes.get("A").close();
        start("A", GROUPS);

        assertThat(findings()).contains("A is drained: it leads only if no other member can");
        assertThatThrownBy(() -> client.group("one").admin().transfer("A")).hasMessageContaining("is drained");

        // B gets all groups from the drain of C. Two of them are then put there by a transfer.
        client.admin().drain("C", WAIT);
        eventually(() -> ledBy("B").size() == 3);
        client.group("one").admin().transfer("B");
        client.admin().undrain("C");
        client.group("two").admin().transfer("C");
        group("B", "two").transferLeadership(NodeId.of("B")).join();
        eventually(() -> get("B", "/api/v1/drain").body().contains("\"one\",\"two\""));
        client.admin().undrain("A");

        // A and C each lack one group, and learn that they may not have these two.
        eventually(() -> ledBy("B").equals(List.of("one", "two")));
        eventually(() -> List.of("A", "C").stream()
                .anyMatch(id -> ledBy("B").stream()
                        .allMatch(name -> group(id, name)
                                .group()
                                .engine()
                                .pin()
                                .holds(group(id, name).status()))));
        assertThat(ledBy("B")).containsExactly("one", "two");
    }

    @Test
    @Tag("long")
    void a_drained_node_without_groups_leads_only_while_no_other_can() throws Exception {
        try (RaftNode a = RaftNode.start(config("A"));
                RaftNode b = RaftNode.start(config("B"))) {
            a.setDrained(true);
            b.setDrained(true);
            client.set("x", "1").join();

            client.admin().undrain("B");

            assertThat(client.admin().drain("A", WAIT)).isTrue();
            eventually(() -> b.status().isLeader());
        }
    }

    @Test
    @Tag("long")
    void a_drained_node_keeps_leading_until_its_only_successor_has_applied_the_log() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        NodeConfig ofB = NodeConfig.builder("shop", "B", members)
                .priority(1)
                .data(directory.resolve("B"))
                .build();
        try (RaftNode a = RaftNode.start(config("A"), new Waiting(CompletableFuture.completedFuture(null)));
                RaftNode b = RaftNode.start(ofB, new Waiting(unblocked))) {
            try {
                a.ready().join();
                if (!a.status().isLeader()) {
                    a.transferLeadership(NodeId.of("A")).join();
                }
                a.submit(ByteBuffer.allocate(1)).join();

                assertThat(client.admin().drain("A", Duration.ofSeconds(2))).isFalse();
                a.submit(ByteBuffer.allocate(1)).join();
            } finally {
                unblocked.complete(null);
            }
            eventually(() -> b.status().isLeader());
        }
    }

    /** A machine without state, whose commands wait for a future. */
    private record Waiting(CompletableFuture<Void> unblocked) implements StateMachine {
        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            unblocked.join();
            return command;
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[0]);
        }

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    @Tag("operations")
    void doctor_advises_pruning_a_leftover_only_while_its_group_serves() throws Exception {
        startAll();
        client.group("one").admin().remove("C");
        eventually(() -> client.admin().examine().findings().stream()
                .anyMatch(finding ->
                        finding.adviceForShell().endsWith("delete this copy: raft-client groups prune one C")));

        nodes.get("A").close();

        assertThat(client.admin().examine().findings())
                .map(Finding::adviceForShell)
                .anyMatch(advice -> advice.contains("may be the last one"))
                .noneMatch(advice -> advice.contains("prune"));
    }

    @Test
    @Tag("long")
    void only_the_copy_of_a_removed_member_is_pruned() throws Exception {
        startAll();
        assertThatThrownBy(() -> client.admin().pruneGroup("one", "C"))
                .hasMessageContaining("C is a member of the group one");

        client.group("one").admin().remove("C");
        eventually(() -> findings().contains("C runs a leftover of one: it is no member of such a group"));

        assertThat(client.admin().pruneGroup("one", "C")).isTrue();
        assertThat(client.admin().pruneGroup("one", "C")).isFalse();
        assertThat(directory.resolve("C/groups/one")).doesNotExist();
        assertThat(directory.resolve("A/groups/one")).exists();
    }
}
