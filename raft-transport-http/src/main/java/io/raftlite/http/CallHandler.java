package io.raftlite.http;

import io.raftlite.NodeId;
import io.raftlite.http.admission.AdmissionCheck;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.peer.InboundChannels;
import io.raftlite.http.socket.Responder;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Methods;
import io.undertow.util.SameThreadExecutor;
import io.undertow.util.StatusCodes;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Receives the calls of peers, on links or as {@code POST} {@value #PATH}; made by {@link HttpTransport#callHandler}. A call
 * and its result are plain bytes. Callers are checked, and refused, like senders of protocol messages.
 *
 * @hidden
 */
public final class CallHandler implements HttpHandler {
    /** The path to route to this handler. */
    public static final String PATH = "/raft/v1/calls";

    /** The size of the largest call. */
    public static final int MAX_BODY_BYTES = 4 << 20;

    static final String CONTENT_TYPE = "application/octet-stream";

    /** The overhead that each call on a link is charged. No connection limits the number of such calls, so the budget must. */
    private static final int CALL_BYTES = 1 << 10;

    private final Callee callee;
    private final AdmissionCheck admission;
    private final ByteBudget bodies;
    private final ByteBudget results;

    CallHandler(Callee callee, AdmissionCheck admission, ByteBudget bodies, ByteBudget results) {
        this.bodies = bodies;
        this.callee = callee;
        this.admission = admission;
        this.results = results;
    }

    /** Starts a call that came on a link; see {@link InboundChannels.CallSink}. */
    Optional<Refusal> take(NodeId from, ByteBuffer frame, BiConsumer<ByteBuffer, Runnable> respond) {
        int size = frame.remaining();
        if (size > MAX_BODY_BYTES) {
            return Optional.of(Refusal.tooLarge(MAX_BODY_BYTES));
        }
        ByteBudget.Share body = bodies.open();
        if (!(size <= ByteBudget.SMALL_BYTES ? body.takeSmall(CALL_BYTES + size) : body.take(CALL_BYTES + size))) {
            return Optional.of(Refusal.noMemory());
        }
        ByteBudget.Share result = results.open();
        Runnable release = () -> {
            body.close();
            result.close();
        };
        return start(
                from,
                ByteBuffer.allocate(size).put(frame).flip(),
                result,
                bytes -> respond.accept(bytes, release),
                release);
    }

    /** Passes a call to the callee, or returns why it is refused. {@code release} runs if there will be no result. */
    private Optional<Refusal> start(
            NodeId from, ByteBuffer call, ByteBudget.Share result, Consumer<ByteBuffer> respond, Runnable release) {
        try {
            var _ = callee.take(from, call, result).thenAccept(respond);
            return Optional.empty();
        } catch (IllegalArgumentException malformed) {
            release.run();
            return Optional.of(Refusal.malformed(String.valueOf(malformed.getMessage())));
        } catch (Throwable bug) {
            release.run();
            throw bug;
        }
    }

    /** Handles a request on an I/O thread of Undertow, without blocking it. */
    @Override
    public void handleRequest(HttpServerExchange exchange) {
        Responder.admit(exchange, Methods.POST, admission)
                .ifPresent(headers -> BodyReader.readOrRefuse(
                        exchange,
                        MAX_BODY_BYTES,
                        bodies.open(),
                        body -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> call(exchange, headers, body))));
    }

    private void call(HttpServerExchange exchange, WireHeaders headers, byte[] body) {
        ByteBudget.Share result = results.open();
        Responder.atEnd(exchange, result::close);
        Consumer<ByteBuffer> respond = bytes -> Responder.onIoThread(exchange, () -> {
            Responder.identify(exchange, admission.identity(headers));
            Responder.send(exchange, StatusCodes.OK, CONTENT_TYPE, bytes);
        });
        start(headers.envelope().from(), ByteBuffer.wrap(body), result, respond, result::close)
                .ifPresent(refusal -> Responder.refuse(exchange, refusal));
    }
}
