package io.raftlite.client;

import io.raftlite.client.http.Endpoints;
import io.raftlite.client.http.HttpCaller;
import java.time.Duration;

/**
 * The connections, endpoints and timeout that all parts of one client share.
 *
 * @param timeout how long a request may take including retries
 */
record ClientContext(
        HttpCaller caller, Endpoints endpoints, LeaderCaller leader, ClientFutures calls, Duration timeout) {
    /** Throws an exception if the client is closed. */
    void requireOpen() {
        if (caller.isClosed()) {
            throw ClientFutures.closed();
        }
    }
}
