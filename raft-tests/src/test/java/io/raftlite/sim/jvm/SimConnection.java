package io.raftlite.sim.jvm;

import static io.raftlite.sim.jvm.SimRun.MILLI;

import io.raftlite.NodeId;
import io.raftlite.sim.KitInternals;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import okhttp3.ConnectionPool;
import okhttp3.Headers;
import okio.Buffer;

/**
 * A TCP connection to the port of a node, which carries one HTTP exchange after the other, or a batch stream. Bytes keep their order,
 * and wait while their link is cut or their node hangs. So a node may execute a request long after its sender has left.
 *
 * <p>A run shows the connection to its checkers, and injects faults, by overriding the steps of an exchange:
 *
 * <pre>
 *   opener   send ── transmit ──────────▶ serve     node
 *            receive ◀──────── sendBack ── respond
 * </pre>
 */
@SuppressWarnings("this-escape") // Its parts only keep the reference.
public class SimConnection {
    private static final long RETRANSMISSION_NANOS = 200 * MILLI;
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

        private void send(long lateNanos, int bytes, Runnable arrival) {
            long delayNanos = lateNanos
                    + KitInternals.streamDelay(run.network(), from.id(), to.id(), bytes, RETRANSMISSION_NANOS);
            packets.add(new Packet(now() + delayNanos, arrival));
            if (packets.size() == 1) {
                run.eventQueue().in(delayNanos, this::deliver);
            }
        }

        private void deliver() {
            if (isClosed && !isServed()) {
                // Nobody is left at either end, and a lost machine may never return.
                packets.clear();
                return;
            }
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

    protected final SimJvm opener;

    private final SimRun run;
    private final long number;
    private final NodeId address;
    private final SimNode node;

    /** Null if no process has accepted the connection. */
    private final SimJvm server;

    private final Pipe out;
    private final Pipe in;
    private final Buffer received = new Buffer();
    private final SimClientSocket socket = new SimClientSocket(this);

    /** The pool in which the connection is idle; null while it is in use. */
    private ConnectionPool pool;

    private SimHttp.Message request;
    private SimExchange exchange;
    private SimHttp.Reply head;
    private long idleSinceNanos;
    private boolean isComplete;
    private boolean isBroken;
    private boolean isClosed;

    /** @param address the node, or the balancer before it */
    public SimConnection(SimRun run, SimJvm opener, NodeId address, SimNode node) {
        this.run = run;
        this.number = run.count("connections");
        this.opener = opener;
        this.address = address;
        this.node = node;
        this.server = node.isListening() ? node.jvm() : null;
        this.out = new Pipe(opener.host(), node);
        this.in = new Pipe(node, opener.host());
    }

    private long now() {
        return run.now();
    }

    protected final NodeId address() {
        return address;
    }

    SimClientSocket socket() {
        return socket;
    }

    boolean isIdleIn(ConnectionPool other) {
        return !isClosed && other.equals(pool);
    }

    long idleNanos() {
        return now() - idleSinceNanos;
    }

    boolean isBroken() {
        return isBroken;
    }

    /** Returns whether both ends are closed. */
    boolean isOver() {
        return isClosed && (exchange == null || !exchange.isOpen() || !isServed());
    }

    protected final boolean isClosed() {
        return isClosed;
    }

    /** Returns whether the process that has accepted the connection still runs. */
    protected final boolean isServed() {
        return server != null && !server.hasEnded();
    }

    SimConnection take() {
        pool = null;
        return this;
    }

    /** Returns the connection to its pool if the response is complete, and else closes it. */
    void release(ConnectionPool owner) {
        if (isComplete && !"close".equals(head.headers().get("Connection"))) {
            received.clear();
            pool = owner;
            idleSinceNanos = now();
        } else {
            close();
        }
    }

    /** Begins an exchange. */
    protected void send(SimHttp.Message next) {
        request = next;
        head = null;
        isComplete = false;
        transmit(next);
    }

    /** Sends a request to the node. A subclass that does not call this loses the request. */
    protected void transmit(SimHttp.Message next) {
        SimExchange own = new SimExchange(next, reply -> respond(reply, true), part -> respond(part, false));
        exchange = own;
        toServer(next.method() + " " + next.target(), next.body(), () -> serve(next, own));
    }

    /** Sends bytes after an upgrade. */
    protected void write(byte[] bytes) {
        toServer("frames", bytes, () -> exchange.receive(bytes));
    }

    private void toServer(String what, byte[] body, Runnable task) {
        opener.host().note(() -> "#" + number + " -> " + node.id() + " " + what + " " + shown(body));
        atServer(requestDelay(), body.length, task);
    }

    /** Returns how much later than usual the bytes that are sent now reach the node. */
    protected long requestDelay() {
        return 0;
    }

    private void atServer(long lateNanos, int bytes, Runnable task) {
        out.send(lateNanos, bytes, () -> {
            if (isServed()) {
                server.enterIn(0, task);
            } else {
                reset();
            }
        });
    }

    /** Lets the node execute a request, in its process. */
    protected void serve(SimHttp.Message arrived, SimExchange own) {
        own.serve(node.handler());
    }

    /** Takes a part of the response from the node, also if the opener has left. A status of 0 or less ends the connection. */
    protected void respond(SimHttp.Reply part, boolean isLast) {
        if (isClosed || !isServed()) {
            return;
        }
        if (part.status() <= 0) {
            reset();
        } else {
            sendBack(0, part, isLast);
        }
    }

    protected final void sendBack(long lateNanos, SimHttp.Reply part, boolean isLast) {
        in.send(lateNanos, part.body().length, () -> {
            if (!isBroken && !isClosed) {
                receive(part, isLast);
            }
        });
    }

    /** Responds with a page of an HTTP proxy, which then closes the connection. */
    protected void respondAsProxy(int status) {
        byte[] page = "<html>".getBytes(StandardCharsets.UTF_8);
        sendBack(0, new SimHttp.Reply(status, Headers.of("Connection", "close"), page), true);
    }

    /** Gives a part of the response to the opener. */
    protected void receive(SimHttp.Reply part, boolean isLast) {
        opener.host().note(() -> "#" + number + " <- " + node.id() + " " + part.status() + " " + shown(part.body()));
        head = head == null ? part : head;
        received.write(part.body());
        isComplete = isLast;
    }

    /** Returns whether the opener has the head of the response. */
    protected final boolean hasHead() {
        return head != null;
    }

    /** Returns whether a part of the response has reached the opener, or is in flight. */
    protected final boolean hasResponded() {
        return hasHead() || !in.packets.isEmpty();
    }

    /** Returns the whole response to an opener that reads nothing itself; empty while it is incomplete. */
    Optional<SimHttp.Reply> response() {
        return isComplete
                ? Optional.of(new SimHttp.Reply(
                        head.status(), head.headers(), received.snapshot().toByteArray()))
                : Optional.of(SimHttp.Reply.RESET).filter(reset -> isBroken);
    }

    boolean isStreaming(SimNode other, Predicate<SimHttp.Message> matches) {
        return node.equals(other)
                && hasHead()
                && head.isOk()
                && isServed()
                && exchange.isOpen()
                && matches.test(request);
    }

    private static String shown(byte[] bytes) {
        return new String(bytes, 0, Math.min(SHOWN_BYTES, bytes.length), StandardCharsets.ISO_8859_1)
                .replaceAll("[^ -~]+", ".");
    }

    protected void reset() {
        if (!isClosed) {
            in.send(0, 0, () -> {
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
            atServer(0, 0, exchange::close);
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
