package io.raftlite.replica;

import io.raftlite.version.VersionEntry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a {@link DurableStateMachine} stores with a batch. All numbers are big-endian:
 *
 * <pre>
 *   u8    format: 1, or 2 after a rise
 *   u32   in format 2: the version of the state
 *   u8    1 if the database may be ahead of the log: it came from the leader, or the log is about to jump; else 0
 *   u64   the incarnation of the member
 *   u64   previous: the record has every command after this index, up to its own key
 *   each command: u64 index, u32 CRC32C of the command, u32 length of the result, the result
 * </pre>
 */
record BatchRecord(boolean isAheadOfLog, long owner, long previous, List<Result> results, int risenTo) {
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Result(long index, int checksum, byte[] bytes) {
        int sizeBytes() {
            return Long.BYTES + 2 * Integer.BYTES + bytes.length;
        }
    }

    private static final byte FORMAT = 1;
    private static final byte VERSIONED_FORMAT = 2;
    private static final int HEADER_BYTES = 2 + 2 * Long.BYTES;

    BatchRecord(boolean isAheadOfLog, long owner, long previous, List<Result> results) {
        this(isAheadOfLog, owner, previous, results, VersionEntry.NONE);
    }

    /** Returns this record for a state whose last rise was to a version, or {@link VersionEntry#NONE}. */
    BatchRecord afterRise(int version) {
        return new BatchRecord(isAheadOfLog, owner, previous, results, version);
    }

    byte[] encode() {
        boolean hasRisen = risenTo != VersionEntry.NONE;
        int sizeBytes = HEADER_BYTES + (hasRisen ? Integer.BYTES : 0);
        for (Result result : results) {
            sizeBytes += result.sizeBytes();
        }
        ByteBuffer out = ByteBuffer.allocate(sizeBytes);
        if (hasRisen) {
            out.put(VERSIONED_FORMAT).putInt(risenTo);
        } else {
            out.put(FORMAT);
        }
        out.put((byte) (isAheadOfLog ? 1 : 0)).putLong(owner).putLong(previous);
        for (Result result : results) {
            out.putLong(result.index)
                    .putInt(result.checksum)
                    .putInt(result.bytes.length)
                    .put(result.bytes);
        }
        return out.array();
    }

    /** Reads the record with this key, and keeps the results after the index {@code after}. */
    static BatchRecord decode(long key, byte[] record, long after) {
        try {
            ByteBuffer in = ByteBuffer.wrap(record);
            byte format = in.get();
            if (format != FORMAT && format != VERSIONED_FORMAT) {
                throw unreadable(key);
            }
            int risenTo = format == FORMAT ? VersionEntry.NONE : in.getInt();
            BatchRecord read = new BatchRecord(in.get() == 1, in.getLong(), in.getLong(), new ArrayList<>(0), risenTo);
            while (in.hasRemaining()) {
                long index = in.getLong();
                int checksum = in.getInt();
                int length = in.getInt();
                if (length < 0 || length > in.remaining() || index > key) {
                    throw unreadable(key);
                }
                byte[] bytes = new byte[length];
                in.get(bytes);
                if (index > after) {
                    read.results.add(new Result(index, checksum, bytes));
                }
            }
            return read;
        } catch (BufferUnderflowException cut) {
            throw unreadable(key);
        }
    }

    private static IllegalStateException unreadable(long key) {
        return new IllegalStateException("the record of index " + key + " is damaged or of a newer version; records()"
                + " must return the keys and bytes that commit() got");
    }
}
