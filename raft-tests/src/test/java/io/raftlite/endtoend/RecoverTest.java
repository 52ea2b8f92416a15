package io.raftlite.endtoend;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.Bootstrap;
import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RecoveredState;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Examination;
import io.raftlite.client.RaftClient;
import io.raftlite.client.Recovery;
import io.raftlite.http.Wire;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeInternals;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.cli.OfflineRecovery;
import io.raftlite.node.storage.OfflineGroups;
import io.raftlite.ports.LocalNodes;
import io.raftlite.sim.Registers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The recovery from a lost majority, through the client, with nodes in this process. */
class RecoverTest {

    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String LEFT_BEHIND = "left-behind: B was recovered as a cluster of its own";
    private static final String BESIDE = "recovered-beside: B was recovered as a cluster of its own";
    private static final Path BACKUP = Path.of("../raft-node/src/test/resources/backups/release-1.2.raft");

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> hosts = new LocalNodes<>();
    private final Map<String, URI> addresses = hosts.addresses();
    private final Map<String, RaftNode> plain = new TreeMap<>();
    private final List<RaftClient> clients = new ArrayList<>();
    private boolean hasGroups;
    private UnaryOperator<NodeConfig.Builder> flags = UnaryOperator.identity();

    private void found(String ids) throws Exception {
        hosts.reserve(ids.split(",", -1));
        start(ids);
    }

    private void start(String ids) throws Exception {
        for (String id : ids.split(",", -1)) {
            NodeConfig config = flags.apply(NodeConfig.builder("raft", id, addresses))
                    .data(directory.resolve(id))
                    .build();
            if (hasGroups) {
                hosts.put(id, RaftGroups.builder(config).stores().start());
            } else {
                plain.put(id, RaftNode.start(config));
            }
        }
    }

    private NodeConfig joining(String id, String contact) {
        return NodeConfig.joining(id, addresses.get(id), addresses.get(contact))
                .data(directory.resolve(id))
                .build();
    }

    private void stop(String ids) {
        Stream.of(ids.split(",", -1)).parallel().forEach(id -> {
            Optional.ofNullable(plain.get(id)).ifPresent(RaftNode::close);
            if (hosts.runs(id)) {
                hosts.get(id).close();
            }
        });
    }

    private void restart(String ids) throws Exception {
        stop(ids);
        start(ids);
    }

    private void wipe(String id) throws IOException {
        Files.move(directory.resolve(id), directory.resolve(id + "-lost"));
    }

    @AfterEach
    void stopAll() {
        clients.forEach(RaftClient::close);
        stop(String.join(",", addresses.keySet()));
    }

    /** Returns a new client: one from before a recovery would report that the cluster was replaced. */
    private RaftClient client(String group) {
        RaftClient all = RaftClient.builder()
                .endpoints(List.copyOf(addresses.values()))
                .timeout(WAIT)
                .build();
        RaftClient client = group.isEmpty() ? all : all.group(group);
        clients.addAll(List.of(client, all));
        return client;
    }

    private ClusterAdmin admin() {
        return client("").admin();
    }

    private Recovery recover(String... lost) {
        return admin().recover(admin().planRecovery(List.of(lost)));
    }

    private void write(String group, String value) throws Exception {
        client(group).set("key", value).get(1, MINUTES);
    }

    private void assertValue(String group, String value) throws Exception {
        assertThat(client(group).get("key").get(1, MINUTES)).contains(value);
    }

    private RaftNode member(String node, String group) {
        if (group.equals(Catalog.NAME)) {
            return new NodeInternals(hosts.get(node)).groups().get(group).node();
        }
        await().atMost(WAIT)
                .until(() -> !hasGroups || hosts.get(node).find(group).isPresent());
        return hasGroups ? hosts.get(node).find(group).orElseThrow() : plain.get(node);
    }

    private void catchUp(String node, String group) throws Exception {
        member(node, group).read(() -> true).get(1, MINUTES);
    }

    private List<String> conditions(String node, String group) {
        return member(node, group).served().report().conditions().stream()
                .map(condition -> condition.code() + ": " + condition.detail())
                .toList();
    }

    private static String held(String nodes) {
        return "recovery-held: the old cluster was found running at " + nodes
                + "; no restart lifts this hold, only a repeated recover";
    }

