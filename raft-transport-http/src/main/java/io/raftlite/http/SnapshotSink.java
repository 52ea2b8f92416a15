package io.raftlite.http;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Receives the bytes of a snapshot from a peer, in order. Used by one thread at a time. */
public interface SnapshotSink {
    /** Returns how many bytes were written since the beginning or the last {@link #restart}. */
    long receivedBytes();

    /** Announces the size of all bytes, before the first one, and again after a {@link #restart}. An exception ends the download. */
    default void expect(long totalBytes) throws IOException {}

    /** Discards what was written; the bytes follow again from the first one. */
    void restart() throws IOException;

    /** Writes all remaining bytes of the buffer. */
    void write(ByteBuffer bytes) throws IOException;
}
