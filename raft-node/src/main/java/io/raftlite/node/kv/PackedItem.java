package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.MemoryFootprint;
import io.raftlite.protocol.StoreTransaction;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Packs a key with its value into one array, which is one object for the garbage collector.
 *
 * <pre>
 *   u64  version
 *   u32  the {@link MemoryFootprint} of key and value
 *   u32  length of the value
 *   u32  length of the key; the highest bit is set if the key has a lease, and the next one if the value is binary
 *        the key in UTF-8, and the value
 *   u64  the lease, if there is one
 *        unused bytes, if a shorter item has overwritten this one
 * </pre>
 *
 * <p>An {@link ItemTree} reuses the arrays. So whatever these methods return is a copy.
 */
final class PackedItem {
    static final int KEY_AT = MemoryFootprint.ITEM_HEADER_BYTES;

    private static final int FOOTPRINT_AT = 8;
    private static final int VALUE_LENGTH_AT = 12;
    private static final int KEY_LENGTH_AT = 16;
    private static final int HAS_LEASE = 1 << 31;
    private static final int IS_BINARY = 1 << 30;

    /** An array is reused if at most this part of it stays unused. More would save allocations, but take heap for good. */
    private static final int UNUSED_PART = 8;

    private static final byte[] EMPTY = {};

    private PackedItem() {}

    static byte[] of(String key, Value value) {
        byte[] item = of(key.getBytes(StandardCharsets.UTF_8), value.content().bytes(), value.version(), value.lease());
        if (value.content().isBinary()) {
            putInt(item, KEY_LENGTH_AT, getInt(item, KEY_LENGTH_AT) | IS_BINARY);
        }
        return withFootprint(item, MemoryFootprint.ofKey(key) + MemoryFootprint.of(value.content()));
    }

    /** Packs any bytes; the item has no footprint. */
    static byte[] of(byte[] key, byte[] value, long version, long lease) {
        byte[] item = allocate(key.length, value.length, version, lease);
        System.arraycopy(key, 0, item, KEY_AT, key.length);
        System.arraycopy(value, 0, item, KEY_AT + key.length, value.length);
        return item;
    }

    /**
     * Packs a {@link Command#plainSetting}.
     *
     * @throws CharacterCodingException if the value is not UTF-8
     */
    static byte[] ofSetting(ByteBuffer command, int keyAt, int equalsAt, long version) throws CharacterCodingException {
        int keyLength = equalsAt - keyAt;
        int valueLength = command.limit() - equalsAt - 1;
        byte[] item = allocate(keyLength, valueLength, version, 0);
        command.get(keyAt, item, KEY_AT, keyLength);
        command.get(equalsAt + 1, item, KEY_AT + keyLength, valueLength);
        if (isAscii(item)) {
            return withFootprint(item, MemoryFootprint.ofAscii(keyLength, valueLength));
        }
        String text = StandardCharsets.UTF_8
                .newDecoder()
                .decode(command.slice(equalsAt + 1, valueLength))
                .toString();
        return withFootprint(item, MemoryFootprint.ofAscii(keyLength, 0) + MemoryFootprint.of(text));
    }

    /**
     * Reads the value and the version that follow a key in {@link StoreFormat}.
     *
     * @param mayBeBinary if false, invalid UTF-8 becomes U+FFFD, as in every release
     */
    static byte[] read(byte[] key, int valueLength, boolean mayBeBinary, DataInputStream in) throws IOException {
        byte[] item = allocate(key.length, valueLength, 0, 0);
        System.arraycopy(key, 0, item, KEY_AT, key.length);
        in.readFully(item, KEY_AT + key.length, valueLength);
        setVersion(item, in.readLong());
        if (isAscii(item)) {
            return withFootprint(item, MemoryFootprint.ofAscii(key.length, valueLength));
        }
        Content value = mayBeBinary ? Content.of(item, valueAt(item), valueLength) : Content.of(text(item));
        return of(key(item), new Value(value, version(item), 0));
    }

    /** Writes key, value and version in {@link StoreFormat}. */
    static void write(byte[] item, DataOutputStream out) throws IOException {
        out.writeInt(keyLength(item));
        out.write(item, KEY_AT, keyLength(item));
        out.writeInt(valueLength(item));
        out.write(item, valueAt(item), valueLength(item));
        out.writeLong(version(item));
    }

    /** Returns an item that only serves to search for a key. */
    static byte[] probe(String key) {
        return of(key.getBytes(StandardCharsets.UTF_8), EMPTY, 0, 0);
    }

    /** Like {@link #probe(String)}, for a key in UTF-8. */
    static byte[] probe(ByteBuffer key) {
        byte[] item = allocate(key.remaining(), 0, 0, 0);
        key.get(key.position(), item, KEY_AT, key.remaining());
        return item;
    }

    /** Returns the bytes of the value, after one byte of the caller's. */
    static ByteBuffer valueAfter(byte code, byte[] item) {
        return ByteBuffer.allocate(1 + valueLength(item))
                .put(code)
                .put(item, valueAt(item), valueLength(item))
                .flip();
    }

    /** Returns an item whose key is the first {@code length} bytes of another item's. */
    static byte[] keyOnly(byte[] item, int length) {
        byte[] key = allocate(length, 0, 0, 0);
        System.arraycopy(item, KEY_AT, key, KEY_AT, length);
        return key;
    }

