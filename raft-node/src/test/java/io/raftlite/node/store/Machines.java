package io.raftlite.node.store;

import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.replica.Versions;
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

    /** Returns a store that begins at version 3, like one that release 1.6 has founded. */
    static StoreMachine atVersion3() {
        ChangeHistory history = new ChangeHistory(HistoryBudget.ofHeap());
        return new StoreMachine(
                new StoreCapacity("A", MemoryPlan.ofProcess()::storeBytes, new AtomicLong()),
                history,
                new StoreBudgets(),
                MemoryBudgets.ofHeap(),
                new Versions(3, CommandKind.VERSIONS.latest(), false));
    }
}
