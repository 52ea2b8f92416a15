package io.raftlite;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * One entry of the replicated log, stored as the bytes that are sent and written to disk.
 *
 * <p>The leader encodes an entry once, with its checksum; every server sends and stores the same bytes, and checks them
 * when it decodes them. All numbers are big-endian:
 *
 * <pre>
 *   0  u32  length of what follows the checksum: 25 + payload
 *   4  u32  CRC32C of what follows
 *   8  u64  index
 *  16  u64  term
 *  24  u64  log time, milliseconds
 *  32  u8   type
 *  33  payload
 * </pre>
 *
 * <p>The leader sets the log time, which never decreases along the log. It measures the time during which there was a
 * leader, not the time of day. Entries are immutable and thread-safe.
 */
public final class Entry {
    /** The meaning of the payload. */
    public enum Type {
        /** An empty entry, with which a new leader commits the entries of earlier terms. Dissertation §6.4. */
        NO_OP(0),
        /** A command for the state machine. */
        COMMAND(1),
        /** A {@link Configuration}, in effect as soon as it is appended. */
        CONFIGURATION(2),
        /**
         * Opens a client's session, whose id is the index of this entry. The payload is the owner in 64 bits, or empty.
         * Dissertation §6.3.
         */
        REGISTER(3),
        /** A command within a session: three numbers of 64 bits (session, sequence, seen up to), then the command. */
        SESSION_COMMAND(4),
        /** A command under a key: the key's length in 16 bits, the key in UTF-8, then the command. */
        KEYED_COMMAND(5);

        // Each type's code equals its ordinal, so it can index this array.
        private static final Type[] BY_CODE = values();

        private final int code;

        Type(int code) {
            this.code = code;
        }

        /** Returns the number for this type on the wire and on disk. */
        public int code() {
            return code;
        }

        static Type of(int code) {
            if (code < 0 || code >= BY_CODE.length) {
                throw new IllegalArgumentException(
                        "entry has the unknown type " + code + ": it was written by a newer version");
            }
            return BY_CODE[code];
        }
    }

    /** The number of bytes of an entry besides its payload. */
    public static final int OVERHEAD_BYTES = 33;

    private static final int CRC_OFFSET = 4;
    private static final int CHECKED_OFFSET = 8;
    private static final int INDEX_OFFSET = 8;
    private static final int TERM_OFFSET = 16;
    private static final int TIME_OFFSET = 24;
    private static final int TYPE_OFFSET = 32;
    private static final int MIN_LENGTH = OVERHEAD_BYTES - CHECKED_OFFSET;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** The array with this entry's bytes, which neighbouring entries may share. */
    private final byte[] bytes;

    private final int start;

    private final int sizeBytes;

    // Index and term are also kept as fields, because they are read most often.
    private final long index;
    private final long term;

    private Entry(byte[] bytes, int start, int sizeBytes) {
        this.bytes = bytes;
        this.start = start;
        this.sizeBytes = sizeBytes;
        this.index = (long) LONG.get(bytes, start + INDEX_OFFSET);
        this.term = (long) LONG.get(bytes, start + TERM_OFFSET);
    }

    /**
     * Encodes an entry. Its payload is the remaining bytes of {@code payload}, which are copied; the position does not
     * change.
     */
    public static Entry of(EntryId id, long timeMillis, Type type, ByteBuffer payload) {
        int size = OVERHEAD_BYTES + payload.remaining();
        return encode(id, timeMillis, type, ByteBuffer.allocate(0), payload, new EntryAllocator(size));
    }

    /** Encodes an entry with the payload {@code head} followed by {@code body}, into an array of the allocator. */
    static Entry encode(
            EntryId id, long timeMillis, Type type, ByteBuffer head, ByteBuffer body, EntryAllocator allocator) {
        EntryId.requireInRange("log time", timeMillis);
        int size = OVERHEAD_BYTES + head.remaining() + body.remaining();
        int start = allocator.reserve(size);
        ByteBuffer out = ByteBuffer.wrap(allocator.array(), start, size);
        out.putInt(size - CHECKED_OFFSET).putInt(0);
        out.putLong(id.index()).putLong(id.term()).putLong(timeMillis).put((byte) type.code());
        out.put(head.duplicate()).put(body.duplicate());
        out.putInt(start + CRC_OFFSET, crc(allocator.array(), start, size));
        Entry entry = new Entry(allocator.array(), start, size);
        entry.requireValidPayload();
        return entry;
    }

    /** Returns a no-op without a payload. */
    static Entry noOp(EntryId id, long timeMillis) {
        return of(id, timeMillis, Type.NO_OP, ByteBuffer.allocate(0));
    }

