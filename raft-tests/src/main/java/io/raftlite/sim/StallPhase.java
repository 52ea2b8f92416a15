package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Message;
import io.raftlite.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks liveness while members run but do not work. With a fault at one voter, the others must take writes in time. With a fault at
 * all of them, leadership must not circle.
 */
final class StallPhase {

    private enum Fault {
        HUNG_MACHINE,
        /** Heartbeats and empty appends arrive, as on a link that drops large packets. */
        LOST_ENTRIES,
        FROZEN_DISK
    }

    /** What the manual promises with the default timeouts. */
    private static final Duration PROMISE = Duration.ofSeconds(15);

    private static final Duration ALL_SLOW = Duration.ofSeconds(40);

    /**
     * A voter steps aside after 4 s, and the next times after 8, 16 and 32 s. So within {@link #ALL_SLOW}, three voters do it twice
     * each at most, and five voters have no time for more than eight steps.
     */
    private static final int MAX_CHANGES = 8;

    private static final long MAX_EVENTS = 100_000;

    private final Simulation world;
    private final RegisterWorkload clients;
    private final Lots random;
    private long firstHandoverNanos = Long.MAX_VALUE;

    StallPhase(Simulation world, RegisterWorkload clients, Lots random) {
        this.world = world;
        this.clients = clients;
        this.random = random;
    }

    /** Begins in a cluster without faults, whose clients send requests. Does nothing if it cannot spare a voter. */
    void run() {
        SimServer leader = world.awaitLeader();
        Configuration members = world.configuration();
        if (members.voters().size() < 3 || members.isJoint() || !world.areAllMembersUp()) {
            return;
        }
        world.eventQueue().limit(MAX_EVENTS);
        if (random.happens(0.75)) {
            SimServer faulty = random.happens(0.7) ? leader : world.server(random.oneOf(members.voters()));
            stallOne(faulty, random.oneOf(List.of(Fault.values())));
        } else {
            stallAll(random.oneOf(List.of(Fault.HUNG_MACHINE, Fault.LOST_ENTRIES)));
        }
        world.network().heal();
        world.servers().forEach(server -> server.slowMachine(0));
        world.servers().forEach(server -> server.storage().release());
    }

    private void stallOne(SimServer faulty, Fault fault) {
        world.observers().publish(one -> one.onFault(faulty + " stalls: " + fault));
        boolean led = faulty.isLeader();
        inject(faulty, fault, PROMISE.toNanos());
        long sinceNanos = world.now();
        if (led && fault == Fault.HUNG_MACHINE && random.happens(0.5)) {
            failFirstHandover(faulty.electionTimeout().toNanos());
        }
        // Writes in flight may still succeed. Only one beyond the longest log has been replicated and applied despite
        // the fault.
        long lastIndex = world.servers().stream()
                .mapToLong(server -> server.status().lastIndex())
                .max()
                .orElseThrow();
        world.awaitUntil("a write is acknowledged beside " + faulty, () -> clients.lastWriteIndex() > lastIndex);
        long millis = (world.now() - sinceNanos) / FaultContext.MILLI;
        SafetyChecker.require(
                millis < PROMISE.toMillis(), "the cluster took a write only " + millis + " ms after " + fault);
        if (led && fault != Fault.FROZEN_DISK) {
            world.coverage().count(Situation.STALLED_LEADER_REPLACED);
        }
    }

    /** The successor that is chosen first does not take over, so the leader must try again. */
    private void failFirstHandover(long timeoutNanos) {
        world.network().drop(message -> {
            if (!(message instanceof Message.TimeoutNow)) {
                return false;
            }
            firstHandoverNanos = Math.min(firstHandoverNanos, world.now());
            return world.now() - firstHandoverNanos <= timeoutNanos;
        });
    }

    private void stallAll(Fault fault) {
        world.observers().publish(one -> one.onFault("all servers stall: " + fault));
        long term = highestTerm();
        long slowNanos = random.between(2_000, 6_000) * FaultContext.MILLI;
        for (SimServer server : world.servers()) {
            inject(server, fault, slowNanos + random.between(0, slowNanos / 2));
        }
        long leaderTerm = term;
        List<Long> leaderDelays = new ArrayList<>();
        for (long endNanos = world.now() + ALL_SLOW.toNanos(); world.step(endNanos); ) {
            SimServer leader = world.leader().orElse(null);
            if (leader != null && leader.status().term() > leaderTerm) {
                leaderDelays.add(leader.machineDelayNanos());
                leaderTerm = leader.status().term();
            }
        }
        int changes = countChanges(leaderDelays);
        // A slow machine shows who does better, so only a leader whose backlog has grown beyond that of another one
        // gives way.
        int limit = fault == Fault.HUNG_MACHINE ? 1 : MAX_CHANGES;
        SafetyChecker.require(changes <= limit, "leadership circles: " + changes + " changes during " + fault);
        world.coverage().count(Situation.ALL_STALLED);
    }

    /**
     * Counts the changes of leader. Further changes to ever faster machines end at the fastest one, so they are no circle.
     *
     * @param leaderDelays the delay of each new leader's state machine
     */
    static int countChanges(List<Long> leaderDelays) {
        int changes = 0;
        long previous = 0;
        for (long delay : leaderDelays) {
            changes += delay < previous ? 0 : 1;
            previous = delay;
        }
        return changes;
    }

    private long highestTerm() {
        return world.servers().stream()
                .mapToLong(server -> server.status().term())
                .max()
                .orElseThrow();
    }

    private void inject(SimServer server, Fault fault, long machineNanos) {
        NodeId id = server.id();
        switch (fault) {
            case HUNG_MACHINE -> server.slowMachine(machineNanos);
            case LOST_ENTRIES ->
                world.network()
                        .drop(message -> message instanceof Message.AppendRequest append
                                && !append.entries().isEmpty()
                                && (append.envelope().from().equals(id)
                                        || append.envelope().to().equals(id)));
            case FROZEN_DISK -> server.storage().hold();
        }
    }
}
