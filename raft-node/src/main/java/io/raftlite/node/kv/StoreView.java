package io.raftlite.node.kv;

import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.MemoryFootprint;
import java.io.IOException;

/** The keys of a store at one moment, for any thread. It keeps their values in memory until it is closed. */
public final class StoreView implements AutoCloseable {
    private final Keyspace.Captured keys;
    private final long nowMillis;

    StoreView(Keyspace.Captured keys, long nowMillis) {
        this.keys = keys;
        this.nowMillis = nowMillis;
    }

    /** Returns the memory of the keys with a prefix, counted like {@link KeyValueMachine#heldBytes}. */
    public long bytes(String prefix) {
        long footprint = 0;
        long heapBytes = 0;
        for (byte[] item : keys.items().withPrefix(prefix)) {
            footprint += PackedItem.footprint(item);
            heapBytes += MemoryFootprint.ofArray(item) + ItemTree.SLOT_BYTES;
        }
        return Math.max(footprint, heapBytes);
    }

    /** Writes the keys with a prefix, in their order. */
    public void export(String prefix, ExportWriter out) throws IOException {
        for (byte[] item : keys.items().withPrefix(prefix)) {
            long id = PackedItem.lease(item);
            Leases.Lease lease = id == 0
                    ? null
                    : Leases.Lease.of(keys.leases().from(Leases.probe(id)).next());
            out.write(Leases.Lease.describe(item, PackedItem.content(item), lease, nowMillis));
        }
    }

    @Override
    public void close() {
        keys.close();
    }
}
