package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Groups;
import io.raftlite.client.Members;
import io.raftlite.client.RaftClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The layouts of "Networks and sites" on real processes, with 100 ms of delay in each direction between sites. */
@Tag("operations")
@EnabledOnOs(OS.LINUX)
class SitesTest {
    private static final long DELAY_MILLIS = 100;
    private static final List<String> REGION = List.of("A", "B", "C");

    @TempDir
    Path directory;

    private RealCluster cluster;
    private ProxyNetwork network;

    @AfterEach
    void endAll() throws IOException {
        cluster.close();
        network.close();
    }

    @Test
    void a_standby_gets_every_group_becomes_the_cluster_when_the_region_is_lost_and_hands_it_back() throws Exception {
        cluster = new RealCluster(directory, 3);
        cluster.useIds();
        cluster.prepare("S", "A");
        network = cluster.network();
        network.delay("S", DELAY_MILLIS);
        REGION.forEach(name -> start(name, "--groups"));
        try (RaftClient client = connect("A")) {
            createAndWrite(client, "early");
            createAndWrite(client, "deleted");
            start("S", "--groups", "--standby");
            cluster.awaitSettled();
            createAndWrite(client, "late");
            assertThat(client.admin().deleteGroup("deleted", RunningProcess.LIMIT))
                    .isTrue();
            cluster.awaitSettled();
            assertThat(client.admin().listGroups().all()).allSatisfy(group -> {
                assertThat(group.members()).extracting(Groups.Node::id).isEqualTo(REGION);
                assertThat(group.standbys()).extracting(Groups.Node::id).containsExactly("S");
            });
        }
        type("groups", "create", "late", "--on", "A,B,C");
        assertThat(cluster.client("groups", "move", "late", "A", "S").text()).contains("S is a standby");
        assertThat(type("groups")).contains("A,B,C,S(standby)");
        assertThat(cluster.client("doctor").text()).doesNotContain("promote", "no copy");

        for (String name : REGION) {
            cluster.process(name).kill();
        }
        recoverAsTheManualSays();

        try (RaftClient client = connect("S")) {
            for (String name : List.of("early", "late")) {
                try (RaftClient group = client.group(name)) {
                    assertThat(group.get("key").join()).contains(name);
                    group.set("key", "again").join();
                }
            }
            createAndWrite(client, "new");
            assertThat(client.admin().listGroups().all())
                    .allMatch(group -> group.standbys().isEmpty())
                    .extracting(Groups.Group::name)
                    .containsExactly("early", "late", "new", Groups.CATALOG);
        }

        returnAsTheManualSays();

        try (RaftClient client = connect("A")) {
            cluster.awaitSettled();
            assertThat(client.group("late").get("key").join()).contains("again");
            assertThat(client.admin().listGroups().all())
                    .hasSize(4)
                    .allSatisfy(group -> assertThat(group.members())
                            .extracting(Groups.Node::id)
                            .isEqualTo(REGION));
        }
    }

    @Test
    void a_tie_breaker_with_the_only_copy_of_a_write_hands_it_to_the_surviving_site() throws Exception {
        cluster = new RealCluster(directory, 3);
        cluster.useIds();
        network = cluster.network();
        REGION.forEach(name -> network.delay(name, DELAY_MILLIS));
        start("A");
        start("C", "--priority", "0");
        try (RaftClient client = connect("A")) {
            start("B");
            client.set("key", "seen by all").join();
            cluster.awaitSettled();
            cluster.process("B").kill();
            client.set("key", "missed by B").join();
        }

        cluster.process("A").kill();
        start("B");

        cluster.await(
                "B to lead",
                () -> cluster.status("B")
                        .filter(status -> status.get("role").getAsString().equals("leader"))
                        .isPresent());
        try (RaftClient client = connect("B")) {
            assertThat(client.get("key").join()).contains("missed by B");
            client.set("key", "written at B").join();
        }
        assertThat(cluster.awaitLeader()).isEqualTo("B");
    }

