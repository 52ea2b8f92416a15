package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the client's jar, with real nodes. */
@Tag("operations")
class ClientCommandsTest {
    private static final int KEYS = 30;

    @TempDir
    Path directory;

    @Test
    void members_are_added_promoted_replaced_and_removed() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            assertThat(done(cluster, "members", "list"))
                    .contains(cluster.url("A"), cluster.url("B"), cluster.url("C"), "3 voters");

            cluster.prepare("D", leader);
            assertThat(done(cluster, "members", "add", cluster.url("D"), "--learner"))
                    .containsPattern(cluster.url("D") + ".*learner");
            cluster.start("D");
            cluster.awaitSettled();
            assertThat(cluster.members(leader)).containsEntry(cluster.url("D"), "learner");
            done(cluster, "members", "promote", cluster.url("D"));
            assertThat(cluster.members(leader)).containsEntry(cluster.url("D"), "voter");

            String old = cluster.otherThan(leader);
            cluster.prepare("E", leader);
            RunningProcess replace = cluster.beginClient(
                    "members", "replace", cluster.url(old), cluster.url("E"), cluster.url("E"), "--yes");
            replace.awaitLine("its first step", line -> line.contains("step 1 of 2"));
            cluster.start("E");
            assertThat(replace.awaitExit(Duration.ofSeconds(60)))
                    .as(replace.text())
                    .isZero();
            assertThat(replace.text()).contains("step 2 of 2");
            assertThat(cluster.members(leader))
                    .containsEntry(cluster.url("E"), "voter")
                    .doesNotContainKey(cluster.url(old));
            cluster.process(old).kill();
            cluster.forget(old);

