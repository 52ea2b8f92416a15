package io.raftlite.sim.lifecycle;

import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimRun;
import io.raftlite.sim.lifecycle.LifecyclePlacement.Operation;
import java.util.List;

/**
 * What a seed chooses about zones, and about the operator who uses the planner. Most seeds have neither, because more groups leave
 * fewer events for the long chains of the other operations.
 *
 * @param operations each as often as its weight; empty if nobody uses the planner during the faults
 * @param zones those from which each node gets one; the empty name stands for none
 * @param interruptions the probability that a command is interrupted before a move
 */
record PlacementSettings(
        List<Operation> operations, long operationPauseNanos, List<String> zones, double interruptions) {
    private static final List<List<String>> ZONES = List.of(
            List.of(""),
            List.of("one", "two"),
            List.of("one", "two", "three"),
            List.of("one", "two", "three"),
            List.of("one", "two", "three", ""));

    static PlacementSettings of(long seed, boolean isPlain) {
        Lots random = new Lots(seed, "placement");
        if (isPlain || !random.happens(0.25)) {
            return new PlacementSettings(List.of(), 0, List.of(""), 0);
        }
        List<Operation> operations = LifecycleSettings.some(random, List.of(Operation.values()));
        // Each command needs the others: there is nothing to move without groups, and without nodes that come and go.
        operations.addAll(List.of(Operation.values()));
        return new PlacementSettings(
                operations,
                random.oneOf(List.of(2L, 5L, 10L)) * SimRun.SECOND,
                random.oneOf(ZONES),
                random.oneOf(List.of(0.0, 0.1, 0.4)));
    }

    boolean isUsed() {
        return !operations.isEmpty();
    }
}
