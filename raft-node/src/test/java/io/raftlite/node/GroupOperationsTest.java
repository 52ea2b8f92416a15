package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.ConfigurationChange.Add;
import io.raftlite.ConfigurationChange.Remove;
import io.raftlite.NodeId;
import io.raftlite.ports.FreePorts;
import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("operations")
class GroupOperationsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> founders = nodes.addresses();

    @BeforeEach
    void startThree() throws Exception {
        for (String id : Set.of("A", "B", "C")) {
            founders.put(id, address());
        }
        for (String id : founders.keySet()) {
            start(id);
        }
    }

    private static URI address() throws IOException {
        return URI.create("http://localhost:" + FreePorts.next());
    }

    private void start(String id) throws Exception {
        NodeConfig.Builder config = founders.containsKey(id)
                ? NodeConfig.builder("shop", id, founders)
                : NodeConfig.joining(id, address(), founders.get("A"));
        // With this first index, a new member gets a snapshot.
        config.data(directory.resolve(id)).firstIndex(1_000);
        nodes.put(
                id,
                RaftGroups.builder(config.build())
                        .kind("sum", name -> new Sum())
                        .kind("durable", name -> new DurableSum(true))
                        .start());
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static void done(CompletableFuture<Boolean> operation) throws Exception {
        assertThat(operation.get(2, MINUTES)).isTrue();
    }

    private RaftNode group(String node) {
        await().atMost(WAIT).until(() -> nodes.get(node).find("orders").isPresent());
        return nodes.get(node).find("orders").orElseThrow();
    }

    private long add(String node, long number) throws Exception {
        return group(node).submit(Sum.number(number)).get(1, MINUTES).result().getLong(0);
    }

    private void awaitNoData(String node) {
        await().atMost(WAIT).until(() -> !Files.exists(directory.resolve(node).resolve("groups/orders")));
    }

    @Test
    void the_catalog_takes_a_snapshot_long_before_its_log_is_large() throws Exception {
        CompletableFuture<?>[] repeats = new CompletableFuture<?>[600];
        Arrays.setAll(repeats, _ -> nodes.get("A").create("orders", "sum", Set.of("A"), WAIT));
        CompletableFuture.allOf(repeats).get(2, MINUTES);

        await().atMost(WAIT)
                .untilAsserted(
                        () -> assertThat(directory.resolve("A/groups/_catalog")).isDirectoryContaining("glob:**.snap"));
        nodes.get("A").close();
        start("A");
        done(nodes.get("A").deleteGroup("orders", WAIT));
        awaitNoData("A");
    }

    @Test
    void a_move_that_is_canceled_fails() throws Exception {
        done(nodes.get("A").create("orders", "sum", Set.of("A", "B"), WAIT));
        nodes.get("C").close();
        CompletableFuture<Boolean> move = nodes.get("A").move("orders", "B", "C", WAIT);
        await().atMost(WAIT).until(() -> group("A").status().configuration().contains(NodeId.of("C")));

        done(nodes.get("B").move("orders", "C", "B", WAIT));

        assertThatThrownBy(() -> move.get(2, MINUTES)).hasMessageContaining("was canceled");
    }

    @Test
    void a_group_is_created_elsewhere_reopened_moved_and_moved_back() throws Exception {
        done(nodes.get("C").create("orders", "sum", Set.of("A", "B"), WAIT));
        done(nodes.get("A").create("orders", "sum", Set.of("A", "B"), WAIT));
        assertThat(add("A", 1)).isEqualTo(1);
        assertThat(nodes.get("C").groups()).isEmpty();
        assertThatThrownBy(() -> nodes.get("A")
                        .create("orders", "sum", Set.of("C"), WAIT)
                        .get())
                .hasMessageContaining("exists, of the kind sum on [A, B]");

        nodes.get("B").close();
        start("B");
        assertThat(nodes.get("B").groups()).containsOnlyKeys("orders");

        done(nodes.get("B").move("orders", "A", "C", WAIT));
        done(nodes.get("B").move("orders", "A", "C", WAIT));
        assertThat(add("C", 10)).isEqualTo(11);
        awaitNoData("A");

        done(nodes.get("A").move("orders", "C", "A", WAIT));
        assertThat(add("A", 100)).isEqualTo(111);
        assertThat(group("A").status().configuration().voters()).containsExactly(NodeId.of("A"), NodeId.of("B"));
    }

    @Test
    void the_only_founder_joins_when_its_group_moves_back_from_a_leader_that_no_snapshot_names() throws Exception {
        done(nodes.get("A").create("orders", "sum", Set.of("A"), WAIT));
        assertThat(add("A", 1)).isEqualTo(1);
        done(nodes.get("A").move("orders", "A", "B", WAIT));

        done(nodes.get("A").move("orders", "B", "A", WAIT));

        assertThat(add("A", 10)).isEqualTo(11);
    }

    @Test
    void a_member_that_is_removed_is_added_again_only_after_it_has_deleted_its_data() throws Exception {
        done(nodes.get("A").create("orders", "sum", Set.of(), WAIT));
        assertThat(add("C", 1)).isEqualTo(1);
        RaftNode leader = group(group("C").status().leader().value());
        String id = leader.status().self().value().equals("C") ? "B" : "C";
        RaftNode old = group(id);
        String address = leader.status()
                .configuration()
                .member(NodeId.of(id))
                .orElseThrow()
                .address();
        await().atMost(WAIT).ignoreExceptions().untilAsserted(() -> change(leader, new Remove(NodeId.of(id))));

        await().pollDelay(Duration.ZERO)
                .atMost(WAIT)
                .ignoreExceptions()
                .untilAsserted(() -> change(leader, new Add(NodeId.of(id), address, true)));

        assertThat(old.stopped()).isDone();
        await().atMost(WAIT).until(() -> leader.status().configuration().isVoter(NodeId.of(id)));
        assertThat(add(id, 10)).isEqualTo(11);
    }

    private static void change(RaftNode group, ConfigurationChange.Step step) throws Exception {
        group.change(ConfigurationChange.of(step)).get(1, MINUTES);
    }

    @Test
    void a_state_machine_with_a_database_moves_with_its_state() throws Exception {
        done(nodes.get("A").create("orders", "durable", Set.of("A"), WAIT));
        assertThat(add("A", 1)).isEqualTo(1);

        done(nodes.get("A").move("orders", "A", "B", WAIT));

        assertThat(add("B", 10)).isEqualTo(11);
        awaitNoData("A");
    }

    @Test
    void a_node_that_was_down_during_a_delete_takes_part_in_the_new_group_and_not_in_the_old_one() throws Exception {
        done(nodes.get("A").create("orders", "sum", Set.of(), WAIT));
        assertThat(add("C", 1)).isEqualTo(1);
        nodes.get("C").close();

        done(nodes.get("A").deleteGroup("orders", WAIT));
        done(nodes.get("A").create("orders", "sum", Set.of(), WAIT));
        assertThat(add("A", 10)).isEqualTo(10);

        start("C");
        String cluster = group("A").served().report().cluster();
        await().atMost(WAIT)
                .until(() -> nodes.get("C")
                        .find("orders")
                        .filter(group -> group.served().report().cluster().equals(cluster))
                        .isPresent());
        assertThat(add("C", 100)).isEqualTo(110);
    }

    @Test
    void a_node_that_has_joined_founds_a_group_and_replaces_one_that_is_down() throws Exception {
        done(nodes.get("A").create("orders", "sum", Set.of(), WAIT));
        assertThat(add("C", 1)).isEqualTo(1);
        start("D");
        await().atMost(WAIT)
                .ignoreExceptions()
                .untilAsserted(() -> done(nodes.get("D").create("own", "sum", Set.of("D"), WAIT)));
        nodes.get("C").close();

        done(nodes.get("A").move("orders", "C", "D", WAIT));

        assertThat(add("D", 10)).isEqualTo(11);
        start("C");
        awaitNoData("C");
    }
}
