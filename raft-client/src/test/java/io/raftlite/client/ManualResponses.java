package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A handler for {@link FakeNode#serving} that holds each request until the test responds to it. */
public final class ManualResponses implements Function<Received, Response> {
    private final BlockingQueue<Received> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();

    @Override
    public Response apply(Received request) {
        requests.add(request);
        try {
            return responses.take();
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
            return FakeNode.broken();
        }
    }

    /** Waits for the next request. */
    public Received awaitRequest() throws InterruptedException {
        Received request = requests.poll(1, TimeUnit.MINUTES);
        assertThat(request).as("the next request").isNotNull();
        return request;
    }

    /** Gives the responses to the requests that wait, or that come next. */
    public void respond(Response... next) {
        responses.addAll(List.of(next));
    }
}
