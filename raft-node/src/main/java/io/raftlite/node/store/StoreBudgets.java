package io.raftlite.node.store;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.http.MemoryBudgets;

/** The limits that all stores of a node share. A plain node has one store. Thread-safe. */
public final class StoreBudgets {
    private final HistoryBudget history = HistoryBudget.ofHeap();
    private final WatchBudget watches = WatchBudget.ofHeap();

    /** Starts a store within these limits, like {@link KeyValueNode#start(NodeConfig)}, with these budgets for bodies. */
    public RaftNode start(NodeConfig config, MemoryBudgets bodies) throws NodeException {
        return KeyValueNode.start(config, new StoreMachine(config.name(), this, bodies));
    }

    WatchBudget watches() {
        return watches;
    }

    HistoryBudget history() {
        return history;
    }
}
