package io.raftlite.node;

import io.raftlite.node.store.StoreBudgets;

/** Leads from {@link RaftNode#start(NodeConfig)} and {@link RaftGroups#store} to the store. */
final class StoreStarter {
    private final StoreBudgets budgets = new StoreBudgets();

    /** Starts a store that shares its limits with the others of this starter. */
    RaftNode start(NodeConfig config) throws NodeException {
        return budgets.start(config, Budgets.of(config).clients());
    }
}
