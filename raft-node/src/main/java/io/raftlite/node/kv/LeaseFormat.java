package io.raftlite.node.kv;

import io.raftlite.protocol.StoreBackup;
import io.raftlite.protocol.StoreBackup.Header;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads the leases and their keys at the end of a snapshot; {@link StoreBackup} has the format. */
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

    static void read(DataInputStream in, Header header, Keyspace keys) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            keys.leases().put(new Leases.Lease(in.readLong(), in.readLong(), in.readLong()));
        }
        for (long left = in.readLong(); left > 0; left--) {
            byte[] item = StoreFormat.readItem(in, header);
            String key = PackedItem.key(item);
            long lease = in.readLong();
            if (!keys.leases().has(lease)) {
                throw new IOException("the key '" + key + "' belongs to a lease that does not exist");
            }
            keys.restore(key, new Value(PackedItem.content(item), PackedItem.version(item), lease));
        }
    }
}
