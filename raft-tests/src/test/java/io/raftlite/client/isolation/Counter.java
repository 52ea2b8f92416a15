package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Clusters.bytes;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Counts its commands; any bytes are a command or a query. */
public final class Counter implements StateMachine {
    private long count;

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        count++;
        return query(command);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return bytes(count);
    }

    @Override
    public Snapshot snapshot() {
        byte[] state = new byte[Long.BYTES];
        bytes(count).get(state);
        return Snapshot.of(state);
    }

    @Override
    public void restore(InputStream input) throws IOException {
        count = ByteBuffer.wrap(input.readAllBytes()).getLong();
    }
}
