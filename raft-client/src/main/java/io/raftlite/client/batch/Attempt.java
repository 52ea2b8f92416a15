package io.raftlite.client.batch;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.NodeResponse;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a request, at one node.
 *
 * @param forwards whether the node may forward the request to the leader
 * @param deadline when this attempt times out
 * @param limit until when a node that works on it may take; see {@link io.raftlite.client.http.AttemptDeadline}
 */
public record Attempt(ClientRequest request, boolean forwards, Deadline deadline, Deadline limit, Reply reply) {
    /** Receives the result of an attempt, once: a response or a failure, such as an {@link HttpFailure}. */
    public interface Reply {
        void take(@Nullable NodeResponse response, @Nullable Throwable failure);
    }

    String path() {
        return forwards ? request.pathAndQuery() : request.withoutForwarding();
    }

    /** Returns until when the request may wait to be sent; half of its time is reserved for the node. */
    long sendByNanos() {
        return deadline.atNanos() - deadline.timeout().toNanos() / 2;
    }
}
