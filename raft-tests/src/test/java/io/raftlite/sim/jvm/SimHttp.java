package io.raftlite.sim.jvm;

import static io.raftlite.sim.jvm.SimRun.MILLI;
import static io.raftlite.sim.jvm.SimRun.SECOND;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.NodeId;
import io.raftlite.http.SimulatedLinks.End;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.Headers;
import okhttp3.HttpUrl;
import okhttp3.Request;
import okio.Buffer;

/** The HTTP calls and connections of a {@link SimRun}, with a simple model of OkHttp's pool. */
public final class SimHttp {
    /**
     * An HTTP request.
     *
     * @param target the path and the query
     */
    @SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
    public record Message(String method, String target, Headers headers, byte[] body) {
        public String path() {
            return target.split("\\?", 2)[0];
        }

        public Optional<String> parameter(String name) {
            return Optional.ofNullable(
                    HttpUrl.get("http://any.invalid" + target).queryParameter(name));
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }
    }

    /** A response, or with a status of 0 or less the reason why there is none. */
    @SuppressWarnings("ArrayRecordComponent") // Only the constants are compared, which share their array.
    public record Reply(int status, Headers headers, byte[] body) {
        static final Reply REFUSED = failure(0, "connection refused");
        static final Reply RESET = failure(-1, "connection reset");
        public static final Reply TIMEOUT = failure(-2, "timeout");

        private static Reply failure(int status, String reason) {
            return new Reply(status, Headers.of(), reason.getBytes(StandardCharsets.UTF_8));
        }

        public boolean isOk() {
            return status == 200;
        }

        /** Returns the real response in the body of a {@code LateResponse}. Any other response, or one that was cut off, stays as it is. */
        public Reply unwrapped() {
            if (!"application/vnd.raft-lite.late".equals(headers.get("Content-Type"))) {
                return this;
            }
            Buffer in = new Buffer().write(body);
            try {
                String realStatus = "";
                while (realStatus.isEmpty()) {
                    realStatus = in.readUtf8LineStrict();
                }
                Headers.Builder realHeaders = new Headers.Builder();
                for (String line = in.readUtf8LineStrict(); !line.isEmpty(); line = in.readUtf8LineStrict()) {
                    realHeaders.add(line);
                }
                return new Reply(Integer.parseInt(realStatus), realHeaders.build(), in.readByteArray());
            } catch (EOFException cutOff) {
                return this;
            }
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8).strip();
        }

        public JsonObject json() {
            return JsonParser.parseString(text()).getAsJsonObject();
        }

