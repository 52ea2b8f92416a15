package io.raftlite.node.store;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;

/** The limits that all stores of a node share. A plain node has one store. Thread-safe. */
public final class StoreBudgets {
    private final HistoryBudget history = HistoryBudget.ofHeap();

    /** Starts a store within these limits, like {@link KeyValueNode#start(NodeConfig)}. */
    public RaftNode start(NodeConfig config) throws NodeException {
        return KeyValueNode.start(config, new StoreMachine(config.name(), this));
    }

    HistoryBudget history() {
        return history;
    }
}
