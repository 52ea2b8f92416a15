package io.raftlite.node.store;

import io.raftlite.node.http.ServerSentEventStream;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the bytes that wait for the watchers of one store. The thread of {@link Watches} uses it. */
final class UnreadEvents {
    private static final Logger logger = LoggerFactory.getLogger(Watches.class);

    /** The range of bytes that may be queued for one client, before it must read the history at its own pace. */
    private static final int MIN_QUEUE_BYTES = 4 << 10;

    static final int MAX_QUEUE_BYTES = 256 << 10;

    private final WatchBudget.Share budget;
    private final Set<ServerSentEventStream> streams;

    /** The bytes that were sent since the queued bytes were last counted. */
    private long uncountedBytes;

    /** @param streams a view of the open streams */
    UnreadEvents(WatchBudget.Share budget, Set<ServerSentEventStream> streams) {
        this.budget = budget;
        this.streams = streams;
    }

    /** Returns how many bytes may be queued for a live watcher now. */
    long queueBytes() {
        return Math.max(MIN_QUEUE_BYTES, Math.min(MAX_QUEUE_BYTES, budget.reservedBytes() / (1 + streams.size())));
    }

    /**
     * Called before a message is sent. Messages stay in memory while a client does not read, so this periodically
     * counts the queued bytes, and disconnects such clients if they exceed the budget.
     */
    void sends(long length) {
        uncountedBytes += length;
        if (uncountedBytes >= budget.reservedBytes() / 4) {
            limitWaiting();
        }
    }

    void limitWaiting() {
        uncountedBytes = 0;
        long waitingBytes = ServerSentEventStream.heldBytes(streams);
        budget.count(waitingBytes);
        if (budget.isExceeded()) {
            logger.warn("disconnects clients that watch keys, but do not read bytes={}", waitingBytes);
            streams.stream()
                    .filter(client -> client.waitingBytes() > MIN_QUEUE_BYTES)
                    .forEach(ServerSentEventStream::close);
        }
    }
}
