package io.raftlite.http;

/**
 * Limits what the requests of peers may use at a node.
 *
 * @param messages for the bodies of protocol messages
 * @param calls for the bodies of calls
 * @param transfers counts the snapshots that are being sent
 */
record PeerBudgets(ByteBudget messages, ByteBudget calls, ByteBudget transfers) {
    static PeerBudgets ofHeap() {
        return new PeerBudgets(ByteBudget.ofHeap(), ByteBudget.ofHeap(), new ByteBudget(SnapshotHandler.MAX_TRANSFERS));
    }

    /** Returns the budgets of one group. */
    PeerBudgets part() {
        return new PeerBudgets(messages.part(), calls.part(), transfers.part());
    }
}
