package io.raftlite.node.store;

import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.memory.MemoryPlan;
import java.util.concurrent.atomic.AtomicLong;

/** Creates stores that share no budget with others. */
final class Machines {
    private Machines() {}

    static StoreMachine named(String name) {
        return of(
                new StoreCapacity(name, MemoryPlan.ofProcess()::storeBytes, new AtomicLong()),
                new ChangeHistory(HistoryBudget.ofHeap()));
    }

    static StoreMachine of(StoreCapacity room, ChangeHistory history) {
        return new StoreMachine(room, history, new StoreBudgets(), MemoryBudgets.ofHeap());
    }
}
