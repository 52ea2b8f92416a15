package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Groups;
import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Deletes a group on real processes, and types the manual's commands that undo a delete into a shell. */
@Tag("operations")
@DisabledOnOs(OS.WINDOWS)
class UndoDeleteTest {
    private static final int BRING_BACK = 0;
    private static final int RUN_ONE_COPY = 1;
    private static final int RESTORE = 2;
    private static final int PURGE = 3;

    @TempDir
    Path directory;

    private final List<RunningProcess> shells = new ArrayList<>();
    private RealCluster cluster;
    private RaftClient client;
    private List<String> blocks;

    @BeforeEach
    void deleteOrders() throws Exception {
        cluster = new RealCluster(directory, 3, "--groups");
        cluster.useIds();
        cluster.startSettled();
        List<Integer> ports =
                new ArrayList<>(cluster.names().stream().map(cluster::port).toList());
        ports.addAll(FreePorts.find(1));
        blocks = Stream.of(
                        Readme.read("raft-node/docs/guide/emergencies.md").section("A group was deleted"),
                        Readme.read("raft-node/docs/reference/groups.md").section("The trash"))
                .flatMap(section -> section.onPorts(ports).blocks("sh").stream())
                .toList();
        client = RaftClient.builder()
                .endpoints(cluster.names().stream()
                        .map(cluster::url)
                        .map(URI::create)
                        .toList())
                .timeout(RunningProcess.LIMIT)
                .build();
        createOrders("a lamp");
        type("raft-client health --wait 1m --all");
        assertThat(client.admin().deleteGroup("orders", RunningProcess.LIMIT)).isTrue();
        cluster.await(
                "all nodes to delete the group",
                () -> client.admin().listGroups().leftovers().isEmpty());
    }

    @AfterEach
    void endAll() {
        shells.forEach(RunningProcess::close);
        cluster.close();
        client.close();
    }

    @Test
    void a_deleted_group_comes_back_with_its_writes_and_its_place_in_the_catalog() throws Exception {
        type(blocks.get(BRING_BACK));

        for (String name : cluster.names()) {
            cluster.process(name).terminate();
            cluster.start(name);
            type("raft-client health --wait 1m --all");
        }

        assertThat(type("raft-client --group orders get 1")).isEqualTo("a lamp");
        cluster.await(
                "the catalog to list the group",
                () -> client.admin().listGroups().all().stream()
                        .map(Groups.Group::kind)
                        .anyMatch("store"::equals));
        type("raft-client doctor");
    }

    @Test
    void one_copy_is_restored_beside_a_new_group_of_its_name_and_then_purged_everywhere() throws Exception {
        createOrders("a chair");
        List<String> lines = blocks.get(RUN_ONE_COPY).lines().toList();

        type(String.join("\n", lines.subList(0, lines.size() - 1)));
        begin("exec " + lines.get(lines.size() - 1)).awaitLine("its port", line -> line.contains("listening on"));

        assertThat(type(blocks.get(RESTORE))).endsWith("a lamp");
        assertThat(type(blocks.get(PURGE))).endsWith("removed: 3");
        assertThat(type("find data -name '.trash-*'")).isEmpty();
        assertThat(type("raft-client --group orders get 1")).isEqualTo("a chair");

        cluster.process("C").kill();
        RunningProcess incomplete = begin(blocks.get(PURGE));
        assertThat(incomplete.awaitExit(RunningProcess.LIMIT)).isEqualTo(5);
        assertThat(incomplete.text()).contains(cluster.url("C") + " does not respond");
    }

    private void createOrders(String value) {
        assertThat(client.admin().createGroup("orders", "store", cluster.names(), RunningProcess.LIMIT))
                .isTrue();
        try (RaftClient orders = client.group("orders")) {
            orders.set("1", value).join();
        }
    }

    /** Runs commands that must all succeed, and returns what they print. */
    private String type(String commands) throws InterruptedException {
        Optional<List<String>> arguments = Readme.clientArguments(commands);
        if (arguments.isPresent()) {
            ClientRun run = ClientRun.of(directory, arguments.get(), Map.of("RAFT_ENDPOINTS", cluster.urls()));
            assertThat(run.exitCode()).as("%s: %s", commands, run.text()).isZero();
            return run.text();
        }
        RunningProcess shell = begin(commands);
        assertThat(shell.awaitExit(RunningProcess.LIMIT))
                .as("%s: %s", commands, shell.text())
                .isZero();
        return shell.text();
    }

    private RunningProcess begin(String commands) {
        String script = commands.replace("raft-node ", quoted(Jars.nodeCommand()))
                .replace("raft-client ", quoted(Jars.clientCommand()));
        RunningProcess shell =
                RunningProcess.start(directory, List.of("sh", "-ec", script), Map.of("RAFT_ENDPOINTS", cluster.urls()));
        shells.add(shell);
        return shell;
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> "'" + word + "' ").collect(Collectors.joining());
    }
}
