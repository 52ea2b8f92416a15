package io.raftlite.endtoend;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code members repair} on real processes, while clients count. */
class RepairTest {

    private enum Harm {
        EMPTY_DISK,
        DAMAGED_BYTE,
        OLD_COPY
    }

    private static final List<String> GROUPS = List.of("orders", "carts");
    private static final String MARK = "a-value-to-damage";

    @TempDir
    Path directory;

    private final List<RestartLoad> loads = new ArrayList<>();
    private RealCluster cluster;
    private List<RaftClient> stores;
    private boolean hasGroups;
    private int copies;

    @AfterEach
    void stop() throws InterruptedException {
        for (RestartLoad load : loads) {
            load.end();
        }
        cluster.close();
    }

    /** One cluster takes all its cases, so each also follows an earlier repair. */
    @ParameterizedTest(name = "with groups: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("operations")
    void one_command_repairs_each_disk_of_a_leader_and_of_a_follower_and_loses_nothing(boolean groups)
            throws Exception {
        start(groups);
        for (RaftClient store : stores) {
            loads.add(RestartLoad.of(
                    "counter",
                    Duration.ofMillis(50),
                    command -> store.submit(command).join().result()));
        }

        for (Harm harm : Harm.values()) {
            for (boolean isLeader : List.of(true, false)) {
                String name = strike(harm, isLeader);

                cluster.await(
                        "advice for " + harm,
                        () -> doctor().contains("raft-client members repair " + cluster.url(name)));
                ClientRun repair = cluster.client("members", "repair", name, "--yes");

                assertThat(repair.lines())
                        .as("%s at %s", harm, name)
                        .anyMatch(line -> line.matches("repaired " + name + ".* tolerates 1 failure"));
                assertThat(repair.exitCode()).isZero();
                for (RestartLoad load : loads) {
                    load.awaitResponses(10);
                }
            }
        }

        for (RestartLoad load : loads) {
            load.end();
            assertThat(load.failures()).isEmpty();
        }
        stores.forEach(store -> RealCluster.requireSameData(store, 3));
        cluster.await(
                "a healthy cluster",
                () -> cluster.javaClient().admin().examine().isHealthy());
    }

    @Test
    @Tag("operations")
    void a_sound_member_is_refused_and_so_is_a_repair_without_a_majority_of_the_others() throws Exception {
        start(false);
        ClientRun ofSound = cluster.client("members", "repair", "C", "--yes");
        ClientRun byItself = cluster.client("members", "replace", "C", "C", cluster.url("C"), "--yes");
        cluster.process("B").kill();
        cluster.process("C").kill();
        cluster.wipe("C");
        cluster.start("C");
        cluster.await(
                "the refusal",
                () -> cluster.status("C")
                        .filter(status -> status.toString().contains("\"code\":\"refused\""))
                        .isPresent());

        ClientRun withoutQuorum = cluster.client("members", "repair", "C", "--yes");

        assertThat(ofSound.lines()).anyMatch(line -> line.contains("C needs no repair"));
        assertThat(byItself.lines()).anyMatch(line -> line.contains("raft-client members repair C"));
        assertThat(withoutQuorum.lines()).anyMatch(line -> line.contains("raft-client recover --lost"));
        assertThat(List.of(ofSound.exitCode(), byItself.exitCode(), withoutQuorum.exitCode()))
                .doesNotContain(0);
        assertThat(cluster.members("A").values()).containsExactly("voter", "voter", "voter");
    }

    private void start(boolean groups) throws InterruptedException {
        hasGroups = groups;
        cluster = groups ? new RealCluster(directory, 3, "--groups") : new RealCluster(directory, 3);
        cluster.startSettled();
        RaftClient client = cluster.javaClient();
        for (String group : groups ? GROUPS : List.<String>of()) {
            cluster.requireClient("groups", "create", group);
        }
        stores = groups ? GROUPS.stream().map(client::group).toList() : List.of(client);
    }

    /** Harms the disk of a node, starts it again as its message says, and returns its name. */
    private String strike(Harm harm, boolean isLeader) throws Exception {
        RaftClient first = stores.get(0);
        String leader = first.admin().status().leader().orElseThrow().name().substring(0, 1);
        String name = isLeader ? leader : cluster.otherThan(leader);
        Path image = directory.resolve("copy" + ++copies);
        if (harm == Harm.OLD_COPY) {
            cluster.pause(name);
            copy(cluster.data(name), image);
            cluster.resume(name);
        }
        // A leader notices an old copy only if the member has confirmed later entries to it.
        String witness = harm == Harm.OLD_COPY ? cluster.otherThan(name) : leader;
        first.admin()
                .transfer(first.admin().members().all().stream()
                        .filter(member -> member.name().startsWith(witness))
                        .findAny()
                        .orElseThrow()
                        .id());
        for (int i = 0; i < 20; i++) {
            first.set("mark", MARK + copies).join();
        }
        cluster.awaitSettled();
        cluster.process(name).kill();

        if (harm == Harm.DAMAGED_BYTE) {
            damage(name);
        } else {
            cluster.wipe(name);
        }
        if (harm == Harm.OLD_COPY) {
            Files.move(image, cluster.data(name));
        }
        if (harm == Harm.DAMAGED_BYTE && !hasGroups) {
            RunningProcess refused = cluster.start(name);
            assertThat(refused.awaitExit(RunningProcess.LIMIT)).isNotZero();
            assertThat(refused.lines())
                    .anyMatch(line -> line.endsWith(
                            "move the directory aside, start the node with its usual flags, and run: raft-client members repair "
                                    + name));
            Files.move(cluster.data(name), image);
        }
        cluster.start(name);
        return name;
    }

    /** Changes one byte of a record that later ones follow. With groups, a start and a stop first move it from the shared log to its group. */
    private void damage(String name) throws Exception {
        if (hasGroups) {
            cluster.start(name);
            cluster.awaitReady(name);
            cluster.process(name).terminate();
        }
        for (Path log : cluster.files(name, ".log")) {
            int offset = new String(Files.readAllBytes(log), ISO_8859_1).indexOf(MARK + copies);
            if (offset >= 0 && !log.toString().contains("shared-log")) {
                try (RandomAccessFile bytes = new RandomAccessFile(log.toFile(), "rw")) {
                    bytes.seek(offset);
                    bytes.write('X');
                }
                return;
            }
        }
        throw new AssertionError("no log of " + name + " has the mark");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    private String doctor() {
        return cluster.javaClient().admin().examine().findings().toString();
    }
}
