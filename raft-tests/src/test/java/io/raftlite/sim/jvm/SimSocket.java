package io.raftlite.sim.jvm;

import io.raftlite.http.SimulatedLinks;
import io.raftlite.http.SimulatedLinks.End;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.sim.EngineSituation;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * One end of a simulated TCP connection. Its bytes arrive in order, in fragments that end at any byte. They wait while
 * the network is cut or the other process is paused, and are lost only with the connection.
 */
public final class SimSocket implements SimulatedLinks.Socket {
    private static final long RETRANSMISSION_NANOS = 200 * SimRun.MILLI;
    private static final int PACKET_BYTES = 1_460;

    /** The marker that follows the last bytes of a closed socket. */
    private static final ByteBuffer FIN = ByteBuffer.allocate(0);

    private record Segment(ByteBuffer bytes, long arrivalNanos) {}

    private final SimWorld world;
    private final SimMachine host;
    private final SimJvm jvm;
    private final Lots random;
    private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>();
    private final ArrayDeque<Segment> sent = new ArrayDeque<>();
    private final ArrayDeque<ByteBuffer> arrived = new ArrayDeque<>();
    private SimulatedLinks.Events events;
    private SimSocket peer;

    /** The bytes that this end has written, and the other one has not read. */
    private int unreadBytes;

    private long bytesToReset = Long.MAX_VALUE;
    private boolean isResetSilent;
    private boolean awaitsCapacity;
    private boolean isClosed;

    /** Whether the machine has forgotten the connection, so that it responds to bytes with a reset. */
    private boolean isForgotten;

    public SimSocket(SimWorld world, SimMachine host, SimJvm jvm, Lots random) {
        this.world = world;
        this.host = host;
        this.jvm = jvm;
        this.random = random;
    }

    SimMachine host() {
        return host;
    }

    SimJvm jvm() {
        return jvm;
    }

    /** Returns the other end; null until it has accepted the connection. */
    public SimSocket peer() {
        return peer;
    }

    public boolean isClosed() {
        return isClosed;
    }

    public void listen(SimulatedLinks.Events listener) {
        events = listener;
    }

    public void connect(SimSocket other) {
        peer = other;
        other.peer = this;
    }

    @Override
    public void write(ByteBuffer bytes) {
        if (isClosed || !bytes.hasRemaining()) {
            return;
        }
        if (world.hasFaults() && random.happens(world.connections().resets())) {
            resetAfter(random.between(0, bytes.remaining()), random.happens(0.3));
        }
        unreadBytes += bytes.remaining();
        awaitsCapacity |= capacity() == 0;
        while (bytes.hasRemaining()) {
            int count = random.happens(world.connections().splits())
                    ? (int) random.between(1, bytes.remaining())
                    : bytes.remaining();
            byte[] fragment = new byte[count];
            bytes.get(fragment);
            send(ByteBuffer.wrap(fragment));
        }
    }

    /** On a narrow link, a long write goes packet by packet, so that the packets of other connections get in between. */
    private void send(ByteBuffer bytes) {
        if (!unsent.isEmpty()) {
            unsent.add(bytes);
        } else if (bytes.remaining() > PACKET_BYTES && isLinkNarrow()) {
            unsent.add(bytes);
            sendPacket();
        } else {
            transmit(bytes);
        }
    }

    private boolean isLinkNarrow() {
        return KitInternals.isNarrow(world.network(), host.id(), peer.host.id());
    }

    private void sendPacket() {
        ByteBuffer next = unsent.peek();
        if (next == null) {
            return;
        }
        if (next.remaining() > PACKET_BYTES && isLinkNarrow()) {
            transmit(next.slice(next.position(), PACKET_BYTES));
            next.position(next.position() + PACKET_BYTES);
        } else {
            transmit(unsent.remove());
        }
        if (!unsent.isEmpty()) {
            world.eventQueue()
                    .in(
                            KitInternals.backlogNanos(
                                    world.network(),
                                    host.id(),
                                    peer.host.id(),
                                    world.eventQueue().now()),
                            this::sendPacket);
        }
    }

