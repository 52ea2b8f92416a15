package io.raftlite.mutants;

import io.raftlite.NodeId;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * A server gets an entry of a deposed leader, then a snapshot that replaces it, and leads next. The entry has a later
 * time than the snapshot, because the clock of that leader is fast.
 */
final class LogTimeScenario {
    private LogTimeScenario() {}

    /** Runs the scenario; the simulation checks the time of each entry. */
    static void run() {
        Simulation cluster = Simulation.of(5)
                .config(config -> config.snapshotBytes(500).logCacheBytes(400))
                .start();
        SimServer old = cluster.awaitLeader();
        List<NodeId> others = cluster.othersThan(old.id());
        SimServer late = cluster.server(others.get(0).value());
        old.clock().drift(200_000);
        cluster.run(Duration.ofSeconds(30));
        cluster.network().partition(List.of(old.id(), late.id()), others.subList(1, 4));
        var _ = old.submit(ByteBuffer.allocate(1));
        cluster.awaitUntil(
                "another leads",
                () -> cluster.leader().filter(one -> one != old).isPresent());
        SimServer leader = cluster.awaitLeader();
        for (int i = 0; i < 50; i++) {
            var _ = cluster.await(leader.submit(ByteBuffer.allocate(20)));
        }
        var _ = cluster.await(leader.takeSnapshot());

        cluster.network().heal();
        cluster.network().partition(List.of(old.id()), others);
        cluster.awaitUntil(
                "the snapshot has arrived",
                () -> late.status().lastIndex() == leader.status().lastIndex());
        var _ = cluster.await(leader.transfer(late.id()));
        cluster.awaitUntil("it leads", late::isLeader);
        cluster.awaitCalm();
    }
}
