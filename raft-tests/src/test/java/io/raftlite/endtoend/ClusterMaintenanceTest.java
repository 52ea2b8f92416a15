package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A long-running cluster: members come and go, nodes restart one by one, disks are lost, backups are restored. */
@Tag("operations")
class ClusterMaintenanceTest {
    private static final String[] SMALL_SNAPSHOTS = {"--snapshot-bytes", "300KB"};

    /** The profile {@code exhaustive} sets this to twenty. */
    private static final int KILLS = Integer.getInteger("raft.kills", 4);

    @TempDir
    Path directory;

    @Test
    void a_node_joins_and_replaces_another() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3, SMALL_SNAPSHOTS)) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            fill(cluster, leader, 40, 20_000);

            cluster.join("D", leader);
            cluster.await(
                    "D to vote", () -> "voter".equals(cluster.members(leader).get(cluster.url("D"))));
            String leaving = cluster.names().stream()
                    .filter(name -> !name.equals(leader) && !name.equals("D"))
                    .findFirst()
                    .orElseThrow();
            cluster.awaitSettled();
            HttpResponse<String> removed = change(cluster, leader, "remove", cluster.url(leaving));
            assertThat(removed.statusCode()).as(removed.body()).isEqualTo(200);
            assertThat(cluster.members(leader)).hasSize(3).doesNotContainKey(cluster.url(leaving));

            cluster.process(leaving).awaitLine("its removal", line -> line.contains("this server was removed"));
            cluster.process(leaving).kill();
            cluster.forget(leaving);
            cluster.process(leader).kill();
            cluster.awaitLeader();
            assertThat(cluster.value("D", "key39")).hasSize(20_000);

            cluster.start(leader);
            cluster.awaitLeader();
        }
    }

    private static HttpResponse<String> change(RealCluster cluster, String via, String change, String id)
            throws IOException, InterruptedException {
        return cluster.post(via, "/api/v1/members", "{\"change\":\"" + change + "\",\"id\":\"" + id + "\"}");
    }

    private static void fill(RealCluster cluster, String via, int keys, int bytes) throws Exception {
        for (int i = 0; i < keys; i++) {
            HttpResponse<String> response = cluster.submit(via, "SET key" + i + "=" + "v".repeat(bytes));
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    @Test
    void a_wiped_disk_is_refused_until_its_member_was_removed_and_added_again() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            String wiped = cluster.otherThan(leader);
            cluster.process(wiped).kill();
            cluster.wipe(wiped);

            cluster.start(wiped);
            cluster.process(wiped).awaitLine("the refusal", line -> line.contains("wiped"));
            assertThat(cluster.submit(leader, "SET x=1").statusCode()).isEqualTo(200);
            cluster.process(wiped).kill();
            cluster.wipe(wiped);
            String url = cluster.url(wiped);
            assertThat(change(cluster, leader, "remove", url).statusCode()).isEqualTo(200);
            cluster.forget(wiped);

            cluster.join("E", leader);
            cluster.await(
                    "E to vote", () -> "voter".equals(cluster.members(leader).get(cluster.url("E"))));
            assertThat(cluster.value("E", "x")).isEqualTo("1");
        }
    }

    /** Only the leader knows what the node had acknowledged, so the leader must not change, even on a busy machine. */
    @Test
    void a_node_that_starts_on_an_old_copy_of_its_data_is_refused_until_it_was_removed_and_added_again()
            throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3, "--election-timeout", "3s")) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            String restored = cluster.otherThan(leader);
            String url = cluster.url(restored);
            Path image = directory.resolve("image");
            copy(cluster.data(restored), image);
            assertThat(cluster.submit(leader, "SET x=1").statusCode()).isEqualTo(200);
            cluster.awaitSettled();
            cluster.process(restored).kill();
            cluster.wipe(restored);
            copy(image, cluster.data(restored));

            cluster.start(restored).awaitLine("the refusal", line -> line.contains("forgot entries"));
            assertThat(cluster.client("doctor").text()).contains("raft-client members repair " + url);
            // The procedure of earlier releases still works.
            // With this election timeout, a node that was refused holds a request for six seconds.
            for (String change : List.of("remove", "add")) {
                ClientRun client = cluster.client("members", change, url, "--yes", "--timeout", "60s");
                assertThat(client.exitCode()).as(client.text()).isZero();
            }

            cluster.await(
                    "it to vote again",
                    () -> "voter".equals(cluster.members(leader).get(url)));
            assertThat(cluster.value(restored, "x")).isEqualTo("1");
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = to.resolve(from.relativize(file));
                if (!Files.isDirectory(copy)) {
                    Files.copy(file, copy);
                }
            }
        }
    }

    @Test
    void a_backup_comes_back_in_a_fresh_cluster() throws Exception {
        Path backup = directory.resolve("backup.bin");
        try (RealCluster cluster = new RealCluster(directory.resolve("old"), 1)) {
            Files.createDirectories(directory.resolve("old"));
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            fill(cluster, leader, 50, 30_000);
            cluster.download(leader, "/api/v1/backup", backup);
        }

        Files.createDirectories(directory.resolve("new"));
        try (RealCluster cluster = new RealCluster(directory.resolve("new"), 3)) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            byte[] damaged = Files.readAllBytes(backup);
            damaged[damaged.length / 2] ^= 1;
            assertThat(cluster.post(leader, "/api/v1/restore", BodyPublishers.ofByteArray(damaged), "")
                            .body())
                    .contains("bad-backup");

            HttpResponse<String> restored = cluster.post(leader, "/api/v1/restore", BodyPublishers.ofFile(backup), "");

            assertThat(restored.statusCode()).as(restored.body()).isEqualTo(200);
            assertThat(JsonParser.parseString(restored.body())
                            .getAsJsonObject()
                            .get("keys")
                            .getAsInt())
                    .isEqualTo(50);
            for (String name : cluster.names()) {
                assertThat(cluster.value(name, "key49")).hasSize(30_000);
            }
            assertThat(cluster.post(leader, "/api/v1/restore", BodyPublishers.ofFile(backup), "")
                            .body())
                    .contains("not-empty");
        }
    }

    @Test
    void a_node_that_is_killed_at_many_points_of_a_snapshots_install_comes_up_in_the_end() throws Exception {
        long seed = Long.getLong("raft.first", 1);
        Random random = new Random(seed);
        // Two megabytes at one per second, so that the download lasts long enough for a kill to hit it.
        try (RealCluster cluster =
                new RealCluster(directory, 3, "--snapshot-bytes", "300KB", "--snapshot-rate", "4MB")) {
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            String laggard = cluster.otherThan(leader);
            cluster.process(laggard).kill();
            fill(cluster, leader, 100, 20_000);

            for (int round = 0; round < KILLS; round++) {
                RunningProcess process = cluster.start(laggard);
                // A node that was killed between its install and its response needs no other snapshot.
                cluster.await(
                        "a snapshot that is fetched",
                        () -> process.text().contains("fetches the snapshot") || hasCaughtUp(cluster, laggard, leader));
                synchronized (this) {
                    wait(1 + random.nextInt(700));
                }
                process.kill();
                // Read the node's progress from the leader, because the node kept receiving until it was killed.
                long reached = index(cluster, leader, "lastLogIndex");
                fill(cluster, leader, 60, 20_000);
                // If the download had finished, the leader keeps the log after it until the node has been unreachable
                // for a while. If not, it keeps the snapshot and the log for minutes, so that the download can resume.
                cluster.await("the node to need a snapshot", () -> {
                    writeAgain(cluster, leader);
                    return offersSnapshot(cluster, leader) || index(cluster, leader, "firstLogIndex") > reached + 1;
                });
            }
            cluster.start(laggard);
            cluster.awaitSettled();

            assertThat(cluster.value(laggard, "key99")).as("seed " + seed).hasSize(20_000);
            cluster.process(leader).kill();
            cluster.awaitLeader();
            assertThat(cluster.value(laggard, "key19")).as("seed " + seed).hasSize(20_000);
        }
    }

    private static boolean hasCaughtUp(RealCluster cluster, String name, String leader) {
        return cluster.status(name)
                .filter(status -> status.get("appliedIndex").getAsLong() >= index(cluster, leader, "commitIndex"))
                .isPresent();
    }

    private static boolean offersSnapshot(RealCluster cluster, String leader) {
        return cluster.status(leader).orElseThrow().getAsJsonArray("members").asList().stream()
                .map(member -> member.getAsJsonObject().get("installing"))
                .anyMatch(installing -> installing != null && installing.getAsBoolean());
    }

    private static long index(RealCluster cluster, String name, String field) {
        return cluster.status(name).orElseThrow().get(field).getAsLong();
    }

    private static void writeAgain(RealCluster cluster, String leader) {
        try {
            fill(cluster, leader, 10, 20_000);
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }
}
