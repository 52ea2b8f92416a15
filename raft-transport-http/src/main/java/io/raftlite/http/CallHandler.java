package io.raftlite.http;

import io.raftlite.Envelope;
import io.raftlite.http.codec.WireHeaders;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import io.undertow.util.SameThreadExecutor;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Receives the calls of peers, {@code POST} {@value #PATH}; made by {@link HttpTransport#callHandler}. A call and its
 * answer are plain bytes. Callers are checked, and refused, like senders of protocol messages.
 */
public final class CallHandler implements HttpHandler {
    /** The path to route to this handler. */
    public static final String PATH = "/raft/v1/calls";

    /** The size of the largest call. */
    public static final int MAX_BODY_BYTES = 4 << 20;

    static final String CONTENT_TYPE = "application/octet-stream";

    private static final int MAX_BODY_SECONDS = 10;

    private final Callee callee;
    private final Admission admission;
    private final Responder responder;
    private final ByteBudget bodies;
    private final ByteBudget answers;

    CallHandler(Callee callee, Admission admission, Responder responder, ByteBudget bodies, ByteBudget answers) {
        this.bodies = bodies;
        this.callee = callee;
        this.admission = admission;
        this.responder = responder;
        this.answers = answers;
    }

    /** Handles a request on an I/O thread of Undertow, without blocking it. */
    @Override
    public void handleRequest(HttpServerExchange exchange) {
        if (!exchange.getRequestMethod().equals(Methods.POST)) {
            responder.methodNotAllowed(exchange, "POST");
            return;
        }
        Optional<WireHeaders> headers = responder.admit(exchange, admission);
        if (headers.isEmpty()) {
            return;
        }
        exchange.setMaxEntitySize(-1);
        ByteBudget.Share body = bodies.open();
        ByteBudget.Share answer = answers.open();
        exchange.addExchangeCompleteListener((ended, next) -> {
            body.close();
            answer.close();
            next.proceed();
        });
        Envelope envelope = headers.get().envelope();
        BodyReader reader = new BodyReader(exchange, MAX_BODY_BYTES, body, new BodyReader.Sink() {
            @Override
            public void body(byte[] bytes) {
                exchange.dispatch(
                        SameThreadExecutor.INSTANCE, () -> call(exchange, envelope, ByteBuffer.wrap(bytes), answer));
            }

            @Override
            public void tooLarge() {
                responder.refuse(exchange, Refusal.tooLarge(MAX_BODY_BYTES));
            }

            @Override
            public void overloaded() {
                responder.refuse(exchange, Refusal.noRoom());
            }
        });
        reader.read(MAX_BODY_SECONDS);
    }

    private void call(HttpServerExchange exchange, Envelope envelope, ByteBuffer call, ByteBudget.Share room) {
        CompletableFuture<ByteBuffer> answer;
        try {
            answer = callee.take(envelope.from(), call, room);
        } catch (IllegalArgumentException malformed) {
            responder.refuse(exchange, Refusal.malformed(String.valueOf(malformed.getMessage())));
            return;
        }
        var unused = answer.thenAccept(bytes -> onItsThread(exchange, () -> {
            responder.identifyTo(exchange, envelope);
            exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, CONTENT_TYPE);
            exchange.getResponseSender().send(bytes);
        }));
    }

    private static void onItsThread(HttpServerExchange exchange, Runnable task) {
        try {
            exchange.getIoThread().execute(task);
        } catch (RejectedExecutionException serverStopped) {
            exchange.endExchange();
        }
    }
}
