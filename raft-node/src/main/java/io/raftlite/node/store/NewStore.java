package io.raftlite.node.store;

import io.raftlite.node.api.ServedNode;
import io.raftlite.node.memory.StateMemory;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.replica.StateMachine;
import io.undertow.server.HttpHandler;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A store that has not started yet.
 *
 * @param routes is called once, before the node listens
 * @param release is called when the node has stopped, or has failed to start
 */
public record NewStore(StateMachine machine, Function<ServedNode, HttpHandler> routes, Runnable release) {
    /** Creates the machine of a store for a replay outside a node. Only the heap limits its size. */
    public static StateMachine forReplay() {
        StoreBudgets budgets = new StoreBudgets();
        return new StoreMachine(
                new StoreCapacity("replay", () -> Long.MAX_VALUE, new AtomicLong()),
                new ChangeHistory(budgets.history()),
                budgets,
                MemoryBudgets.ofHeap());
    }

    /**
     * Creates one more store of a node.
     *
     * @param name the name of its node in the log
     * @param spoolDirectory holds the bodies that are too large for memory
     */
    public static NewStore create(
            String name, Path spoolDirectory, StoreBudgets shared, MemoryBudgets bodies, StateMemory memory) {
        StoreMachine machine = new StoreMachine(
                new StoreCapacity(name, memory::storeLimitBytes, memory.storeBytes()),
                new ChangeHistory(shared.history()),
                shared,
                bodies);
        return new NewStore(machine, node -> KeyValueRoutes.of(node, machine, spoolDirectory), machine::release);
    }
}
