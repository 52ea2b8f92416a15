package io.raftlite.sim.client;

import io.raftlite.node.kv.ChangeListener;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.protocol.Content;
import io.raftlite.sim.jvm.SimJvm;
import java.nio.ByteBuffer;

/** Copies the changes of one member's store into the ledger of their group, before the member's own history gets them. */
final class LedgerTap implements ChangeListener {
    private final ClientRun run;
    private final ChangeListener history;

    LedgerTap(ClientRun run, ChangeListener history) {
        this.run = run;
        this.history = history;
    }

    static void restored(ClientRun run, long index, KeyValueMachine store) {
        if (!SimJvm.current().hasEnded()) {
            run.restoredLedger().restore(index, key -> {
                Reply reply = Reply.decode(store.query(Query.get(key)));
                return reply.version() == 0 ? null : reply.text();
            });
        }
    }

    private void record(long index, String key, Content value) {
        if (!SimJvm.current().hasEnded()) {
            StoreLedger ledger =
                    run.second().has(SimJvm.current().host()) ? run.second().ledger() : run.ledgerOf(key);
            ledger.record(this, index, key, value == null ? null : value.toString());
        }
    }

    @Override
    public void changed(long index, String key, Content value) {
        record(index, key, value);
        history.changed(index, key, value);
    }

    @Override
    public void set(long index, ByteBuffer command, int keyAt, int equalsAt) {
        ChangeListener decoding = this::record;
        decoding.set(index, command, keyAt, equalsAt);
        history.set(index, command, keyAt, equalsAt);
    }

    @Override
    public void replaced(long index) {
        history.replaced(index);
    }
}
