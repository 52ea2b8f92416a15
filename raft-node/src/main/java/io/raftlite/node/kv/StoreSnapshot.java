package io.raftlite.node.kv;

import io.raftlite.protocol.StoreBackup.Header;
import io.raftlite.replica.Snapshot;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The store and the current load, if any: two stores in the format of {@link StoreFormat}, and the load's id between them. If there
 * was a command of a {@link CommandKind}, the highest level and the leases follow.
 */
final class StoreSnapshot implements Snapshot {
    static final int BUFFER_BYTES = 64 << 10;

    private final Keyspace.Captured keys;
    private final long loadId;
    private final TreeView loaded;
    private final int level;
    private final AtomicBoolean isReleased = new AtomicBoolean();

    /** The owner until its release, and each running write. The store reuses the items once there is none. */
    private final AtomicInteger users = new AtomicInteger(1);

    StoreSnapshot(Keyspace.Captured keys, Load.State load, int level) {
        this.keys = keys;
        this.loadId = load.id();
        this.loaded = load.values().view();
        this.level = level;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new IOException("the snapshot was released before it was written");
        }
        try {
            write(new DataOutputStream(new BufferedOutputStream(out, BUFFER_BYTES)));
        } finally {
            leave();
        }
    }

    private void write(DataOutputStream data) throws IOException {
        StoreFormat.write(
                keys.items(),
                new Header(keys.items().size() - keys.leasedKeys(), keys.items().hasBinary()),
                data);
        data.writeLong(loadId);
        StoreFormat.write(loaded, new Header(loaded.size(), false), data);
        if (level > 0) {
            data.writeByte(level);
            LeaseFormat.write(keys, data);
        }
        data.close();
    }

    @Override
    public void release() {
        if (isReleased.compareAndSet(false, true)) {
            leave();
        }
    }

    private void leave() {
        if (users.decrementAndGet() == 0) {
            keys.close();
            loaded.close();
        }
    }
}
