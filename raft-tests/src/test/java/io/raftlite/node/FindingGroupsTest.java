package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.Groups;
import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.ports.FreePorts;
import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that know one node, which need not have their group. */
class FindingGroupsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();

    private void startThree(boolean hasCatalog) throws Exception {
        nodes.reserve("A", "B", "C");
        for (String id : members.keySet()) {
            start(id, hasCatalog);
        }
    }

    private void start(String id, boolean hasCatalog) throws NodeException {
        RaftGroups.Builder node = RaftGroups.builder(NodeConfig.builder("shop", id, members)
                .data(directory.resolve(id))
                .build());
        nodes.put(id, (hasCatalog ? node.stores() : node).start());
    }

    private RaftClient clientOfA(Duration timeout) {
        return RaftClient.builder()
                .endpoints(List.of(members.get("A")))
                .timeout(timeout)
                .build();
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private Set<String> described() throws IOException {
        try (InputStream document =
                members.get("A").resolve("/openapi.json").toURL().openStream()) {
            return JsonParser.parseString(new String(document.readAllBytes(), StandardCharsets.UTF_8))
                    .getAsJsonObject()
                    .getAsJsonObject("paths")
                    .keySet();
        }
    }

    private static void assertUnknown(RaftClient group) {
        assertThatThrownBy(() -> group.set("x", "0").join()).cause().isInstanceOfSatisfying(Refused.class, refusal -> {
            assertThat(refusal.code()).isEqualTo("unknown-group");
            assertThat(refusal.hintForShell()).contains("raft-client groups");
        });
    }

    @Test
    @Tag("long")
    void a_client_follows_a_group_that_moves_is_deleted_and_is_created_again() throws Exception {
        startThree(true);
        try (RaftClient client = clientOfA(WAIT)) {
            ClusterAdmin admin = client.admin();
            assertThat(described())
                    .containsExactlyInAnyOrder(
                            "/",
                            "/metrics",
                            "/livez",
                            "/readyz",
                            "/openapi.json",
                            "/api/v1/drain",
                            "/api/v1/overview",
                            "/api/v1/versions/{groups}",
                            "/api/v1/recover",
                            "/api/v1/recovery",
                            "/groups",
                            "/api/v1/groups",
                            "/api/v1/groups/{group}",
                            "/api/v1/leftovers/{group}",
                            "/api/v1/damaged/{group}",
                            "/api/v1/restore/{group}",
                            "/api/v1/trash/{group}");
            RaftClient orders = client.group("orders");
            assertThat(admin.createGroup("orders", "store", List.of("B"), WAIT)).isTrue();
            assertThat(orders.increment("x", 1).join()).isEqualTo(1);
            assertThatThrownBy(() -> admin.createGroup("orders", "store", List.of("C"), WAIT))
                    .isInstanceOfSatisfying(
                            Refused.class, refusal -> assertThat(refusal.hint()).contains("raft-client groups"));

            assertThat(admin.moveGroup("orders", "B", "C", WAIT)).isTrue();
            assertThat(orders.increment("x", 1).join()).isEqualTo(2);
            assertThat(admin.groups()).containsExactly("orders");
            assertThat(admin.listGroups().all().get(0).members())
                    .containsExactly(new Groups.Node("C", "C", members.get("C")));

            long expired = orders.expiredSessions();
            assertThat(admin.deleteGroup("orders", WAIT)).isTrue();
            assertUnknown(orders);

            // The session of the other client has the number that the first one had.
            assertThat(admin.createGroup("orders", "store", List.of("B"), WAIT)).isTrue();
            assertThat(client.group("orders").increment("x", 10).join()).isEqualTo(10);
            assertThat(orders.increment("x", 1).join()).isEqualTo(11);
            assertThat(orders.expiredSessions()).isEqualTo(expired + 1);

            nodes.get("A").close();
            assertThat(client.group("orders").get("x").join()).contains("11");
            assertUnknown(client.group("other"));
            assertThatThrownBy(() -> client.group("other").watch("x", change -> {}))
                    .isInstanceOf(Refused.class);
        }
    }

    @Test
    void a_watch_begins_through_the_only_reachable_node_although_that_lacks_the_group() throws Exception {
        startThree(true);
        try (RaftClient client = RaftClient.builder()
                .endpoints(List.of(members.get("A")))
                .onlyEndpoints(true)
                .timeout(WAIT)
                .build()) {
            client.admin().createGroup("orders", "store", List.of("B"), WAIT);
            RaftClient orders = client.group("orders");
            CompletableFuture<KeyChange> first = new CompletableFuture<>();
            CompletableFuture<KeyChange> second = new CompletableFuture<>();
            orders.watch("x", first::complete);
            orders.watch("y", second::complete);

            orders.transaction().set("x", "1").set("y", "2").submit().join();

            assertThat(List.of(first, second))
                    .allSatisfy(change -> assertThat(change).succeedsWithin(WAIT));
        }
    }

    @Test
    void a_node_that_joins_by_address_has_the_id_of_its_port_and_is_added_with_that_address() throws Exception {
        List<URI> ports = FreePorts.find(3).stream()
                .map(port -> URI.create("http://localhost:" + port))
                .toList();
        String founder = ports.get(0).toString();
        members.put("A", ports.get(0));
        nodes.put(
                "A",
                RaftGroups.start(NodeConfig.builder("shop", founder, Map.of(founder, ports.get(0)))
                        .data(directory.resolve("A"))
                        .build()));
        RaftNode first = nodes.get("A").store("orders");
        try (RaftClient client = clientOfA(WAIT)) {
            ClusterAdmin orders = client.group("orders").admin();
            assertThat(orders.addLearner("B", ports.get(1)).find(ports.get(1).toString()))
                    .map(member -> member.url().toString())
                    .contains(ports.get(1) + "/groups/orders");
            nodes.put(
                    "B",
                    RaftGroups.start(NodeConfig.joining(ports.get(1).toString(), ports.get(1), ports.get(0))
                            .data(directory.resolve("B"))
                            .build()));
            assertThat(nodes.get("B").store("orders").status().self().value())
                    .isEqualTo(ports.get(1).toString());

            // The leader records the learner's incarnation in a change of its own, and would refuse a second one.
            NodeId second = NodeId.of(ports.get(1).toString());
            await().atMost(WAIT).until(first::status, status -> {
                long incarnation =
                        status.configuration().member(second).orElseThrow().incarnation();
                return incarnation != 0 && status.configurationIndex() <= status.commitIndex();
            });

            // Clients of release 1.1, and of the HTTP API, send the address as it was typed.
            NodeId third = NodeId.of("C");
            first.change(ConfigurationChange.of(
                            new ConfigurationChange.Add(third, ports.get(2).toString(), false)))
                    .join();
            assertThat(orders.members().find("C"))
                    .map(member -> member.url().getPath())
                    .contains("/groups/orders");
            assertThatThrownBy(() -> orders.move("C", URI.create(ports.get(2) + "/groups/other")))
                    .hasMessageContaining("is not in the group orders");
        }
    }

    @Test
    @Tag("long")
    void without_a_catalog_a_group_is_unknown_only_if_every_node_says_so() throws Exception {
        startThree(false);
        nodes.get("A").store("accounts");
        nodes.get("B").store("accounts");
        try (RaftClient client = clientOfA(WAIT);
                RaftClient impatient = clientOfA(Duration.ofMillis(300))) {
            var early = client.group("orders").set("x", "1");
            nodes.get("B").store("orders");
            nodes.get("C").store("orders");
            early.join();
            assertThat(client.admin().groups()).containsExactly("accounts", "orders");
            assertThat(impatient.group("orders").admin().status().nodes()).hasSize(3);
            assertUnknown(client.group("other"));

            nodes.get("C").close();
            assertThatThrownBy(() -> impatient.group("other").get("x").join()).hasCauseInstanceOf(Unavailable.class);
            assertThat(client.admin().listGroups().unreachable()).containsExactly(members.get("C"));
        }
    }
}
