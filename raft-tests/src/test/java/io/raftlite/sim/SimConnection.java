package io.raftlite.sim;

import static io.raftlite.sim.FaultContext.MILLI;

import io.raftlite.NodeId;
import io.raftlite.protocol.ApiRoute;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import okhttp3.ConnectionPool;
import okhttp3.Headers;
import okio.Buffer;

/**
 * A TCP connection to the port of a node, which carries one HTTP exchange after the other, or a batch stream. Bytes keep their order,
 * and wait while their link is cut or their node hangs. So a node may execute a request long after its sender has left.
 */
final class SimConnection {
    private static final long RETRANSMISSION_NANOS = 200 * MILLI;
    private static final long TIMEOUT_NANOS = 10 * LifecycleSettings.SECOND;
    private static final int SHOWN_BYTES = 240;

    /** One direction. */
    private final class Pipe {
        private record Packet(long atNanos, Runnable arrival) {}

        private final SimMachine from;
        private final SimMachine to;
        private final Deque<Packet> packets = new ArrayDeque<>();

        private Pipe(SimMachine from, SimMachine to) {
            this.from = from;
            this.to = to;
        }

        private void send(long lateNanos, Runnable arrival) {
            long delayNanos = lateNanos + run.network().streamDelay(from.id(), to.id(), 0, RETRANSMISSION_NANOS);
            packets.add(new Packet(now() + delayNanos, arrival));
            if (packets.size() == 1) {
                run.eventQueue().in(delayNanos, this::deliver);
            }
        }

        private void deliver() {
            if (to.isOff() || run.network().isCut(from.id(), to.id())) {
                run.eventQueue().in(2 * RETRANSMISSION_NANOS, this::deliver);
                return;
            }
            Packet first = packets.remove();
            if (!packets.isEmpty()) {
                run.eventQueue().at(packets.element().atNanos, this::deliver);
            }
            first.arrival.run();
        }
    }

    private final ClientRun run;
    private final long number;
    private final ConnectionPool pool;
    private final NodeId address;
    private final SimJvm opener = SimJvm.current();
    private final StoreHost node;

    /** Null if no process has accepted the connection. */
    private final SimJvm server;

    private final Pipe out;
    private final Pipe in;
    private final Buffer received = new Buffer();
    private final SimClientSocket socket = new SimClientSocket(this);
    private String request = "";
    private SimExchange exchange;
    private SimHttp.Reply head;
    private long sentNanos;
    private long idleSinceNanos;
    private boolean isComplete;
    private boolean isIdle;
    private boolean isBroken;
    private boolean isClosed;

    /** Whether nothing more reaches the opener, as after a firewall has forgotten the connection. */
    private boolean isDeaf;

    /** Until when a request may follow a lost or late message here, without any fault of the client. */
    private long stalledUntilNanos;

    /** @param address the node, or the balancer before it */
    SimConnection(ClientRun run, ConnectionPool pool, NodeId address, StoreHost node) {
        this.run = run;
        this.number = run.count("connections");
        this.pool = pool;
        this.address = address;
        this.node = node;
        this.server = node.isListening() ? node.jvm() : null;
        this.out = new Pipe(opener.host(), node);
        this.in = new Pipe(node, opener.host());
    }

    private long now() {
        return run.eventQueue().now();
    }

    NodeId address() {
        return address;
    }

    SimClientSocket socket() {
        return socket;
    }

    boolean isIdleIn(ConnectionPool other) {
        return isIdle && !isClosed && pool.equals(other);
    }

    long idleNanos() {
        return now() - idleSinceNanos;
    }

    boolean isBroken() {
        return isBroken;
    }

    /** Returns whether both ends are closed. */
    boolean isOver() {
        return isClosed && (exchange == null || !exchange.isOpen());
    }

    SimConnection take() {
        isIdle = false;
        return this;
    }

    /** Returns the connection to its pool if the response is complete, and else closes it. */
    void release() {
        if (isComplete && !"close".equals(head.headers().get("Connection"))) {
            received.clear();
            isIdle = true;
            idleSinceNanos = now();
        } else {
            close();
        }
    }

    void send(SimHttp.Message request) {
        head = null;
        isComplete = false;
        this.request = request.method() + " " + request.target() + " "
                + new String(request.body(), StandardCharsets.ISO_8859_1);
        sentNanos = now();
        if (strikesAtProxy(ClientSituation.PROXY_REFUSED)) {
            respondAsProxy(403);
            return;
        }
        if (opener.host() instanceof ClientHost client && client.sessionFaults().refuses(request)) {
            in.send(0, () -> receive(SessionFaults.QUOTA_USED_UP, true));
            return;
        }
        Consumer<SimHttp.Reply> judge = run.second().has(node) && !run.second().has(opener.host())
                ? run.second().judge(this.request)
                : part -> {};
        SimExchange next = new SimExchange(request, judge.andThen(reply -> respond(reply, true)))
                .streaming(judge.andThen(part -> respond(part, false)));
        exchange = next;
        send(request.method() + " " + request.target(), request.body(), () -> next.serve(node.handler()));
    }

    private boolean strikesAtProxy(ClientSituation loss) {
        return address.equals(SimBalancer.ID)
                && opener.host() instanceof ClientHost client
                && client.losses().strikesAtProxy(loss, request);
    }

    private void respondAsProxy(int status) {
        SimHttp.Reply page =
                new SimHttp.Reply(status, Headers.of("Connection", "close"), "<html>".getBytes(StandardCharsets.UTF_8));
        isDeaf = true;
        in.send(0, () -> receive(page, true));
    }

