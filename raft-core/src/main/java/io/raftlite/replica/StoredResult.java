package io.raftlite.replica;

import io.raftlite.EntryId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The first result of a command, stored in case the command is repeated. */
final class StoredResult {
    /** Larger results are never stored, only their index: they would displace those of all other clients. */
    static final int MAX_RESULT_BYTES = 16 << 20;

    /** Larger results are the first to be dropped when memory runs short; their index is kept. */
    static final int LARGE_BYTES = 64 << 10;

    // The estimated sizes of a stored result decide which results are dropped first, and all servers must decide alike.
    // So they must not change, although results now need less memory.
    private static final int OVERHEAD_BYTES = 24 + 32 + 24 + 40;
    private static final int BUFFER_BYTES = 56 + 16;
    private static final int NO_RESULT = -1;

    /** A result up to this size is part of the tables: a reference to bytes elsewhere would save little. */
    private static final int INLINE_BYTES = 256;

    // The heap that this object takes, the head of an array, and a reference to bytes that are kept elsewhere.
    private static final int OBJECT_BYTES = 40;
    private static final int ARRAY_BYTES = 20;
    private static final int REFERENCE_BYTES = 128;

    private final long index;
    private final long term;
    private final int length;
    // At most one of these two has the bytes.
    private final byte @Nullable [] inline;
    private final SessionMemory.@Nullable Result kept;

    private StoredResult(EntryId entryId, int length, byte @Nullable [] inline, SessionMemory.@Nullable Result kept) {
        this.index = entryId.index();
        this.term = entryId.term();
        this.length = length;
        this.inline = inline;
        this.kept = kept;
    }

    private static StoredResult withoutBytes(EntryId entryId) {
        return new StoredResult(entryId, NO_RESULT, null, null);
    }

    /** Copies a result to the heap; if it is too large, only its index. */
    static StoredResult of(EntryId entryId, ByteBuffer result) {
        return of(entryId, result, SessionMemory.UNLIMITED);
    }

    /**
     * Copies a result; if it is too large, or {@code memory} drops it, only its index.
     *
     * <p>Members may differ in the large results that they keep. {@link Sessions} forgets a command for lack of memory only
     * after it has dropped all large results, and then the sizes are equal at all members.
     */
    static StoredResult of(EntryId entryId, ByteBuffer result, SessionMemory memory) {
        int length = result.remaining();
        if (length <= INLINE_BYTES) {
            return new StoredResult(entryId, length, copy(result), null);
        }
        if (length > MAX_RESULT_BYTES) {
            return withoutBytes(entryId);
        }
        Optional<SessionMemory.Result> kept = memory.keep(result.duplicate(), length > LARGE_BYTES);
        if (kept.isEmpty() && length <= LARGE_BYTES) {
            throw new IllegalStateException("the SessionMemory has dropped a result that every member must keep");
        }
        return kept.isEmpty() ? withoutBytes(entryId) : new StoredResult(entryId, length, null, kept.get());
    }

    /** Copies the remaining bytes of a buffer, without changing its position. */
    static byte[] copy(ByteBuffer result) {
        byte[] copy = new byte[result.remaining()];
        result.get(result.position(), copy);
        return copy;
    }

    EntryId entryId() {
        return new EntryId(index, term);
    }

    /** Returns the bytes of the result; empty if it is no longer stored because it was large, or cannot be read. */
    Optional<ByteBuffer> result() {
        try {
            return Optional.ofNullable(bytes())
                    .map(bytes -> ByteBuffer.wrap(bytes).asReadOnlyBuffer());
        } catch (IOException unreadable) {
            // The command is still known, so it is not applied again.
            return Optional.empty();
        }
    }

    private byte @Nullable [] bytes() throws IOException {
        return kept == null ? inline : kept.read();
    }

    /** Returns a copy that keeps only the index and the term. */
    StoredResult withoutBytes() {
        return withoutBytes(entryId());
    }

    /** Gives the bytes back to the {@link SessionMemory}. */
    void free() {
        if (kept != null) {
            kept.free();
        }
    }

    boolean isLarge() {
        return length > LARGE_BYTES;
    }

    /** Returns the size that all members count for this result, wherever its bytes are. */
    long sizeBytes() {
        return (long) OVERHEAD_BYTES + (length == NO_RESULT ? 0 : BUFFER_BYTES + length);
    }

    /** Returns the heap that this result takes in a table. Dropping a large result does not change it. */
    int heapBytes() {
        return OBJECT_BYTES + (inline == null ? REFERENCE_BYTES : ARRAY_BYTES + length);
    }

    void writeTo(DataOutputStream out) throws IOException {
        byte[] bytes = bytes();
        out.writeLong(index);
        out.writeLong(term);
        out.writeInt(length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    static StoredResult readFrom(DataInputStream in, SessionMemory memory) throws IOException {
        EntryId entryId = new EntryId(in.readLong(), in.readLong());
        int length = in.readInt();
        if (length == NO_RESULT) {
            return withoutBytes(entryId);
        }
        if (length < 0 || length > MAX_RESULT_BYTES) {
            throw new IOException("a stored result has the invalid length " + length);
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("a stored result is incomplete");
        }
        return of(entryId, ByteBuffer.wrap(bytes), memory);
    }
}
