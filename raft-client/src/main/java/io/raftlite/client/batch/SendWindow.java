package io.raftlite.client.batch;

import io.raftlite.common.Pacing;

/**
 * Limits the batches that follow others to one node: in time by {@link Pacing}, and in bytes by a window with slow start. On a slow link, or
 * at a node that is short of memory, more bytes would only time out or be refused. Guarded by the {@link NodeQueue}.
 */
final class SendWindow {
    /** Less than a node with a heap of 64 MB takes from one token; without tokens it takes twice as much. A batch that it declines is overtaken by the next ones. */
    private static final int MAX_BYTES = 6 * BatchStream.MAX_BYTES;

    private final Pacing pacing = new Pacing();
    private long limitBytes = BatchStream.MAX_BYTES;
    private long inFlightBytes;
    private int inFlight;

    /** The batches of all groups count: many of them keep a node busy, and more would only be smaller. */
    boolean fits(long bytes) {
        return inFlight < Pacing.MAX_IN_FLIGHT && inFlightBytes + bytes <= limitBytes;
    }

    long spacingNanos() {
        return pacing.spacingNanos(inFlight);
    }

    /** Counts a batch, and returns the bytes that are in flight with it. */
    long open(long bytes) {
        inFlight++;
        inFlightBytes += bytes;
        return inFlightBytes;
    }

    void close(Flight flight, SentBatch batch) {
        inFlight--;
        inFlightBytes -= flight.bytes();
        if (batch.isExecuted()) {
            pacing.onRound(flight.sentNanos(), batch.endedNanos());
        }
        boolean hasToken = batch.destination().hasToken();
        limitBytes = flight.wasQuick(batch) && !batch.isCongested()
                ? Math.min(
                        hasToken ? MAX_BYTES : 2 * MAX_BYTES,
                        Math.max(limitBytes, 2 * flight.provenBytes() + BatchStream.MAX_BYTES / 2))
                : Math.max(BatchStream.MAX_BYTES, limitBytes / 2);
    }
}
