package io.raftlite.node.kv;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The format of leases and their keys in snapshots. It follows the store in {@link StoreFormat}, where a restore of a
 * backup ends: it has no key of a lease.
 *
 * <pre>
 *   u32  number of leases; for each: u64 id, u64 time to live, u64 log time of its end
 *   u64  number of keys; for each: text key, text value, u64 version, u64 lease
 * </pre>
 */
final class LeaseFormat {
    private LeaseFormat() {}

    static void write(Keyspace.Captured captured, DataOutputStream out) throws IOException {
        List<Leases.Lease> sorted = new ArrayList<>();
        captured.leases().forEach(lease -> sorted.add(Leases.Lease.of(lease)));
        sorted.sort(Leases.BY_END);
        out.writeInt(sorted.size());
        for (Leases.Lease lease : sorted) {
            out.writeLong(lease.id());
            out.writeLong(lease.ttlMillis());
            out.writeLong(lease.endMillis());
        }
        out.writeLong(captured.leasedKeys());
        if (captured.leasedKeys() == 0) {
            return;
        }
        for (byte[] item : captured.items()) {
            if (PackedItem.lease(item) != 0) {
                PackedItem.write(item, out);
                out.writeLong(PackedItem.lease(item));
            }
        }
    }

    static void read(DataInputStream in, Keyspace keys) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            keys.leases().put(new Leases.Lease(in.readLong(), in.readLong(), in.readLong()));
        }
        for (long left = in.readLong(); left > 0; left--) {
            byte[] item = StoreFormat.readItem(in);
            String key = PackedItem.key(item);
            long lease = in.readLong();
            if (!keys.leases().has(lease)) {
                throw new IOException("the key '" + key + "' belongs to a lease that does not exist");
            }
            keys.restore(key, new Value(PackedItem.text(item), PackedItem.version(item), lease));
        }
    }
}
