package io.raftlite.http.peer;

import io.raftlite.Entry;
import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.common.HttpUpgrade;
import io.raftlite.http.admission.LocalHandshake;
import io.raftlite.http.codec.JsonDecoder;
import io.raftlite.http.codec.JsonEncoder;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.Rpc;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.BackOff;
import io.raftlite.http.link.Destination;
import io.raftlite.http.link.Failure;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import io.raftlite.http.link.PeerListener;
import io.raftlite.http.link.SendQueue;
import io.raftlite.http.link.Timeouts;
import io.raftlite.http.socket.PeerRequests;
import io.undertow.util.StatusCodes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/**
 * Sends one HTTP request for each message to a peer. The appends of a term go one at a time, so that they keep their order.
 * The kinds of messages do not wait for each other: the response to a read index may take a whole round of heartbeats.
 *
 * <p>HTTP/1.1 with one connection for each request in flight, rather than HTTP/2: it is no slower for messages of this
 * size, a request that times out closes only its own connection, and heartbeats share no flow-control window with
 * appends.
 */
public final class JsonSender {
    /** Where a node responds to an upgrade with its headers. */
    public static final String PROBE_PATH = "/stream/bulk";

    private static final MediaType JSON = MediaType.get(JsonEncoder.CONTENT_TYPE);
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    /** The maximum number of short messages of one kind in flight. */
    private static final int MAX_IN_FLIGHT = 4;

    /** Waiting appends are joined up to this size; JSON may need six times as much. */
    private static final int MAX_JOINED_BYTES = 512 << 10;

    private static final int MAX_IDLE_CONNECTIONS = 32;

    /** Shorter than servers keep an idle connection, so that no request uses one that is being closed. */
    private static final long IDLE_SECONDS = 20;

    /** The waiting and in-flight requests of one message type. */
    private static final class Queue {
        private final SendQueue waiting = new SendQueue();
        private int inFlight;
        private long term;
    }

    private final Network network;
    private final Timeouts timeouts;
    private final LocalHandshake self;
    private final Supplier<Destination> destination;
    private final PeerListener peer;
    private final OkHttpClient client;
    private final BackOff backOff = new BackOff();
    private final Map<Class<?>, Queue> queues = new LinkedHashMap<>();
    private final AtomicBoolean isProbing = new AtomicBoolean();
    private boolean isDelayed;
    private boolean isClosed;

    JsonSender(
            Network network,
            Timeouts timeouts,
            OkHttpClient http,
            LocalHandshake self,
            Supplier<Destination> destination,
            PeerListener peer) {
        this.network = network;
        this.timeouts = timeouts;
        this.self = self;
        this.destination = destination;
        this.peer = peer;
        this.client = http.newBuilder()
                .dispatcher(new Dispatcher())
                .connectionPool(new ConnectionPool(MAX_IDLE_CONNECTIONS, IDLE_SECONDS, TimeUnit.SECONDS))
                .build();
    }

    /** While the peer is backed off, appends are dropped, and a short message is the next attempt to reach it. */
    synchronized void send(Message request) {
        if (!isClosed && (Lane.of(request) == Lane.CONTROL || backOff.remainingNanos(network.nanoTime()) == 0)) {
            Queue queue = queues.get(request.getClass());
            // A new term gets a new queue: a peer whose term rises drops its response to an append, and holds that
            // request open for seconds.
            if (queue == null || (Lane.of(request) == Lane.BULK && request.term() > queue.term)) {
                queue = new Queue();
                queue.term = request.term();
                queues.put(request.getClass(), queue);
            }
            queue.waiting.add(request);
            sendWaiting();
        }
    }

    /** Sends the waiting messages that may go now. */
    private synchronized void sendWaiting() {
        long delay = backOff.remainingNanos(network.nanoTime());
        for (Queue queue : queues.values()) {
            if (isClosed || queue.waiting.isEmpty()) {
                continue;
            }
            if (delay > 0 && !isDelayed) {
                isDelayed = true;
                network.after(delay, this::retry);
            } else if (delay == 0
                    && queue.inFlight < (Lane.of(queue.waiting.first()) == Lane.BULK ? 1 : MAX_IN_FLIGHT)) {
                Message request = next(queue.waiting);
                queue.inFlight += start(() -> post(queue, request)) ? 1 : 0;
            }
        }
    }

    private synchronized void retry() {
        isDelayed = false;
        sendWaiting();
    }

