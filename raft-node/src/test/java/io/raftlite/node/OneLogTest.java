package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.GroupFile;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster or group has one log, and a name one group, whatever an empty directory or an absent node believes. */
@Tag("operations")
class OneLogTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMillis(500);

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> urls = nodes.addresses();
    private final Map<String, RaftNode> plain = new TreeMap<>();

    @BeforeEach
    void choosePorts() throws IOException {
        nodes.reserve("A", "B", "C");
    }

    @AfterEach
    void stop() {
        plain.values().parallelStream().forEach(RaftNode::close);
        nodes.close();
    }

    private NodeConfig alone(String disk, Duration electionTimeout) {
        return NodeConfig.builder("shop", "A", Map.of("A", urls.get("A")))
                .data(directory.resolve(disk))
                .electionTimeout(electionTimeout)
                .build();
    }

    private NodeConfig joining(String id) {
        return NodeConfig.joining(id, urls.get(id), urls.get("A"))
                .data(directory.resolve(id))
                .build();
    }

    private RaftNode startPlain(String id, NodeConfig config) throws NodeException {
        plain.put(id, RaftNode.start(config, new Sum()));
        return plain.get(id);
    }

    private RaftGroups startGroups(String id, NodeConfig config) throws NodeException {
        nodes.put(id, RaftGroups.builder(config).kind("sum", name -> new Sum()).start());
        return nodes.get(id);
    }

    private RaftGroups startFounder(String id) throws NodeException {
        return startGroups(
                id,
                NodeConfig.builder("shop", id, urls).data(directory.resolve(id)).build());
    }

    private static long add(RaftNode node, long number) throws Exception {
        node.ready().get(1, MINUTES);
        return node.submit(Sum.number(number)).get(1, MINUTES).result().getLong(0);
    }

    private static void done(CompletableFuture<Boolean> operation) throws Exception {
        assertThat(operation.get(2, MINUTES)).isTrue();
    }

    private static void awaitVoters(RaftNode node, int voters) {
        await().atMost(WAIT)
                .until(
                        node::status,
                        status -> status.configuration().voters().size() == voters
                                && !status.configuration().isJoint()
                                && status.commitIndex() >= status.configurationIndex());
    }

    /** Lets B join a cluster that A has founded alone, and stops both. */
    private void growAndStop() throws Exception {
        add(startPlain("A", alone("first disk", DEFAULT_TIMEOUT)), 1);
        awaitVoters(startPlain("B", joining("B")), 2);
        stop();
    }

    private RaftNode catalog(String node) {
        return nodes.get(node).catalog().orElseThrow();
    }

    /** Removes a node from the cluster, and from no group. */
    private void remove(String node) throws Exception {
        NodeId id = NodeId.of(node);
        catalog("A")
                .change(new ConfigurationChange(List.of(new ConfigurationChange.Remove(id)), 0, false))
                .get(1, MINUTES);
        await().atMost(WAIT)
                .until(
                        catalog("A")::status,
                        status -> !status.configuration().contains(id)
                                && status.commitIndex() >= status.configurationIndex()
                                && !status.leader().equals(id));
    }

    @Test
    void a_wiped_founder_that_has_begun_alone_halts_at_the_call_of_a_member_and_starts_no_more() throws Exception {
        growAndStop();
        RaftNode wiped = startPlain("A", alone("second disk", DEFAULT_TIMEOUT));
        assertThat(add(wiped, 10)).isEqualTo(10);

        startPlain("B", joining("B"));

        assertThatThrownBy(() -> wiped.stopped().get(1, MINUTES))
                .hasMessageContainingAll(
                        "bootstrapped a second cluster", "members repair A", "--join " + urls.get("B"));
        wiped.close();
        assertThatThrownBy(() -> startPlain("A", alone("second disk", DEFAULT_TIMEOUT)))
                .hasMessageContaining("bootstrapped a second cluster");
    }

    @Test
    void a_founder_that_was_called_wiped_founds_nothing_even_after_a_restart_without_any_member() throws Exception {
        growAndStop();
        startPlain("A", alone("second disk", Duration.ofMinutes(1)));
        startPlain("B", joining("B"));
        await().atMost(WAIT).until(() -> Files.exists(directory.resolve("second disk/wiped")));
        stop();

        RaftNode wiped = startPlain("A", alone("second disk", DEFAULT_TIMEOUT));
        CompletableFuture<Long> term = new CompletableFuture<>();
        wiped.group().engine().loop().call(replica -> {
            replica.campaign();
            term.complete(replica.status().term());
        });

        assertThat(term.get(1, MINUTES)).isZero();
    }

    @Test
    void all_groups_of_a_second_catalog_halt_with_it() throws Exception {
        startGroups("A", alone("first disk", DEFAULT_TIMEOUT));
        startGroups("B", joining("B"));
        awaitVoters(catalog("B"), 2);
        stop();
        RaftGroups wiped = startGroups("A", alone("second disk", DEFAULT_TIMEOUT));
        done(wiped.create("orders", "sum", Set.of(), WAIT));

        startGroups("B", joining("B"));

        assertThatThrownBy(() -> wiped.stopped().get(1, MINUTES)).hasMessageContaining("bootstrapped a second cluster");
        assertThat(wiped.find("orders").orElseThrow().isStopping()).isTrue();
    }

    @Test
    void the_name_of_a_fixed_group_is_refused_at_a_node_without_it() throws Exception {
        RaftNode fixed = startFounder("A").group("orders", Set.of("A"), new Sum());
        startFounder("C");
        add(fixed, 1);
        nodes.get("A").close();
        startFounder("B");

        assertThatThrownBy(() -> nodes.get("C")
                        .create("orders", "sum", Set.of("C"), WAIT)
                        .get(2, MINUTES))
                .hasMessageContaining("the programs of [A] start a group orders");
    }

    @Test
    void a_fixed_group_is_founded_only_when_no_created_one_has_its_name() throws Exception {
        startFounder("A");
        done(startFounder("C").create("orders", "sum", Set.of("C"), WAIT));

        RaftNode fixed = nodes.get("A").group("orders", Set.of("A"), new Sum());
        add(nodes.get("A").group("carts", Set.of("A"), new Sum()), 1);

        assertThat(fixed.status().term()).isZero();
        done(nodes.get("C").deleteGroup("orders", WAIT));
        assertThat(add(fixed, 5)).isEqualTo(5);
    }

    @Test
    void a_fixed_group_does_not_join_a_created_one_with_its_name() throws Exception {
        done(startGroups("A", alone("A", DEFAULT_TIMEOUT)).create("orders", "sum", Set.of("A"), WAIT));

        RaftGroups joiner = startGroups("B", joining("B"));

        assertThatThrownBy(() -> joiner.group("orders", new Sum())).hasMessageContaining("was created at run time");
        assertThat(directory.resolve("B/groups/orders")).doesNotExist();
    }

    @Test
    void a_removed_node_learns_of_a_delete_from_a_leader_that_it_has_never_known() throws Exception {
        startGroups("A", alone("A", DEFAULT_TIMEOUT));
        startGroups("B", joining("B"));
        awaitVoters(catalog("B"), 2);
        done(nodes.get("A").create("orders", "sum", Set.of("B"), WAIT));
        lead("B");
        remove("B");
        startGroups("C", joining("C"));
        awaitVoters(catalog("C"), 2);
        lead("C");

        done(nodes.get("C").deleteGroup("orders", WAIT));

        await().atMost(WAIT).until(() -> nodes.get("B").find("orders").isEmpty());
    }

    private void lead(String node) {
        await().atMost(WAIT).ignoreExceptions().until(() -> {
            if (!catalog(node).status().isLeader()) {
                catalog("A").transferLeadership(NodeId.of(node)).get(1, MINUTES);
            }
            boolean leads = catalog(node).status().isLeader();
            // A new leader takes no change of members before it has committed an entry.
            catalog(node).ready().get(1, MINUTES);
            return leads;
        });
    }

    @Test
    void a_fixed_group_is_not_taken_for_a_created_one_whose_start_has_failed_in_its_directory() throws Exception {
        new GroupFile("earlier", "sum", 1).write(directory.resolve("A/groups/orders"));
        add(startGroups("A", alone("A", DEFAULT_TIMEOUT)).group("orders", new Sum()), 1);
        stop();

        RaftNode fixed = startGroups("A", alone("A", DEFAULT_TIMEOUT)).group("orders", new Sum());

        assertThat(add(fixed, 2)).isEqualTo(3);
    }

    @Test
    void a_fixed_group_does_not_join_a_copy_that_the_catalog_has_forgotten() throws Exception {
        startGroups("A", alone("A", DEFAULT_TIMEOUT));
        startGroups("B", joining("B"));
        awaitVoters(catalog("B"), 2);
        done(nodes.get("A").create("orders", "sum", Set.of("A", "B"), WAIT));
        done(nodes.get("A").deleteGroup("orders", WAIT));
        URI listing = urls.get("A").resolve("/api/v1/groups");
        await().atMost(WAIT).until(() -> {
            try (InputStream body = listing.toURL().openStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("\"leftovers\":[]");
            }
        });
        nodes.get("A").close();
        Path groups = directory.resolve("A/groups");
        try (DirectoryStream<Path> trash = Files.newDirectoryStream(groups, ".trash-orders.*")) {
            Files.move(trash.iterator().next(), groups.resolve("orders"));
        }
        startGroups("A", alone("A", DEFAULT_TIMEOUT));

        RaftGroups joiner = startGroups("C", joining("C"));

        assertThatThrownBy(() -> joiner.group("orders", new Sum())).hasMessageContaining("was created at run time");
    }

    @Test
    void a_node_without_fixed_groups_forwards_a_request_for_one() throws Exception {
        startFounder("A");
        startFounder("B");
        RaftNode fixed = startFounder("C").group("orders", Set.of("C"), new Sum());
        add(fixed, 5);
        HttpRequest members = HttpRequest.newBuilder(urls.get("A").resolve("/groups/orders/api/v1/members"))
                .header("Accept", "application/json")
                .build();
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

        await().atMost(WAIT)
                .until(
                        () -> http.send(members, HttpResponse.BodyHandlers.discarding())
                                .statusCode(),
                        status -> status == 200);
    }

    @Test
    void a_move_can_be_canceled_after_its_source_has_left_the_cluster() throws Exception {
        startFounder("A");
        done(startFounder("B").create("orders", "sum", Set.of("B"), WAIT));
        assertThat(nodes.get("A").move("orders", "B", "C", Duration.ZERO).get(1, MINUTES))
                .isFalse();
        for (String node : List.of("C", "B")) {
            remove(node);
        }
        // B may have led the catalog. Unlike the move, this call waits for its successor.
        done(nodes.get("A").deleteGroup("unknown", WAIT));

        CompletableFuture<Boolean> cancel = nodes.get("A").move("orders", "C", "B", Duration.ZERO);

        assertThat(cancel).succeedsWithin(WAIT);
    }

    @Test
    void a_node_that_was_removed_while_a_delete_waited_for_it_does_not_open_that_group() throws Exception {
        startFounder("A");
        startFounder("B");
        done(startFounder("C").create("orders", "sum", Set.of("C"), WAIT));
        done(nodes.get("C").create("carts", "sum", Set.of("C"), WAIT));
        nodes.get("C").close();
        CompletableFuture<Boolean> delete = nodes.get("A").deleteGroup("orders", WAIT);
        remove("C");
        done(delete);
        done(nodes.get("A").create("orders", "sum", Set.of("A"), WAIT));

        RaftGroups removed = startFounder("C");

        assertThat(removed.groups()).containsOnlyKeys("carts");
        assertThat(directory.resolve("C/groups/orders")).doesNotExist();
    }

    @Test
    void a_wiped_survivor_of_a_recovery_does_not_make_another_node_stop_its_groups() throws Exception {
        startFounder("B");
        done(startFounder("A").create("carts", "sum", Set.of("A"), WAIT));
        stop();
        try (OfflineData data = OfflineData.open(directory.resolve("A/groups/_catalog"))) {
            data.carryOut(data.plan(List.of(NodeId.of("A"), NodeId.of("B")), "2026-01-01T00:00:00Z"));
        }
        startFounder("A");
        startGroups(
                "B",
                NodeConfig.joining("B", urls.get("B"), urls.get("A"))
                        .data(directory.resolve("second disk"))
                        .build());
        nodes.get("A").close();

        assertThat(startFounder("A").groups()).containsOnlyKeys("carts");
    }
}
