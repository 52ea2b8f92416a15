package io.raftlite.mutants;

import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.replica.Consistency;
import io.raftlite.sim.Faults;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * A leader announces a jump and fails. Its successor repeats the announcement, and a follower jumps before it gets any later entry.
 * Only the term of the repetition keeps that follower from voting for a log that lacks the announcement (Figure 8).
 */
final class JumpScenario {
    private static final long TARGET = 5_000_000;

    private JumpScenario() {}

    /** Returns the violation if the follower has lost that term; else the empty text. */
    static String run() {
        Simulation cluster = Simulation.of(3).start();
        SimServer old = cluster.awaitLeader();
        cluster.awaitCalm();
        long oldTerm = old.status().term();
        long announcement = old.status().lastIndex() + 1;
        cluster.network().drop(message -> message instanceof Message.AppendResponse && message.term() == oldTerm);
        cluster.network()
                .drop(message -> message instanceof Message.AppendRequest append && append.lastIndex() >= TARGET);
        old.jump(TARGET);
        cluster.awaitUntil(
                "all have the announcement",
                () -> cluster.servers().stream()
                        .allMatch(server -> server.status().lastIndex() == announcement));
        old.crash();

        SimServer leader = cluster.awaitLeader();
        SimServer follower = cluster.servers().stream()
                .filter(server -> server != old && server != leader)
                .findFirst()
                .orElseThrow();
        cluster.awaitUntil("the follower has jumped", () -> follower.status().appliedIndex() >= TARGET);
        cluster.run(Duration.ofMillis(100));
        EntryId last = follower.storage().last();
        return last.term() > oldTerm ? "" : "a jump keeps the term of the last entry: " + last;
    }

    /** Reads from every server during a jump on slow disks. The simulation checks that no index falls. */
    static void readThroughout() {
        Duration fsync = Duration.ofMillis(20);
        Simulation cluster =
                Simulation.of(3).calm(Faults.NONE.withFlush(fsync, fsync)).start();
        cluster.awaitCalm();
        cluster.awaitLeader().jump(5_000_000);
        for (int round = 0; round < 100; round++) {
            for (SimServer server : cluster.servers()) {
                var _ = server.read(ByteBuffer.allocate(1), Consistency.STALE);
            }
            cluster.run(Duration.ofMillis(2));
        }
    }
}
