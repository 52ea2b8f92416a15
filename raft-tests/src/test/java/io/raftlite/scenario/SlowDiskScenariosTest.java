package io.raftlite.scenario;

import static io.raftlite.scenario.ClusterSteps.millis;
import static io.raftlite.scenario.ClusterSteps.submitAndForget;
import static io.raftlite.scenario.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.Faults;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clusters whose disks take several election timeouts for an fsync still elect and keep a leader. */
class SlowDiskScenariosTest {
    private static final int SEEDS = 30;

    @ParameterizedTest
    @CsvSource({"1, 1500", "3, 700", "3, 1500", "3, 3000", "5, 1500"})
    @Tag("long")
    void a_cluster_whose_disks_are_all_slow_elects_and_serves(int size, long fsyncMillis) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation cluster = withLongTimeouts(size, seed);
            cluster.faults(slow(fsyncMillis));
            cluster.servers().forEach(SimServer::start);

            SimServer leader = awaitLastWinner(cluster);
            long term = leader.status().term();
            write(cluster, "served");
            cluster.run(millis(10_000));

            assertThat(leader.isLeader() && leader.status().term() == term)
                    .as("the leader stays, seed %s", seed)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 1500", "3, 1, 5000", "5, 2, 1500"})
    void a_majority_that_needs_a_slow_disk_elects_and_serves(int size, int down, long fsyncMillis) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation cluster = withLongTimeouts(size, seed);
            cluster.server("A").storage().faults(slow(fsyncMillis));
            cluster.servers().subList(0, size - down).forEach(SimServer::start);

            write(cluster, "served, seed " + seed);
        }
    }

    /** The leader's disk slows down step by step, so that no fsync takes much longer than the one before. */
    @Test
    void a_leader_whose_disk_alone_is_slow_steps_down() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation cluster = withLongTimeouts(3, seed);
            cluster.servers().forEach(SimServer::start);
            SimServer leader = cluster.awaitLeader();
            for (long fsyncMillis : new long[] {1_000, 1_900, 5_000}) {
                leader.storage().faults(slow(fsyncMillis));
                submitAndForget(leader);
                cluster.run(millis(fsyncMillis));
            }

            cluster.run(millis(3_000));
            write(cluster, "served");

            assertThat(leader.isLeader()).as("it still leads, seed %s", seed).isFalse();
        }
    }

    /** After a split vote, a loser may begin the next term just before the last vote reaches the winner, and depose it. */
    private static SimServer awaitLastWinner(Simulation cluster) {
        cluster.awaitUntil(
                "all servers follow one leader",
                () -> cluster.leader()
                        .filter(leader -> cluster.servers().stream()
                                .allMatch(server -> server.status().leader().equals(leader.id())))
                        .isPresent());
        return cluster.awaitLeader();
    }

    /** Returns a cluster whose requests have time to wait for a few slow fsyncs. */
    private static Simulation withLongTimeouts(int size, long seed) {
        return Simulation.of(size)
                .seed(seed)
                .config(config -> config.requestTimeout(Duration.ofMinutes(1)))
                .build();
    }

    private static Faults slow(long fsyncMillis) {
        return Faults.NONE.withFlush(millis(fsyncMillis * 9 / 10), millis(fsyncMillis));
    }
}
