package io.raftlite.node;

import io.raftlite.http.ByteBudget;
import io.raftlite.http.TokenBucket;
import io.raftlite.node.backup.RestoreBudget;
import io.raftlite.node.http.MemoryBudgets;

/**
 * The limits that exist once for each node, whatever the number of its groups.
 *
 * @param clients for the requests of clients, and their responses
 * @param results for the results of calls between nodes
 * @param openCalls for the commands and queries that wait for a result
 */
record Budgets(
        MemoryBudgets clients,
        ByteBudget results,
        ByteBudget openCalls,
        RestoreBudget restores,
        TokenBucket snapshotWrites,
        TokenBucket snapshotSends) {

    /** Returns those of a plain node or a port, or a group's part of those of its port. */
    static Budgets of(NodeConfig config) {
        return config.tuning().host().map(host -> host.budgets().part()).orElseGet(() -> ofNode(config));
    }

    private static Budgets ofNode(NodeConfig config) {
        long rate = config.tuning().snapshotBytesPerSecond();
        return new Budgets(
                MemoryBudgets.ofHeap(),
                ByteBudget.ofHeap(),
                ByteBudget.ofHeap(),
                RestoreBudget.ofHeap(),
                new TokenBucket(rate),
                new TokenBucket(rate));
    }

    private Budgets part() {
        return new Budgets(clients.part(), results.part(), openCalls.part(), restores, snapshotWrites, snapshotSends);
    }
}
