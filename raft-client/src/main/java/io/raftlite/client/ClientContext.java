package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.Endpoints;
import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Endpoint;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The connections, endpoints and timeout that all parts of one client share. The methods that return a JSON object block until
 * they have it.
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

    /** Sends a request to the leader. */
    JsonObject call(ClientRequest request) {
        return call(request, Deadline.in(timeout));
    }

    JsonObject call(ClientRequest request, Deadline deadline) {
        return await(calls.begin(() -> leader.send(request, deadline), NodeResponse::json));
    }

    /** Sends a request to this node only. */
    CompletableFuture<JsonObject> begin(URI node, ClientRequest request) {
        return calls.begin(() -> leader.sendTo(node, request), NodeResponse::json);
    }

    JsonObject call(URI node, ClientRequest request) {
        return await(begin(node, request));
    }

    /** Sends a request to one node; empty if it does not respond, or if its release does not know this path. */
    Optional<JsonObject> callIfSupported(URI node, ClientRequest request) {
        try {
            return Optional.of(call(node, request));
        } catch (RaftClientException.Unavailable stopped) {
            return Optional.empty();
        } catch (RaftClientException.Refused refusal) {
            if (refusal.code().equals("no-such-path")) {
                return Optional.empty();
            }
            throw refusal;
        }
    }

    /** Finds the nodes of this client's group, if it has one, for a request that does not search by itself. */
    void findGroup() {
        if (endpoints.leader().isEmpty()
                && !Endpoint.groupPath(endpoints.all().get(0)).isEmpty()) {
            var unused = call(ClientRequest.get("/api/v1/cluster"));
        }
    }

    /** Waits for a result, and throws the {@link RaftClientException} if there is none. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return Objects.requireNonNull(future.join());
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof RaftClientException reason) {
                throw reason;
            }
            throw failure;
        }
    }
}
