package io.raftlite.node.engine;

import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import io.raftlite.node.state.Archive;
import io.raftlite.node.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots of a node that keeps its data on disk. */
public final class DiskSnapshots implements SnapshotStore {
    private static final Logger logger = LoggerFactory.getLogger(DiskSnapshots.class);

    private final SnapshotFiles files;

    public DiskSnapshots(SnapshotFiles files) {
        this.files = files;
    }

    @Override
    public Optional<Content> open(long index, long term) throws IOException {
        return files.outgoing(new EntryId(index, term)).map(Sent::new);
    }

    @Override
    public Incoming incoming(SnapshotMeta snapshot) throws IOException {
        SnapshotFiles.Incoming incoming = files.incoming(snapshot);
        return new Incoming() {
            @Override
            public long receivedBytes() {
                return incoming.receivedBytes();
            }

            @Override
            public void restart() throws IOException {
                incoming.restart();
            }

            @Override
            public void write(ByteBuffer bytes) throws IOException {
                if (incoming.receivedBytes() == 0 && bytes.remaining() >= Archive.MAGIC_BYTES) {
                    requireNoDatabase(bytes);
                }
                incoming.write(bytes);
            }

            @Override
            public void finish() throws IOException {
                incoming.finish();
            }

            @Override
            public void abandon() throws IOException {
                incoming.abandon();
            }
        };
    }

    /**
     * Refuses a snapshot with a database at its first bytes; else all of it would be downloaded in vain, repeatedly.
     */
    private static void requireNoDatabase(ByteBuffer bytes) throws IOException {
        byte[] first = new byte[Archive.MAGIC_BYTES];
        bytes.get(bytes.position(), first);
        if (Archive.isArchive(first)) {
            throw new IOException(
                    "it has the database of a DurableStateMachine; start this member with the leader's program");
        }
    }

    @Override
    public SnapshotReport report(EntryId last, Optional<SnapshotReport.Receiving> receiving) {
        try {
            return new SnapshotReport(files.sizeBytes(last), files.writtenAt(last), files.savingBytes(), receiving);
        } catch (IOException failure) {
            logger.warn("[DISK] cannot read the size or the age of a snapshot", failure);
            return new SnapshotReport(0, Optional.empty(), files.savingBytes(), receiving);
        }
    }

    private record Sent(SnapshotFiles.Outgoing outgoing) implements Content {
        @Override
        public long sizeBytes() {
            return outgoing.sizeBytes();
        }

        @Override
        public String etag() {
            return outgoing.tag();
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            return outgoing.read(position, into);
        }

        @Override
        public void close() {
            try {
                outgoing.close();
            } catch (IOException failure) {
                logger.warn("[DISK] cannot close a snapshot that was sent", failure);
            }
        }
    }
}
