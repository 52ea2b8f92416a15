package io.raftlite.node;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Adds numbers. A command that is applied twice changes the sum, and one that is applied too early its result. */
public final class Sum implements StateMachine {
    /** The size of its result for a zero. */
    static final int LARGE_BYTES = 1 << 20;

    private long value;

    public static ByteBuffer number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    @Override
    public void validate(ByteBuffer command) {
        if (command.remaining() != Long.BYTES) {
            throw new IllegalArgumentException("send 8 bytes");
        }
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        long added = command.getLong();
        value += added;
        return added == 0 ? ByteBuffer.allocate(LARGE_BYTES).putLong(0, value) : number(value);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return number(value);
    }

    @Override
    public Snapshot snapshot() {
        byte[] now = number(value).array();
        return Snapshot.of(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        value = new DataInputStream(in).readLong();
    }
}