    /**
     * Merges consecutive appends into one that the leader could have sent instead. Otherwise each would wait for its own
     * fsync.
     */
    private static Message next(SendQueue waiting) {
        long before = waiting.bytes();
        Message next = waiting.remove();
        if (!(next instanceof Message.AppendRequest first)) {
            return next;
        }
        List<Entry> entries = new ArrayList<>(first.entries());
        Message.AppendRequest last = first;
        while (!waiting.isEmpty()
                && waiting.first() instanceof Message.AppendRequest more
                && more.term() == last.term()
                && more.envelope().session() == last.envelope().session()
                && more.previous().index() == last.lastIndex()
                && !more.entries().isEmpty()
                && before - waiting.bytes() + SendQueue.bytes(more) <= MAX_JOINED_BYTES) {
            entries.addAll(more.entries());
            last = more;
            waiting.remove();
        }
        return new Message.AppendRequest(
                last.envelope(), last.term(), first.previous(), entries, last.leaderCommit(), last.readSequence());
    }

    private boolean start(Runnable request) {
        try {
            network.execute(request);
            return true;
        } catch (RejectedExecutionException closing) {
            return false;
        }
    }

    private void post(Queue queue, Message message) {
        try {
            Request request = request(Rpc.of(message).path(), message.envelope())
                    .post(RequestBody.create(JsonEncoder.encode(message, message.term()), JSON))
                    .build();
            Call call = client.newCall(request);
            execute(call, call::execute, message.envelope(), message);
        } finally {
            synchronized (this) {
                queue.inFlight--;
                sendWaiting();
            }
        }
    }

    /** Asks for the peer's headers. That has no effect on the peer. */
    void probe(Envelope hello) {
        if (!isProbing.getAndSet(true)) {
            start(() -> {
                try (HttpUpgrade upgrade = new HttpUpgrade(client, PeerRequests.upgrade(request(PROBE_PATH, hello)))) {
                    execute(upgrade.call(), upgrade::execute, hello, null);
                } finally {
                    isProbing.set(false);
                }
            });
        }
    }

    private Request.Builder request(String path, Envelope envelope) {
        Destination to = destination.get();
        return PeerRequests.request(to.address(), path, self.headers(envelope, to.incarnation()));
    }

    /** Executes a call. */
    private interface Exchange {
        Response execute() throws IOException;
    }

    /** @param message null for a probe */
    private void execute(Call call, Exchange exchange, Envelope envelope, @Nullable Message message) {
        long startedNanos = network.nanoTime();
        call.timeout()
                .timeout(
                        (message == null ? timeouts.outboundIdle() : timeouts.of(message)).toNanos(),
                        TimeUnit.NANOSECONDS);
        try (Response response = exchange.execute()) {
            responded(envelope, message, response, startedNanos);
        } catch (IOException cause) {
            Failure failure = Failure.of(cause, call.isCanceled());
            if (failure.kind() == Failure.Kind.UNREACHABLE) {
                backOff.failed(startedNanos, network.nanoTime());
            }
            if (failure.kind() == Failure.Kind.UNREACHABLE || failure.kind() == Failure.Kind.BROKEN) {
                // The other connections are broken too; each would cost another message.
                client.connectionPool().evictAll();
            }
            // An append may time out because of a slow disk; that says nothing about the network.
            if (failure.kind() != Failure.Kind.TIMEOUT || !(message instanceof Message.AppendRequest)) {
                peer.failed(failure, startedNanos);
            }
        }
    }

    private void responded(Envelope envelope, @Nullable Message request, Response response, long startedNanos)
            throws IOException {
        int status = response.code();
        if (status == StatusCodes.ACCEPTED || status == StatusCodes.SERVICE_UNAVAILABLE) {
            peer.acceptedWithoutResponse();
            return;
        }
        if (status != (request == null ? StatusCodes.SWITCHING_PROTOCOLS : StatusCodes.OK)) {
            peer.failed(Failure.of(PeerRequests.refusal(response)), startedNanos);
            return;
        }
        try {
            WireHeaders headers = WireHeaders.readResponse(envelope, response::header);
            Message decoded =
                    request == null ? null : JsonDecoder.response(request, headers.envelope(), body(response));
            peer.accepted(headers, startedNanos);
            if (decoded != null && peer.onResponse(headers)) {
                peer.receive(decoded);
            }
        } catch (MalformedException e) {
            peer.failed(Failure.of(Refusal.notANode(status, e.reason())), startedNanos);
        }
    }

    private static byte[] body(Response response) throws IOException {
        BufferedSource source = response.body().source();
        if (source.request(MAX_RESPONSE_BYTES + 1L)) {
            throw new IOException("the response is larger than " + MAX_RESPONSE_BYTES + " bytes");
        }
        return source.readByteArray();
    }

    /** Called when the peer is known to be reachable: waiting messages are sent without further backoff. */
    void endBackoff() {
        if (backOff.end()) {
            sendWaiting();
        }
    }

    /** Ends all requests, because a request does not know to which run of the peer it goes. */
    void abort() {
        client.dispatcher().cancelAll();
        client.connectionPool().evictAll();
    }

    void close() {
        synchronized (this) {
            isClosed = true;
        }
        abort();
    }
}
