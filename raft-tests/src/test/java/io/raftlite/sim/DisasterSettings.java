package io.raftlite.sim;

import io.raftlite.sim.LifecycleBackups.Operation;
import java.util.List;

/**
 * What a seed chooses about backups, restores and recoveries. Many seeds have none of them, because they interrupt the long chains
 * of the other operations.
 *
 * @param operations each as often as its weight; empty if nobody makes backups
 * @param identified the probability that a write has an idempotency key or a session
 */
record DisasterSettings(List<Operation> operations, long operationPauseNanos, double identified) {
    static DisasterSettings of(long seed) {
        Lots random = new Lots(seed, "disasters");
        boolean hasBackups = random.happens(0.3);
        return new DisasterSettings(
                hasBackups ? LifecycleSettings.some(random, List.of(Operation.values())) : List.of(),
                random.oneOf(List.of(4L, 10L, 20L)) * LifecycleSettings.SECOND,
                hasBackups ? random.oneOf(List.of(0.0, 0.5, 0.9)) : 0);
    }
}
