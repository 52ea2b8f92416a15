package io.raftlite.sim;

import io.raftlite.node.store.SimulatedStore;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Clients that want the same lock, on a cluster with faults; everything follows from a seed. */
final class LockRun {
    private static final long MILLI = Duration.ofMillis(1).toNanos();
    private static final long HISTORY_BYTES = 10_000;

    /**
     * How long a lease may last after its client has ended: a renewal in flight may arrive late, and start a full TTL.
     */
    private static final Duration MAX_REMAINING_TTL = Duration.ofMillis(600 + 1_500 + 400);

    /**
     * The counts of a run.
     *
     * @param holders how many waiters have held the lock
     * @param expired how many waiter keys expired because nobody renewed their lease
     * @param mistaken how often a client had lost its waiter key before it knew
     * @param refused how many writes of earlier holders the resource has refused
     */
    record Report(long holders, long expired, long accepted, long refused, long mistaken, long crashes, long terms) {
        static final Report NONE = new Report(0, 0, 0, 0, 0, 0, 0);

        Report plus(Report other) {
            return new Report(
                    holders + other.holders,
                    expired + other.expired,
                    accepted + other.accepted,
                    refused + other.refused,
                    mistaken + other.mistaken,
                    crashes + other.crashes,
                    terms + other.terms);
        }
    }

    private final boolean areClocksSteady;
    private final LockBug bug;
    private final Lots random;
    private final LockChecker checker;
    private final StoreChangeLog changeLog;
    private final StoreCluster cluster;
    private final List<LockClient> clients = new ArrayList<>();
    private boolean hasNoFaults;

    private LockRun(long seed, boolean areClocksSteady, LockBug bug) {
        this.areClocksSteady = areClocksSteady;
        this.bug = bug;
        this.random = new Lots(seed, "locks");
        this.checker = new LockChecker(areClocksSteady, bug);
        this.changeLog = new StoreChangeLog(checker::committed);
        this.cluster = new StoreCluster(seed, areClocksSteady, this::store);
    }

    /**
     * Runs a seed.
     *
     * @param areClocksSteady whether the clocks of clients and servers differ in speed by less than 5 %, and do not
     *     stand still or jump
     * @throws SimulationException at the first violation
     */
    static Report of(long seed, boolean areClocksSteady, LockBug bug) {
        LockRun run = new LockRun(seed, areClocksSteady, bug);
        return run.cluster.world().failures().runWithReport(run::run);
    }

    private StateMachine store() {
        checker.forget();
        if (bug != LockBug.STORE_HAS_A_CLOCK) {
            return new SimulatedStore(HISTORY_BYTES, changeLog);
        }
        return new SimulatedStore(HISTORY_BYTES, changeLog) {
            @Override
            public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
                return super.apply(
                        new ApplyContext(entry.index(), cluster.world().now() / MILLI, entry.version()), command);
            }
        };
    }

    private Report run() {
        Simulation world = cluster.world();
        long size = random.between(2, 5);
        for (int number = 1; number <= size; number++) {
            LockClient client =
                    new LockClient(world, checker, bug, new Lots(random.next(), "client"), "client " + number);
            client.clock().drift(areClocksSteady ? random.between(-45_000, 45_000) : random.between(-200_000, 200_000));
            clients.add(client);
            client.start();
        }
        injectFault();
        cluster.runWithFaults();
        hasNoFaults = true;
        for (LockClient client : clients) {
            long before = client.holds();
            world.awaitUntil("a client that waits gets its turn", () -> client.holds() > before);
        }
        clients.forEach(LockClient::end);
        world.run(MAX_REMAINING_TTL);
        SafetyChecker.require(checker.isQueueEmpty(), "no place stays in the queue if nobody renews its lease");
        return new Report(
                checker.holders(),
                changeLog.expired(),
                checker.accepted(),
                checker.refused(),
                checker.mistaken(),
                clients.stream().mapToLong(LockClient::crashes).sum(),
                world.awaitLeader().status().term());
    }

    /** Pauses and ends processes of clients, and disturbs their clocks, until the faults end. */
    private void injectFault() {
        cluster.world().eventQueue().in(random.between(0, 1_000 * MILLI), () -> {
            if (!hasNoFaults) {
                injectFault(random.oneOf(clients));
                injectFault();
            }
        });
    }

    private void injectFault(LockClient client) {
        long nanos = random.between(0, 2_000 * MILLI);
        switch ((int) random.between(0, areClocksSteady ? 2 : 4)) {
            case 0 -> client.crash();
            case 1, 2 -> client.pause(nanos);
            case 3 -> client.clock().jump(nanos);
            default -> {
                client.pause(nanos);
                client.clock().setBack(nanos);
            }
        }
    }
}
