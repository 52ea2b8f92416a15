package io.raftlite.http;

import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.http.admission.LocalHandshake;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.Network;
import io.raftlite.http.peer.Peer;
import io.raftlite.http.socket.PeerRequests;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import okhttp3.Call;
import okhttp3.Response;

/**
 * Sends calls to peers, each once, and returns the results of their {@link Callee}. Made by {@link HttpTransport#calls}.
 * Thread-safe; no method waits for the network.
 *
 * <p>Calls travel on the link for appends. With {@link Wire#JSON}, and while there is no link,
 * each is an HTTP request. A group then runs at most 24 at a time to a node, and all groups of a port 48; others wait.
 *
 * @hidden
 */
public final class PeerCalls implements AutoCloseable {
    private final Links links;
    private final Function<NodeId, Optional<Peer>> peers;
    private final Consumer<NodeId> onFailure;
    private final Network network;
    private final LocalHandshake self;
    private final ByteBudget results;
    private final LeaderCalls inFlight;
    private final Duration timeout;
    private final AtomicLong nonce = new AtomicLong();

    // Guarded by this object.
    /** The calls in flight, in the order of their deadlines, so that one timer task is enough for all. */
    private final Set<PeerCall> open = new LinkedHashSet<>();

    private boolean isTimed;
    private boolean isClosed;

    /** @param onFailure gets the peer to which a call has failed */
    PeerCalls(
            Links links,
            LocalHandshake self,
            Function<NodeId, Optional<Peer>> peers,
            Consumer<NodeId> onFailure,
            Duration timeout,
            ByteBudget results,
            LeaderCalls inFlight) {
        this.links = links;
        this.peers = peers;
        this.onFailure = onFailure;
        this.network = links.network();
        this.self = self;
        this.results = results;
        this.inFlight = inFlight;
        this.timeout = timeout;
    }

    /** Calls a peer with the remaining bytes of {@code body}. The future may fail with a {@link CallException}. */
    public CompletableFuture<ByteBuffer> call(NodeId to, ByteBuffer body) {
        Peer peer = peers.apply(to).orElse(null);
        PeerCall call = new PeerCall(body, results.open(), network.nanoTime() + timeout.toNanos());
        if (peer == null) {
            call.fail("the address of " + to + " is unknown");
        } else if (body.remaining() > CallHandler.MAX_BODY_BYTES) {
            call.refused(Refusal.tooLarge(CallHandler.MAX_BODY_BYTES));
        } else if (!add(call)) {
            call.fail("this node is stopping");
        } else {
            Runnable cancel = () -> call.fail("it no longer leads");
            inFlight.begin(to, call, cancel, network::after);
            call.onEnd(() -> ended(to, call));
            if (!peer.sender().send(call)) {
                post(peer, call);
            }
        }
        return call.result();
    }

    private synchronized boolean add(PeerCall call) {
        if (!isTimed) {
            isTimed = true;
            network.after(timeout.toNanos(), this::expire);
        }
        return !isClosed && open.add(call);
    }

    private void ended(NodeId to, PeerCall call) {
        synchronized (this) {
            open.remove(call);
        }
        inFlight.remove(to, call);
        if (call.result().isCompletedExceptionally()) {
            onFailure.accept(to);
        }
    }

    private void expire() {
        List<PeerCall> late = new ArrayList<>();
        synchronized (this) {
            isTimed = false;
            for (PeerCall call : open) {
                long remaining = call.deadlineNanos() - network.nanoTime();
                if (remaining > 0) {
                    isTimed = true;
                    network.after(remaining, this::expire);
                    break;
                }
                late.add(call);
            }
        }
        late.forEach(call -> call.fail("timeout"));
    }

    private void post(Peer peer, PeerCall call) {
        Envelope envelope = self.envelope(peer.id(), nonce.incrementAndGet());
        URI address = peer.address();

        WireHeaders headers = self.headers(envelope, peer.incarnation());
        Call request = links.httpNetwork()
                .http()
                .newBuilder()
                .connectTimeout(timeout.dividedBy(4))
                .addNetworkInterceptor(chain -> {
                    if (!call.begin()) {
                        throw new IOException("it has ended");
                    }
                    return chain.proceed(chain.request());
                })
                .build()
                .newCall(PeerRequests.request(address, CallHandler.PATH, headers)
                        .header("Content-Type", CallHandler.CONTENT_TYPE)
                        .post(PlainHttp.once(call.body()))
                        .build());
        CallLimiter slots = links.callLimiter();
        CallLimiter.Slot slot = new CallLimiter.Slot(address.resolve("/"), this, () -> {
            try {
                network.execute(() -> execute(request, envelope, call));
            } catch (RejectedExecutionException closing) {
                call.fail("this node is stopping");
            }
        });
        slots.acquire(slot);
        call.onEnd(() -> {
            request.cancel();
            slots.release(slot);
        });
    }

    private static void execute(Call request, Envelope envelope, PeerCall call) {
        try (Response response = request.execute()) {
            if (response.isSuccessful()) {
                WireHeaders.readResponse(envelope, response::header);
                // Having read everything returns the connection to the pool, so the end of the call does not close it.
                call.complete(PlainHttp.read(response, call.memory()));
            } else {
                call.refused(PeerRequests.refusal(response));
            }
        } catch (MalformedException foreign) {
            call.fail(foreign.reason());
        } catch (Exception failure) {
            call.fail(String.valueOf(failure.getMessage()));
        }
    }

    /** Cancels all calls, and refuses later ones. The threads end with the transport. */
    @Override
    public void close() {
        List<PeerCall> canceled;
        synchronized (this) {
            isClosed = true;
            canceled = List.copyOf(open);
        }
        canceled.forEach(call -> call.fail("this node is stopping"));
    }
}
