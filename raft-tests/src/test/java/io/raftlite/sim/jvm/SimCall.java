package io.raftlite.sim.jvm;

import static io.raftlite.sim.jvm.SimRun.MILLI;

import io.raftlite.sim.KitInternals;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.Dispatcher;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okhttp3.internal.connection.RealCall;
import okio.Buffer;
import okio.Okio;
import okio.Sink;
import okio.Source;
import okio.Timeout;

/** Executes one call of OkHttp on {@link SimConnection}s, with its interceptors, its timeouts, and the events that the client uses. */
final class SimCall {
    private static final int SWITCHING_PROTOCOLS = 101;

    private interface Step {
        Response proceed(Request request) throws IOException;
    }

    private final SimHttp http;
    private final Call call;
    private final OkHttpClient client;
    private final EventListener listener;
    private boolean hasReturned;
    private boolean hasTimedOut;
    private boolean hasEnded;

    /** The connection whose response is not closed yet; null if there is none. */
    private SimConnection reading;

    SimCall(SimHttp http, Call call) {
        this.http = http;
        this.call = call;
        this.client = ((RealCall) call).getClient();
        this.listener = client.eventListenerFactory().create(call);
    }

    OkHttpClient client() {
        return client;
    }

    boolean isCanceled() {
        return call.isCanceled();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void cancelIfOf(Dispatcher dispatcher) {
        if (!hasEnded && client.dispatcher().equals(dispatcher)) {
            call.cancel();
        }
    }

    Response execute() throws IOException {
        ((ProcessHost) SimJvm.current().host()).calls();
        startTimeout();
        try {
            return intercept(client.interceptors(), null, call.request(), this::connect);
        } catch (IOException failure) {
            throw explained(failure);
        } finally {
            hasReturned = true;
            endIfDone();
        }
    }

    private void startTimeout() {
        Timeout timeout = call.timeout();
        long leftNanos = Math.min(
                timeout.timeoutNanos() == 0 ? Long.MAX_VALUE : timeout.timeoutNanos(),
                timeout.hasDeadline() ? timeout.deadlineNanoTime() - SimJvm.nanoTime() : Long.MAX_VALUE);
        if (leftNanos != Long.MAX_VALUE) {
            SimJvm.current().enterIn(leftNanos, () -> {
                if (!hasEnded) {
                    hasTimedOut = true;
                    call.cancel();
                }
            });
        }
    }

    private IOException explained(IOException failure) {
        return hasTimedOut ? (IOException) new InterruptedIOException("timeout").initCause(failure) : failure;
    }

    private void endIfDone() {
        if (hasReturned && reading == null && !hasEnded) {
            hasEnded = true;
            listener.callEnd(call);
        }
    }

    private Response intercept(List<Interceptor> left, Connection connection, Request request, Step last)
            throws IOException {
        if (left.isEmpty()) {
            return last.proceed(request);
        }
        return left.get(0)
                .intercept(proxy(Interceptor.Chain.class, (chain, method, arguments) -> switch (method.getName()) {
                    case "request" -> request;
                    case "call" -> call;
                    case "connection" -> connection;
                    case "proceed" -> intercept(left.subList(1, left.size()), connection, (Request) arguments[0], last);
                    default -> throw SimJvm.fail(KitInternals.violation("SimCall lacks " + method));
                }));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(SimCall.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Response connect(Request request) throws IOException {
        if (call.isCanceled() || SimJvm.current().hasEnded()) {
            throw new IOException("Canceled");
        }
        SimConnection connection = http.acquire(this, request);
        try {
            return intercept(
                    client.networkInterceptors(), connection.socket(), request, sent -> exchange(connection, sent));
        } catch (IOException failure) {
            connection.close();
            throw failure;
        }
    }

    private Response exchange(SimConnection connection, Request request) throws IOException {
        listener.requestHeadersStart(call);
        connection.send(SimHttp.message(request));
        SimHttp.Reply head = connection.head(call::isCanceled, client.readTimeoutMillis() * MILLI);
        Response.Builder response = new Response.Builder()
                .request(request)
                .protocol(Protocol.HTTP_1_1)
                .code(head.status())
                .message("")
                .headers(head.headers());
        if (head.status() == SWITCHING_PROTOCOLS) {
            connection.socket().upgradedBy(call);
            return response.socket(upgraded(connection)).build();
        }
        reading = connection;
        long length = Long.parseLong(Objects.requireNonNullElse(head.headers().get("Content-Length"), "-1"));
        return response.body(ResponseBody.create(Okio.buffer(new Body(connection)), null, length))
                .build();
    }

    /** The client uses the streams of the socket itself, and only closes these. */
    private static okio.Socket upgraded(SimConnection connection) {
        InvocationHandler closing = (stream, method, arguments) -> {
            connection.close();
            return null;
        };
        return proxy(
                okio.Socket.class,
                (socket, method, arguments) ->
                        method.getName().equals("getSink") ? proxy(Sink.class, closing) : proxy(Source.class, closing));
    }

    private final class Body implements Source {
        private final SimConnection connection;
        private final Timeout timeout = new Timeout();
        private boolean isClosed;

        private Body(SimConnection connection) {
            this.connection = connection;
        }

        @Override
        public long read(Buffer sink, long count) throws IOException {
            long timeoutNanos =
                    timeout.timeoutNanos() > 0 ? timeout.timeoutNanos() : client.readTimeoutMillis() * MILLI;
            try {
                long read = isClosed ? -1 : connection.read(sink, count, call::isCanceled, timeoutNanos);
                if (read < 0) {
                    close();
                }
                return read;
            } catch (IOException failure) {
                connection.close();
                throw explained(failure);
            }
        }

        @Override
        public Timeout timeout() {
            return timeout;
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                connection.release(client.connectionPool());
                reading = null;
                endIfDone();
            }
        }
    }
}
