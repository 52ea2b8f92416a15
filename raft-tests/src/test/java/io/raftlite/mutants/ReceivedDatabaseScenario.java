package io.raftlite.mutants;

import io.raftlite.sim.DurableWordListMachine;
import io.raftlite.sim.Faults;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/** A follower takes a snapshot of its own after the leader's database has arrived, and before it installs that database. */
final class ReceivedDatabaseScenario {
    private static final Duration FSYNC = Duration.ofMillis(20);

    private ReceivedDatabaseScenario() {}

    /** Runs the scenario; the simulation fails if the follower halts or stays behind. */
    static void run() {
        Simulation cluster = Simulation.of(3)
                .machine(() -> new DurableWordListMachine(true))
                .config(config -> config.snapshotBytes(500).logCacheBytes(400))
                .calm(Faults.NONE.withFlush(FSYNC, FSYNC))
                .start();
        try {
            SimServer leader = cluster.awaitLeader();
            SimServer late =
                    cluster.server(cluster.othersThan(leader.id()).get(0).value());
            cluster.awaitCalm();
            cluster.network().partition(List.of(late.id()), cluster.othersThan(late.id()));
            for (int i = 0; i < 50; i++) {
                var _ = cluster.await(leader.submit(ByteBuffer.allocate(20)));
            }
            var _ = cluster.await(leader.takeSnapshot());
            cluster.network().heal();

            cluster.awaitUntil("the follower downloads the snapshot", late::isPulling);
            // The download is quick, so by then it only waits for its fsync.
            cluster.run(FSYNC.multipliedBy(3).dividedBy(4));
            var _ = late.takeSnapshot();
            cluster.awaitCalm();
        } finally {
            cluster.close();
        }
    }
}
