package io.raftlite.driver;

import java.io.FilterInputStream;
import java.io.InputStream;

/** A snapshot on its way to a peer. Its bytes have their own checksums, so the receiver notices a stream that is damaged or cut short. */
public final class SnapshotStream extends FilterInputStream {

    private final long sizeBytes;

    public SnapshotStream(InputStream bytes, long sizeBytes) {
        super(bytes);
        this.sizeBytes = sizeBytes;
    }

    public long sizeBytes() {
        return sizeBytes;
    }
}
