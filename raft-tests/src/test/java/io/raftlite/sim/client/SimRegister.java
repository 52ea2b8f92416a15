package io.raftlite.sim.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.jvm.SimJvm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A program's own state machine, which keeps its last command. Its ledger has that as the value of {@link #KEY}. */
final class SimRegister implements StateMachine {
    static final String GROUP = "register";
    static final String KEY = GROUP + "/data/last";

    private final StoreLedger ledger;
    private String value = "";

    SimRegister(StoreLedger ledger) {
        this.ledger = ledger;
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        String before = value;
        value = UTF_8.decode(command.duplicate()).toString();
        if (!SimJvm.current().hasEnded()) {
            ledger.record(this, index, KEY, value);
        }
        return UTF_8.encode(before);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return UTF_8.encode(value);
    }

    @Override
    public Snapshot snapshot() {
        byte[] bytes = value.getBytes(UTF_8);
        return Snapshot.of(bytes);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        value = new String(snapshot.readAllBytes(), UTF_8);
    }
}
