package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import java.nio.ByteBuffer;

/**
 * The description of a snapshot in records and snapshot files: u64 index, u64 term, u64 log time, u64 configuration
 * index, then the configuration as in entries.
 */
final class SnapshotMetaFormat {
    private static final int FIXED_BYTES = 32;

    private SnapshotMetaFormat() {}

    static ByteBuffer encode(SnapshotMeta snapshot) {
        ByteBuffer configuration = snapshot.configuration().encode();
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + configuration.remaining());
        out.putLong(snapshot.index()).putLong(snapshot.last().term());
        out.putLong(snapshot.timeMillis()).putLong(snapshot.configurationIndex());
        return out.put(configuration).flip();
    }

    /**
     * Throws {@link IllegalArgumentException} or {@link java.nio.BufferUnderflowException} if the bytes are invalid.
     */
    static SnapshotMeta decode(ByteBuffer in) {
        EntryId last = new EntryId(in.getLong(), in.getLong());
        return new SnapshotMeta(last, in.getLong(), in.getLong(), Configuration.decode(in));
    }
}
