package io.raftlite.sim;

import io.raftlite.node.store.SimulatedStore;

/** Runs the store under faults with enough keys that its tree splits and merges, also while a snapshot is being written. */
public final class StoreTreeRun {
    private static final long HISTORY_BYTES = 4_000;

    private StoreTreeRun() {}

    /**
     * Runs a seed, and returns its {@link StoreChangeLog#treeCycles}.
     *
     * @throws SimulationException if a member differs from the model
     */
    public static long of(long seed) {
        StoreChangeLog changeLog = new StoreChangeLog();
        ClusterSimulation.of(() -> new SimulatedStore(HISTORY_BYTES, changeLog))
                .commands(StoreCommands::drawnWithRanges)
                .queries(StoreCommands::randomQuery)
                .seeds(seed, seed)
                .run();
        return changeLog.treeCycles();
    }
}
