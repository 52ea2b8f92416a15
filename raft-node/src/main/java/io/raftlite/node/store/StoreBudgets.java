package io.raftlite.node.store;

import io.raftlite.node.RaftNode;
import io.raftlite.node.api.StoreFactory;
import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.memory.StateMemory;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Creates the stores of a node, and holds the limits that they share. A plain node has one store. Thread-safe. */
public final class StoreBudgets implements StoreFactory<RaftNode> {

    private final HistoryBudget history = HistoryBudget.ofHeap();
    private final WatchBudget watches = WatchBudget.ofHeap();
    private final Map<String, LeaseQuotas.Client> leases = new ConcurrentHashMap<>();

    @Override
    public Store<RaftNode> create(String name, Path spoolDirectory, MemoryBudgets bodies, StateMemory memory) {
        StoreMachine machine = new StoreMachine(
                new StoreCapacity(name, memory::storeLimitBytes, memory.storeBytes()),
                new ChangeHistory(history),
                System::nanoTime,
                this,
                bodies);
        return new Store<>(machine, node -> KeyValueRoutes.of(node, machine, spoolDirectory), machine::release);
    }

    Map<String, LeaseQuotas.Client> leases() {
        return leases;
    }

    WatchBudget watches() {
        return watches;
    }
}
