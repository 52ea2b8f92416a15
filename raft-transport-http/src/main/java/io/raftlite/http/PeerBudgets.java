package io.raftlite.http;

/**
 * Limits what the requests of peers may use at a node.
 *
 * @param messages for the bodies of protocol messages
 * @param calls for the bodies of calls
 * @param transfers counts the snapshots that are being sent
 * @param waitingBytes limits the messages that wait for one link. The links to all peers mostly hold the same entries
 */
record PeerBudgets(ByteBudget messages, ByteBudget calls, ByteBudget transfers, long waitingBytes) {
    private static final long MAX_WAITING_BYTES = 64 << 20;

    static PeerBudgets ofHeap() {
        return new PeerBudgets(
                ByteBudget.ofHeap(),
                ByteBudget.ofHeap(),
                new ByteBudget(SnapshotHandler.MAX_TRANSFERS),
                MAX_WAITING_BYTES);
    }

    /** Divides {@code totalBytes}. Only peers that have no link send messages as bodies, so those get the least. */
    static PeerBudgets within(long totalBytes) {
        long eighth = totalBytes / 8;
        return new PeerBudgets(
                ByteBudget.withOverdraft(2 * eighth),
                ByteBudget.withOverdraft(3 * eighth),
                new ByteBudget(SnapshotHandler.MAX_TRANSFERS),
                Math.min(MAX_WAITING_BYTES, 3 * eighth));
    }

    /** Returns the budgets of one group. */
    PeerBudgets part() {
        return new PeerBudgets(messages.part(), calls.part(), transfers.part(), waitingBytes);
    }
}
