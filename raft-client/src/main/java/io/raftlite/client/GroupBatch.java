package io.raftlite.client;

import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Commands for one group at one node, from their sending until their results are delivered.
 *
 * @param node the address of the group at that node
 * @param path that of the request, below {@code node}
 * @param size the number of commands
 * @param deadline that of the most urgent command
 */
record GroupBatch(
        HttpCaller caller,
        URI node,
        String path,
        ClientRequest request,
        int size,
        Deadline deadline,
        Receiver receiver) {
    /** Completes the commands. */
    interface Receiver {
        /**
         * Delivers the response or the failure, and then lets the group send its next batch.
         *
         * @param duty the next task of this thread; another thread runs it if a callback takes long
         * @return whether this thread must still run {@code duty}
         */
        boolean receive(@Nullable HttpAnswer response, @Nullable Throwable failure, Runnable duty);
    }

    /** How a batch has ended: with a response, or with a failure. */
    record Outcome(
            GroupBatch batch,
            @Nullable HttpAnswer response,
            @Nullable Throwable failure) {
        /** See {@link Receiver#receive}. */
        boolean deliver(Runnable duty) {
            return batch.receiver.receive(response, failure, duty);
        }
    }

    /** Sends it in a request of its own, and delivers the outcome. */
    void sendAndDeliver() {
        var unused = sendAlone().deliver(() -> {});
    }

    /** Sends it in a request of its own, and waits for the response. */
    Outcome sendAlone() {
        try {
            return new Outcome(this, caller.ask(node, request, path, deadline.left()), null);
        } catch (Throwable reason) {
            // Each command must fail with any error, and the next batch must be sent.
            return new Outcome(this, null, reason);
        }
    }
}