        /** Returns the code of a problem document; empty for any other response. */
        public String code() {
            return status >= 400 && text().startsWith("{") && json().has("code")
                    ? json().get("code").getAsString()
                    : "";
        }
    }

    private static final long MAX_IDLE_NANOS = 60 * SECOND;

    /** OkHttp checks a connection before a write only after this idle time. */
    private static final long CHECKED_IDLE_NANOS = 10 * SECOND;

    private final SimRun run;
    private final List<SimCall> calls = new ArrayList<>();

    /** The oldest first, as OkHttp takes them. */
    private final List<SimConnection> connections = new ArrayList<>();

    SimHttp(SimRun run) {
        this.run = run;
    }

    /** Sends a request of a script on a connection of its own, as {@code curl} does, and blocks until it has its response. */
    public Reply send(SimJvm opener, NodeId to, Message request, long timeoutNanos) {
        Optional<End> failure = run.sockets().failure(opener.host().id(), to);
        if (failure.isPresent()) {
            boolean isRefused = failure.get() == End.REFUSED;
            run.threads().sleep(isRefused ? MILLI : timeoutNanos);
            return isRefused ? Reply.REFUSED : Reply.TIMEOUT;
        }
        SimConnection connection = open(opener, to, (SimNode) run.host(to));
        connection.send(request);
        run.threads().await(() -> connection.response().isPresent(), timeoutNanos);
        connection.close();
        return connection.response().orElse(Reply.TIMEOUT);
    }

    SimCall begin(Call call) {
        calls.removeIf(SimCall::hasEnded);
        SimCall begun = new SimCall(this, call);
        calls.add(begun);
        return begun;
    }

    void cancelAll(Dispatcher dispatcher) {
        List.copyOf(calls).forEach(call -> call.cancelIfOf(dispatcher));
    }

    void evictAll(ConnectionPool pool) {
        connections.stream().filter(one -> one.isIdleIn(pool)).forEach(SimConnection::close);
    }

    /** Returns a connection from the pool, or opens one; blocks. */
    SimConnection acquire(SimCall call, Request request) throws IOException {
        NodeId address = SimSockets.node(request.url().host());
        for (SimConnection idle : connections) {
            if (idle.isIdleIn(call.client().connectionPool()) && idle.address().equals(address)) {
                if (isUsable(idle, request)) {
                    return idle.take();
                }
                idle.close();
            }
        }
        return open(SimJvm.current(), address, connect(call, request, address));
    }

    private SimConnection open(SimJvm opener, NodeId address, SimNode node) {
        connections.removeIf(SimConnection::isOver);
        SimConnection opened = run.connect(opener, address, node);
        connections.add(opened);
        return opened;
    }

    /** The pools of nodes keep no connection for long, so they seldom have a broken one. */
    private static boolean isUsable(SimConnection idle, Request request) {
        boolean isChecked = SimJvm.current().host() instanceof SimNode
                || (idle.idleNanos() >= CHECKED_IDLE_NANOS && !request.method().equals("GET"));
        return idle.idleNanos() < MAX_IDLE_NANOS && !(isChecked && idle.isBroken());
    }

    /** Returns the node at the other end. The kernel of a node that hangs accepts connections. */
    private SimNode connect(SimCall call, Request request, NodeId address) throws IOException {
        SimJvm jvm = SimJvm.current();
        ProcessHost opener = (ProcessHost) jvm.host();
        opener.connects();
        Optional<SimNode> chosen = run.balance(opener.id(), address, request);
        if (chosen.isPresent()) {
            return chosen.get();
        }
        SimNode node = (SimNode) run.host(run.resolve(opener, address));
        Optional<End> failure = run.sockets().failure(opener.id(), node.id());
        if (failure.isEmpty()) {
            return node;
        }
        String path = request.url().encodedPath();
        opener.cannotReach(node, path);
        opener.note(() -> "cannot connect to " + address + " for " + path);
        if (failure.get() == End.REFUSED) {
            jvm.sleep(MILLI);
            throw new ConnectException("Connection refused");
        }
        jvm.await(call::isCanceled, call.client().connectTimeoutMillis() * MILLI);
        throw call.isCanceled() ? new IOException("Canceled") : new SocketTimeoutException("Connect timed out");
    }

    /** Returns whether a node sends an endless response, such as the events of a subscription, to a request that matches. */
    public boolean isStreaming(SimNode node, Predicate<Message> request) {
        return connections.stream().anyMatch(connection -> connection.isStreaming(node, request));
    }

    /** Ends the connections of a process. Its kernel resets them, unless the machine has lost its power. */
    public void ended(SimJvm process) {
        List.copyOf(connections).forEach(connection -> connection.ended(process));
    }

    static Message message(Request request) throws IOException {
        Buffer body = new Buffer();
        Headers.Builder headers = request.headers().newBuilder();
        if (request.body() != null) {
            request.body().writeTo(body);
            if (request.body().contentType() != null) {
                headers.set("Content-Type", request.body().contentType().toString());
            }
        }
        HttpUrl url = request.url();
        String query = url.encodedQuery() == null ? "" : "?" + url.encodedQuery();
        return new Message(request.method(), url.encodedPath() + query, headers.build(), body.readByteArray());
    }
}
