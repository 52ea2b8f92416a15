package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlite.sim.LinearizabilityChecker;
import io.raftlite.sim.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on small file systems that fill up and are freed again: nothing is lost, and no node stops. */
@Tag("disks")
@ExtendWith(SkipReason.class)
@Timeout(600)
class DiskFullTest {
    private static final String BULK = "x".repeat(100_000);

    @TempDir
    Path directory;

    @Test
    void a_cluster_outlives_a_full_disk_of_its_leader_and_then_of_all() throws Exception {
        assumeTrue(
                Boolean.getBoolean("raft.disks"), "skipped: it mounts file systems, and is run by -Dtests.tags=disks");
        MountedFileSystem.assumePossible(directory);
        TreeMap<String, MountedFileSystem> disks = new TreeMap<>();
        try (RealCluster cluster = new RealCluster(directory, 3);
                RecordedLoad load = new RecordedLoad()) {
            for (String name : cluster.names()) {
                disks.put(name, MountedFileSystem.memory(cluster.data(name), "80m"));
            }
            cluster.startSettled();
            String leader = cluster.awaitLeader();
            startClients(cluster, load);

            disks.get(leader).fill();
            cluster.await(leader + " to have no room", () -> {
                writeBulk(cluster);
                return isFull(cluster, leader);
            });
            cluster.await(
                    "the others to serve", () -> writeBulk(cluster, leader).contains("\"success\":true"));
            assertThat(cluster.client("doctor").text())
                    .contains("the disk of " + leader + " is full: " + cluster.data(leader));
            disks.get(leader).empty();
            awaitHealth(cluster);

            for (MountedFileSystem disk : disks.values()) {
                disk.fill();
            }
            // Without a majority nothing is committed, so the last node may never use up the space that it has
            // reserved.
            cluster.await("a majority to have no room", () -> {
                writeBulk(cluster);
                return cluster.names().stream()
                                .filter(name -> isFull(cluster, name))
                                .count()
                        >= 2;
            });
            assertThat(writeBulk(cluster)).doesNotContain("\"success\":true");
            for (MountedFileSystem disk : disks.values()) {
                disk.empty();
            }
            awaitHealth(cluster);

            load.end();
            assertThat(cluster.names()).allMatch(name -> cluster.process(name).isAlive());
            assertThat(load.unexpectedErrors()).isEmpty();
            assertThat(new LinearizabilityChecker().check(load.history()).map(Violation::explanation))
                    .isEmpty();
        } finally {
            disks.values().forEach(MountedFileSystem::close);
        }
    }

    /** Btrfs never overwrites in place, so the reserved space of a segment cannot be used for its records. */
    @Test
    void a_node_outlives_a_full_disk_that_reserves_nothing() throws Exception {
        assumeTrue(
                Boolean.getBoolean("raft.disks"), "skipped: it mounts file systems, and is run by -Dtests.tags=disks");
        MountedFileSystem.assumePossible(directory);
        Path image = directory.resolve("btrfs");
        try {
            SystemCommand.run("truncate", "-s", "300M", image.toString());
            SystemCommand.run("mkfs.btrfs", "-q", image.toString());
        } catch (IOException missing) {
            Assumptions.abort("skipped, for it takes mkfs.btrfs: " + missing.getMessage());
        }
        RealCluster cluster = new RealCluster(directory, 1);
        try (MountedFileSystem disk = MountedFileSystem.image(image, cluster.data("A"));
                cluster) {
            cluster.startSettled();
            assertThat(writeBulk(cluster)).contains("\"success\":true");

            disk.fill();
            cluster.await("A to have no room", () -> {
                writeBulk(cluster);
                return isFull(cluster, "A");
            });
            disk.empty();
            awaitHealth(cluster);

            assertThat(cluster.process("A").isAlive()).isTrue();
        }
    }

    private static void startClients(RealCluster cluster, RecordedLoad load) {
        long seed = Long.getLong("raft.first", 1);
        System.out.println("seed " + seed);
        List<String> urls = cluster.names().stream().map(cluster::url).toList();
        for (int i = 0; i < 4; i++) {
            PlainClient client = new PlainClient(urls, new Random(~seed + i), i % 2 == 0);
            load.start("client" + i, client, new Random(seed + i));
        }
    }

    private static void awaitHealth(RealCluster cluster) throws InterruptedException {
        cluster.await(
                "all to have room, and to serve",
                () -> cluster.names().stream().noneMatch(name -> isFull(cluster, name))
                        && cluster.names().stream()
                                .allMatch(name -> writeBulk(cluster, name).contains("\"success\":true")));
    }

    private static boolean isFull(RealCluster cluster, String name) {
        return cluster.status(name)
                .orElseThrow(() -> new IllegalStateException(name + " does not answer"))
                .get("diskFull")
                .getAsBoolean();
    }

    private static String writeBulk(RealCluster cluster) {
        return writeBulk(cluster, cluster.names().get(0));
    }

    /** Returns the response to a large write, or why there was none. */
    private static String writeBulk(RealCluster cluster, String name) {
        try {
            return cluster.submit(name, "SET bulk=" + BULK).body();
        } catch (IOException none) {
            return none.toString();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
