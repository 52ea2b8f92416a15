package io.raftlite.node.kv;

import io.raftlite.replica.Snapshot;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The store and the current load, if any: two stores in the format of {@link StoreFormat}, and the load's id between them. If there
 * was a command of a {@link CommandKind}, the highest level and the leases follow.
 */
final class StoreSnapshot implements Snapshot {
    static final int BUFFER_BYTES = 64 << 10;

    private final Keyspace.Captured keys;
    private final Load.State load;
    private final int level;
    private final AtomicBoolean isReleased = new AtomicBoolean();

    StoreSnapshot(Keyspace.Captured keys, Load.State load, int level) {
        this.keys = keys;
        this.load = load;
        this.level = level;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        StoreFormat.write(keys.values(), keys.leasedKeys(), data);
        data.writeLong(load.id());
        StoreFormat.write(load.values(), 0, data);
        if (level > 0) {
            data.writeByte(level);
            LeaseFormat.write(keys, data);
        }
        if (isReleased.get()) {
            throw new IOException("the snapshot was released before it was written, so it may have later values");
        }
        data.flush();
    }

    @Override
    public void release() {
        if (isReleased.compareAndSet(false, true)) {
            keys.release().run();
        }
    }
}
