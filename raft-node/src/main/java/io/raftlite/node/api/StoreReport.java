package io.raftlite.node.api;

import io.raftlite.protocol.StatusResponse;
import java.util.Map;

/** What the state machine of the key-value store reports to its node, which does not know the store's classes. Thread-safe. */
public interface StoreReport {
    /**
     * The size of a store.
     *
     * @param bytes the memory that it takes, approximately
     * @param limitBytes the memory that it may take on this node
     * @param leases the number of leases, including keys with a TTL
     * @param watchers the number of clients that this node notifies of changes
     */
    record Size(long keys, long bytes, long limitBytes, long leases, long watchers) {}

    Size size();

    /** Returns the store's fields in the status of the node. */
    StatusResponse.Store status();

    /** Returns how often keys were read at this node since its start, by their part up to the first slash. */
    Map<String, Long> reads();

    /** Returns whether the store has used all of its memory, and takes no new keys. */
    boolean isFull();

    /** Returns whether this node has too little memory for the store, so that it must not be given a vote. */
    boolean isTooSmall();
}
