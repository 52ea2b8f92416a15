package io.raftlite.node.kv;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The format of a store in snapshots and backups. All numbers are big-endian:
 *
 * <pre>
 *   4 bytes  "RLKV"
 *   u8       format, 1
 *   u64      number of keys; for each, in their order:
 *            u32 length of the key, the key in UTF-8, u32 length of the value, the value in UTF-8, u64 version
 * </pre>
 */
final class StoreFormat {
    private static final int MAGIC = 0x524C4B56;
    private static final int FORMAT = 1;
    private static final int MAX_TEXT_BYTES = 16 << 20;

    private StoreFormat() {}

    /**
     * Writes the items that belong to no lease.
     *
     * @param count the number of those items
     */
    static void write(Iterable<byte[]> items, long count, DataOutputStream out) throws IOException {
        writeHeader(count, out);
        for (byte[] item : items) {
            if (PackedItem.lease(item) == 0) {
                PackedItem.write(item, out);
            }
        }
    }

    static void writeHeader(long keys, DataOutputStream out) throws IOException {
        out.writeInt(MAGIC);
        out.writeByte(FORMAT);
        out.writeLong(keys);
    }

    /** Reads the header, and returns the number of keys. */
    static long readHeader(DataInputStream in) throws IOException {
        if (in.readInt() != MAGIC) {
            throw new IOException("this is not the state of a key-value store");
        }
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException("the store has the format " + format + ", this program supports only " + FORMAT
                    + ": it was written by a newer version");
        }
        long count = in.readLong();
        if (count < 0) {
            throw new IOException("the store has an invalid number of keys: " + count);
        }
        return count;
    }

    static byte[] readItem(DataInputStream in) throws IOException {
        try {
            byte[] key = new byte[readLength(in)];
            in.readFully(key);
            return PackedItem.read(key, readLength(in), in);
        } catch (EOFException cut) {
            throw new EOFException("the store is incomplete");
        }
    }

    private static int readLength(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_TEXT_BYTES) {
            throw new IOException("a text in the store has an invalid length: " + length);
        }
        return length;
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
        private final long count;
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
            this.count = readHeader(in);
        }

        long count() {
            return count;
        }

        /** Returns null after the last item. */
        byte @Nullable [] next() throws IOException {
            if (taken == count) {
                return null;
            }
            byte[] item = readItem(in);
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
