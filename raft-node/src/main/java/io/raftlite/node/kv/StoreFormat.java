package io.raftlite.node.kv;

import io.raftlite.node.kv.CopyOnWriteTree.Item;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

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
     * Writes the keys that belong to no lease.
     *
     * @param leased the number of the other keys
     */
    static void write(CopyOnWriteTree<String, Value> values, long leased, DataOutputStream out) throws IOException {
        writeHeader(values.size() - leased, out);
        for (Item<String, Value> item : values) {
            if (item.value().lease() == 0) {
                writeItem(item, out);
            }
        }
    }

    static void writeHeader(long keys, DataOutputStream out) throws IOException {
        out.writeInt(MAGIC);
        out.writeByte(FORMAT);
        out.writeLong(keys);
    }

    static void writeItem(Item<String, Value> item, DataOutputStream out) throws IOException {
        BinaryFields.writeText(item.key(), out);
        BinaryFields.writeText(item.value().text(), out);
        out.writeLong(item.value().version());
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

    static Item<String, Value> readItem(DataInputStream in) throws IOException {
        String key = readText(in);
        String text = readText(in);
        return new Item<>(key, new Value(text, in.readLong()));
    }

    /** Returns the size of a key and its value in this format. */
    static long sizeBytes(Item<String, Value> item) {
        return 2L * Integer.BYTES
                + Long.BYTES
                + sizeBytes(item.key())
                + sizeBytes(item.value().text());
    }

    private static int sizeBytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static String readText(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_TEXT_BYTES) {
            throw new IOException("a text in the store has an invalid length: " + length);
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the store is incomplete");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static CopyOnWriteTree<String, Value> read(DataInputStream in) throws IOException {
        CopyOnWriteTree<String, Value> values = Value.tree();
        values.fill(readHeader(in), () -> readItem(in));
        return values;
    }
}
