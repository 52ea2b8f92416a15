package io.raftlite.node.store;

import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.memory.MemoryPlan;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Creates stores that share no budget with others. */
final class Machines {
    private Machines() {}

    static StoreMachine named(String name) {
        return of(
                new StoreCapacity(name, MemoryPlan.ofProcess()::storeBytes, new AtomicLong()),
                new ChangeHistory(HistoryBudget.ofHeap()),
                System::nanoTime);
    }

    static StoreMachine of(StoreCapacity room, ChangeHistory history, LongSupplier nanoTime) {
        return new StoreMachine(room, history, nanoTime, new StoreBudgets(), MemoryBudgets.ofHeap());
    }
}
