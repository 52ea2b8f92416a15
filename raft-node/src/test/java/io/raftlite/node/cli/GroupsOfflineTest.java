package io.raftlite.node.cli;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.Sum;
import io.raftlite.ports.LocalNodes;
import java.io.IOException;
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
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a node with groups: {@code data}, {@code recover}, {@code --check}, and scheduled backups. */
@Tag("operations")
class GroupsOfflineTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> addresses = nodes.addresses();
    private StringWriter said = new StringWriter();

    private void found(String... ids) throws Exception {
        nodes.reserve(ids);
        for (String id : ids) {
            start(id);
        }
    }

    private NodeConfig.Builder config(String id) {
        return NodeConfig.builder("raft", id, addresses)
                .data(directory.resolve(id))
                .backups(directory.resolve("backups"), Duration.ofHours(1), 2);
    }

    private void start(String id) throws Exception {
        nodes.put(
                id,
                RaftGroups.builder(config(id).build())
                        .kind("sum", name -> new Sum())
                        .start());
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void create(String group, String... on) throws Exception {
        // The catalog refuses until it has elected a leader.
        await().atMost(WAIT)
                .ignoreExceptions()
                .until(() ->
                        nodes.get(on[0]).create(group, "sum", Set.of(on), WAIT).get());
        for (String node : on) {
            add(node, group, 1);
            group(node, group).read(() -> true).get(1, MINUTES);
        }
    }

    private RaftNode group(String node, String name) {
        await().atMost(WAIT).until(() -> nodes.get(node).find(name).isPresent());
        return nodes.get(node).find(name).orElseThrow();
    }

    private long add(String node, String group, long number) throws Exception {
        return group(node, group)
                .submit(Sum.number(number))
                .get(1, MINUTES)
                .result()
                .getLong(0);
    }

    private int run(String... words) {
        said = new StringWriter();
        return NodeProgram.run(new PrintWriter(said, true), new PrintWriter(said, true), words);
    }

    private String data(String node) {
        return directory.resolve(node).toString();
    }

    private int check(String... more) {
        Stream<String> words = Stream.of(
                "--check",
                "--id",
                "A",
                "--data",
                data("A"),
                "--port",
                "" + addresses.get("A").getPort());
        return run(Stream.concat(words, Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void a_recovery_changes_only_the_groups_without_a_majority_and_can_be_repeated() throws Exception {
        found("A", "B", "C");
        create("everywhere", "A", "B", "C");
        create("own", "B");
        assertThat(run("recover", "--members", "B", "--data", data("B"), "--yes"))
                .isOne();
        assertThat(said.toString()).contains("it is in use");
        stop();
        Path untouched = directory.resolve("B/groups/own/identity");
        String identity = Files.readString(untouched);

        assertThat(run("recover", "--members", "B,X", "--data", data("B"), "--yes"))
                .isEqualTo(2);
        assertThat(run("recover", "--members", "A", "--data", data("B"), "--yes"))
                .isEqualTo(2);
        assertThat(run("recover", "--members", "B,C", "--data", data("B"), "--yes"))
                .isZero();
        assertThat(said.toString()).contains("no group to recover");
        assertThat(run("recover", "--members", "B", "--data", data("B"))).isZero();
        assertThat(said.toString())
                .contains("lost nodes [A, C]", "_catalog: to recover", "everywhere: to recover", "own: unchanged");
        assertThat(run("recover", "--members", "B", "--data", data("B"), "--yes"))
                .isZero();
        assertThat(said.toString()).contains("_catalog: recovered", "everywhere: recovered");
        assertThat(run("recover", "--members", "B", "--data", data("B"), "--yes"))
                .isZero();
        assertThat(said.toString()).contains("no group to recover");

        assertThat(untouched).hasContent(identity);
        start("B");
        assertThat(add("B", "everywhere", 10)).isEqualTo(13);
        assertThat(group("B", "everywhere").status().configuration().voters()).containsExactly(NodeId.of("B"));
        create("later", "B");
    }

    @Test
    void members_with_writes_that_a_recovery_lacks_keep_their_data_until_it_is_pruned() throws Exception {
        found("A", "B", "C");
        create("orders", "A", "B", "C");
        nodes.get("C").close();
        for (int write = 0; write < 5; write++) {
            add("A", "orders", 10);
        }
        stop();
        assertThat(run("recover", "--members", "C", "--data", data("C/groups/orders"), "--yes"))
                .isZero();
        // C reports its members only after the jump, when its indexes are far above those of the others.
        start("C");
        add("C", "orders", 0);
        start("A");
        start("B");

        await().atMost(WAIT).until(() -> ask("GET", "/groups").contains("\"orphan\":true"));
        // Once the node has started this group, it has applied the catalog past the leftover group.
        create("later", "A");

        assertThat(directory.resolve("A/groups/orders/identity")).exists();
        assertThat(ask("DELETE", "/api/v1/leftovers/orders")).contains("\"deleted\":true");
        assertThat(directory.resolve("A/groups/orders")).doesNotExist();
    }

    @Test
    void a_recovered_group_that_has_had_a_leader_needs_no_confirmation_after_a_restart() throws Exception {
        found("A", "B", "C");
        create("orders", "A", "B", "C");
        stop();
        assertThat(run("recover", "--members", "C", "--data", data("C"), "--yes"))
                .isZero();
        Path plan = directory.resolve("C/recovery");
        byte[] stored = Files.readAllBytes(plan);
        start("C");
        add("C", "orders", 10);
        stop();
        // The node has stopped before it could delete its plan.
        Files.write(plan, stored);
        start("A");
        start("B");

        start("C");

        group("C", "orders").ready().get(1, MINUTES);
        assertThat(add("C", "orders", 0)).isEqualTo(13);
    }

    @Test
    void a_copy_that_missed_its_move_and_was_recovered_alone_never_leads() throws Exception {
        found("A", "B", "C", "D", "E");
        create("moved", "A", "B", "C");
        create("stayed", "A", "B", "C");
        nodes.get("C").close();
        assertThat(nodes.get("A").move("moved", "C", "D", WAIT).get()).isTrue();
        add("D", "moved", 10);
        group("D", "moved").read(() -> true).get(1, MINUTES);
        stop();
        for (String id : List.of("C", "D", "E")) {
            assertThat(run("recover", "--members", "C,D,E", "--data", data(id), "--yes"))
                    .isZero();
        }

        start("C");
        RaftNode outdated = group("C", "moved");
        assertThatThrownBy(() -> add("C", "moved", 100)).hasCauseInstanceOf(RaftException.NotLeader.class);
        start("D");
        start("E");

        group("D", "moved").ready().get(1, MINUTES);
        group("C", "stayed").ready().get(1, MINUTES);
        assertThat(add("D", "moved", 0)).isEqualTo(13);
        assertThat(add("C", "stayed", 0)).isEqualTo(3);
        assertThat(outdated.status().leader()).isEqualTo(NodeId.NONE);
    }

    private String ask(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(addresses.get("A").resolve(path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void a_damaged_group_is_named_and_the_others_are_still_read() throws Exception {
        found("A");
        create("first", "A");
        create("second", "A");
        stop();
        assertThat(run("data", "verify", data("A"))).isZero();
        Files.writeString(directory.resolve("A/groups/first/identity"), "edited");

        assertThat(run("data", "verify", data("A"))).isOne();
        assertThat(said.toString()).contains("== groups/second\nOK", "damaged or unreadable: first\n");
        assertThat(run("data", "inspect", "--json", data("A"))).isOne();
        assertThat(said.toString().lines()).hasSize(4).last().asString().contains("\"clusterName\":\"raft/second\"");
        assertThat(run("data", "dump", data("A"))).isEqualTo(2);
        assertThat(check("--groups")).isOne();
        assertThat(said.toString()).contains("the node would start, but the group first could not start");
    }

    @Test
    void a_directory_of_the_other_kind_of_node_is_refused() throws Exception {
        found("A");
        stop();
        NodeConfig other = config("A").data(directory.resolve("plain")).build();
        RaftNode.start(other, new Sum()).close();

        assertThat(check()).isOne();
        assertThat(said.toString()).contains("start that with --groups");
        assertThatThrownBy(() -> RaftNode.start(config("A").build(), new Sum()))
                .hasMessageContaining("belongs to a node with groups");
        assertThatThrownBy(() -> RaftGroups.start(other)).hasMessageContaining("belongs to a node without groups");
        assertThatThrownBy(() -> RaftGroups.builder(other).check())
                .hasMessageContaining("belongs to a node without groups");
    }

    @Test
    void each_group_but_the_catalog_gets_scheduled_backups_and_reports_its_own_failure() throws Exception {
        Path backups = Files.createDirectory(directory.resolve("backups"));
        Files.writeString(backups.resolve("blocked"), "a file in the place of a directory");
        found("A");
        create("blocked", "A");
        create("orders", "A");
        RaftNode orders = group("A", "orders");

        await().atMost(WAIT)
                .until(() -> group("A", "blocked")
                        .served()
                        .report()
                        .status()
                        .failingBackup()
                        .isPresent());
        await().atMost(WAIT)
                .until(() -> orders.served().report().lastBackup().orElseThrow().getEpochSecond() > 0);

        assertThat(orders.served().report().status().failingBackup()).isEmpty();
        assertThat(files(backups))
                .filteredOn(file -> !file.toString().contains("groups-A-"))
                .as("besides the manifest")
                .containsExactly(backups.resolve("blocked"), backups.resolve("orders"));
        orders.restore(files(backups.resolve("orders")).get(0));
    }

    private static List<Path> files(Path in) throws IOException {
        try (Stream<Path> files = Files.list(in)) {
            return files.sorted().toList();
        }
    }
}
