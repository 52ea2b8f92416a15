package io.raftlite.node.kv;

import io.raftlite.protocol.BinaryFields;
import java.nio.ByteBuffer;

/**
 * A {@link Query#place} whose outcome is {@code NOT_EQUAL} if the waiter belongs to another lease.
 *
 * @param lease the lease that the waiter must have; 0 for any
 */
public record WaiterQuery(String prefix, String key, long lease) {
    static WaiterQuery decode(ByteBuffer fields) {
        return new WaiterQuery(
                BinaryFields.readText(fields),
                BinaryFields.readText(fields),
                fields.hasRemaining() ? fields.getLong() : 0);
    }

    /** Returns the bytes of the query. */
    public ByteBuffer encoded() {
        ByteBuffer place = Query.place(prefix, key);
        return ByteBuffer.allocate(place.remaining() + Long.BYTES)
                .put(place)
                .putLong(lease)
                .flip();
    }
}