    @Test
    void a_node_behind_a_slow_link_asks_for_its_share_of_leaders_only_after_it_has_caught_up() throws Exception {
        cluster = new RealCluster(directory, 3);
        cluster.useIds();
        network = cluster.network();
        REGION.forEach(name -> start(name, "--groups"));
        List<String> groups = List.of("one", "two", "three", "four");
        try (RaftClient client = connect("A")) {
            groups.forEach(name -> createAndWrite(client, name));
            client.admin().drain("C", RunningProcess.LIMIT);
            // So all entries share one link.
            client.admin().drain("B", RunningProcess.LIMIT);
            cluster.awaitSettled();
            network.limit("C", 50_000);
            for (String name : groups) {
                try (RaftClient group = client.group(name)) {
                    for (int i = 0; i < 6; i++) {
                        group.set("key", "x".repeat(30_000)).join();
                    }
                }
            }
            int before = cluster.process("C").lines().size();

            client.admin().undrain("C");

            cluster.awaitSettled();
            assertThat(cluster.process("C").lines().stream()
                            .skip(before)
                            .dropWhile(line -> !line.contains("hands over") && !line.contains("could not take over")))
                    .noneMatch(line -> line.contains("SET key=") || line.contains("could not take over"));
        }
    }

    /** The standby restarts with the flags that it had, as if its operator had forgotten them. */
    private void recoverAsTheManualSays() throws Exception {
        typeSection("When the first region is lost");
        cluster.process("S").terminate();
        start("S", "--groups", "--standby");
    }

    private void returnAsTheManualSays() throws Exception {
        network.delay("S", 0);
        for (String name : REGION) {
            cluster.wipe(name);
            cluster.rejoin(name, "S");
            start(name, "--groups");
        }
        try (RaftClient client = connect("S")) {
            cluster.await(
                    "the region to join",
                    () -> client.group(Groups.CATALOG).admin().members().all().stream()
                                    .filter(Members.Member::isVoter)
                                    .count()
                            == 4);
        }
        cluster.awaitSettled();
        typeSection("Back to the first region");
        cluster.process("S").terminate();
        cluster.wipe("S");
        start("S", "--groups", "--standby");
    }

    private void typeSection(String heading) throws Exception {
        for (Readme.Line line : Readme.read("raft-node/docs/reference/networks.md")
                .section(heading)
                .shellLines()) {
            type(line.words().stream()
                    .skip(1)
                    .map(word -> word.endsWith(".example.com:5000")
                            ? cluster.advertised(word.substring(7, 8).toUpperCase(Locale.ROOT))
                            : word.replace("orders,carts", "early,late,new"))
                    .toArray(String[]::new));
        }
    }

    private void start(String name, String... options) {
        cluster.options(Stream.concat(Stream.of("--heartbeat", "400ms", "--election-timeout", "2s"), Stream.of(options))
                .toArray(String[]::new));
        cluster.start(name);
    }

    private RaftClient connect(String name) {
        return RaftClient.builder()
                .endpoints(List.of(URI.create(cluster.url(name))))
                .timeout(RunningProcess.LIMIT)
                .build();
    }

    private static void createAndWrite(RaftClient client, String name) {
        assertThat(client.admin().createGroup(name, "store", List.of(), RunningProcess.LIMIT))
                .isTrue();
        try (RaftClient group = client.group(name)) {
            group.set("key", name).join();
        }
    }

    /** Runs the client, which must succeed, and returns what it prints. */
    private String type(String... arguments) throws InterruptedException {
        // A busy machine may need more than the default timeout for a move.
        ClientRun client = cluster.client(
                Stream.concat(Stream.of("--timeout=50s"), Stream.of(arguments)).toArray(String[]::new));
        assertThat(client.exitCode()).as(client.text()).isZero();
        return client.text();
    }
}
