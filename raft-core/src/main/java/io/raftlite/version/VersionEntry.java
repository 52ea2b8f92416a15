package io.raftlite.version;

import io.raftlite.Entry;
import io.raftlite.Proposal;
import java.nio.ByteBuffer;

/**
 * The entry that raises the version of a group by one. It is a command of the session 0, which no client can have, with the new version as
 * its sequence. Releases before 1.6 store and replicate it, and halt when they apply it, whatever their state machine is. An entry of a new
 * type would look like damage to them.
 *
 * @hidden
 */
public final class VersionEntry {
    /** Stands for an entry that raises no version. */
    public static final int NONE = 0;

    private static final int BYTES = 3 * Long.BYTES;

    private VersionEntry() {}

    public static Proposal raising(int version) {
        ByteBuffer head = ByteBuffer.allocate(BYTES).putLong(Long.BYTES, version);
        return new Proposal(Entry.Type.SESSION_COMMAND, head, ByteBuffer.allocate(0));
    }

    /** Returns the version that begins with an entry, or {@link #NONE}. */
    public static int versionOf(Entry entry) {
        if (entry.sizeBytes() != Entry.OVERHEAD_BYTES + BYTES || entry.type() != Entry.Type.SESSION_COMMAND) {
            return NONE;
        }
        ByteBuffer payload = entry.payload();
        return payload.getLong() == 0 ? (int) payload.getLong() : NONE;
    }
}
