package io.raftlite.sim;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.NodeId;
import io.raftlite.http.SimulatedLinks.End;
import io.raftlite.http.SnapshotHandler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.Headers;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okhttp3.internal.connection.RealCall;
import okio.Buffer;

/** Carries HTTP requests of nodes and operators over the simulated network, each on a connection of its own. */
final class SimHttp {
    /** @param target the path and the query */
    @SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
    record Message(String method, String target, Headers headers, byte[] body) {}

    /** A response, or with a status of 0 or less the reason why there is none. */
    @SuppressWarnings("ArrayRecordComponent") // Only the constants are compared, which share their array.
    record Reply(int status, Headers headers, byte[] body) {
        static final Reply REFUSED = failure(0, "connection refused");
        static final Reply RESET = failure(-1, "connection reset");
        static final Reply TIMEOUT = failure(-2, "timeout");

        private static Reply failure(int status, String reason) {
            return new Reply(status, Headers.of(), reason.getBytes(StandardCharsets.UTF_8));
        }

        boolean isOk() {
            return status == 200;
        }

        String text() {
            return new String(body, StandardCharsets.UTF_8).strip();
        }

        JsonObject json() {
            return JsonParser.parseString(text()).getAsJsonObject();
        }

        /** Returns the code of a problem document; empty for any other response. */
        String code() {
            return status >= 400 && text().startsWith("{") && json().has("code")
                    ? json().get("code").getAsString()
                    : "";
        }
    }

    private static final long RETRANSMISSION_NANOS = 200 * FaultContext.MILLI;

    /** The timeout of a call that has none of its own, because its caller cancels it. */
    private static final long MAX_MILLIS = 600_000;

    private record Open(SimJvm server, SimExchange exchange) {}

    private final LifecycleRun world;
    private final List<Open> open = new ArrayList<>();

    SimHttp(LifecycleRun world) {
        this.world = world;
    }

    /**
     * Sends a request. It waits in the socket of a paused node, which executes it later even if the sender has given up.
     *
     * @param executing is called when the node begins to handle it
     * @param receiver is never called if the request or the response is lost
     */
    void send(NodeId from, NodeId to, Message request, Runnable executing, Consumer<Reply> receiver) {
        Optional<End> failure = world.sockets().failure(from, to);
        if (failure.isPresent()) {
            if (failure.get() == End.REFUSED) {
                respond(to, from, Reply.REFUSED, receiver);
            }
            return;
        }
        LifecycleHost host = world.host(to);
        SimJvm server = host.jvm();
        SimExchange exchange = new SimExchange(request, reply -> {
            if (!host.isOff()) {
                respond(to, from, server.hasEnded() ? Reply.RESET : reply, receiver);
            }
        });
        open.removeIf(old -> !old.exchange.isOpen());
        open.add(new Open(server, exchange));
        server.enterIn(3 * world.network().streamDelay(from, to, request.body.length, RETRANSMISSION_NANOS), () -> {
            executing.run();
            exchange.serve(host.handler());
        });
    }

    private void respond(NodeId from, NodeId to, Reply reply, Consumer<Reply> receiver) {
        world.eventQueue().in(world.network().streamDelay(from, to, reply.body.length, RETRANSMISSION_NANOS), () -> {
            if (!world.network().isCut(from, to)) {
                receiver.accept(reply);
            }
        });
    }

    /** Resets the connections to a process that has ended. */
    void ended(SimJvm server) {
        open.stream().filter(one -> one.server == server).toList().forEach(one -> one.exchange.close());
    }

    /** Executes a call of a node's HTTP client; blocks. */
    Response execute(LifecycleHost sender, Call call) throws IOException {
        return intercept(sender, call, ((RealCall) call).getClient().interceptors());
    }

    /** Runs the application interceptors, which may refuse a request. Without TLS, none changes it. */
    private Response intercept(LifecycleHost sender, Call call, List<Interceptor> left) throws IOException {
        return left.isEmpty()
                ? connect(sender, call)
                : left.get(0).intercept(chain(call, () -> intercept(sender, call, left.subList(1, left.size()))));
    }

    private static Interceptor.Chain chain(Call call, Callable<Response> proceed) {
        return (Interceptor.Chain) Proxy.newProxyInstance(
                SimHttp.class.getClassLoader(),
                new Class<?>[] {Interceptor.Chain.class},
                (proxy, method, arguments) -> method.getName().equals("request") ? call.request() : proceed.call());
    }

    private Response connect(LifecycleHost sender, Call call) throws IOException {
        Request request = call.request();
        OkHttpClient client = ((RealCall) call).getClient();
        NodeId to = SimSockets.node(request.url().host());
        SimJvm jvm = SimJvm.current();
        if (jvm.hasEnded() || call.isCanceled()) {
            throw new IOException("canceled");
        }
        if (client.networkInterceptors().size() < 2
                || world.sockets().failure(sender.id(), to).isPresent()) {
            return exchange(sender, to, call, client);
        }
        // The first interceptor only sets an option of the socket. The second one learns that the request is being
        // sent.
        return client.networkInterceptors().get(1).intercept(chain(call, () -> exchange(sender, to, call, client)));
    }

    private Response exchange(LifecycleHost sender, NodeId to, Call call, OkHttpClient client) throws IOException {
        Request request = call.request();
        CompletableFuture<Reply> result = new CompletableFuture<>();
        long millis = world.sockets().failure(sender.id(), to).isPresent()
                ? client.connectTimeoutMillis()
                : client.callTimeoutMillis() > 0 ? client.callTimeoutMillis() : client.readTimeoutMillis();
        send(sender.id(), to, message(request), () -> {}, result::complete);
        SimJvm.current()
                .await(
                        () -> result.isDone() || call.isCanceled(),
                        (millis > 0 ? millis : MAX_MILLIS) * FaultContext.MILLI);
        Reply reply = result.getNow(Reply.TIMEOUT);
        if (reply.status <= 0) {
            throw new IOException(reply.text());
        }
        world.count(
                LifecycleSituation.SNAPSHOT_DOWNLOADED,
                reply.isOk() && request.url().encodedPath().contains(SnapshotHandler.PATH_PREFIX));
        return new Response.Builder()
                .request(request)
                .protocol(Protocol.HTTP_1_1)
                .code(reply.status)
                .message("")
                .headers(reply.headers)
                .body(ResponseBody.create(reply.body, null))
                .build();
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
