package io.raftlite.node.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads what a peer has sent to a node in memory. For this library only. */
public final class ReceivedSnapshot {
    private ReceivedSnapshot() {}

    /** Returns the content of a received snapshot. A node on disk sends a file, and one in memory only the content. */
    public static ByteBuffer contentOf(ByteBuffer received) throws IOException {
        if (!SnapshotFormat.isFile(received)) {
            return received;
        }
        try (InputStream blocks =
                new SnapshotFormat.Reader(new BufferFile(received.slice()), "the received snapshot")) {
            byte[] content = new byte[received.remaining()];
            return ByteBuffer.wrap(content, 0, blocks.readNBytes(content, 0, content.length));
        }
    }
}
