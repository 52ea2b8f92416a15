package io.raftlite.mutants;

import io.raftlite.NodeId;
import io.raftlite.replica.Consistency;
import io.raftlite.sim.Faults;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Lease reads at a leader while another one is elected as early as possible: the old leader is disconnected with late
 * responses still in flight, or a voter restarts, or leadership is transferred.
 */
final class LeaseScenario {
    private static final int ROUNDS = 9;
    private static final long LATEST_MILLIS = 900;

    private final Simulation cluster;
    private long acknowledgedIndex;
    private String violation = "";

    private LeaseScenario(long seed) {
        this.cluster = Simulation.of(3)
                .seed(seed)
                .config(config -> config.leaseReads(true))
                .start();
    }

    /** Returns the stale read as a violation; the empty text if there was none. */
    static String of(long seed) {
        LeaseScenario run = new LeaseScenario(seed);
        for (int round = 0; round < ROUNDS && run.violation.isEmpty(); round++) {
            run.round(round);
        }
        return run.violation;
    }

    private void round(int round) {
        SimServer old = cluster.awaitLeader();
        cluster.run(Duration.ofMillis(300));
        switch (round % 3) {
            case 0 -> silence(old);
            case 1 -> restartVoter(old);
            default -> handOver(old);
        }
        for (int i = 0; i < 150; i++) {
            cluster.run(Duration.ofMillis(10));
            write(old);
            read(old);
        }
        cluster.network().heal();
        cluster.run(Duration.ofSeconds(2));
    }

    /** The leader's messages no longer arrive, but responses to its earlier ones stay in flight for a long time. */
    private void silence(SimServer old) {
        List<NodeId> others = cluster.othersThan(old.id());
        for (long delay = 50; delay <= LATEST_MILLIS; delay += 50) {
            Faults late = Faults.NONE.withDelay(Duration.ofMillis(delay), Duration.ofMillis(delay));
            others.forEach(other -> cluster.network().faults(other, old.id(), late));
            cluster.run(Duration.ofMillis(120));
        }
        others.forEach(other -> cluster.network().cut(old.id(), other));
        cluster.network().drop(message -> message.envelope().to().equals(old.id()));
    }

    /**
     * One voter has lost the leader long ago; the other, on whose promise the lease rests, restarts and loses it too.
     */
    private void restartVoter(SimServer old) {
        List<NodeId> others = cluster.othersThan(old.id());
        cluster.network().partition(List.of(old.id()), List.of(others.get(0)));
        cluster.run(Duration.ofMillis(1_500));
        SimServer voter = cluster.server(others.get(1).value());
        cluster.network().partition(List.of(old.id()), others);
        voter.crash();
        voter.start();
    }

    /** Leadership is transferred, and the leader does not learn the outcome. */
    private void handOver(SimServer old) {
        long term = old.status().term();
        SimServer target = cluster.server(cluster.othersThan(old.id()).get(0).value());
        // Responses of the old term must arrive: an idle leader replicates a no-op before it sends TimeoutNow.
        cluster.network().drop(message -> message.envelope().to().equals(old.id()) && message.term() > term);
        var _ = old.transfer(target.id());
        cluster.awaitUntil("both lead", () -> old.isLeader() && target.isLeader());
    }

    private void write(SimServer old) {
        cluster.servers().stream()
                .filter(server -> server != old && server.isLeader())
                .findFirst()
                .ifPresent(leader -> {
                    var _ = leader.submit(bytes("x"))
                            .thenAccept(applied -> acknowledgedIndex = Math.max(acknowledgedIndex, applied.index()));
                });
    }

    private void read(SimServer old) {
        long known = acknowledgedIndex;
        var _ = old.read(bytes("x"), Consistency.LEASE).thenAccept(applied -> {
            if (applied.index() < known) {
                violation = "a read by lease sees all that was acknowledged before it: it saw index " + applied.index()
                        + ", not " + known;
            }
        });
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
