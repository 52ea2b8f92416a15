package io.raftlite.http;

import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.http.codec.AnswerHeaders;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.WireHeaders;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Sends calls to peers, each once, and returns what their {@link Callee} answers. Made by {@link HttpTransport#calls}.
 * Thread-safe; no method waits for the network. At most 64 calls to a node run at a time, or 48 for all
 * groups of a port together; others wait.
 */
public final class PeerCalls implements AutoCloseable {
    /** One call, from the wait for a slot to its result. */
    private final class Exchange implements Callback {
        private final Envelope envelope;
        private final Call call;
        private final CallSlots.Slot slot;
        private final CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        /** Whether any part of the call may have arrived. */
        private volatile boolean isBegun;

        private Exchange(Envelope envelope, URI address, Request.Builder request) {
            this.envelope = envelope;
            this.call = client.newCall(request.tag(Exchange.class, this).build());
            this.slot = new CallSlots.Slot(address, PeerCalls.this, this::start);
        }

        private void start() {
            call.enqueue(this);
        }

        private void canceled() {
            if (slots.withdraw(slot)) {
                result.completeExceptionally(new CallException("it no longer leads", false));
            }
        }

        @Override
        public void onFailure(Call failed, IOException failure) {
            slots.release(slot);
            String reason = call.isCanceled() ? "it no longer leads" : String.valueOf(failure.getMessage());
            result.completeExceptionally(new CallException(reason, isBegun));
        }

        @Override
        public void onResponse(Call answered, Response response) {
            try (ByteBudget.Share share = answers.open()) {
                ByteBuffer body;
                try (response) {
                    body = read(envelope, response, share);
                } finally {
                    slots.release(slot);
                }
                result.complete(body);
            } catch (CallException reason) {
                result.completeExceptionally(reason);
            } catch (IOException | RuntimeException failure) {
                result.completeExceptionally(new CallException(String.valueOf(failure.getMessage()), true));
            }
        }
    }

    private final HttpTransport transport;
    private final Introduction self;
    private final ByteBudget answers;
    private final LeaderCalls underWay;
    private final OkHttpClient client;
    private final CallSlots slots;
    private final long timeoutNanos;
    private final Set<Call> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong nonce = new AtomicLong();
    private volatile boolean isClosed;

    PeerCalls(HttpTransport transport, Introduction self, Duration patience, ByteBudget answers, LeaderCalls underWay) {
        this.transport = transport;
        this.self = self;
        this.answers = answers;
        this.underWay = underWay;
        this.timeoutNanos = patience.toNanos();
        PeerClient shared = transport.resources().peers();
        this.slots = shared.slots();
        this.client = shared.http()
                .newBuilder()
                .connectTimeout(patience.dividedBy(4))
                .readTimeout(Duration.ZERO)
                .eventListener(new EventListener() {
                    @Override
                    public void requestHeadersStart(Call call) {
                        exchange(call).isBegun = true;
                    }

                    @Override
                    public void canceled(Call call) {
                        exchange(call).canceled();
                    }
                })
                .build();
    }

    private static Exchange exchange(Call call) {
        return Objects.requireNonNull(call.request().tag(Exchange.class), "the call was made by another client");
    }

    /** Calls a peer with the remaining bytes of {@code body}. The future may fail with a {@link CallException}. */
    public CompletableFuture<ByteBuffer> call(NodeId to, ByteBuffer body) {
        Optional<Peer> peer = transport.peer(to);
        if (peer.isEmpty()) {
            return CompletableFuture.failedFuture(new CallException("the address of " + to + " is unknown", false));
        }
        Identity identity = self.identity();
        Envelope envelope = new Envelope(
                identity.cluster(), identity.self(), to, identity.incarnation(), 0, nonce.incrementAndGet());
        WireHeaders headers = self.headers(envelope, peer.get().peering().incarnation(), Optional.empty());
        URI address = peer.get().address();
        Exchange exchange = new Exchange(
                envelope,
                address,
                Peering.request(address, CallHandler.PATH, headers)
                        .header("Content-Type", CallHandler.CONTENT_TYPE)
                        .post(PlainHttp.once(body)));
        Call call = exchange.call;
        // The wait for a slot counts too.
        call.timeout().deadline(timeoutNanos, TimeUnit.NANOSECONDS);
        open.add(call);
        underWay.begin(to, call);
        var unused = exchange.result.whenComplete((told, failure) -> {
            open.remove(call);
            underWay.end(to, call);
            if (failure != null) {
                transport.failed(to);
            }
        });
        if (isClosed) {
            call.cancel();
        }
        slots.acquire(exchange.slot);
        if (call.isCanceled()) {
            exchange.canceled();
        }
        return exchange.result;
    }

    private static ByteBuffer read(Envelope asked, Response response, ByteBudget.Share share) throws IOException {
        byte[] body = PlainHttp.read(response, share);
        if (!response.isSuccessful()) {
            // A peer sends such a document only if it has done nothing.
            Optional<Refusal> refusal = ProblemJson.read(response.code(), body);
            throw new CallException(
                    refusal.map(Refusal::sentence).orElse("it answers with status " + response.code()),
                    refusal.isEmpty());
        }
        try {
            AnswerHeaders.read(asked, response::header);
        } catch (MalformedException foreign) {
            throw new CallException(foreign.sentence(), true);
        }
        return ByteBuffer.wrap(body);
    }

    /** Cancels all calls, and refuses later ones. The threads end with the transport. */
    @Override
    public void close() {
        isClosed = true;
        open.forEach(Call::cancel);
    }
}
