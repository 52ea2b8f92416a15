package io.raftlite.node.engine;

import io.raftlite.node.state.Archive;
import io.raftlite.node.state.ArchiveUnpacker;
import io.raftlite.node.state.StateDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A download of {@link DatabaseSnapshots}. Its first bytes show whether it is an {@link Archive} or only a snapshot. */
final class IncomingDatabase implements SnapshotStore.Incoming {
    private static final int BUFFER_BYTES = 64 << 10;

    private record Unpacking(Path directory, ArchiveUnpacker files) {}

    private final SnapshotStore.Incoming snapshot;
    private final StateDirectory state;
    private final long index;
    private final ByteBuffer first = ByteBuffer.allocate(Archive.MAGIC_BYTES);
    private @Nullable Unpacking unpacking;
    private long receivedBytes;

    IncomingDatabase(SnapshotStore.Incoming snapshot, StateDirectory state, long index) {
        this.snapshot = snapshot;
        this.state = state;
        this.index = index;
    }

    @Override
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        while (first.hasRemaining() && bytes.hasRemaining()) {
            first.put(bytes.get());
            if (!first.hasRemaining()) {
                begin();
            }
        }
        if (unpacking != null) {
            unpacking.files.write(bytes);
        } else if (bytes.hasRemaining()) {
            snapshot.write(bytes);
        }
        receivedBytes += count;
    }

    @Override
    public boolean buildsDatabase() {
        return unpacking == null ? !first.hasRemaining() : unpacking.files.hasStream();
    }

    private void begin() throws IOException {
        if (Archive.isArchive(first.array())) {
            Path directory = state.temporary();
            unpacking = new Unpacking(directory, new ArchiveUnpacker(directory));
        } else {
            snapshot.write(ByteBuffer.wrap(first.array()));
        }
    }

    /** Makes the database durable before the snapshot that refers to it. */
    @Override
    public void finish() throws IOException {
        try {
            if (unpacking != null) {
                unpacking.files.finish();
                try (FileChannel file = FileChannel.open(unpacking.directory.resolve(DatabaseSnapshots.SNAPSHOT))) {
                    for (ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
                            file.read(buffer) >= 0;
                            buffer.clear()) {
                        snapshot.write(buffer.flip());
                    }
                }
                state.keep(unpacking.directory, index);
            }
            snapshot.finish();
        } catch (IOException failure) {
            snapshot.abandon();
            throw failure;
        } finally {
            discard();
        }
    }

    @Override
    public void restart() throws IOException {
        discard();
        snapshot.restart();
        first.clear();
        receivedBytes = 0;
    }

    @Override
    public void abandon() throws IOException {
        discard();
        snapshot.abandon();
    }

    private void discard() throws IOException {
        Unpacking unfinished = unpacking;
        unpacking = null;
        if (unfinished != null) {
            unfinished.files.close();
            StateDirectory.discard(unfinished.directory);
        }
    }
}