    private void awaitCondition(String node, String group, String condition) {
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(conditions(node, group)).contains(condition));
    }

    private void create(String group, String on) throws Exception {
        assertThat(admin().createGroup(group, "store", List.of(on.split(",", -1)), WAIT))
                .isTrue();
        write(group, group);
        for (String node : on.split(",", -1)) {
            catchUp(node, group);
        }
    }

    private void awaitVoters(String node, String group, String voters) {
        await().atMost(WAIT).untilAsserted(() -> {
            Configuration members = member(node, group).status().configuration();
            assertThat(members.voters())
                    .as("the voters of %s", group)
                    .hasSameSizeAs(members.members())
                    .map(NodeId::value)
                    .containsExactly(voters.split(",", -1));
        });
    }

    @Test
    @Tag("long")
    void a_client_whose_only_endpoint_was_lost_continues_at_the_survivor() throws Exception {
        found("A,B,C");
        try (RaftClient ofA = RaftClient.builder()
                .endpoints(List.of(addresses.get("A")))
                .timeout(WAIT)
                .build()) {
            ofA.set("key", "before").get(1, MINUTES);
            await().atMost(WAIT).until(() -> ofA.status().join().nodes().size() == 3);
            stop("A,C");

            recover("A", "C");
            restart("B");

            assertThat(ofA.increment("count", 1).get(1, MINUTES)).isEqualTo(1);
        }
    }

    @Test
    @Tag("long")
    void a_move_between_the_last_two_copies_waits_until_its_source_is_removed() throws Exception {
        hasGroups = true;
        found("A,B,C");
        create("orders", "A,B");
        client("orders").admin().addLearner("C", addresses.get("C").resolve("/groups/orders"));
        catchUp("C", "orders");
        stop("B");
        assertThat(admin().moveGroup("orders", "A", "C", Duration.ofSeconds(1))).isFalse();

        recover("B");
        restart("A,C");

        ClusterAdmin admin = admin();
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(admin.examine().findings())
                        .anyMatch(finding -> finding.isProblem()
                                && finding.toString().contains("raft-client --group orders members remove A")));
        awaitVoters("A", "orders", "A,C");
        client("orders").admin().remove("A");
        assertThat(admin.moveGroup("orders", "A", "C", WAIT)).isTrue();
        assertValue("orders", "orders");
    }

    @Test
    void a_survivor_continues_after_its_restart_and_wrong_lists_are_refused() throws Exception {
        found("A,B,C");
        write("", "kept");
        catchUp("C", "");
        stop("A");
        assertThatThrownBy(() -> recover("A", "B")).hasMessageContaining("B responds");
        stop("B");
        assertThatThrownBy(() -> recover("A")).hasMessageContaining("B does not respond");
        assertThatThrownBy(() -> recover("A", "B", "X")).hasMessageContaining("'X' is not one of the nodes");

        assertThat(admin().planRecovery(List.of("A", "B")).staged()).isFalse();
        assertThat(directory.resolve("C/recovery")).doesNotExist();
        Recovery first = recover("A", addresses.get("B").toString());
        assertThat(first.restart()).containsExactly("C");
        assertThat(recover("A", "B")).isEqualTo(first);
        restart("C");

        assertValue("", "kept");
        assertThat(admin().identity().id()).isEqualTo(first.groups().get(0).cluster());
        await().atMost(WAIT).until(() -> !Files.exists(directory.resolve("C/recovery")));
        assertThat(recover("A", "B").staged()).isFalse();
    }

    @Test
    @Tag("long")
    void a_lost_node_that_returns_before_the_restart_gets_no_majority_from_a_survivor() throws Exception {
        found("A,B,C");
        write("", "kept");
        catchUp("C", "");
        stop("A,B");
        recover("A", "B");

        start("A");

        assertThatThrownBy(() -> plain.get("A").register().get(1, MINUTES))
                .hasCauseInstanceOf(RaftException.NotLeader.class);
    }

    @Test
    @Tag("long")
    void a_survivor_holds_its_plan_back_when_the_lost_nodes_are_there_and_the_plan_can_be_withdrawn() throws Exception {
        found("A,B,C");
        write("", "old");
        catchUp("C", "");
        stop("A,B");
        recover("A", "B");
        start("A,B");
        write("", "later");

        restart("C");

        assertThat(plain.get("C").status().configuration().recoveries()).isZero();
        assertThat(admin().examine().findings())
                .anyMatch(finding -> finding.what().contains("gives up A, B, which is back")
                        && finding.adviceForShell().contains("raft-client recover,"))
                .noneMatch(finding -> finding.adviceForShell().contains("restart each"));
        assertThat(recover().restart()).containsExactly("C");
        restart("C");
        catchUp("C", "");
        assertValue("", "later");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("operations")
    void a_plan_revives_no_group_that_the_lost_nodes_have_deleted_or_moved_since(boolean moves) throws Exception {
        hasGroups = true;
        found("A,B,C");
        NodeConfig survivor = NodeConfig.builder("raft", "C", Map.copyOf(addresses))
                .data(directory.resolve("C"))
                .build();
        create("orders", "A,B,C");
        stop("A,B");
        recover("A", "B");
        stop("C");
        start("A,B");
        if (moves) {
            join("D", "A");
            moveOrders("C", "D");
        } else {
            assertThat(admin().deleteGroup("orders", WAIT)).isTrue();
        }
        awaitNoCopy("A", "orders");
        awaitNoCopy("B", "orders");

        hosts.put("C", RaftGroups.builder(survivor).stores().start());

        assertThat(member("C", "orders").status().configuration().recoveries()).isZero();
        assertThat(conditions("C", "orders")).contains(held("A and B"));
        assertThat(recover().restart()).containsExactly("C");
        restart("C");
        awaitNoCopy("C", "orders");
        if (moves) {
            assertValue("orders", "later");
        }
    }

    /** The catalog keeps its majority. The settings of the survivor name only the lost node. */
    @Test
    @Tag("operations")
    void a_plan_revives_no_group_that_was_deleted_while_its_survivor_was_down() throws Exception {
        hasGroups = true;
        found("A,B,C,D");
        join("E", "A");
        create("orders", "A,E");
        stop("A");
        recover("A");
        stop("E");
        assertThat(admin().deleteGroup("orders", WAIT)).isTrue();

        assertGivesUpOrdersAtStart("E", joining("E", "A"));
    }

    /** The survivor has never heard of the target of the move. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("operations")
    void a_plan_revives_no_group_that_was_moved_while_its_survivor_was_down(boolean deletes) throws Exception {
        NodeConfig survivor = stopSurvivorWithPlan();
        join("F", "C");
        moveOrders("E", "F");
        if (deletes) {
            assertThat(admin().deleteGroup("orders", WAIT)).isTrue();
        }
        awaitNoCopy("A", "orders");
        awaitNoCopy("B", "orders");

        assertGivesUpOrdersAtStart("E", survivor);

        if (!deletes) {
            assertValue("orders", "later");
        }
    }

    @Test
    @Tag("operations")
    void a_stale_catalog_with_the_delete_of_an_earlier_group_holds_no_plan_back() throws Exception {
        hasGroups = true;
        found("A,B,C,D");
        create("orders", "A,B,C");
        stop("C");
        assertThat(admin().deleteGroup("orders", WAIT)).isTrue();
        catchUp("D", Catalog.NAME);
        client(Catalog.NAME).admin().remove("D");
        start("C");
        awaitNoCopy("C", "orders");
        create("orders", "A,B,C");
        stop("A,B");
        recover("A", "B");

        restart("C");

        assertThat(member("C", "orders").status().configuration().recoveries()).isOne();
    }

    @Test
    @Tag("operations")
    void a_plan_revives_no_group_that_was_moved_to_a_node_that_is_down() throws Exception {
        NodeConfig survivor = stopSurvivorWithPlan();
        join("F", "C");
        moveOrders("E", "F");
        awaitNoCopy("A", "orders");
        awaitNoCopy("B", "orders");
        stop("F");

        assertThat(recoveriesAtStart("E", survivor)).isZero();

        hosts.put("F", RaftGroups.builder(joining("F", "C")).stores().start());
        awaitNoCopy("E", "orders");
        assertValue("orders", "later");
    }

    @Test
    @Tag("operations")
    void a_plan_revives_no_group_that_a_later_plan_has_recovered_elsewhere() throws Exception {
        NodeConfig survivor = stopSurvivorWithPlan();
        assertThat(admin().moveGroup("orders", "E", "C", WAIT)).isTrue();
        write("orders", "later");
        catchUp("C", "orders");
        catchUp("C", Catalog.NAME);
        stop("A,B,D");
        recover("A", "B", "D", "E");
        restart("C");
        assertValue("orders", "later");

        assertThat(recoveriesAtStart("E", survivor)).isZero();
    }

    /** E stores a plan for its group with A and B. The catalog keeps its majority, and takes those back. Returns the settings of E. */
    private NodeConfig stopSurvivorWithPlan() throws Exception {
        hasGroups = true;
        found("A,B,C,D,E");
        NodeConfig survivor = NodeConfig.builder("raft", "E", Map.copyOf(addresses))
                .data(directory.resolve("E"))
                .build();
        create("orders", "A,B,E");
        stop("A,B");
        recover("A", "B");
        await().atMost(WAIT)
                .until(() -> Stream.of("C", "D").noneMatch(id -> Files.exists(directory.resolve(id + "/recovery"))));
        start("A,B");
        for (String id : List.of("A", "B")) {
            client(Catalog.NAME).admin().addLearner(id, addresses.get(id).resolve("/groups/" + Catalog.NAME));
            await().atMost(WAIT)
                    .until(() -> !member(id, Catalog.NAME).status().leader().isNone());
        }
        stop("E");
        return survivor;
    }

    /** Leaves the group only at the target, with a later write. */
    private void moveOrders(String from, String to) throws Exception {
        assertThat(admin().moveGroup("orders", from, to, WAIT)).isTrue();
        client("orders").admin().remove("A");
        client("orders").admin().remove("B");
        write("orders", "later");
    }

    private void assertGivesUpOrdersAtStart(String id, NodeConfig config) throws Exception {
        assertThat(recoveriesAtStart(id, config)).isZero();
        awaitNoCopy(id, "orders");
    }

    private long recoveriesAtStart(String id, NodeConfig config) throws Exception {
        CompletableFuture<Long> recoveries = new CompletableFuture<>();
        hosts.put(
                id,
                RaftGroups.builder(config)
                        .stores()
                        .onStart((group, node) -> recoveries.complete(
                                node.status().configuration().recoveries()))
                        .start());
        return recoveries.get(2, MINUTES);
    }

    private void join(String id, String contact) throws Exception {
        hosts.reserve(id);
        hosts.put(id, RaftGroups.builder(joining(id, contact)).stores().start());
        catchUp(id, Catalog.NAME);
    }

    private void awaitNoCopy(String node, String group) {
        await().atMost(WAIT).until(() -> !Files.exists(directory.resolve(node + "/groups/" + group)));
    }

    @Test
    @Tag("operations")
    void the_second_log_of_a_wiped_founder_holds_a_plan_back_until_recover_is_repeated() throws Exception {
        found("A");
        NodeConfig founder = plain.get("A").config();
        write("", "kept");
        hosts.reserve("B");
        plain.put("B", RaftNode.start(joining("B", "A")));
        awaitVoters("B", "", "A,B");
        stop("A");
        wipe("A");
        recover("A");
        plain.put("A", RaftNode.start(founder));
        catchUp("A", "");
        stop("B");
        plain.put("B", RaftNode.start(joining("B", "A")));
        assertThat(conditions("B", "")).contains(held("A"));
        assertThat(admin().examine().findings())
                .anyMatch(finding -> finding.what().contains("is back"));

        stop("A,B");
        plain.put("B", RaftNode.start(joining("B", "A")));
        assertThat(conditions("B", "")).contains(held("A"));
        assertThat(admin().examine().findings())
                .anyMatch(finding -> finding.adviceForShell().contains("raft-client recover --lost A"));

        assertThat(recover("A").restart()).containsExactly("B");
        stop("B");
        plain.put("B", RaftNode.start(joining("B", "A")));
        catchUp("B", "");
    }

    @Test
    @Tag("operations")
    void a_second_plan_replaces_the_order_of_a_group_that_has_its_majority_again() throws Exception {
        hasGroups = true;
        found("A,B,C,D");
        create("orders", "A,B,D");
        stop("A,B,C");
        recover("A", "B", "C");
        start("A,B");
        member("A", "orders").ready().get(1, MINUTES);
        write("orders", "later");

        recover("C");
        // Now nobody could tell D that the first plan is outdated.
        stop("A,B");
        restart("D");
        start("A,B");

        assertThat(member("D", "orders").status().configuration().recoveries()).isZero();
        catchUp("D", "orders");
        assertValue("orders", "later");
    }

    @Test
    @Tag("operations")
    void no_plan_chooses_between_a_recovered_cluster_and_the_old_majority() throws Exception {
        found("A,B,C,D,E");
        write("", "old");
        for (String id : addresses.keySet()) {
            catchUp(id, "");
        }
        stop("A,B,C,D");
        recover("A", "B", "C", "D");
        restart("E");
        catchUp("E", "");
        start("A,B,C");

        Recovery second = recover("D");

        assertThat(second.staged()).isFalse();
        assertThat(second.groups()).singleElement().satisfies(group -> {
            assertThat(group.outcome()).isEqualTo(Recovery.Outcome.BLOCKED);
            assertThat(group.note()).contains("[A, B, C] continue the old cluster");
        });
        stop("B,C");
        assertThat(recover("B", "C", "D").groups().get(0).note()).contains("has left out [A]");
    }

    @ParameterizedTest
    @CsvSource({"false, JSON", "true, STREAM"})
    @Tag("operations")
    void a_lost_majority_that_returns_serves_nobody_until_it_is_reinstated(boolean groups, Wire wire) throws Exception {
        String group = foundWithKey("A,B,C", groups, wire);
        stop("A,C");
        recover("A", "C");
        restart("B");
        write(group, "recovered");

        start("A,C");

        awaitCondition("A", group, LEFT_BEHIND);
        awaitCondition("C", group, LEFT_BEHIND);
        assertValue(group, "recovered");
        stop("A,B,C");
        start("C");
        awaitCondition("C", group, LEFT_BEHIND);

        OfflineRecovery.reinstate(directory.resolve("A"));
        start("A");

        assertValue(group, "old");
        awaitCondition("C", group, BESIDE);
    }

    @ParameterizedTest
    @CsvSource({"false, JSON", "true, STREAM"})
    @Tag("operations")
    void a_serving_majority_stops_when_a_member_forwards_the_proof(boolean groups, Wire wire) throws Exception {
        String group = foundWithKey("A,B,C,D,E", groups, wire);
        stop("A,B,C,D,E");
        OfflineRecovery.recoverAlone("B", directory.resolve("B"));
        start("B");
        write(group, "recovered");
        start("E");
        awaitCondition("E", group, LEFT_BEHIND);
        stop("B,E");
        start("A,C,D");
        write(group, "split");

        start("E");

        for (String id : List.of("A", "C", "D")) {
            awaitCondition(id, group, LEFT_BEHIND);
            awaitCondition(id, group, "no-leader: the node has no leader");
        }
        stop("A,E");
        OfflineRecovery.reinstate(directory.resolve("A"));
        start("A");
        assertValue(group, "split");
        start("B,E");
        awaitCondition("E", group, BESIDE);
        catchUp("E", group);
    }

    @Test
    @Tag("operations")
    void a_lost_node_is_not_ready_although_a_group_that_only_it_had_still_serves() throws Exception {
        foundWithKey("A,B,C", /* groups= */ true, Wire.STREAM);
        create("solo", "A");
        assertThat(readiness("A").statusCode()).isEqualTo(200);
        stop("A,C");
        recover("A", "C");
        restart("B");
        write("orders", "recovered");

        start("A,C");
        awaitCondition("A", Catalog.NAME, LEFT_BEHIND);
        member("A", "solo").ready().get(1, MINUTES);

        assertThat(readiness("A").statusCode()).isEqualTo(503);
        assertThat(readiness("A").body()).contains("B was recovered");
        assertThat(readiness("B").statusCode()).isEqualTo(200);
    }

    @Test
    @Tag("operations")
    void a_node_stays_ready_if_a_recovery_has_left_only_another_group_behind() throws Exception {
        foundWithKey("A,B,C", /* groups= */ true, Wire.STREAM);
        stop("B");
        OfflineRecovery.recoverAlone("B", directory.resolve("B/groups/orders"));
        stop("A,C");
        start("B");
        catchUp("B", "orders");

        start("A,C");
        awaitCondition("A", "orders", LEFT_BEHIND);

        awaitReady("A");
    }

    @Test
    @Tag("operations")
    void a_node_stays_ready_if_its_catalog_only_lacks_a_leader() throws Exception {
        foundWithKey("A,B,C", /* groups= */ true, Wire.STREAM);
        create("solo", "A");

        stop("B,C");
        awaitCondition("A", Catalog.NAME, "no-leader: the node has no leader");

        assertThat(readiness("A").statusCode()).isEqualTo(200);
    }

    @Test
    @Tag("operations")
    void a_node_is_ready_again_once_the_old_cluster_is_reinstated() throws Exception {
        foundWithKey("A,B,C", /* groups= */ true, Wire.STREAM);
        create("solo", "C");
        stop("A,C");
        recover("A", "C");
        restart("B");
        write("orders", "recovered");
        start("A,C");
        awaitCondition("A", Catalog.NAME, LEFT_BEHIND);
        awaitCondition("C", Catalog.NAME, LEFT_BEHIND);
        stop("A,B");

        OfflineRecovery.reinstate(directory.resolve("A"));
        start("A");

        awaitReady("A");
        awaitReady("C");
    }

    private void awaitReady(String node) {
        await().atMost(WAIT).untilAsserted(() -> {
            HttpResponse<String> response = readiness(node);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        });
    }

    private HttpResponse<String> readiness(String node) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest probe = HttpRequest.newBuilder(addresses.get(node).resolve("/readyz"))
                    .build();
            return http.send(probe, HttpResponse.BodyHandlers.ofString());
        }
    }

    /** Returns the name of a group whose members all have the value "old", and have recorded each other's disks. */
    private String foundWithKey(String ids, boolean groups, Wire wire) throws Exception {
        hasGroups = groups;
        flags = config -> config.wire(wire);
        String group = groups ? "orders" : "";
        found(ids);
        if (groups) {
            create(group, ids);
        }
        await().atMost(WAIT)
                .until(() -> member("A", group).status().configuration().members().stream()
                        .allMatch(member -> member.incarnation() != 0));
        write(group, "old");
        for (String id : addresses.keySet()) {
            catchUp(id, group);
        }
        return group;
    }

    @Test
    @Tag("operations")
    void a_survivor_starts_although_its_contact_is_back_in_the_old_cluster() throws Exception {
        found("A,B,C");
        write("", "kept");
        catchUp("C", "");
        stop("A,B");
        recover("A", "B");
        restart("C");
        await().atMost(WAIT).until(() -> !Files.exists(directory.resolve("C/recovery")));
        stop("C");
        start("A");

        plain.put("C", RaftNode.start(joining("C", "A")));

        catchUp("C", "");
    }

    @Test
    @Tag("operations")
    void a_fixed_group_does_not_join_a_recovered_one_with_its_name() throws Exception {
        hasGroups = true;
        found("A,B,C");
        create("orders", "A,B,C");
        stop("A,B");
        recover("A", "B");
        restart("C");
        assertValue("orders", "orders");
        addresses.put("D", addresses.get("A"));

        hosts.put("D", RaftGroups.builder(joining("D", "C")).start());

        assertThatThrownBy(() -> hosts.get("D").group("orders", new Registers()))
                .hasMessageContaining("was created at run time");
    }

    @Test
    @Tag("operations")
    void lost_founders_on_empty_disks_join_a_survivor_that_their_settings_do_not_name() throws Exception {
        found("A,B");
        write("", "kept");
        Map<String, URI> founders = new TreeMap<>(addresses);
        hosts.reserve("C");
        plain.put("C", RaftNode.start(joining("C", "A")));
        awaitVoters("C", "", "A,B,C");
        stop("A,B");
        wipe("A");
        wipe("B");
        NodeConfig founder = NodeConfig.builder("raft", "A", founders)
                .data(directory.resolve("A"))
                .build();
        plain.put("A", RaftNode.start(founder));
        try (RaftClient unaware = RaftClient.connect(addresses.get("A").toString())) {
            Recovery plan = unaware.admin().planRecovery(List.of("A", "B"));
            assertThat(plan.survivors()).isEmpty();
            assertThat(unaware.admin().recover(plan).staged()).isFalse();
        }

        assertThat(recover("A", "B").survivors()).containsExactly("C");
        stop("A,C");
        plain.put("C", RaftNode.start(joining("C", "A")));
        plain.put("A", RaftNode.start(founder));

        awaitVoters("C", "", "A,C");
        assertValue("", "kept");
    }

    @Test
    @Tag("operations")
    void a_survivor_that_does_not_know_a_newer_member_does_not_plan_without_it() throws Exception {
        found("A,B,C");
        write("", "old");
        catchUp("C", "");
        stop("C");
        hosts.reserve("D");
        plain.put("D", RaftNode.start(joining("D", "A")));
        write("", "kept");
        catchUp("D", "");
        stop("A,B");
        Map<String, URI> founders = new TreeMap<>(addresses);
        founders.remove("D");
        NodeConfig unaware = NodeConfig.builder("raft", "C", founders)
                .data(directory.resolve("C"))
                .build();
        plain.put("C", RaftNode.start(unaware));

        assertThat(recover("A", "B").survivors()).containsExactly("C", "D");
        stop("C,D");
        plain.put("C", RaftNode.start(unaware));
        plain.put("D", RaftNode.start(joining("D", "A")));

        assertValue("", "kept");
    }

    @Test
    @Tag("operations")
    void the_doctor_asks_for_the_restarts_that_a_recovery_still_needs() throws Exception {
        found("A,B,C,D");
        write("", "kept");
        catchUp("C", "");
        catchUp("D", "");
        stop("A,B");

        recover("A", "B");
        assertThat(admin().examine().findings())
                .map(Examination.Finding::what)
                .containsOnlyOnce("the recovery waits for the restart of C, D");
        restart("C");

        assertThat(admin().examine().findings())
                .map(Examination.Finding::what)
                .contains("the recovery waits for the restart of D")
                .noneMatch(what -> what.contains("continue without") || what.contains("another cluster"));
        restart("D");
        assertValue("", "kept");
        assertThat(admin().examine().findings())
                .noneMatch(finding -> finding.what().contains("restart"));
    }

    @Test
    @Tag("operations")
    void the_doctor_does_not_ask_to_start_a_node_with_groups_that_a_stored_plan_gives_up() throws Exception {
        hasGroups = true;
        found("A,B,C");
        create("orders", "A,B,C");
        stop("A,B");

        recover("A", "B");

        assertThat(admin().examine().findings())
                .anyMatch(finding -> finding.what().contains("the recovery waits for the restart of C"))
                .noneMatch(finding -> finding.adviceForShell().contains("start it"));
    }

    @Test
    @Tag("operations")
    void lost_founders_on_empty_disks_join_whether_they_return_before_or_after_the_recovery() throws Exception {
        found("A,B,C");
        write("", "kept");
        catchUp("C", "");
        stop("A,B");
        wipe("A");
        wipe("B");
        start("A");

        assertThat(recover("A", "B").restart()).containsExactly("A", "C");
        restart("A,C");
        start("B");

        awaitVoters("C", "", "A,B,C");
        assertValue("", "kept");
        restart("B");
        catchUp("B", "");
    }

    @Test
    @Tag("operations")
    void lost_founders_that_still_name_a_backup_do_not_found_the_old_cluster_again() throws Exception {
        flags = builder -> builder.restore(BACKUP);
        found("A,B,C");
        write("", "kept");
        catchUp("C", "");
        stop("A,B");
        wipe("A");
        wipe("B");
        start("A");
        stop("A");
        recover("A", "B");
        restart("C");

        start("B");
        awaitVoters("C", "", "B,C");
        assertThatThrownBy(() -> start("A")).hasMessageContaining("have recovered the cluster");
        assertValue("", "kept");
    }

    @ParameterizedTest
    @CsvSource({"false, STREAM", "false, JSON", "true, STREAM"})
    @Tag("operations")
    void lost_founders_that_start_before_their_survivor_wait_for_it_and_join_after_a_restart(boolean groups, Wire wire)
            throws Exception {
        hasGroups = groups;
        String root = groups ? "_catalog" : "";
        flags = builder -> builder.bootstrap(Bootstrap.ALL).wire(wire);
        found("A,B,C");
        catchUp("B", root);
        stop("A,C");
        wipe("A");
        wipe("C");
        recover("A", "C");
        stop("B");

        start("A,C");
        awaitCondition("A", root, "founder-missing: B has not responded as a founder");
        awaitCondition("C", root, "founder-missing: B has not responded as a founder");
        assertThat(admin().examine().findings())
                .anyMatch(finding -> finding.isProblem() && finding.what().contains("at A and C, because B has not"));

        start("B");
        awaitCondition("A", root, "recovered-elsewhere: B has recovered the cluster");
        awaitCondition("C", root, "recovered-elsewhere: B has recovered the cluster");
        assertThat(admin().examine().findings())
                .anyMatch(finding -> finding.what().contains("waits for the restart of A, C, because B has recovered"));

        restart("A,C");
        awaitVoters("B", root, "A,B,C");
    }

    @Test
    @Tag("operations")
    void an_empty_founder_remembers_a_recovered_cluster_that_has_responded_late() throws Exception {
        found("A,B,C");
        catchUp("B", "");
        stop("A,C");
        wipe("A");
        recover("A", "C");
        stop("B");
        start("A,B");
        awaitCondition("A", "", "recovered-elsewhere: B has recovered the cluster");

        stop("A,B");
        start("A");

        assertThat(conditions("A", "")).anyMatch(condition -> condition.startsWith("refused"));
    }

    @Test
    @Tag("operations")
    void a_lost_node_that_was_recovered_itself_holds_a_plan_back() throws Exception {
        found("A,B,C");
        write("", "old");
        catchUp("A", "");
        catchUp("B", "");
        stop("A,C");
        recover("A", "C");
        stop("B");
        start("A");
        recover("B", "C");
        restart("A");
        catchUp("A", "");

        start("B");

        assertThat(conditions("B", ""))
                .contains(held("A").replace("the old cluster", "the cluster is split: another recovery"));
        assertThat(plain.get("B").status().configuration().recoveries()).isZero();
    }

    @Test
    @Tag("operations")
    void a_sole_founder_that_starts_from_a_backup_halts_for_the_leader_of_its_members() throws Exception {
        found("A");
        Map<String, URI> alone = new TreeMap<>(addresses);
        hosts.reserve("B", "C");
        plain.put("B", RaftNode.start(joining("B", "A")));
        plain.put("C", RaftNode.start(joining("C", "A")));
        awaitVoters("B", "", "A,B,C");
        awaitVoters("C", "", "A,B,C");
        stop("A");
        wipe("A");

        plain.put(
                "A",
                RaftNode.start(NodeConfig.builder("raft", "A", alone)
                        .data(directory.resolve("A"))
                        .restore(BACKUP)
                        .build()));

        assertThatThrownBy(() -> plain.get("A").stopped().get(1, MINUTES))
                .hasMessageContaining("knows this node with another disk");
    }

    @Test
    @Tag("operations")
    void a_member_starts_although_its_contact_has_begun_from_a_backup_and_helps_to_halt_it() throws Exception {
        found("A");
        Map<String, URI> alone = new TreeMap<>(addresses);
        hosts.reserve("B", "C");
        plain.put("B", RaftNode.start(joining("B", "A")));
        plain.put("C", RaftNode.start(joining("C", "A")));
        awaitVoters("B", "", "A,B,C");
        awaitVoters("C", "", "A,B,C");
        stop("A,B,C");
        wipe("A");
        plain.put(
                "A",
                RaftNode.start(NodeConfig.builder("raft", "A", alone)
                        .data(directory.resolve("A"))
                        .restore(BACKUP)
                        .build()));
        catchUp("A", "");

        plain.put("B", RaftNode.start(joining("B", "A")));
        plain.put("C", RaftNode.start(joining("C", "A")));

        assertThatThrownBy(() -> plain.get("A").stopped().get(1, MINUTES))
                .hasMessageContaining("knows this node with another disk");
    }

    @Test
    @Tag("operations")
    void a_member_with_groups_is_refused_if_its_contact_has_begun_another_cluster() throws Exception {
        hasGroups = true;
        found("A,B");
        create("orders", "A,B");
        stop("A,B");
        wipe("A");
        NodeConfig alone = NodeConfig.builder("raft", "A", Map.of("A", addresses.get("A")))
                .data(directory.resolve("A"))
                .build();
        hosts.put("A", RaftGroups.builder(alone).stores().start());

        assertThatThrownBy(() -> hosts.put(
                        "B", RaftGroups.builder(joining("B", "A")).stores().start()))
                .hasMessageContaining("holds the data of node B");
    }

    @Test
    @Tag("operations")
    void a_fixed_group_that_the_catalog_lists_at_all_founders_waits_for_all() throws Exception {
        hasGroups = true;
        flags = builder -> builder.bootstrap(Bootstrap.ALL);
        found("A,B,C");
        List.of("A", "B", "C")
                .forEach(id ->
                        assertThatCode(() -> hosts.get(id).store("orders")).doesNotThrowAnyException());
        catchUp("B", "orders");
        await().atMost(WAIT)
                .until(() -> new NodeInternals(hosts.get("A"))
                                .catalog()
                                .nodesWithFixed("orders")
                                .size()
                        == 3);
        stop("A,B,C");
        for (String id : List.of("A", "C")) {
            Files.move(directory.resolve(id + "/groups/orders"), directory.resolve(id + "-lost"));
            start(id);
            hosts.get(id).store("orders");
        }

        awaitCondition("A", "orders", "founder-missing: B has not responded as a founder");
    }

    @Test
    @Tag("operations")
    void an_old_member_without_a_leader_does_not_halt_a_sole_founder_that_has_received_a_restore() throws Exception {
        found("A,B,C");
        await().atMost(WAIT)
                .until(() -> plain.get("B").status().configuration().members().stream()
                        .allMatch(member -> member.incarnation() != 0));
        stop("A,B,C");
        plain.put(
                "A",
                RaftNode.start(NodeConfig.builder("raft", "A", Map.of("A", addresses.get("A")))
                        .data(directory.resolve("new"))
                        .build()));
        catchUp("A", "");
        plain.get("A").restore(BACKUP);

        start("B");
        await().atMost(WAIT)
                .until(() -> plain.get("B").served().report().peers().stream()
                        .anyMatch(peer -> !peer.refusalCode().isEmpty()));

        catchUp("A", "");
    }

    @Test
    @Tag("operations")
    void a_survivor_waits_for_an_empty_lost_node_that_has_not_opened_its_fixed_group() throws Exception {
        hosts.reserve("A", "B");
        Function<String, NodeConfig> config = id -> NodeConfig.builder("raft", id, addresses)
                .data(directory.resolve(id))
                .build();
        hasGroups = true;
        for (String id : List.of("A", "B")) {
            hosts.put(id, RaftGroups.start(config.apply(id)));
            hosts.get(id).store("orders");
        }
        write("orders", "kept");
        catchUp("B", "orders");
        stop("A");
        wipe("A");
        hosts.put("A", RaftGroups.start(config.apply("A")));
        hosts.get("A").store("orders");
        recover("A");
        stop("A,B");
        hosts.put("A", RaftGroups.start(config.apply("A")));
        hosts.put("B", RaftGroups.start(config.apply("B")));

        FutureTask<RaftNode> survivor = new FutureTask<>(() -> hosts.get("B").store("orders"));
        Thread starter = new Thread(survivor);
        starter.start();
        await().atMost(WAIT)
                .until(() -> survivor.isDone()
                        || Stream.of(starter.getStackTrace())
                                .anyMatch(frame -> frame.getMethodName().equals("pause")));
        hosts.get("A").store("orders");

        assertThat(survivor.get(1, MINUTES).status().configuration().recoveries())
                .isOne();
    }

    @Test
    @Tag("operations")
    void a_fixed_group_that_is_added_later_needs_only_a_majority() throws Exception {
        hasGroups = true;
        flags = builder -> builder.bootstrap(Bootstrap.ALL);
        found("A,B,C");
        catchUp("A", "_catalog");
        catchUp("B", "_catalog");
        stop("C");

        hosts.get("A").store("later");
        hosts.get("B").store("later");

        catchUp("A", "later");
    }

    @Test
    @Tag("operations")
    void a_wiped_sole_founder_does_not_serve_beside_its_recovered_cluster() throws Exception {
        found("A");
        Map<String, URI> alone = new TreeMap<>(addresses);
        NodeConfig founder = NodeConfig.builder("raft", "A", alone)
                .data(directory.resolve("A"))
                .build();
        hosts.reserve("B");
        plain.put("B", RaftNode.start(joining("B", "A")));
        awaitVoters("B", "", "A,B");
        stop("B");
        recover("B");
        stop("A");
        wipe("B");
        plain.put("A", RaftNode.start(founder));
        plain.put("B", RaftNode.start(joining("B", "A")));
        awaitVoters("B", "", "A,B");
        stop("A");
        wipe("A");

        plain.put("A", RaftNode.start(founder));

        await().atMost(WAIT)
                .until(() ->
                        Files.exists(directory.resolve("A/wrong-data")) || Files.exists(directory.resolve("A/wiped")));
    }

    @Test
    @Tag("operations")
    void wiped_founders_found_nothing_beside_a_member_of_their_restored_cluster() throws Exception {
        flags = builder -> builder.restore(BACKUP);
        found("A,B,C");
        write("", "kept");
        await().atMost(WAIT)
                .until(() -> plain.get("C").status().configuration().members().stream()
                        .allMatch(member -> member.incarnation() != 0));
        // C never calls the others, so only its refusals can tell them.
        flags = builder -> builder.priority(0);
        restart("C");
        stop("A,B");
        wipe("A");
        wipe("B");
        flags = UnaryOperator.identity();

        start("A,B");

        await().atMost(WAIT)
                .until(() -> Files.exists(directory.resolve("A/wiped")) && Files.exists(directory.resolve("B/wiped")));
        assertThat(plain.get("A").status().lastIndex()).isZero();
    }

    @Test
    @Tag("operations")
    void founders_replace_their_cluster_with_a_backup_one_by_one() throws Exception {
        found("A,B,C");
        write("", "old");
        flags = builder -> builder.restore(BACKUP);

        for (String id : List.of("A", "B", "C")) {
            stop(id);
            wipe(id);
            start(id);
            if (!id.equals("C")) {
                await().atMost(WAIT)
                        .until(() -> plain.get(id).served().report().peers().stream()
                                .anyMatch(peer -> !peer.refusalCode().isEmpty()));
            }
        }

        write("", "new");
        awaitVoters("A", "", "A,B,C");
    }

    @Test
    @Tag("operations")
    void an_old_member_does_not_halt_the_sole_founder_that_has_started_from_a_backup() throws Exception {
        found("A,B");
        write("", "old");
        catchUp("B", "");
        stop("A,B");
        NodeConfig restored = NodeConfig.builder("raft", "A", Map.of("A", addresses.get("A")))
                .data(directory.resolve("restored"))
                .restore(BACKUP)
                .build();
        plain.put("A", RaftNode.start(restored));
        catchUp("A", "");

        start("B");

        await().atMost(WAIT)
                .until(() -> plain.get("B").served().report().peers().stream()
                        .anyMatch(peer -> peer.refusalCode().equals("foreign-cluster")));
        catchUp("A", "");
    }

    @Test
    @Tag("operations")
    void a_cluster_with_another_name_starts_beside_a_member_of_the_old_one() throws Exception {
        found("A,B,C");
        write("", "old");
        catchUp("C", "");
        stop("A,B");

        for (String id : List.of("A", "B")) {
            NodeConfig config = NodeConfig.builder("other", id, addresses)
                    .data(directory.resolve("new" + id))
                    .build();
            plain.put(id, RaftNode.start(config));
        }

        catchUp("A", "");
    }

    @Test
    @Tag("operations")
    void lost_nodes_that_are_back_on_empty_disks_get_their_groups_again() throws Exception {
        hasGroups = true;
        found("A,B,C");
        create("orders", "A,B,C");
        stop("A,B");
        wipe("A");
        wipe("B");
        start("A,B");

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(admin().examine().findings())
                        .anyMatch(finding -> finding.what().contains("has lost its data"))
                        .noneMatch(finding -> finding.adviceForShell().contains("members replace")));
        assertThat(recover("A", "B").restart()).containsExactly("A", "B", "C");
        restart("A,B,C");

        awaitVoters("C", "orders", "A,B,C");
        assertValue("orders", "orders");
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(admin().examine().findings()).isEmpty());
    }

    @Test
    @Tag("operations")
    void a_killed_survivor_still_knows_that_the_last_change_of_the_catalog_is_committed() throws Exception {
        hasGroups = true;
        found("A");
        create("orders", "A");

        await().atMost(WAIT).ignoreExceptions().until(() -> {
            Path killed = Files.createTempDirectory(directory, "killed").resolve("A");
            try (Stream<Path> files = Files.walk(directory.resolve("A"))) {
                for (Path file : files.toList()) {
                    Files.copy(file, killed.resolve(directory.resolve("A").relativize(file)));
                }
            }
            Map<String, RecoveredState> logs = new TreeMap<>();
            try (OfflineGroups groups = OfflineGroups.open(killed)) {
                groups.forEach((group, data) -> logs.put(group, data.state().orElseThrow()), (group, reason) -> {});
            }
            return logs.get(Catalog.NAME).commitHint() == logs.get(Catalog.NAME).lastIndex();
        });
    }

    @Test
    @Tag("operations")
    void a_directory_that_a_failed_start_has_left_does_not_block_the_plan() throws Exception {
        hasGroups = true;
        found("A,B,C");
        create("orders", "A,B");
        stop("A,B");
        Files.createDirectory(directory.resolve("C/groups/orders"));

        assertThat(admin().planRecovery(List.of("A", "B")).groups())
                .map(group -> group.group() + " " + group.outcome())
                .contains("orders LOST");
    }

    @Test
    @Tag("operations")
    void one_round_of_the_doctors_commands_gives_all_groups_their_voters_back() throws Exception {
        hasGroups = true;
        found("A,B,C");
        List<String> groups = List.of("g1", "g2", "g3", "g4", "g5", "g6");
        for (String group : groups) {
            create(group, "A,B,C");
        }
        stop("A,B");
        recover("A", "B");
        restart("C");
        wipe("A");
        wipe("B");
        start("A,B");
        for (String group : groups) {
            awaitVoters("C", group, "C");
        }

        // The doctor names a node once it has joined the catalog.
        ClusterAdmin admin = admin();
        List<String> commands = await().atMost(WAIT).until(() -> addCommands(admin), found -> found.size() == 2);
        for (String command : commands) {
            String line = "--timeout 50s -e " + addresses.get("C") + " " + command;
            ClientRun client = ClientRun.of(directory, List.of(line.split(" ", -1)), Map.of());
            assertThat(client.exitCode()).as(client.text()).isZero();
        }

        for (String group : groups) {
            awaitVoters("C", group, "A,B,C");
        }
    }

    private static List<String> addCommands(ClusterAdmin admin) {
        return Pattern.compile("raft-client (members add [^;]+ --groups [^;]+)")
                .matcher(admin.examine().findings().stream()
                        .map(Examination.Finding::adviceForShell)
                        .collect(Collectors.joining(";")))
                .results()
                .map(command -> command.group(1))
                .toList();
    }

    @Test
    @Tag("operations")
    void groups_end_healthy_on_the_survivors_and_survive_a_second_disaster() throws Exception {
        hasGroups = true;
        found("A,B,C,D,E");
        create("kept", "A,C,D");
        create("recovered", "A,B,C");
        create("moved", "A,B,E");
        create("gone", "A,B");
        stop("E");
        assertThat(admin().moveGroup("moved", "E", "D", WAIT)).isTrue();
        write("moved", "after the move");
        catchUp("D", "moved");
        stop("A,B");
        start("E");
        // A copy that is still there at the recovery is kept for the operator, and E would be no spare.
        await().atMost(WAIT).until(() -> !Files.exists(directory.resolve("E/groups/moved")));

        Recovery plan = await().atMost(WAIT).ignoreExceptions().until(() -> recover("A", "B"), Recovery::staged);
        assertThat(plan.groups())
                .map(group -> group.group() + " " + group.outcome() + " " + group.members())
                .containsExactly(
                        "_catalog KEPT [C, D, E]",
                        "gone LOST []",
                        "kept KEPT [C, D]",
                        "moved RECOVERED [D]",
                        "recovered RECOVERED [C]");
        restart("C");
        await().atMost(WAIT)
                .ignoreExceptions()
                .until(() -> recover("A", "B").restart().equals(List.of("D")));
        restart("D");

        assertValue("moved", "after the move");
        for (String group : List.of("kept", "moved", "recovered")) {
            awaitVoters("C", group, "C,D,E");
        }
        assertThat(admin().deleteGroup("gone", WAIT)).isTrue();
        create("gone", "C,D,E");
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(admin().examine().findings()).isEmpty());
        await().atMost(WAIT)
                .until(() ->
                        Stream.of("C", "D", "E").noneMatch(id -> Files.exists(directory.resolve(id + "/recovery"))));

        catchUp("E", "recovered");
        stop("C,D");
        assertThat(recover("C", "D").isComplete()).isTrue();
        restart("E");
        assertValue("recovered", "recovered");
        create("later", "E");
    }
}
