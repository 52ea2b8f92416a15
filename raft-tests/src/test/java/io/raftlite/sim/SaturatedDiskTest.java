package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Large commands arrive faster than the disks write them. Sizes and rates are a 16th of those of a node. */
class SaturatedDiskTest {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final long SLOW_RATE = WINDOW_BYTES / 4;
    private static final long FAST_RATE = 20 * SLOW_RATE;

    private final List<CompletableFuture<Applied>> smallWrites = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 3);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void equally_slow_disks_keep_their_leader_and_serve_every_small_write(long seed) {
        Simulation cluster = cluster(seed, SLOW_RATE);
        SimServer leader = cluster.awaitLeader();
        long term = leader.status().term();

        flood(cluster, leader, 25);
        cluster.run(Duration.ofSeconds(5));

        assertThat(leader.status().term()).isEqualTo(term);
        assertThat(smallWrites).allSatisfy(write -> assertThat(write).isCompleted());
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_leader_whose_disk_hangs_among_slow_ones_gives_way(long seed) {
        Simulation cluster = cluster(seed, SLOW_RATE);
        SimServer leader = cluster.awaitLeader();
        flood(cluster, leader, 10);
        assertThat(leader.isLeader()).isTrue();

        leader.storage().hold();
        flood(cluster, leader, 5);

        assertSuccessorServes(cluster, leader);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_leader_whose_disk_hangs_among_fast_ones_gives_way(long seed) {
        Simulation cluster = cluster(seed, FAST_RATE);
        SimServer leader = cluster.awaitLeader();
        flood(cluster, leader, 1);

        leader.storage().hold();
        flood(cluster, leader, 3);

        assertSuccessorServes(cluster, leader);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_leader_whose_disk_is_far_slower_gives_way(long seed) {
        Simulation cluster = cluster(seed, FAST_RATE);
        SimServer leader = cluster.awaitLeader();

        leader.storage().limitRate(SLOW_RATE);
        flood(cluster, leader, 5);

        assertSuccessorServes(cluster, leader);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_leader_whose_disk_alone_stays_slow_gives_way(long seed) {
        Simulation cluster = cluster(seed, SLOW_RATE);
        SimServer leader = cluster.awaitLeader();
        flood(cluster, leader, 10);
        assertThat(leader.isLeader()).isTrue();

        cluster.servers().forEach(server -> server.storage().limitRate(FAST_RATE));
        leader.storage().limitRate(SLOW_RATE);
        // The window takes five of these seconds to reopen, and only a long queue shows that the followers are faster.
        flood(cluster, leader, 11);

        assertSuccessorServes(cluster, leader);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void small_writes_are_served_once_a_queue_has_stood_at_the_followers(long seed) {
        Simulation cluster = cluster(seed, SLOW_RATE / 2);
        SimServer leader = floodedFastLeader(cluster);
        smallWrites.clear();

        flood(cluster, leader, 20);
        cluster.run(Duration.ofSeconds(5));

        assertThat(smallWrites).allSatisfy(write -> assertThat(write).isCompleted());
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void a_leader_whose_disk_hangs_behind_a_standing_queue_gives_way(long seed) {
        Simulation cluster = cluster(seed, SLOW_RATE / 2);
        SimServer leader = floodedFastLeader(cluster);

        leader.storage().hold();
        flood(cluster, leader, 8);

        assertSuccessorServes(cluster, leader);
    }

    /** Returns the leader after its first window has drained. Its disk alone is fast, so its own writes show no overload. */
    private SimServer floodedFastLeader(Simulation cluster) {
        SimServer leader = cluster.awaitLeader();
        leader.storage().limitRate(FAST_RATE);
        flood(cluster, leader, 10);
        assertThat(leader.isLeader()).isTrue();
        return leader;
    }

    private static Simulation cluster(long seed, long bytesPerSecond) {
        Simulation cluster = Simulation.of(3)
                .seed(seed)
                .machine(EchoMachine::new)
                .config(config -> config.maxPendingBytes(WINDOW_BYTES)
                        .maxInflightBytes(WINDOW_BYTES / 4)
                        .maxAppendBytes(WINDOW_BYTES / 64))
                .start();
        cluster.await(cluster.awaitLeader().submit(ByteBuffer.allocate(1)));
        cluster.servers().forEach(server -> server.storage().limitRate(bytesPerSecond));
        return cluster;
    }

    private void flood(Simulation cluster, SimServer leader, int seconds) {
        ByteBuffer large = ByteBuffer.allocate(WINDOW_BYTES / 64);
        for (int step = 0; step < 20 * seconds; step++) {
            for (int i = 0; i < 8; i++) {
                var _ = leader.submit(large.duplicate());
            }
            smallWrites.add(leader.submit(ByteBuffer.allocate(1)));
            cluster.run(Duration.ofMillis(50));
        }
    }

    private static void assertSuccessorServes(Simulation cluster, SimServer former) {
        assertThat(former.isLeader()).as("the former leader leads").isFalse();
        cluster.await(cluster.awaitLeader().submit(ByteBuffer.allocate(1)));
    }
}