    /** Returns whether a node has begun to send the events of a subscription here, and has not ended them. */
    boolean isSubscribedAt(StoreHost other, String path) {
        return node.equals(other)
                && request.startsWith("POST " + path)
                && request.contains(ApiRoute.SUBSCRIPTIONS.path())
                && head != null
                && head.isOk()
                && !server.hasEnded()
                && exchange.isOpen();
    }

    /** Sends bytes after an upgrade. */
    void write(byte[] bytes) {
        run.count(ClientSituation.BATCH_ON_A_STREAM, true);
        request = new String(bytes, StandardCharsets.ISO_8859_1);
        send("frames", bytes, () -> exchange.receive(bytes));
    }

    private void send(String what, byte[] body, Runnable serve) {
        opener.host().note(() -> "#" + number + " -> " + node.id() + " " + what + " " + shown(body));
        run.count(ClientSituation.REQUEST_FORWARDED, what.contains("/forward/"));
        long lateNanos = 0;
        if (opener.host() instanceof ClientHost client) {
            client.cost().sends();
            client.callCost().sends(node, request);
            run.staleReads().sends(client, address, request);
            client.sends(request);
            run.progress().contacts(client, node, request);
            if ((server != null && server.hasEnded()) || now() < stalledUntilNanos) {
                // A power loss leaves idle connections half open, so the next request on each is lost. So are those
                // that follow a lost or late message on a stream: until its timeout, a write without a session cannot
                // tell a loss from a slow node.
                run.progress().lost(client);
            }
            lateNanos = client.losses().lateNanos(ClientSituation.REQUEST_LATE, request);
            stall(lateNanos);
        }
        atServer(lateNanos, serve);
    }

    private void stall(long nanos) {
        stalledUntilNanos = Math.max(stalledUntilNanos, now() + Math.min(nanos, TIMEOUT_NANOS));
    }

    private void atServer(long lateNanos, Runnable task) {
        out.send(lateNanos, () -> {
            if (server == null || server.hasEnded()) {
                reset();
            } else {
                server.enterIn(0, task);
            }
        });
    }

    private void respond(SimHttp.Reply part, boolean isLast) {
        if (isClosed || server.hasEnded()) {
            return;
        }
        if (head == null && !isDeaf && in.packets.isEmpty() && strikesAtProxy(ClientSituation.PROXY_HID_THE_RESPONSE)) {
            respondAsProxy(502);
        }
        long lateNanos = 0;
        boolean breaks = part.status() <= 0;
        if (opener.host() instanceof ClientHost client && !breaks && !isDeaf) {
            breaks = client.losses().strikes(ClientSituation.RESPONSE_RESET, request);
            isDeaf = client.losses().strikes(ClientSituation.RESPONSE_LOST, request);
            lateNanos = client.losses().lateNanos(ClientSituation.RESPONSE_LATE, request);
            stall(isDeaf ? TIMEOUT_NANOS : lateNanos);
        }
        if (breaks) {
            reset();
        } else if (!isDeaf) {
            in.send(lateNanos, () -> receive(part, isLast));
        }
    }

    private void receive(SimHttp.Reply part, boolean isLast) {
        if (isBroken || isClosed) {
            return;
        }
        opener.host().note(() -> "#" + number + " <- " + node.id() + " " + part.status() + " " + shown(part.body()));
        if (opener.host() instanceof ClientHost client) {
            client.receives(new String(part.body(), StandardCharsets.ISO_8859_1));
        }
        if (head == null && part.isOk()) {
            run.holders().acknowledged(request, sentNanos);
        }
        head = head == null ? part : head;
        received.write(part.body());
        isComplete = isLast;
    }

    private static String shown(byte[] bytes) {
        return new String(bytes, 0, Math.min(SHOWN_BYTES, bytes.length), StandardCharsets.ISO_8859_1)
                .replaceAll("[^ -~]+", ".");
    }

    private void reset() {
        if (!isDeaf && !isClosed) {
            in.send(0, () -> {
                opener.host().note(() -> "#" + number + " is reset");
                isBroken = true;
            });
        }
    }

    /** Waits for the head of the response. */
    SimHttp.Reply head(BooleanSupplier isCanceled, long timeoutNanos) throws IOException {
        await(() -> head != null, isCanceled, timeoutNanos);
        return head;
    }

    /** Reads the body, or the frames after an upgrade; returns -1 at the end of a body. */
    long read(Buffer sink, long count, BooleanSupplier isCanceled, long timeoutNanos) throws IOException {
        await(() -> received.size() > 0 || isComplete, isCanceled, timeoutNanos);
        return received.read(sink, count);
    }

    /** @param timeoutNanos 0 for none */
    private void await(BooleanSupplier hasArrived, BooleanSupplier isCanceled, long timeoutNanos) throws IOException {
        BooleanSupplier isOver = () -> hasArrived.getAsBoolean() || isBroken || isClosed || isCanceled.getAsBoolean();
        if (!isOver.getAsBoolean()) {
            opener.await(isOver, timeoutNanos == 0 ? SimJvm.FOREVER : timeoutNanos);
        }
        if (isClosed || isCanceled.getAsBoolean()) {
            throw new SocketException("Socket closed");
        }
        if (!hasArrived.getAsBoolean()) {
            throw isBroken ? new SocketException("Connection reset") : new SocketTimeoutException("timeout");
        }
    }

    void close() {
        if (!isClosed && exchange != null && exchange.isOpen()) {
            opener.host().note(() -> "#" + number + " is closed");
            atServer(0, exchange::close);
        }
        isClosed = true;
    }

    void ended(SimJvm process) {
        if (process.equals(opener)) {
            close();
        } else if (process.equals(server) && !node.isOff()) {
            reset();
        }
    }
}
