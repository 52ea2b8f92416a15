package io.raftlite.node.kv;

import io.raftlite.protocol.StoreBackup;
import io.raftlite.protocol.StoreBackup.Header;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes and reads a list of keys in snapshots and backups; {@link StoreBackup} has the format. */
final class StoreFormat {
    private StoreFormat() {}

    /** Writes the items that belong to no lease, whose number is in the header. */
    static void write(Iterable<byte[]> items, Header header, DataOutputStream out) throws IOException {
        writeHeader(header, out);
        for (byte[] item : items) {
            if (PackedItem.lease(item) == 0) {
                PackedItem.write(item, out);
            }
        }
    }

    /** Only a store of version 4 has binary values. */
    static void writeHeader(Header header, DataOutputStream out) throws IOException {
        out.writeInt(StoreBackup.MAGIC);
        out.writeByte(header.hasBinary() ? StoreBackup.BINARY_FORMAT : StoreBackup.TEXT_FORMAT);
        out.writeLong(header.keys());
    }

    static byte[] readItem(DataInputStream in, Header header) throws IOException {
        try {
            byte[] key = new byte[StoreBackup.readLength(in)];
            in.readFully(key);
            return PackedItem.read(key, StoreBackup.readLength(in), header.hasBinary(), in);
        } catch (EOFException cut) {
            throw new EOFException("the store is incomplete");
        }
    }

    /** Returns the size of an item in this format. */
    static long sizeBytes(byte[] item) {
        return 2L * Integer.BYTES + Long.BYTES + PackedItem.keyLength(item) + PackedItem.valueLength(item);
    }

    static ItemTree read(DataInputStream in) throws IOException {
        return new Reader(in).readAll();
    }

    /** Reads the items of a store one by one, and checks their order. */
    static final class Reader {
        private final DataInputStream in;
        private final Header header;
        private final long version;
        private long taken;
        private byte @Nullable [] last;

        Reader(DataInputStream in) throws IOException {
            this(in, 0);
        }

        /** @param version the version that all items get; with 0, they keep theirs */
        Reader(DataInputStream in, long version) throws IOException {
            this.in = in;
            this.version = version;
            this.header = StoreBackup.readHeader(in);
        }

        Header header() {
            return header;
        }

        /** Returns null after the last item. */
        byte @Nullable [] next() throws IOException {
            if (taken == header.keys()) {
                return null;
            }
            byte[] item = readItem(in, header);
            if (last != null && KeyOrder.compare(last, item) >= 0) {
                throw new IOException("the keys of the store are not in order, or one is there twice");
            }
            if (version != 0) {
                PackedItem.setVersion(item, version);
            }
            taken++;
            last = item;
            return item;
        }

        ItemTree readAll() throws IOException {
            ItemTree items = new ItemTree();
            for (byte[] item = next(); item != null; item = next()) {
                items.put(item);
            }
            return items;
        }
    }
}
