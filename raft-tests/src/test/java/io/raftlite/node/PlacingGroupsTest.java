package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.raftlite.RaftException;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Groups;
import io.raftlite.client.MovePlan;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.ports.LocalNodes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes A and B are in one zone, and C is in another. */
class PlacingGroupsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();
    private final Set<String> missesNextSurvey = ConcurrentHashMap.newKeySet();
    private RaftClient client;
    private ClusterAdmin admin;

    @BeforeEach
    void start() throws NodeException {
        nodes.reserve("A", "B", "C");
        for (String id : members.keySet()) {
            startNode(id, directory.resolve(id));
        }
        client = RaftClient.builder()
                .endpoints(List.of(members.get("A")))
                .timeout(WAIT)
                .build();
        admin = client.admin();
    }

    private void startNode(String id, Path data) throws NodeException {
        NodeConfig config = NodeConfig.builder("shop", id, members)
                .zone(id.equals("C") ? "far" : "near")
                .data(data)
                .build();
        RaftGroups.Builder node = RaftGroups.builder(config).stores().web((self, routes) -> exchange -> {
            if (exchange.getQueryString().equals("details") && missesNextSurvey.remove(id)) {
                exchange.dispatch(() -> {});
            } else {
                routes.handleRequest(exchange);
            }
        });
        nodes.put(id, node.start());
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    private List<String> nodesOf(String name) {
        return admin.listGroups().all().stream()
                .filter(group -> group.name().equals(name))
                .flatMap(group -> group.members().stream())
                .map(Groups.Node::id)
                .toList();
    }

    private HttpResponse<String> put(String group, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(members.get("B").resolve("/api/v1/groups/" + group))
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private String get(String node, String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(members.get(node).resolve(path)).build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    @Tag("operations")
    void programs_clients_and_http_create_groups_in_both_zones_on_the_nodes_with_the_fewest() throws Exception {
        assertThat(nodes.get("A").create("first", "store", 2, WAIT).join()).isTrue();
        assertThat(admin.createGroup("second", "store", 2, WAIT)).isTrue();
        assertThat(put("third", "{\"replicas\":2}").statusCode()).isEqualTo(200);
        assertThat(admin.createGroup("third", "store", 2, WAIT)).isTrue();

        assertThat(nodesOf("first")).containsExactly("A", "C");
        assertThat(nodesOf("second")).containsExactly("B", "C");
        assertThat(nodesOf("third")).containsExactly("A", "C");
        assertThatThrownBy(() -> nodes.get("A").create("wide", "store", 4, WAIT).join())
                .hasCauseInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("only 3 of 3");
        assertThatThrownBy(() -> admin.createGroup("other", "ledger", 1, WAIT))
                .isInstanceOfSatisfying(
                        Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("invalid-change"));
        assertThat(List.of(put("x", "{\"replicas\":0}"), put("x", "{\"replicas\":1,\"on\":[\"A\"]}")))
                .extracting(HttpResponse::statusCode)
                .containsOnly(400);
    }

    @Test
    @Tag("operations")
    void parallel_creates_of_a_client_spread_over_the_zones_and_the_nodes() {
        assertThat(admin.createGroup("first", "store", 3, WAIT)).isTrue();
        List<String> names = List.of("a", "b", "c", "d");

        names.stream()
                .map(name -> CompletableFuture.supplyAsync(
                        () -> admin.createGroup(name, "store", 2, WAIT), task -> new Thread(task).start()))
                .toList()
                .forEach(created -> assertThat(created.join()).isTrue());

        assertThat(names.stream().map(name -> String.join("", nodesOf(name))))
                .containsExactlyInAnyOrder("AC", "AC", "BC", "BC");
    }

    @Test
    @Tag("operations")
    void a_program_restores_a_directory_over_the_zones_and_removes_a_node() throws Exception {
        Path backups = directory.resolve("monday");
        admin.createGroup("near", "store", List.of("A", "B"), WAIT);
        admin.createGroup("single", "store", List.of("B"), WAIT);
        try (RaftClient near = client.group("near")) {
            near.set("x", "1").join();
        }
        assertThat(admin.backupGroups(backups)).containsOnlyKeys("near", "single");
        assertThatThrownBy(() -> admin.backupGroups(backups)).isInstanceOf(FileAlreadyExistsException.class);
        List.of("near", "single").forEach(name -> admin.deleteGroup(name, WAIT));
        await().atMost(WAIT).until(() -> admin.listGroups().leftovers().isEmpty());

        assertThat(admin.restoreGroups(List.of(backups))).containsExactly("near", "single");

        assertThat(nodesOf("near")).containsExactly("A", "C");
        assertThat(nodesOf("single")).containsExactly("B");
        assertThatThrownBy(() -> admin.onlyAt(1).removeNode("B", WAIT, step -> {}))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> admin.replaceNode("B", "D", URI.create(members.get("B") + "/"), WAIT, step -> {}))
                .hasMessageContaining("B cannot replace itself");
        assertThat(nodesOf("single")).containsExactly("B");
        assertThat(admin.removeNode("B", WAIT, step -> {})).containsExactly(Groups.CATALOG, "single");
        assertThatThrownBy(() -> admin.removeNode("X", WAIT, step -> {}))
                .isInstanceOfSatisfying(
                        Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("no-such-node"));
        try (RaftClient near = client.group("near")) {
            assertThat(near.get("x").join()).contains("1");
        }
        Files.delete(backups.resolve("single.raft"));
        assertThatThrownBy(() -> admin.restoreGroups(List.of(backups)))
                .isInstanceOfSatisfying(
                        Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("bad-backup"));
    }

    @Test
    @Tag("operations")
    void concurrent_creates_at_one_node_spread_their_groups() {
        assertThat(nodes.get("A")
                        .create("first", "store", Set.of("A", "B", "C"), WAIT)
                        .join())
                .isTrue();
        List<String> names = List.of("a", "b", "c", "d", "e", "f");

        names.stream()
                .map(name -> nodes.get("A").create(name, "store", 1, WAIT))
                .toList()
                .forEach(created -> assertThat(created.join()).isTrue());

        assertThat(names.stream().flatMap(name -> nodesOf(name).stream()))
                .containsExactlyInAnyOrder("A", "A", "B", "B", "C", "C");
    }

    @Test
    @Tag("operations")
    void a_plan_does_not_move_a_later_group_with_the_same_name() throws Exception {
        for (String name : List.of("kept", "replaced")) {
            assertThat(nodes.get("A")
                            .create(name, "store", Set.of("A", "B"), WAIT)
                            .join())
                    .isTrue();
        }
        MovePlan plan = admin.planRebalance();
        assertThat(admin.deleteGroup("replaced", WAIT)).isTrue();
        assertThat(admin.createGroup("replaced", "store", List.of("A", "B"), WAIT))
                .isTrue();
        List<String> moved = new ArrayList<>();

        admin.moveGroups(plan, 2, WAIT, move -> moved.add(move.group()));

        assertThat(plan.moves())
                .extracting(MovePlan.Move::group, move -> move.to().id())
                .containsExactly(tuple("kept", "C"), tuple("replaced", "C"));
        assertThat(moved).containsExactly("kept");
        assertThat(nodesOf("kept")).hasSize(2).contains("C");
        assertThat(nodesOf("replaced")).containsExactly("A", "B");
    }

    @Test
    @Tag("operations")
    void a_move_to_a_node_that_has_stopped_times_out_and_the_next_plan_skips_its_group() {
        assertThat(nodes.get("A")
                        .create("orders", "store", Set.of("A", "B"), WAIT)
                        .join())
                .isTrue();
        MovePlan plan = admin.planRebalance();
        nodes.get("C").close();

        assertThatThrownBy(() -> admin.moveGroups(plan, 1, Duration.ZERO, move -> {}))
                .isInstanceOfSatisfying(
                        Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("not-caught-up"));

        assertThat(admin.planRebalance().skipped())
                .extracting(MovePlan.Skipped::group, MovePlan.Skipped::code)
                .containsExactly(tuple("orders", "move-stuck"));
    }

    @Test
    @Tag("operations")
    void a_node_that_misses_one_survey_does_not_count_as_down() {
        missesNextSurvey.add("C");
        assertThat(admin.chooseNodes("orders", "store", 2)).contains("C");

        missesNextSurvey.add("C");
        assertThat(nodes.get("A").create("orders", "store", 3, WAIT).join()).isTrue();

        missesNextSurvey.add("C");
        assertThat(admin.planRebalance().skipped()).isEmpty();
        assertThat(missesNextSurvey).isEmpty();
    }

    @Test
    @Tag("operations")
    void the_client_of_a_group_ignores_later_changes_of_the_builder() {
        assertThat(admin.createGroup("orders", "store", 3, WAIT)).isTrue();
        RaftClient.Builder builder =
                RaftClient.builder().endpoints(List.of(members.get("A"))).timeout(WAIT);
        try (RaftClient first = builder.build()) {
            builder.endpoints(List.of());

            assertThat(first.group("orders").get("key").join()).isEmpty();
        }
    }

    @Test
    @Tag("operations")
    void a_node_that_has_lost_its_data_gets_no_group() throws Exception {
        for (String node : List.of("A", "B")) {
            await("the registration of C")
                    .atMost(WAIT)
                    .until(() -> get(node, "/api/v1/groups").contains("far"));
        }
        assertThat(admin.createGroup("first", "store", 3, WAIT)).isTrue();
        nodes.get("C").close();

        startNode("C", directory.resolve("empty"));

        assertThat(get("C", "/groups")).contains(Groups.CATALOG);
        assertThatThrownBy(() -> admin.chooseNodes("orders", "store", 3)).hasMessageContaining("only 2 of 3");
        assertThat(admin.chooseNodes("orders", "store", 2)).containsExactlyInAnyOrder("A", "B");
    }
}
