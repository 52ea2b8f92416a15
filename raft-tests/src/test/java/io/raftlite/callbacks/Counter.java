package io.raftlite.callbacks;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Counts its commands. Its snapshots have the marks of a {@link Fault}. */
class Counter implements StateMachine {
    final Fault fault;
    long count;

    Counter(Fault fault) {
        this.fault = fault;
    }

    static ByteBuffer bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        return bytes(++count);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return bytes(count);
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return Optional.of(new Versions(1, 2));
    }

    @Override
    public Snapshot snapshot() {
        return fault.around(Snapshot.class, Snapshot.of(bytes(count).array()));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        count = new DataInputStream(snapshot).readLong();
    }
}
