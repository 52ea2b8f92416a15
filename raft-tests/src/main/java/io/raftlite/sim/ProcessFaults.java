package io.raftlite.sim;

import io.raftlite.NodeId;

/** Injects faults into processes and clocks: crashes, pauses, drift and jumps; also forces elections and transfers. */
final class ProcessFaults {
    private static final int[] PRIORITIES = {0, 1, 30, 60, 100};

    private ProcessFaults() {}

    static void crash(FaultContext fault) {
        crash(fault, fault.any());
    }

    static void crashLeader(FaultContext fault) {
        fault.leader().ifPresent(leader -> crash(fault, leader));
    }

    static void crashAll(FaultContext fault) {
        fault.world().servers().forEach(server -> crash(fault, server));
    }

    private static void crash(FaultContext fault, SimServer server) {
        if (server.isRunning()) {
            server.crash();
            fault.restartLater(server);
        }
    }

    static void crashAtFsync(FaultContext fault) {
        SimServer server = fault.leaderOrAny();
        if (server.isRunning()) {
            server.crashAfterFlushes(fault.random().between(0, 4));
            fault.undoLater(2_000, () -> fault.restartLater(server));
        }
    }

    /**
     * Crashes a server after an iteration of its event loop: its messages are sent, but its writes are not yet durable.
     */
    static void crashAtEvent(FaultContext fault) {
        SimServer server = fault.leaderOrAny();
        if (server.isRunning()) {
            server.crashAfterTurns(fault.random().between(1, 60));
            fault.undoLater(2_000, () -> fault.restartLater(server));
        }
    }

    static void pause(FaultContext fault) {
        fault.any().pause(fault.randomDurationNanos(2_000));
    }

    static void suspend(FaultContext fault) {
        fault.leaderOrAny().suspend(fault.randomDurationNanos(2_000));
    }

    static void disturbClock(FaultContext fault) {
        SimClock clock = fault.leaderOrAny().clock();
        Lots random = fault.random();
        if (fault.leases()) {
            clock.drift(random.between(-2_000, 2_000));
        } else if (random.happens(0.5)) {
            clock.jump(random.between(0, 3_000 * FaultContext.MILLI));
        } else {
            clock.drift(random.between(-20_000, 20_000));
        }
    }

    static void campaign(FaultContext fault) {
        fault.any().campaign();
    }

    static void transfer(FaultContext fault) {
        NodeId target = fault.random().happens(0.3) ? NodeId.NONE : fault.any().id();
        fault.world().leader().ifPresent(leader -> {
            var _ = leader.transfer(target);
        });
    }

    /** Makes the log jump, as before a restore. Often its leader fails in the middle, so that another one must finish the jump. */
    static void jump(FaultContext fault) {
        fault.leader().ifPresent(leader -> leader.jump(leader.status().lastIndex() + 100));
        long delayNanos = fault.random().between(0, 20 * FaultContext.MILLI);
        switch ((int) fault.random().between(0, 3)) {
            case 0 -> fault.in(delayNanos, () -> crashLeader(fault));
            case 1 -> fault.in(delayNanos, () -> NetworkFaults.isolateLeader(fault));
            case 2 -> fault.in(delayNanos, () -> transfer(fault));
            default -> {}
        }
    }

    /** Restarts a server with another election priority. */
    static void changePriority(FaultContext fault) {
        SimServer server = fault.any();
        setPriority(server, PRIORITIES[(int) fault.random().between(0, PRIORITIES.length - 1L)]);
        fault.restartLater(server);
    }

    /** Changes a server's election priority, and ends its process, which reads the priority only at its start. */
    static void setPriority(SimServer server, int priority) {
        if (server.isRunning()) {
            server.crash();
        }
        server.priority(priority);
    }
}
