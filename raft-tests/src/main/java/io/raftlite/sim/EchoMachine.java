package io.raftlite.sim;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A stateless state machine that returns each command and query as its result. */
final class EchoMachine implements StateMachine {
    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        return copy(command);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return copy(query);
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.of(new byte[0]);
    }

    @Override
    public void restore(InputStream snapshot) {}

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }
}
