package io.raftlite.mutants;

import io.raftlite.Message;
import io.raftlite.sim.Registers;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Scenarios in which a cluster must not quiesce: one of its servers is busy, or its leader has failed. */
final class QuiescenceScenario {
    private final Simulation cluster =
            Simulation.of(3).config(config -> config.sleeps(true)).start();
    private final AtomicLong sent = new AtomicLong();

    private QuiescenceScenario() {}

    /** Returns the violation; the empty text if there is none. */
    static String run() {
        new QuiescenceScenario().loseLeader();
        return new QuiescenceScenario().disturbFollower();
    }

    /** The report that the leader has ended overtakes its last heartbeats. */
    private void loseLeader() {
        cluster.network().copy(message -> message instanceof Message.Heartbeat heartbeat && heartbeat.sleeps());
        awaitSleep();
        SimServer leader = cluster.awaitLeader();

        leader.crash();
        cluster.run(Duration.ofMillis(2));
        cluster.network().deliverCopies();

        cluster.awaitUntil(
                "another leads",
                () -> cluster.leader().filter(one -> one != leader).isPresent());
    }

    /** One follower has something to do for longer than the others; the leader must wait for it. */
    private String disturbFollower() {
        awaitSleep();
        SimServer leader = cluster.awaitLeader();
        SimServer disturbed =
                cluster.server(cluster.othersThan(leader.id()).get(0).value());
        SimServer other = cluster.server(cluster.othersThan(leader.id()).get(1).value());
        var _ = leader.submit(Registers.add("n", 0));
        cluster.run(Duration.ofMillis(300));
        disturbed.disconnected(other.id());
        cluster.awaitUntil("the leader sleeps", () -> leader.status().asleep());
        cluster.run(Duration.ofMillis(5));
        cluster.network().drop(message -> sent.incrementAndGet() < 0);

        cluster.run(Duration.ofSeconds(3));

        return sent.get() == 0 ? "" : "a leader sleeps when all others do: there were " + sent + " messages";
    }

    private void awaitSleep() {
        cluster.awaitUntil(
                "all sleep",
                () -> cluster.servers().stream()
                        .allMatch(server -> server.status().asleep()));
    }
}
