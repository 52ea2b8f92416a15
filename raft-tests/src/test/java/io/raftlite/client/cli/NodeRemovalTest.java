package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.Groups;
import io.raftlite.client.MovePlan;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftGroups;
import io.raftlite.ports.LocalNodes;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code members remove} on five nodes in three zones, while groups change or have no quorum. */
class NodeRemovalTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Map<String, String> ZONES =
            Map.of("A", "one", "B", "two", "C", "three", "D", "one", "E", "three");

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();
    private final StringWriter output = new StringWriter();
    private RaftClient client;

    @BeforeEach
    void start() throws NodeException {
        nodes.reserve("A", "B", "C", "D", "E");
        for (String id : members.keySet()) {
            NodeConfig config = NodeConfig.builder("shop", id, members)
                    .zone(ZONES.get(id))
                    .data(directory.resolve(id))
                    .build();
            nodes.put(id, RaftGroups.builder(config).stores().start());
        }
        client = RaftClient.builder()
                .endpoints(List.of(members.get("A")))
                .timeout(WAIT)
                .build();
    }

    @AfterEach
    void close() {
        client.close();
        nodes.close();
    }

    private void create(String name, String... voters) {
        assertThat(client.admin().createGroup(name, "store", List.of(voters), WAIT))
                .isTrue();
    }

    private List<String> nodesOf(String name) {
        return client.admin().listGroups().all().stream()
                .filter(group -> group.name().equals(name))
                .flatMap(group -> group.members().stream())
                .map(Groups.Node::id)
                .toList();
    }

    private int remove(String node, Runnable afterFirstMove) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        PrintWriter lines = new PrintWriter(output) {
            @Override
            public void write(String text) {
                super.write(text);
                if (text.contains("moved from") && isFirst.getAndSet(false)) {
                    afterFirstMove.run();
                }
            }
        };
        List<String> arguments =
                List.of("--endpoints", members.get("A").toString(), "members", "remove", node, "--yes");
        return ClientProgram.run(new Terminal(
                arguments,
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                lines,
                lines,
                Map.of(),
                false,
                false,
                () -> false));
    }

    @Test
    @Tag("operations")
    void a_group_that_arrives_during_the_removal_moves_too_and_a_deleted_one_does_not_stop_it() {
        create("first", "A", "B", "E");

        int exitCode = remove("E", () -> {
            assertThat(client.admin().deleteGroup("first", WAIT)).isTrue();
            create("late", "A", "B", "E");
        });

        assertThat(exitCode).as(output.toString()).isZero();
        assertThat(nodesOf("late")).hasSize(3).doesNotContain("E");
        assertThat(nodesOf(Groups.CATALOG)).doesNotContain("E");
    }

    @Test
    @Tag("operations")
    void a_group_without_a_quorum_does_not_keep_the_others_on_the_lost_node() {
        create("broken", "A", "D", "E");
        create("healthy", "A", "B", "E");
        nodes.get("D").close();
        nodes.get("E").close();

        int exitCode = remove("E", () -> {});

        assertThat(exitCode).as(output.toString()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(nodesOf("healthy")).containsExactly("A", "B", "C");
        assertThat(nodesOf("broken")).containsExactly("A", "D", "E");
    }

    @Test
    @Tag("operations")
    void a_plan_does_not_move_a_group_that_another_command_has_moved() {
        create("orders", "A", "B", "D");
        MovePlan plan = client.admin().planRemoval("D");
        assertThat(plan.moves()).extracting(MovePlan.Move::voters).containsExactly(List.of("A", "B", "C"));
        assertThat(client.admin().moveGroup("orders", "A", "E", WAIT)).isTrue();

        assertThatThrownBy(() -> client.admin().moveGroups(plan, 1, WAIT, move -> {}))
                .hasMessageContaining("the voters of the group orders have changed");

        assertThat(nodesOf("orders")).containsExactly("B", "D", "E");
    }

    @Test
    @Tag("operations")
    void the_removal_of_the_last_node_of_a_zone_names_the_groups_that_one_zone_can_stop() {
        create("orders", "A", "B", "C");

        int exitCode = remove("B", () -> {});

        assertThat(exitCode).as(output.toString()).isZero();
        assertThat(output.toString())
                .contains("warning: the nodes are in only 2 zones, so the failure of one zone stops _catalog, orders");
    }
}
