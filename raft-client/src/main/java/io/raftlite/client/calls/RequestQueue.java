package io.raftlite.client.calls;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.common.Durations;
import io.raftlite.common.Futures;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests that are in no session, and limits how many are in flight. The others wait here, where they do not
 * use up the time that each node has for its response.
 */
final class RequestQueue extends BoundedSendQueue {
    static final int MAX_WAITING = 1 << 16;

    private final int maxInFlight;

    /** The number of requests that were sent and have no response; guarded by this object. */
    private int inFlight;

    /**
     * @param maxInFlight the maximum number of requests in flight
     * @param maxBlock how long a call may block while the queue is full
     */
    RequestQueue(Sender sender, int maxInFlight, Scheduler timer, Duration timeout, Duration maxBlock) {
        super(sender, timer, timeout, maxBlock);
        this.maxInFlight = maxInFlight;
    }

    @Override
    int capacity(ClientRequest request) {
        return MAX_WAITING;
    }

    @Override
    @Nullable
    Runnable nextStep() {
        if (inFlight == maxInFlight) {
            return null;
        }
        inFlight++;
        Waiting next = dequeue();
        return then(
                next.sender().send(next.request(), next.deadline()),
                (response, failure) -> onResponse(next, response, failure));
    }

    private void onResponse(Waiting request, @Nullable NodeResponse response, @Nullable Throwable failure) {
        List<Runnable> steps;
        synchronized (this) {
            inFlight--;
            steps = nextSteps();
        }
        steps.forEach(Runnable::run);
        if (failure == null) {
            request.response().complete(response);
        } else {
            request.response().completeExceptionally(Futures.unwrap(failure));
        }
    }

    @Override
    RaftClientException notSent(Deadline deadline) {
        return new Unavailable(
                "the request could not be sent within " + Durations.format(deadline.timeout())
                        + ", nothing was done: the requests before it had no response",
                ClientCodes.NOT_SENT,
                Advice.of("send fewer requests at a time, or ", Advice.SEE_STATUS));
    }
}
