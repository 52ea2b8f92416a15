package io.raftlite.node.api;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * A sum of numbers with eight bytes each; zero is refused. A query is the length of its result, which begins with the
 * sum.
 */
final class Ledger implements StateMachine {
    private long sum;

    static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    @Override
    public void validate(ByteBuffer command) {
        if (command.remaining() != Long.BYTES || command.getLong(command.position()) == 0) {
            throw new IllegalArgumentException("send 8 bytes that are not zero");
        }
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        sum += command.getLong();
        return ByteBuffer.wrap(number(sum));
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        int length = query.remaining() < Integer.BYTES ? Long.BYTES : query.getInt();
        return ByteBuffer.allocate(length).putLong(0, sum);
    }

    @Override
    public Snapshot snapshot() {
        byte[] now = number(sum);
        return Snapshot.of(now);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        sum = new DataInputStream(snapshot).readLong();
    }
}