            ClientRun unsure = cluster.client("members", "remove", cluster.url("D"));
            assertThat(unsure.exitCode()).isEqualTo(2);
            assertThat(unsure.text()).contains("--yes");
            cluster.awaitSettled();
            assertThat(done(cluster, "members", "remove", cluster.url("D"), "--yes"))
                    .doesNotContain(cluster.url("D"))
                    .contains("3 voters");
        }
    }

    /** Java reads a hosts file for each lookup, and a pipe without a writer never opens. */
    @Test
    void a_name_whose_lookup_hangs_is_passed_over() throws Exception {
        Path hosts = directory.resolve("hosts");
        assertThat(new ProcessBuilder("mkfifo", hosts.toString()).start().waitFor())
                .isZero();
        try (RealCluster cluster = new RealCluster(directory, 1)) {
            cluster.startSettled();
            List<String> command = Jars.clientCommand();
            command.add(1, "-Djdk.net.hosts.file=" + hosts);
            String endpoints = "http://stopped.test:5000," + cluster.url("A").replace("localhost", "127.0.0.1");
            command.addAll(List.of("-e", endpoints, "set", "x", "1"));

            try (RunningProcess client = RunningProcess.start(directory, command)) {
                assertThat(client.awaitExit(RunningProcess.LIMIT))
                        .as(client::text)
                        .isZero();
            }
        }
    }

    private static String done(RealCluster cluster, String... arguments) throws InterruptedException {
        ClientRun client = cluster.client(arguments);
        assertThat(client.exitCode()).as(client.text()).isZero();
        return client.text();
    }

    /** Like an installation in a folder with a blank in its name, a link on the path, and a plain shell. */
    @Test
    void the_script_runs_through_a_link_and_starts_faster_the_next_time() throws Exception {
        Path folder = Files.createDirectories(directory.resolve("raft lite"));
        Files.copy(Jars.root().resolve("raft-client/bin/raft-client"), folder.resolve("raft-client"));
        Files.copy(Jars.clientJar(), folder.resolve("raft-client.jar"));
        Files.createSymbolicLink(directory.resolve("rc"), Path.of("raft lite/raft-client"));

        assertThat(shell("sh rc --version", Map.of())).startsWith("raft-client ");
        try (RealCluster cluster = new RealCluster(directory, 1)) {
            cluster.await("the archive of classes", () -> hasArchive(folder));
            cluster.startSettled();
            // With this option Java does not start at all unless it can use the archive.
            Map<String, String> environment =
                    Map.of("RAFT_ENDPOINTS", cluster.url("A"), "JAVA_OPTS", "-Xshare:on", "LC_ALL", "C");
            assertThat(shell("sh rc set name \"$(printf 'J\\303\\274rgen  B')\"", environment))
                    .isEqualTo("OK");
            assertThat(shell("sh rc get name", environment)).isEqualTo("Jürgen  B");
            assertThat(shell("sh rc lock job -- sh -c 'echo $LC_ALL$RAFT_CALLER_LC_ALL'", environment))
                    .isEqualTo("C");
        }
    }

    private static boolean hasArchive(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            List<String> names =
                    files.map(file -> file.getFileName().toString()).toList();
            return names.size() == 3 && names.stream().anyMatch(name -> name.endsWith(".jsa"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String shell(String line, Map<String, String> environment) throws Exception {
        try (RunningProcess process = RunningProcess.start(directory, List.of("sh", "-c", line), environment)) {
            assertThat(process.awaitExit(Duration.ofSeconds(60)))
                    .as(process.text())
                    .isZero();
            return process.text().strip();
        }
    }

    @Test
    void the_leader_hands_over_and_a_named_node_takes_a_snapshot() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            String successor = cluster.otherThan(leader);
            done(cluster, "set", "x", "1");

            assertThat(done(cluster, "transfer", successor)).contains(cluster.url(successor), "leads in term");
            assertThat(cluster.awaitLeader()).isEqualTo(successor);
            assertThat(done(cluster, "leader")).contains(cluster.url(successor));

            assertThat(done(cluster, "snapshot", leader)).contains("snapshot of index", "bytes");
            assertThat(snapshotIndex(cluster, leader)).isPositive();
            assertThat(snapshotIndex(cluster, successor)).isZero();
        }
    }

    /** Two megabytes at 20 kilobytes a second, so that the snapshot is still being sent when the test checks it. */
    @Test
    void the_status_shows_the_progress_of_a_snapshot_that_a_node_receives() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3, "--snapshot-bytes", "300KB")) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            String laggard = cluster.otherThan(leader);
            cluster.process(laggard).kill();
            for (int i = 0; i < 100; i++) {
                assertThat(cluster.submit(leader, "SET key" + i + "=" + "v".repeat(20_000))
                                .statusCode())
                        .isEqualTo(200);
            }
            List<String> ahead = cluster.names().stream()
                    .filter(name -> !name.equals(laggard))
                    .toList();
            for (String name : ahead) {
                cluster.await(name + " to take a snapshot", () -> snapshotIndex(cluster, name) > 0);
                cluster.process(name).kill();
            }

            cluster.options("--snapshot-bytes", "300KB", "--snapshot-rate", "20KB");
            cluster.startAll();
            cluster.await("bytes of a snapshot", () -> receivedBytes(cluster, laggard) > 0);
            String successor = cluster.awaitLeader();
            assertThat(done(cluster, "status"))
                    .contains(laggard + " receives the snapshot of index", "from " + successor);
            long received = receivedBytes(cluster, laggard);
            cluster.await("more of them", () -> receivedBytes(cluster, laggard) > received);
        }
    }

    private static long receivedBytes(RealCluster cluster, String name) {
        return cluster.status(name)
                .map(status -> status.getAsJsonObject("snapshot").get("receiving"))
                .filter(JsonElement::isJsonObject)
                .map(receiving -> receiving.getAsJsonObject().get("bytes").getAsLong())
                .orElse(0L);
    }

    private static long snapshotIndex(RealCluster cluster, String name) {
        return cluster.status(name)
                .orElseThrow()
                .getAsJsonObject("snapshot")
                .get("index")
                .getAsLong();
    }

    @Test
    void a_backup_of_one_cluster_is_restored_into_a_fresh_one() throws Exception {
        Path file = directory.resolve("monday.raft");
        Path old = Files.createDirectories(directory.resolve("old"));
        try (RealCluster cluster = new RealCluster(old, 1)) {
            cluster.startSettled();
            for (int i = 0; i < KEYS; i++) {
                assertThat(cluster.submit("A", "SET key" + i + "=value" + i).statusCode())
                        .isEqualTo(200);
            }
            assertThat(done(cluster, "backup", file.toString())).contains("bytes, sha-256");
            ClientRun again = cluster.client("backup", file.toString());
            assertThat(again.exitCode()).isEqualTo(2);
            assertThat(again.text()).contains("exists", "--force");
        }

        Path fresh = Files.createDirectories(directory.resolve("fresh"));
        try (RealCluster cluster = new RealCluster(fresh, 3)) {
            cluster.startSettled();
            assertThat(done(cluster, "restore", file.toString())).contains(KEYS + " keys restored");
            for (String name : cluster.names()) {
                assertThat(cluster.value(name, "key" + (KEYS - 1))).isEqualTo("value" + (KEYS - 1));
            }
            ClientRun again = cluster.client("restore", file.toString());
            assertThat(again.exitCode()).as(again.text()).isEqualTo(5);
            assertThat(done(cluster, "restore", file.toString(), "--force", "--yes"))
                    .contains(KEYS + " keys restored");
        }
    }
}
