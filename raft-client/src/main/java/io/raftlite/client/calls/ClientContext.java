package io.raftlite.client.calls;

import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.http.Endpoints;
import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.StreamingCall;
import io.raftlite.common.Durations;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.StatusResponse;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The connections, endpoints and timeout that all parts of one client share.
 *
 * @param timeout how long a request may take including retries
 */
public record ClientContext(
        HttpCaller caller,
        Endpoints endpoints,
        LeaderCaller leader,
        CommandSender commands,
        ClientFutures calls,
        Duration timeout) {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    /** Asks one node for its status, once and with a short timeout, so that a node that is down delays nobody for long. */
    public CompletableFuture<StatusResponse> status(URI node) {
        return StreamingCall.status(caller.get(node, ApiRoute.STATUS.path(), Durations.min(STATUS_TIMEOUT, timeout)));
    }

    public Callbacks callbacks() {
        return caller.callbacks();
    }

    /** Throws an exception if the client is closed. */
    public void requireOpen() {
        if (caller.isClosed()) {
            throw ClientFutures.closed();
        }
    }
}
