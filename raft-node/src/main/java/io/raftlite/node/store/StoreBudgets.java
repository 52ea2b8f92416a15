package io.raftlite.node.store;

import io.raftlite.node.RaftNode;
import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.memory.StateMemory;
import io.raftlite.replica.StateMachine;
import io.undertow.server.HttpHandler;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Creates the stores of a node, and holds the limits that they share. A plain node has one store. Thread-safe. */
public final class StoreBudgets {
    /**
     * A store that has not started yet.
     *
     * @param routes is called once, before the node listens
     * @param release is called when the node has stopped, or has failed to start
     */
    public record Store(StateMachine machine, Function<RaftNode, HttpHandler> routes, Runnable release) {}

    private final HistoryBudget history = HistoryBudget.ofHeap();
    private final WatchBudget watches = WatchBudget.ofHeap();
    private final ListingQueue listings = new ListingQueue();
    private final Map<String, LeaseQuotas.Client> leases = new ConcurrentHashMap<>();

    /**
     * Creates one more store.
     *
     * @param name the name of its node in the log
     * @param spoolDirectory holds the bodies that are too large for memory
     */
    public Store create(String name, Path spoolDirectory, MemoryBudgets bodies, StateMemory memory) {
        StoreMachine machine = new StoreMachine(
                new StoreCapacity(name, memory::storeLimitBytes, memory.storeBytes()),
                new ChangeHistory(history),
                this,
                bodies);
        return new Store(machine, node -> KeyValueRoutes.of(node, machine, spoolDirectory), machine::release);
    }

    Map<String, LeaseQuotas.Client> leases() {
        return leases;
    }

    WatchBudget watches() {
        return watches;
    }

    ListingQueue listings() {
        return listings;
    }
}
