package io.raftlite.client.batch;

import io.raftlite.client.http.ClientRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link Destination} knows of a batch in flight, to decide whether the next one may follow it. Guarded by the {@link NodeQueue}. */
final class Flight {
    private final List<Attempt> attempts;
    private final String disks;
    private final long bytes;
    private final long provenBytes;
    private final long sentNanos;
    private volatile @Nullable BatchStream carrier;
    private @Nullable TouchedKeys read;
    private @Nullable TouchedKeys written;

    /** @param stream null if there is none */
    Flight(List<Attempt> attempts, String disks, long bytes, SendWindow window, @Nullable BatchStream stream) {
        this.attempts = attempts;
        this.disks = disks;
        this.bytes = bytes;
        this.provenBytes = window.open(bytes);
        this.sentNanos = System.nanoTime();
        this.carrier = bytes <= BatchStream.MAX_BYTES ? stream : null;
    }

    List<Attempt> attempts() {
        return attempts;
    }

    /** Returns the cluster incarnation that the commands are bound to; empty for any. */
    String disks() {
        return disks;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the bytes that were in flight when this batch left; its response shows that the link carries them. */
    long provenBytes() {
        return provenBytes;
    }

    long sentNanos() {
        return sentNanos;
    }

    boolean isOn(BatchStream stream) {
        return carrier == stream;
    }

    /** Records that the batch is an HTTP request, which a later one could overtake. Thread-safe. */
    void leaveStream() {
        carrier = null;
    }

    /** A read does not go through the log, so it could overtake a write of its key in an earlier batch, or be overtaken by one. */
    boolean conflictsWith(ClientRequest next) {
        if (next.isWrite()) {
            read = read == null ? keysOf(false) : read;
            return read.overlaps(next);
        }
        written = written == null ? keysOf(true) : written;
        return written.overlaps(next);
    }

    private TouchedKeys keysOf(boolean writes) {
        TouchedKeys keys = new TouchedKeys();
        for (Attempt attempt : attempts) {
            if (attempt.request().isWrite() == writes) {
                keys.add(attempt.request());
            }
        }
        return keys;
    }
}
