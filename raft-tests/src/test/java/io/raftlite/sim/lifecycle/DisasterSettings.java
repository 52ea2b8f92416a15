package io.raftlite.sim.lifecycle;

import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimRun;
import io.raftlite.sim.lifecycle.LifecycleBackups.Operation;
import java.util.List;
import java.util.Optional;

/**
 * What a seed chooses about backups, restores and recoveries. Many seeds have none of them, because they interrupt the long chains
 * of the other operations.
 *
 * @param operations each as often as its weight; empty if nobody makes backups
 * @param identified the probability that a write has an idempotency key or a session
 * @param recovery how the cluster is recovered; empty if no majority is lost on purpose
 * @param recoveryAfter the share of the faults that comes before that loss
 * @param hasSecondRecovery whether the recovered cluster loses its majority too
 * @param wipesFounders whether a majority of the founders loses its disks, after the recoveries if there are any
 * @param hasAbsentSurvivor whether a survivor misses the last writes and a delete, which a random lag rarely brings about
 */
record DisasterSettings(
        List<Operation> operations,
        long operationPauseNanos,
        double identified,
        Optional<LifecycleRecovery.Operation> recovery,
        double recoveryAfter,
        boolean hasSecondRecovery,
        boolean wipesFounders,
        boolean hasAbsentSurvivor) {
    static DisasterSettings of(long seed) {
        Lots random = new Lots(seed, "disasters");
        boolean hasBackups = random.happens(0.3);
        boolean hasRecovery = random.happens(0.3);
        return new DisasterSettings(
                hasBackups ? LifecycleSettings.some(random, List.of(Operation.values())) : List.of(),
                random.oneOf(List.of(4L, 10L, 20L)) * SimRun.SECOND,
                hasBackups || hasRecovery ? random.oneOf(List.of(0.0, 0.5, 0.9)) : 0,
                Optional.of(random.oneOf(List.of(LifecycleRecovery.Operation.values())))
                        .filter(operation -> hasRecovery),
                random.between(5, 50) / 100.0,
                random.happens(0.4),
                random.happens(hasRecovery ? 0.4 : 0.08),
                random.happens(0.35));
    }

    /** Returns the settings of an everyday run, which may make backups, and never needs one. */
    static DisasterSettings onlyBackups(long seed) {
        DisasterSettings all = of(seed);
        List<Operation> operations = all.operations.isEmpty() ? List.of() : List.of(Operation.BACKUP);
        return new DisasterSettings(
                operations, all.operationPauseNanos, all.identified, Optional.empty(), 0, false, false, false);
    }
}
