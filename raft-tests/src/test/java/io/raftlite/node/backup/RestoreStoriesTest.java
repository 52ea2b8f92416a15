package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.backup.RestoreProtocol.Outcome;
import io.raftlite.replica.Applied;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Restores in a cluster whose servers crash and take snapshots in the middle of them. */
class RestoreStoriesTest {
    private static final int CHUNKS = 6;
    private static final String CHUNK = "new state ";

    private static Simulation cluster(long seed) {
        Simulation cluster = Simulation.of(3)
                .seed(seed)
                .machine(() -> Notes.restorable(new Notes()))
                .start();
        write(cluster, Notes.bytes("old state"));
        return cluster;
    }

    private static Applied write(Simulation cluster, ByteBuffer command) {
        return cluster.await(cluster.awaitLeader().submit(command));
    }

    private static long begin(Simulation cluster) {
        return write(cluster, RestoreProtocol.begin(1000)).index();
    }

    private static ByteBuffer chunk(long restore, int number) {
        byte[] bytes = CHUNK.getBytes(StandardCharsets.ISO_8859_1);
        return RestoreProtocol.chunk(restore, (long) number * bytes.length, bytes, number == CHUNKS - 1);
    }

    private static List<String> states(Simulation cluster) {
        cluster.awaitCalm();
        return cluster.servers().stream()
                .map(server -> Notes.text(server.machine().query(0, ByteBuffer.allocate(0))))
                .toList();
    }

    @Test
    void a_restore_resumes_at_a_server_that_crashed_and_came_back_from_a_snapshot_of_its_middle() {
        for (int struck = 0; struck < CHUNKS; struck++) {
            Simulation cluster = cluster(struck);
            long restore = begin(cluster);
            for (int number = 0; number < CHUNKS; number++) {
                write(cluster, chunk(restore, number));
                if (number == struck) {
                    SimServer leader = cluster.awaitLeader();
                    cluster.await(leader.takeSnapshot());
                    leader.crash();
                    leader.start();
                }
            }

            String restored = CHUNK.repeat(CHUNKS);
            assertThat(states(cluster)).as("struck at chunk " + struck).containsExactly(restored, restored, restored);
        }
    }

    @Test
    void a_server_that_was_away_gets_the_middle_of_a_restore_by_a_snapshot_of_the_leader() {
        Simulation cluster = Simulation.of(3)
                .machine(() -> Notes.restorable(new Notes()))
                .config(config -> config.snapshotBytes(200).logCacheBytes(100).maxAppendBytes(100))
                .start();
        SimServer away = cluster.server(
                cluster.othersThan(cluster.awaitLeader().id()).get(0).value());
        away.crash();
        long restore = begin(cluster);
        for (int number = 0; number < CHUNKS - 1; number++) {
            write(cluster, chunk(restore, number));
        }
        cluster.await(cluster.awaitLeader().takeSnapshot());
        away.start();
        cluster.awaitCalm();

        write(cluster, chunk(restore, CHUNKS - 1));

        assertThat(states(cluster)).containsOnly(CHUNK.repeat(CHUNKS));
        assertThat(away.storage().snapshots().saved()).isPositive();
    }

    @Test
    void whenever_the_leader_crashes_all_have_the_old_state_or_all_the_new_one() {
        int replaced = 0;
        for (long seed = 1; seed <= 60; seed++) {
            Simulation cluster = cluster(seed);
            long restore = begin(cluster);
            for (int number = 0; number < CHUNKS - 1; number++) {
                write(cluster, chunk(restore, number));
            }
            SimServer leader = cluster.awaitLeader();
            if (seed % 2 == 0) {
                cluster.network().partition(List.of(leader.id()), cluster.othersThan(leader.id()));
            }
            leader.crashAfterTurns(1 + seed % 6);
            var last = leader.submit(chunk(restore, CHUNKS - 1));
            cluster.run(Duration.ofSeconds(3));

            List<String> states = states(cluster);

            assertThat(states).as("seed " + seed).containsAnyOf("old state", CHUNK.repeat(CHUNKS));
            assertThat(states.stream().distinct()).as("seed " + seed).hasSize(1);
            boolean isReplaced = !states.get(0).equals("old state");
            if (last.isDone() && !last.isCompletedExceptionally()) {
                assertThat(isReplaced).as("seed " + seed).isTrue();
            }
            replaced += isReplaced ? 1 : 0;
        }
        assertThat(replaced).as("restores that took place").isBetween(1, 59);
    }

    @Test
    void a_backup_that_the_machine_refuses_leaves_all_servers_at_work_with_the_old_state() {
        Simulation cluster = cluster(1);
        byte[] unreadable = {'n', 'e', 'w', '?'};

        Applied refused = write(cluster, RestoreProtocol.chunk(begin(cluster), 0, unreadable, true));
        write(cluster, Notes.bytes(" goes on"));
        cluster.servers().forEach(SimServer::crash);

        assertThat(Outcome.decode(refused.result())).isEqualTo(Outcome.UNREADABLE);
        assertThat(states(cluster)).containsOnly("old state goes on");
    }
}
