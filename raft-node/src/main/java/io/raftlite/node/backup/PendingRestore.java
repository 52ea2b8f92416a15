package io.raftlite.node.backup;

import io.raftlite.common.BlockInput;
import io.raftlite.replica.Snapshot;
import io.raftlite.version.VersionEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A restore in progress. It is part of the state, and so of a snapshot taken meanwhile, where it precedes the machine's
 * own content:
 *
 * <pre>
 *   16 bytes  the mark
 *   u64       the id of the restore; 0 if there is none, and the machine's own content begins with the mark itself
 *   u64       the maximum size of the backup
 *   u64       the index of its last command
 *   u32       number of chunks; its highest bit is set if the backup names a version
 *   u32       that version, if so
 *   chunks    each: u32 length, the bytes
 * </pre>
 */
final class PendingRestore {
    /** The id and the index that mean "no restore". */
    static final long NONE = 0;

    private static final int HAS_VERSION = 1 << 31;

    private final long id;
    private final int risenTo;
    private final long maxBytes;
    private final RestoreSpool spool;

    private int chunks;

    /** As its sender has announced it; 0 if it has not. It is no part of a snapshot. */
    private long backupIndex;

    private volatile long bytes;
    private volatile long lastIndex;

    /**
     * @param id the index of the command that started it
     * @param maxBytes the maximum size of the backup
     * @param risenTo the version that the backup names, or {@link VersionEntry#NONE}
     */
    PendingRestore(long id, long maxBytes, int risenTo, Path spoolDirectory) {
        this.id = id;
        this.risenTo = risenTo;
        this.maxBytes = maxBytes;
        this.lastIndex = id;
        this.spool = new RestoreSpool(spoolDirectory);
    }

    long id() {
        return id;
    }

    int risenTo() {
        return risenTo;
    }

    long lastIndex() {
        return lastIndex;
    }

    long backupIndex() {
        return backupIndex;
    }

    long bytes() {
        return bytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    /** Returns whether the sender has read the backup on trial, once all chunks have arrived; see {@link RestoreProtocol}. */
    boolean wasTried() {
        return bytes == maxBytes;
    }

    RestoreSpool spool() {
        return spool;
    }

    /** Returns a new stream of the backup. */
    InputStream content() {
        return new BlockInput() {
            private int left = chunks;
            private long position;

            @Override
            protected @Nullable ByteBuffer next() {
                if (left == 0) {
                    return null;
                }
                ByteBuffer chunk = spool.read(position);
                position += RestoreSpool.HEADER_BYTES + chunk.remaining();
                left--;
                return chunk;
            }
        };
    }

    /** Adds a chunk, unless it belongs to another restore, does not follow the previous one, or only announces the backup's index. */
    boolean tryAppend(long index, ByteBuffer command) {
        long restore = command.getLong();
        long position = command.getLong();
        if (restore == -id) {
            backupIndex = position;
        }
        if (restore != id || position != bytes || command.remaining() > maxBytes - position) {
            return false;
        }
        add(command);
        lastIndex = index;
        return true;
    }

    private void add(ByteBuffer chunk) {
        long total = bytes + chunk.remaining();
        spool.append(chunk);
        bytes = total;
        chunks++;
    }

    /** Captures the chunks that have arrived so far. */
    Snapshot snapshot() {
        int count = chunks;
        long last = lastIndex;
        spool.retain();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = writeHeader(out, id, maxBytes, last);
                if (risenTo == VersionEntry.NONE) {
                    data.writeInt(count);
                } else {
                    data.writeInt(count | HAS_VERSION);
                    data.writeInt(risenTo);
                }
                long position = 0;
                for (int i = 0; i < count; i++) {
                    byte[] chunk = spool.read(position).array();
                    position += RestoreSpool.HEADER_BYTES + chunk.length;
                    data.writeInt(chunk.length);
                    data.write(chunk);
                }
                data.close();
            }

            @Override
            public void release() {
                spool.release();
            }
        };
    }

    /** Writes the header that means "no restore". */
    static void writeNone(OutputStream out) throws IOException {
        writeHeader(out, NONE, 0, NONE).writeInt(0);
    }

    private static DataOutputStream writeHeader(OutputStream out, long id, long maxBytes, long last)
            throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.write(RestoreProtocol.mark().array());
        data.writeLong(id);
        data.writeLong(maxBytes);
        data.writeLong(last);
        return data;
    }

    /** Reads a restore from a snapshot, after the mark; null if the header means "no restore". */
    static @Nullable PendingRestore read(DataInputStream in, Path spoolDirectory) throws IOException {
        long id = in.readLong();
        long maxBytes = in.readLong();
        long last = in.readLong();
        int flaggedCount = in.readInt();
        int count = flaggedCount & ~HAS_VERSION;
        int risenTo = count == flaggedCount ? VersionEntry.NONE : in.readInt();
        if (id == NONE) {
            return null;
        }
        PendingRestore read = new PendingRestore(id, maxBytes, risenTo, spoolDirectory);
        read.lastIndex = last;
        try {
            for (int i = 0; i < count; i++) {
                byte[] chunk = new byte[in.readInt()];
                in.readFully(chunk);
                read.add(ByteBuffer.wrap(chunk));
            }
            return read;
        } catch (Exception failure) {
            read.spool.close();
            throw failure;
        }
    }
}
