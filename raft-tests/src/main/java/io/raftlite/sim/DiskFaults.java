package io.raftlite.sim;

import java.time.Duration;

/**
 * Injects faults into disks and snapshots: stalls, slow or failing fsyncs, torn writes, a full disk, broken downloads.
 */
final class DiskFaults {
    private DiskFaults() {}

    static void hold(FaultContext fault) {
        SimStorage storage = fault.leaderOrAny().storage();
        storage.hold();
        fault.undoLater(3_000, storage::release);
    }

    static void slow(FaultContext fault) {
        SimStorage storage = fault.leaderOrAny().storage();
        long max = fault.random().between(20, 400);
        storage.faults(Faults.NONE.withFlush(Duration.ofMillis(max / 4), Duration.ofMillis(max)));
        fault.undoLater(3_000, () -> storage.faults(fault.world().faults()));
    }

    static void failFsync(FaultContext fault) {
        SimServer server = fault.leaderOrAny();
        if (server.isRunning()) {
            server.storage().failNextFlush();
            fault.undoLater(2_000, () -> fault.restartLater(server));
        }
    }

    static void failWrite(FaultContext fault) {
        SimServer server = fault.leaderOrAny();
        if (server.isRunning()) {
            server.storage().failNextWrite();
            fault.undoLater(2_000, () -> fault.restartLater(server));
        }
    }

    /** Fills the disk; some more records still fit into reserved space. */
    static void fill(FaultContext fault) {
        SimStorage storage = fault.leaderOrAny().storage();
        storage.fill(fault.random().between(0, 20));
        fault.undoLater(3_000, storage::free);
    }

    static void takeSnapshot(FaultContext fault) {
        var _ = fault.any().takeSnapshot();
    }

    static void failSnapshot(FaultContext fault) {
        fault.any().storage().snapshots().failNext();
    }

    static void holdSnapshots(FaultContext fault) {
        SimSnapshots snapshots = fault.any().storage().snapshots();
        snapshots.hold();
        fault.undoLater(2_000, snapshots::release);
    }

    static void cutPulls(FaultContext fault) {
        for (int i = 0; i < 20; i++) {
            fault.in(
                    fault.random().between(0, 1_000 * FaultContext.MILLI),
                    () -> fault.world().servers().forEach(SimServer::cutPull));
        }
    }
}
