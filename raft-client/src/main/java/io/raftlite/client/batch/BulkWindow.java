package io.raftlite.client.batch;

/**
 * Limits the requests of all {@link BulkLane}s of one client, which share its link. Requests that are too many for the link
 * would all time out together. So the window follows the rate that responses have proven. Thread-safe.
 */
final class BulkWindow {
    private static final long MAX_BYTES = 16 << 20;

    /** Each request has a thread and a connection. */
    private static final int MAX_REQUESTS = 96;

    /** Beyond so many requests, a further one waits until it is full. */
    private static final int MAX_PARTLY_FILLED = 16;

    /** Commands that wait give up on a node after half of an attempt's timeout. */
    private static final double SHARE_OF_TIMEOUT = 0.45;

    private long limitBytes = 256 << 10;
    private double maxGrowth = Double.MAX_VALUE;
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
            // The rate says nothing about the memory of the node.
            maxGrowth = 2;
            return;
        }
        double growth = Math.min(maxGrowth, SHARE_OF_TIMEOUT / flight.shareOfTimeout(batch));
        long provenBytes = (long) Math.min(MAX_BYTES, growth * flight.provenBytes());
        limitBytes = growth < 1 ? provenBytes : Math.max(limitBytes, provenBytes);
    }
}
