package io.raftlite.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.replica.Consistency;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class JumpScenariosTest {
    private static final long TARGET = 5_000_000;

    @Test
    void the_cluster_takes_commands_although_its_leader_cannot_write_the_snapshot_of_a_jump() {
        Simulation cluster = Simulation.of(3).start();
        SimServer old = cluster.awaitLeader();
        cluster.awaitCalm();
        old.storage().snapshots().hold();

        old.jump(TARGET);
        cluster.awaitUntil(
                "another leads",
                () -> cluster.leader().filter(one -> one != old).isPresent());

        assertThat(cluster.await(cluster.awaitLeader().submit(ByteBuffer.allocate(1)))
                        .index())
                .isGreaterThan(TARGET);
        old.storage().snapshots().release();
        cluster.awaitCalm();
        assertThat(old.status().appliedIndex()).isGreaterThan(TARGET);
    }

    @Test
    void a_read_shows_no_lower_index_at_a_server_that_has_yet_to_jump() {
        Simulation cluster = Simulation.of(3).start();
        SimServer leader = cluster.awaitLeader();
        cluster.awaitCalm();
        SimServer follower =
                cluster.server(cluster.othersThan(leader.id()).get(0).value());
        leader.storage().snapshots().hold();
        leader.jump(TARGET);
        cluster.awaitUntil("a follower has jumped", () -> follower.status().appliedIndex() >= TARGET);

        long first = cluster.await(follower.read(ByteBuffer.allocate(1), Consistency.LINEARIZABLE))
                .index();
        long second = cluster.await(leader.read(ByteBuffer.allocate(1), Consistency.LINEARIZABLE))
                .index();

        assertThat(leader.storage().last().index()).isLessThan(TARGET);
        assertThat(first).isGreaterThanOrEqualTo(TARGET).isLessThanOrEqualTo(second);
    }
}