    private void transmit(ByteBuffer bytes) {
        long delayNanos = KitInternals.streamDelay(
                world.network(), host.id(), peer.host.id(), bytes.remaining(), RETRANSMISSION_NANOS);
        sent.add(new Segment(bytes, world.eventQueue().now() + delayNanos));
        if (sent.size() == 1) {
            world.eventQueue().in(delayNanos, this::deliver);
        }
    }

    private void deliver() {
        if (sent.isEmpty()) {
            return;
        }
        if (world.network().isCut(host.id(), peer.host.id()) || peer.host.isOff()) {
            // TCP backs off.
            long maxNanos =
                    Math.max(RETRANSMISSION_NANOS, (world.eventQueue().now() - sent.element().arrivalNanos) / 16);
            world.eventQueue().in(random.between(SimRun.MILLI, maxNanos), this::deliver);
            return;
        }
        if (peer.isForgotten) {
            forget();
            return;
        }
        while (!sent.isEmpty()
                && sent.element().arrivalNanos <= world.eventQueue().now()) {
            arrive(sent.remove().bytes);
        }
        if (!sent.isEmpty()) {
            world.eventQueue().at(sent.element().arrivalNanos, this::deliver);
        }
        peer.jvm.enter(peer::read);
    }

    private void arrive(ByteBuffer bytes) {
        // The process may write before it learns of a reset. TCP delivers nothing after a gap.
        if (isForgotten) {
            return;
        }
        if (bytes.remaining() <= bytesToReset) {
            bytesToReset -= bytes.remaining();
            peer.arrived.add(bytes);
            return;
        }
        peer.arrived.add(bytes.limit((int) bytesToReset));
        world.count(EngineSituation.LINK_CUT_AT_A_BYTE, true);
        host.note(() -> "loses a connection to " + peer.host.id() + (isResetSilent ? ", which does not notice" : ""));
        forget();
        if (!isResetSilent) {
            peer.forget();
        }
    }

    /**
     * Resets the connection when this many more bytes have arrived at the other end.
     *
     * @param isSilent whether the other end notices it only when it writes
     */
    public void resetAfter(long bytes, boolean isSilent) {
        bytesToReset = bytes;
        isResetSilent = isSilent;
    }

    /** Drops the connection at this end, without notifying the other one. The process reads what has arrived before. */
    void forget() {
        isForgotten = true;
        unsent.clear();
        sent.clear();
        arrived.add(FIN);
        jvm.enterIn(0, this::read);
    }

    @Override
    public int capacity() {
        // A write to a connection that has ended fails at once.
        return isClosed || isForgotten
                ? Integer.MAX_VALUE
                : Math.max(0, world.connections().socketBytes() - unreadBytes);
    }

    @Override
    public boolean hasUnread() {
        return !arrived.isEmpty();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void read() {
        while (!arrived.isEmpty() && !isClosed) {
            ByteBuffer bytes = arrived.remove();
            if (bytes == FIN) {
                close();
                return;
            }
            peer.acknowledge(bytes.remaining());
            try {
                events.read(bytes);
            } catch (MalformedException malformed) {
                throw KitInternals.violation("a link delivers a malformed frame: " + malformed.getMessage(), malformed);
            }
        }
    }

    private void acknowledge(int bytes) {
        unreadBytes -= bytes;
        if (awaitsCapacity && capacity() > 0) {
            awaitsCapacity = false;
            jvm.enterIn(host.threadNanos(), () -> events.writable());
        }
    }

    @Override
    public void close() {
        end(End.CLOSED);
    }

    /** Closes this end, and notifies its process later. */
    void end(End end) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (peer != null && !isForgotten) {
            send(FIN);
        }
        jvm.enterIn(host.threadNanos(), () -> events.ended(end));
    }
}