    private static byte[] allocate(int keyLength, int valueLength, long version, long lease) {
        int end = KEY_AT + keyLength + valueLength;
        byte[] item = new byte[MemoryFootprint.paddedLength(lease == 0 ? end : end + Long.BYTES)];
        setVersion(item, version);
        putInt(item, VALUE_LENGTH_AT, valueLength);
        putInt(item, KEY_LENGTH_AT, lease == 0 ? keyLength : keyLength | HAS_LEASE);
        if (lease != 0) {
            putLong(item, end, lease);
        }
        return item;
    }

    private static byte[] withFootprint(byte[] item, long bytes) {
        putInt(item, FOOTPRINT_AT, Math.toIntExact(bytes));
        return item;
    }

    private static boolean isAscii(byte[] item) {
        int bits = 0;
        for (int at = KEY_AT, end = valueAt(item) + valueLength(item); at < end; at++) {
            bits |= item[at];
        }
        return bits >= 0;
    }

    /** Copies an item into the array of another one, and returns true, if it fits there without much waste. */
    static boolean overwrite(byte[] old, byte[] item) {
        if (item.length > old.length || item.length < old.length - old.length / UNUSED_PART) {
            return false;
        }
        System.arraycopy(item, 0, old, 0, item.length);
        return true;
    }

    static int keyLength(byte[] item) {
        return getInt(item, KEY_LENGTH_AT) & ~(HAS_LEASE | IS_BINARY);
    }

    private static int valueAt(byte[] item) {
        return KEY_AT + keyLength(item);
    }

    static int valueLength(byte[] item) {
        return getInt(item, VALUE_LENGTH_AT);
    }

    static String key(byte[] item) {
        return new String(item, KEY_AT, keyLength(item), StandardCharsets.UTF_8);
    }

    private static String text(byte[] item) {
        return new String(item, valueAt(item), valueLength(item), StandardCharsets.UTF_8);
    }

    /** Returns the bytes of the key, followed by those of the value. */
    static ByteBuffer keyAndValue(byte[] item) {
        return ByteBuffer.wrap(Arrays.copyOfRange(item, KEY_AT, valueAt(item) + valueLength(item)));
    }

    static Value value(byte[] item) {
        return new Value(content(item), version(item), lease(item));
    }

    static Content content(byte[] item) {
        return isBinary(item) ? Content.of(item, valueAt(item), valueLength(item)) : Content.of(text(item));
    }

    static boolean isBinary(byte[] item) {
        return (getInt(item, KEY_LENGTH_AT) & IS_BINARY) != 0;
    }

    /** Returns whether the key has white space or {@code =}. Most keys need not be decoded for that. */
    static boolean hasExtendedKey(byte[] item) {
        for (int i = valueAt(item) - 1; i >= KEY_AT; i--) {
            // Bytes beyond ASCII are negative.
            if (item[i] <= ' ' || item[i] == '=') {
                return !StoreTransaction.isTextCommandKey(key(item));
            }
        }
        return false;
    }

    static long version(byte[] item) {
        return getLong(item, 0);
    }

    /** Changes the version of an item that is in no tree. */
    static void setVersion(byte[] item, long version) {
        putLong(item, 0, version);
    }

    /** Returns the lease to which the key belongs; 0 for none. */
    static long lease(byte[] item) {
        boolean hasLease = (getInt(item, KEY_LENGTH_AT) & HAS_LEASE) != 0;
        return hasLease ? getLong(item, valueAt(item) + valueLength(item)) : 0;
    }

    /** Returns whether the key belongs to a lease that a client has opened; false if it only has its own TTL. */
    static boolean isOfLease(byte[] item) {
        return lease(item) > 0;
    }

    static int footprint(byte[] item) {
        return getInt(item, FOOTPRINT_AT);
    }

    /** Returns whether the key of an item begins with that of {@code prefix}. */
    static boolean startsWith(byte[] item, byte[] prefix) {
        int end = valueAt(prefix);
        return valueAt(item) >= end && Arrays.equals(item, KEY_AT, end, prefix, KEY_AT, end);
    }

    static boolean haveSameValue(byte[] one, byte[] other) {
        int oneAt = valueAt(one);
        int otherAt = valueAt(other);
        return Arrays.equals(one, oneAt, oneAt + valueLength(one), other, otherAt, otherAt + valueLength(other));
    }

    /** A {@code VarHandle} is no faster once it is compiled, and much slower in the first seconds, when a node replays its log. */
    private static int getInt(byte[] item, int at) {
        return item[at] << 24 | (item[at + 1] & 0xFF) << 16 | (item[at + 2] & 0xFF) << 8 | (item[at + 3] & 0xFF);
    }

    private static void putInt(byte[] item, int at, int number) {
        item[at] = (byte) (number >> 24);
        item[at + 1] = (byte) (number >> 16);
        item[at + 2] = (byte) (number >> 8);
        item[at + 3] = (byte) number;
    }

    private static long getLong(byte[] item, int at) {
        return (long) getInt(item, at) << Integer.SIZE | Integer.toUnsignedLong(getInt(item, at + Integer.BYTES));
    }

    private static void putLong(byte[] item, int at, long number) {
        putInt(item, at, (int) (number >> Integer.SIZE));
        putInt(item, at + Integer.BYTES, (int) number);
    }
}
