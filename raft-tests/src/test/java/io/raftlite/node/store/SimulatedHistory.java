package io.raftlite.node.store;

import io.raftlite.sim.client.ClientWiring;

/** Lets the plan of a run choose how many changes its nodes keep for watches. */
public final class SimulatedHistory {
    private static final int PAGE_BYTES = 512;

    private SimulatedHistory() {}

    /** Replaces {@link HistoryBudget#ofHeap}. */
    public static HistoryBudget ofHeap() {
        return new HistoryBudget(ClientWiring.historyBytes(), PAGE_BYTES);
    }
}
