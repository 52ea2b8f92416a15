package io.raftlite.client.batch;

import io.raftlite.client.http.ClientRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link Destination} knows of a batch in flight, to decide whether the next one may follow it. Guarded by the {@link NodeQueue}. */
final class Flight {
    private enum Kind {
        IN_ORDER,
        /** One frame that may wait at the node, so that it must not count in the {@link SendWindow}. */
        ALONE,
        BULK,
        /** Of a {@link BulkLane} whose window is too small for it, so that it travels alone. */
        BULK_ALONE
    }

    private final AttemptQueue.Batch batch;
    private final Kind kind;
    private final long provenBytes;
    private final long sentNanos;
    private volatile @Nullable BatchStream carrier;
    private @Nullable TouchedKeys read;
    private @Nullable TouchedKeys written;

    private Flight(AttemptQueue.Batch batch, Kind kind, long provenBytes, @Nullable BatchStream stream) {
        this.batch = batch;
        this.kind = kind;
        this.provenBytes = provenBytes;
        this.sentNanos = System.nanoTime();
        this.carrier = batch.bytes() <= BatchStream.MAX_BYTES ? stream : null;
    }

    /** @param stream null if there is none */
    static Flight inOrder(AttemptQueue.Batch batch, long provenBytes, @Nullable BatchStream stream) {
        return new Flight(batch, Kind.IN_ORDER, provenBytes, stream);
    }

    static Flight alone(AttemptQueue.Batch batch) {
        return new Flight(batch, Kind.ALONE, 0, null);
    }

    static Flight ofBulk(AttemptQueue.Batch batch, boolean fitsWindow, long provenBytes) {
        return new Flight(batch, fitsWindow ? Kind.BULK : Kind.BULK_ALONE, provenBytes, null);
    }

    /** Returns whether it is of a {@link BulkLane}. */
    boolean isBulk() {
        return kind == Kind.BULK || kind == Kind.BULK_ALONE;
    }

    boolean isAlone() {
        return kind == Kind.ALONE;
    }

    boolean isSideBySide() {
        return kind == Kind.BULK;
    }

    List<Attempt> attempts() {
        return batch.attempts();
    }

    /** Returns the cluster incarnation that the commands are bound to; empty for any. */
    String disks() {
        return batch.disks();
    }

    long bytes() {
        return batch.bytes();
    }

    /** Returns the bytes that were in flight when this batch left; its response shows that the link carries them. */
    long provenBytes() {
        return provenBytes;
    }

    long sentNanos() {
        return sentNanos;
    }

    /** Returns whether a window may grow: twice the bytes may take twice as long, and must still leave half of the timeout. */
    boolean wasQuick(SentBatch ended) {
        return shareOfTimeout(ended) < 0.25;
    }

    double shareOfTimeout(SentBatch ended) {
        return (double) (ended.endedNanos() - sentNanos)
                / attempts().get(0).deadline().timeout().toNanos();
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
        for (Attempt attempt : attempts()) {
            if (attempt.request().isWrite() == writes) {
                keys.add(attempt.request());
            }
        }
        return keys;
    }
}
