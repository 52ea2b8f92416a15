package io.raftlite.client.batch;

/**
 * Limits the requests of all {@link BulkLane}s of one client, which share its link. A slow start would cost a distant client many round
 * trips, so the window begins open, and shrinks when the link or a node proves too small. Thread-safe.
 */
final class BulkWindow {
    private static final long MAX_BYTES = 16 << 20;

    /** Each request has a thread and a connection. */
    private static final int MAX_REQUESTS = 96;

    /** Beyond so many requests, a further one waits until it is full. */
    private static final int MAX_PARTLY_FILLED = 16;

    private long limitBytes = MAX_BYTES;
    private long inFlightBytes;
    private int inFlight;

    synchronized boolean fits(long bytes, boolean isFull) {
        return inFlight < (isFull ? MAX_REQUESTS : MAX_PARTLY_FILLED) && inFlightBytes + bytes <= limitBytes;
    }

    /** Counts a request, and returns the bytes that are in flight with it. */
    synchronized long open(long bytes) {
        inFlight++;
        inFlightBytes += bytes;
        return inFlightBytes;
    }

    synchronized void close(Flight flight, SentBatch batch) {
        inFlight--;
        inFlightBytes -= flight.bytes();
        if (batch.isCongested()) {
            limitBytes = Math.min(limitBytes, flight.provenBytes() / 2);
        } else if (flight.wasQuick(batch)) {
            limitBytes = Math.min(MAX_BYTES, Math.max(limitBytes, 2 * flight.provenBytes()));
        }
    }
}
