package io.raftlite.http.socket;

import io.raftlite.common.DirectMemory;
import io.raftlite.http.admission.AdmissionCheck;
import io.raftlite.http.codec.JsonEncoder;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.ProblemJson;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.undertow.io.DefaultIoCallback;
import io.undertow.io.Sender;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.SSLSessionInfo;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.StatusCodes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;

/** Reads the headers of the requests of peers, and writes the responses. */
public final class Responder {
    private static final byte[] NO_RESPONSE =
            "{\"detail\":\"the node took the message and has no response to it\"}".getBytes(StandardCharsets.UTF_8);

    private Responder() {}

    /** Reads the headers of a request. If they or its method are not accepted, sends a refusal and returns nothing. */
    public static Optional<WireHeaders> admit(
            HttpServerExchange exchange, HttpString method, AdmissionCheck admission) {
        if (!exchange.getRequestMethod().equals(method)) {
            methodNotAllowed(exchange, method.toString());
            return Optional.empty();
        }
        return admission.admit(headers(exchange), session(exchange), refusal -> refuse(exchange, refusal));
    }

    static WireHeaders.Lookup headers(HttpServerExchange exchange) {
        return header -> {
            HeaderValues values = exchange.getRequestHeaders().get(header);
            if (values != null && values.size() > 1) {
                throw new MalformedException("header " + header + " is there " + values.size() + " times");
            }
            return values == null ? null : values.getFirst();
        };
    }

    public static void atEnd(HttpServerExchange exchange, Runnable task) {
        exchange.addExchangeCompleteListener((ended, next) -> {
            task.run();
            next.proceed();
        });
    }

    /** Returns the TLS session of a request; null without encryption. */
    public static @Nullable SSLSession session(HttpServerExchange exchange) {
        SSLSessionInfo encrypted = exchange.getConnection().getSslSessionInfo();
        return encrypted == null ? null : encrypted.getSSLSession();
    }

    /** Runs a task on the I/O thread of an exchange, because Undertow allows only one thread at a time to use it. */
    public static void onIoThread(HttpServerExchange exchange, Runnable task) {
        try {
            exchange.getIoThread().execute(task);
        } catch (RejectedExecutionException serverStopped) {
            // This ends the exchange too, and writes nothing while the I/O thread closes its connections.
            IoUtils.safeClose(exchange.getConnection());
        }
    }

    /** Adds this node's identity to the headers of the response. */
    public static void identify(HttpServerExchange exchange, WireHeaders headers) {
        headers.write((name, value) -> exchange.getResponseHeaders().put(HttpString.tryFromString(name), value));
    }

    public static void noResponse(HttpServerExchange exchange) {
        send(exchange, StatusCodes.ACCEPTED, JsonEncoder.CONTENT_TYPE, ByteBuffer.wrap(NO_RESPONSE));
    }

    public static void refuse(HttpServerExchange exchange, Refusal refusal) {
        send(exchange, refusal.status(), ProblemJson.CONTENT_TYPE, ProblemJson.write(refusal));
    }

    public static void methodNotAllowed(HttpServerExchange exchange, String allowed) {
        exchange.getResponseHeaders().put(Headers.ALLOW, allowed);
        refuse(
                exchange,
                Refusal.methodNotAllowed(exchange.getRequestMethod().toString(), exchange.getRequestPath(), allowed));
    }

    public static void send(HttpServerExchange exchange, int status, String contentType, ByteBuffer body) {
        exchange.setStatusCode(status);
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, contentType);
        exchange.setResponseContentLength(body.remaining());
        sendInParts(exchange.getResponseSender(), body);
    }

    private static void sendInParts(Sender sender, ByteBuffer rest) {
        if (rest.remaining() <= DirectMemory.PART_BYTES) {
            sender.send(rest);
            return;
        }
        sender.send(rest.slice(rest.position(), DirectMemory.PART_BYTES), new DefaultIoCallback() {
            @Override
            public void onComplete(HttpServerExchange exchange, Sender next) {
                sendInParts(next, rest.position(rest.position() + DirectMemory.PART_BYTES));
            }
        });
    }
}
