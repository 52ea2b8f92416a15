package io.raftlite.client;

import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.CommandFrames;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to nodes in batches. A command is sent at once if no request to its node is in flight. Later commands
 * wait for its response, and are then sent together. A batch travels on the {@link BatchStream} of its node, or else as an
 * HTTP request.
 *
 * <p>Each command gets its own response. On a stream, the thread that delivers the responses of a batch also
 * sends the next one, which avoids waking another thread.
 */
final class BatchCaller {
    static final int MAX_BYTES = 1 << 20;

    /** Receives the result of a command, once: a response or a failure, such as an {@link HttpFailure}. */
    interface Reply {
        void take(@Nullable NodeResponse response, @Nullable Throwable failure);
    }

    /**
     * A request to a node.
     *
     * @param forwards whether the node may forward the request to the leader
     * @param deadline when this attempt times out
     */
    record Call(ClientRequest request, boolean forwards, Deadline deadline, Reply reply) {
        private String path() {
            return forwards ? request.pathAndQuery() : request.withoutForwarding();
        }

        /** Returns how long the request may still wait to be sent; half of its time is reserved for the node. */
        private long maxQueueNanos(long nowNanos) {
            return deadline.atNanos() - nowNanos - deadline.timeout().toNanos() / 2;
        }
    }

    /**
     * The destination of commands: a path of a node, and whether the node may forward them.
     *
     * <p>A batch has the timeout of its most urgent command, so commands with very different timeouts are not mixed:
     * within a batch, none has more than twice the time of another.
     *
     * @param timeoutClass the number of binary digits of the timeout in milliseconds
     */
    private record Destination(URI node, String path, boolean forwards, int timeoutClass) {
        private static Destination of(URI node, Call call) {
            int timeoutClass = Long.SIZE
                    - Long.numberOfLeadingZeros(call.deadline.timeout().toMillis());
            return new Destination(node, call.request.pathAndQuery(), call.forwards, timeoutClass);
        }
    }

    private final HttpCaller caller;
    private final Map<Destination, DestinationQueue> queues = new ConcurrentHashMap<>();

    BatchCaller(HttpCaller caller) {
        this.caller = caller;
    }

    HttpCaller caller() {
        return caller;
    }

    /** Sends a request, in a batch if it is a command or query for the state machine. */
    void call(URI node, Call call) {
        if (call.request.isBatchable()) {
            queue(Destination.of(node, call), call).add(call);
            return;
        }
        var unused = caller.call(node, call.request, call.path(), call.deadline.left())
                .whenComplete((response, failure) -> call.reply.take(
                        response == null || response.each().isEmpty()
                                ? response
                                : response.each().get(0),
                        failure));
    }

    private DestinationQueue queue(Destination destination, Call call) {
        DestinationQueue known = queues.get(destination);
        return known != null
                ? known
                : queues.computeIfAbsent(destination, same -> new DestinationQueue(destination.node, call.path()));
    }

    /**
     * The commands for one destination; guarded by itself. If {@code isCarried} is set, some of them are in flight, or they
     * wait for the next write of a stream.
     */
    private final class DestinationQueue implements BatchStream.Source {
        private final SentBatch.Route route;
        private final BatchStreams.Port port;
        private final ArrayDeque<Call> waiting = new ArrayDeque<>();
        private boolean isSending;
        private boolean isTimed;

        private DestinationQueue(URI node, String path) {
            this.route = new SentBatch.Route(caller, node, path, Endpoint.groupPath(node) + path);
            this.port = caller.streams().of(node);
        }

        private void add(Call call) {
            boolean isFirst;
            boolean needsTimer;
            synchronized (this) {
                isFirst = !isSending;
                isSending = true;
                waiting.add(call);
                needsTimer = !isTimed;
            }
            if (isFirst) {
                resume();
            }
            if (needsTimer) {
                setTimer();
            }
        }

        /** Sends the next batch, if commands have arrived meanwhile. */
        @Override
        public void resume() {
            synchronized (this) {
                isSending = !waiting.isEmpty();
                if (!isSending) {
                    return;
                }
            }
            BatchStream stream = port.stream(caller, route.node());
            SentBatch request = stream != null && stream.add(this) ? null : take(MAX_BYTES);
            if (request != null) {
                request.sendOverHttp();
            }
        }

        @Override
        public @Nullable SentBatch take(int maxBytes) {
            List<Call> batch = new ArrayList<>();
            List<Call> late;
            synchronized (this) {
                // A batch has the time of its most urgent command, so late commands must not join it.
                late = takeLate();
                int bytes = 0;
                Optional<KnownIncarnation> incarnation = Optional.empty();
                while (!waiting.isEmpty() && batch.size() < CommandFrames.MAX_COMMANDS) {
                    ClientRequest next = waiting.element().request;
                    bytes += next.length();
                    boolean isForAnother = incarnation.isPresent()
                            && next.incarnation().isPresent()
                            && !next.incarnation().equals(incarnation);
                    if (!batch.isEmpty() && (bytes > maxBytes || isForAnother)) {
                        break;
                    }
                    incarnation = incarnation.or(next::incarnation);
                    batch.add(waiting.remove());
                }
                isSending = !batch.isEmpty();
            }
            if (!late.isEmpty()) {
                // Their callbacks may block, and this thread holds the batches of other groups.
                caller.execute(() -> failUnsent(late));
            }
            return batch.isEmpty() ? null : new SentBatch(route, batch, this::resume);
        }

        /** Sets a timer for commands that have been queued so long that too little of their timeout is left. */
        private synchronized void setTimer() {
            if (!isTimed && !waiting.isEmpty()) {
                isTimed = true;
                long now = System.nanoTime();
                long wait = waiting.stream()
                        .mapToLong(call -> call.maxQueueNanos(now))
                        .min()
                        .orElseThrow();
                caller.later(wait, this::expireLate);
            }
        }

        private void expireLate() {
            List<Call> late;
            synchronized (this) {
                isTimed = false;
                late = takeLate();
            }
            failUnsent(late);
            setTimer();
        }

        /** Removes and returns the commands that have waited too long. The caller must hold the lock. */
        private List<Call> takeLate() {
            List<Call> late = new ArrayList<>();
            long now = System.nanoTime();
            waiting.removeIf(call -> call.maxQueueNanos(now) <= 0 && late.add(call));
            return late;
        }
    }

    private static void failUnsent(List<Call> late) {
        HttpFailure notSent = new HttpFailure(
                new IOException("earlier commands had no response in time, and this one was not sent"), false);
        late.forEach(call -> call.reply.take(null, notSent));
    }
}
