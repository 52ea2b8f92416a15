package io.raftlite.mutants;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.replica.Consistency;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/** Cuts off a leader with a follower that makes no quorum with it, and reads there after the others have committed a write. */
final class FollowerReadScenario {
    private FollowerReadScenario() {}

    /** Returns the stale reads as a violation; the empty text if there were none. */
    static String run() {
        return withOneOfFiveVoters() + withLearner();
    }

    private static String withOneOfFiveVoters() {
        Simulation cluster = Simulation.of(5).start();
        SimServer old = cluster.awaitLeader();
        return read(
                cluster, old, cluster.server(cluster.othersThan(old.id()).get(0).value()));
    }

    private static String withLearner() {
        Simulation cluster = Simulation.of(3).start();
        SimServer old = cluster.awaitLeader();
        cluster.run(Duration.ofSeconds(1));
        SimServer learner = cluster.add("D");
        if (!learner.isRunning()) {
            learner.start();
        }
        var _ = cluster.await(
                old.change(ConfigurationChange.of(new ConfigurationChange.Add(learner.id(), "D", false))));
        return read(cluster, old, learner);
    }

    private static String read(Simulation cluster, SimServer old, SimServer reader) {
        cluster.run(Duration.ofSeconds(1));
        List<SimServer> others = cluster.servers().stream()
                .filter(server -> server != old && server != reader)
                .toList();
        List<NodeId> majority = others.stream().map(SimServer::id).toList();
        cluster.network().partition(List.of(old.id(), reader.id()), majority);
        cluster.run(Duration.ofMillis(10));
        // After a broken connection, the others elect before the old leader misses them.
        others.forEach(server -> server.disconnected(old.id()));
        cluster.awaitUntil("another server leads", () -> others.stream().anyMatch(SimServer::isLeader));
        SimServer next = others.stream().filter(SimServer::isLeader).findFirst().orElseThrow();
        long written = cluster.await(next.submit(ByteBuffer.allocate(1))).index();
        if (!old.isLeader()) {
            throw new AssertionError("the scenario needs two leaders at once");
        }
        var seen = reader.read(ByteBuffer.allocate(1), Consistency.LINEARIZABLE)
                .handle((read, failure) -> failure == null ? read.index() : written);
        cluster.run(Duration.ofMillis(100));
        return seen.getNow(written) < written
                ? "a read at a follower sees all that was acknowledged before it: " + reader.id() + " missed index "
                        + written + ". "
                : "";
    }
}
