package io.raftlite.node.engine;

import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import io.raftlite.node.storage.ReceivedSnapshot;
import io.raftlite.replica.MemoryStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import okio.Buffer;

/** The snapshots of an in-memory node. */
public final class MemorySnapshots implements SnapshotStore {
    private final MemoryStorage storage;

    public MemorySnapshots(MemoryStorage storage) {
        this.storage = storage;
    }

    @Override
    public Optional<Content> open(long index, long term) {
        return storage.content(new EntryId(index, term)).map(Bytes::new);
    }

    @Override
    public Incoming incoming(SnapshotMeta snapshot) {
        return new Received(snapshot);
    }

    @Override
    public SnapshotReport report(EntryId last, Optional<SnapshotReport.Receiving> receiving) {
        long sizeBytes = storage.content(last).map(ByteBuffer::remaining).orElse(0);
        return new SnapshotReport(sizeBytes, Optional.empty(), OptionalLong.empty(), receiving);
    }

    private record Bytes(ByteBuffer content) implements Content {

        @Override
        public long sizeBytes() {
            return content.remaining();
        }

        @Override
        public String etag() {
            CRC32C crc = new CRC32C();
            crc.update(content.duplicate());
            return Long.toHexString(crc.getValue()) + "-" + content.remaining();
        }

        @Override
        public int read(long position, ByteBuffer into) {
            if (position >= content.remaining()) {
                return -1;
            }
            int count = (int) Math.min(into.remaining(), content.remaining() - position);
            into.put(content.slice((int) position, count));
            return count;
        }

        @Override
        public void close() {}
    }

    private final class Received implements Incoming {
        private final SnapshotMeta snapshot;
        private final Buffer bytes = new Buffer();

        Received(SnapshotMeta snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public long receivedBytes() {
            return bytes.size();
        }

        @Override
        public void restart() {
            bytes.clear();
        }

        @Override
        public void write(ByteBuffer more) throws IOException {
            bytes.write(more);
        }

        @Override
        public void finish() throws IOException {
            storage.put(snapshot, ReceivedSnapshot.contentOf(ByteBuffer.wrap(bytes.readByteArray())));
        }

        @Override
        public void abandon() {
            bytes.clear();
        }
    }
}
