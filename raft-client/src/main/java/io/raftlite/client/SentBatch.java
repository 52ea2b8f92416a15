package io.raftlite.client;

import io.raftlite.client.BatchCaller.Call;
import io.raftlite.protocol.StreamFrames;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands for one destination, from their sending until their results are delivered. Used by one thread at a time. */
final class SentBatch {
    /**
     * The destination of a batch.
     *
     * @param path that of the request, below {@code node}
     * @param target the same below the port of the node
     */
    record Route(HttpCaller caller, URI node, String path, String target) {}

    private final Route route;
    private final List<Call> calls;
    private final Runnable resume;
    private final ClientRequest request;
    private final Deadline deadline;

    private @Nullable NodeResponse response;
    private @Nullable Throwable failure;

    /** @param resume lets the destination send its next batch */
    SentBatch(Route route, List<Call> calls, Runnable resume) {
        this.route = route;
        this.calls = calls;
        this.resume = resume;
        List<ClientRequest> requests = new ArrayList<>(calls.size());
        Deadline urgent = calls.get(0).deadline();
        for (Call call : calls) {
            requests.add(call.request());
            urgent = call.deadline().atNanos() - urgent.atNanos() < 0 ? call.deadline() : urgent;
        }
        this.request = ClientRequest.batchOf(requests);
        this.deadline = urgent;
    }

    Route route() {
        return route;
    }

    ClientRequest request() {
        return request;
    }

    /** Returns the deadline of the most urgent command. */
    Deadline deadline() {
        return deadline;
    }

    /** Returns the frame with which a stream sends this batch. */
    StreamFrames.Request frame(int number) {
        String incarnation = request.incarnation().map(KnownIncarnation::disks).orElse("");
        return new StreamFrames.Request(
                number,
                route.target,
                incarnation,
                ByteBuffer.wrap(request.content().orElseThrow().bytes()));
    }

    /** Reads the response from a stream, and records its cluster incarnation. */
    NodeResponse read(StreamFrames.Response frame) throws ProtocolException {
        if (frame.status() == NodeResponse.OK && !frame.incarnation().isEmpty()) {
            request.incarnation().ifPresent(own -> own.update(frame.incarnation()));
            route.caller.incarnation().update(frame.incarnation());
        }
        return NodeResponse.of(route.node, frame.status(), frame.location(), frame.type(), frame.body());
    }

    /** Records the response or the failure. */
    SentBatch end(@Nullable NodeResponse response, @Nullable Throwable failure) {
        this.response = response;
        this.failure = failure;
        return this;
    }

    /** Sends the batch as an HTTP request on another thread, and delivers its results. */
    void sendOverHttp() {
        route.caller.execute(() -> {
            if (deliver(List.of(send()), this::resume)) {
                resume();
            }
        });
    }

    /** Sends the batch as an HTTP request, and waits for the response. */
    private SentBatch send() {
        try {
            return end(route.caller.callBlocking(route.node, request, route.path, deadline.left()), null);
        } catch (Throwable reason) {
            // Each command must fail with any error, and the next batch must be sent.
            return end(null, reason);
        }
    }

    void resume() {
        resume.run();
    }

    /**
     * Completes the commands of batches that have ended.
     *
     * @param continuation the next task of this thread; another thread runs it if the callbacks take long
     * @return whether this thread must still run {@code duty}
     */
    static boolean deliver(List<SentBatch> batches, Runnable continuation) {
        List<Runnable> replies = new ArrayList<>();
        for (SentBatch batch : batches) {
            for (int i = 0; i < batch.calls.size(); i++) {
                int position = i;
                replies.add(() -> batch.reply(position));
            }
        }
        CallbackDispatcher delivery = batches.get(0).route.caller.delivery();
        return delivery.dispatch(replies.size(), i -> replies.get(i).run(), continuation);
    }

    private void reply(int position) {
        BatchCaller.Reply reply = calls.get(position).reply();
        if (response == null || response.each().isEmpty()) {
            reply.take(response, failure);
        } else if (response.each().size() == calls.size()) {
            reply.take(response.each().get(position), null);
        } else {
            // The results cannot be matched to commands, so each command may have been done.
            reply.take(null, new HttpFailure(new ProtocolException("it did not respond to each command once"), true));
        }
    }
}