    /** Throws {@link IllegalArgumentException} if the core could not decode the payload. */
    private void requireValidPayload() {
        if (type() == Type.CONFIGURATION) {
            Configuration.decode(payload());
        }
    }

    /**
     * Decodes the entry at the buffer's position, copies its bytes, and moves the position behind it.
     *
     * @throws IllegalArgumentException if the bytes are incomplete, fail their checksum, or have an invalid value; the
     *     position is then unchanged
     */
    public static Entry decode(ByteBuffer in) {
        return decode(in, new EntryAllocator(sizeBytes(in)));
    }

    /**
     * Decodes and copies all entries in the remaining bytes; many share an array.
     *
     * @throws IllegalArgumentException as {@link #decode}; the position is then that of the invalid entry
     */
    public static List<Entry> decodeAll(ByteBuffer in) {
        EntryAllocator allocator = new EntryAllocator(in.remaining());
        // The initial capacity is an estimate: most entries of a message have similar sizes.
        List<Entry> entries = new ArrayList<>(in.hasRemaining() ? in.remaining() / sizeBytes(in) : 0);
        while (in.hasRemaining()) {
            entries.add(decode(in, allocator));
        }
        return entries;
    }

    private static Entry decode(ByteBuffer in, EntryAllocator allocator) {
        int size = sizeBytes(in);
        int start = allocator.reserve(size);
        byte[] bytes = allocator.array();
        in.get(in.position(), bytes, start, size);
        if ((int) INT.get(bytes, start + CRC_OFFSET) != crc(bytes, start, size)) {
            throw new IllegalArgumentException("entry fails its checksum");
        }
        Entry entry = new Entry(bytes, start, size);
        EntryId.requireInRange("index", entry.index());
        EntryId.requireInRange("term", entry.term());
        EntryId.requireInRange("log time", entry.timeMillis());
        Type.of(bytes[start + TYPE_OFFSET]);
        entry.requireValidPayload();
        in.position(in.position() + size);
        return entry;
    }

    /** Returns the size of the entry at the buffer's position, after checking that it is complete. */
    private static int sizeBytes(ByteBuffer in) {
        int length = in.remaining() < CHECKED_OFFSET ? -1 : in.getInt(in.position());
        if (length < MIN_LENGTH || length > in.remaining() - CHECKED_OFFSET) {
            throw new IllegalArgumentException(
                    "entry is cut short or has a bad length: " + length + " with " + in.remaining() + " bytes left");
        }
        return CHECKED_OFFSET + length;
    }

    private static int crc(byte[] bytes, int start, int size) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, start + CHECKED_OFFSET, size - CHECKED_OFFSET);
        return (int) crc.getValue();
    }

    /** Returns index and term. */
    public EntryId id() {
        return new EntryId(index(), term());
    }

    /** Returns the position in the log, from 1 on. */
    public long index() {
        return index;
    }

    /** Returns the term of the leader that created this entry. */
    public long term() {
        return term;
    }

    /** Returns the log time in milliseconds, never smaller than that of the entry before. */
    public long timeMillis() {
        return (long) LONG.get(bytes, start + TIME_OFFSET);
    }

    /** Returns what the payload means. */
    public Type type() {
        return Type.of(bytes[start + TYPE_OFFSET]);
    }

    /** Returns the payload as a read-only view with its own position. */
    public ByteBuffer payload() {
        return ByteBuffer.wrap(bytes, start + OVERHEAD_BYTES, sizeBytes - OVERHEAD_BYTES)
                .slice()
                .asReadOnlyBuffer();
    }

    /**
     * Writes entries one after the other, as {@link #decodeAll} reads them.
     *
     * @throws java.nio.BufferOverflowException if the buffer is too small
     */
    public static void encodeAll(List<Entry> entries, ByteBuffer out) {
        // Entries that are adjacent in one array are copied with one call.
        byte[] array = {};
        int start = 0;
        int end = 0;
        for (Entry entry : entries) {
            if (!entry.startsAt(array, end)) {
                out.put(array, start, end - start);
                array = entry.bytes;
                start = entry.start;
            }
            end = entry.end();
        }
        out.put(array, start, end - start);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean startsAt(byte[] array, int end) {
        return bytes == array && start == end;
    }

    /** Returns the number of encoded bytes. */
    public int sizeBytes() {
        return sizeBytes;
    }

    private int end() {
        return start + sizeBytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Entry entry
                && Arrays.equals(bytes, start, end(), entry.bytes, entry.start, entry.end());
    }

    @Override
    public int hashCode() {
        return ByteBuffer.wrap(bytes, start, sizeBytes).hashCode();
    }

    @Override
    public String toString() {
        return type() + id().toString();
    }
}
