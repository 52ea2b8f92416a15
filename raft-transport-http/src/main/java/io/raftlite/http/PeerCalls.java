package io.raftlite.http;

import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.http.codec.AnswerHeaders;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.WireHeaders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Sends calls to peers, each once, and returns what their {@link Callee} answers. Made by {@link HttpTransport#calls}.
 * Thread-safe; no method waits for the network. At most 64 calls run at a time; others wait.
 */
public final class PeerCalls implements AutoCloseable {
    private static final int MAX_UNDER_WAY = 64;

    /** Whether any part of a call may have arrived. */
    private static final class Sent {
        private volatile boolean isBegun;
    }

    private final HttpTransport transport;
    private final Introduction self;
    private final ByteBudget answers;
    private final LeaderCalls underWay;
    private final OkHttpClient client;
    private final AtomicLong nonce = new AtomicLong();

    PeerCalls(HttpTransport transport, Introduction self, Duration patience, ByteBudget answers, LeaderCalls underWay) {
        this.transport = transport;
        this.self = self;
        this.answers = answers;
        this.underWay = underWay;
        this.client = transport
                .security()
                .client()
                .dispatcher(PlainHttp.dispatcher("raft-calls", MAX_UNDER_WAY))
                .connectTimeout(patience.dividedBy(4))
                .readTimeout(Duration.ZERO)
                .callTimeout(patience)
                .eventListener(new EventListener() {
                    @Override
                    public void requestHeadersStart(Call call) {
                        sent(call).isBegun = true;
                    }
                })
                .build();
    }

    private static Sent sent(Call call) {
        Sent sent = call.request().tag(Sent.class);
        if (sent == null) {
            throw new IllegalStateException("the call was made by another client");
        }
        return sent;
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
        Request request = Peering.request(peer.get().address(), CallHandler.PATH, headers)
                .header("Content-Type", CallHandler.CONTENT_TYPE)
                .tag(Sent.class, new Sent())
                .post(PlainHttp.once(body))
                .build();
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        Call started = client.newCall(request);
        underWay.begin(to, started);
        var unused = answer.whenComplete((told, failure) -> {
            underWay.end(to, started);
            if (failure != null) {
                transport.failed(to);
            }
        });
        started.enqueue(new Callback() {
            @Override
            public void onFailure(Call call, IOException failure) {
                String reason = call.isCanceled() ? "it no longer leads" : String.valueOf(failure.getMessage());
                answer.completeExceptionally(new CallException(reason, sent(call).isBegun));
            }

            @Override
            public void onResponse(Call call, Response response) {
                try (response;
                        ByteBudget.Share share = answers.open()) {
                    answer.complete(read(envelope, response, share));
                } catch (CallException reason) {
                    answer.completeExceptionally(reason);
                } catch (IOException | RuntimeException failure) {
                    answer.completeExceptionally(new CallException(String.valueOf(failure.getMessage()), true));
                }
            }
        });
        return answer;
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

    /** Cancels all calls, and ends every thread. */
    @Override
    public void close() {
        PlainHttp.close(client);
    }
}
