package io.raftlite.sim;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.sim.events.EventQueue;
import io.raftlite.wire.MessageCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** Carries the encoded messages and the snapshots of a {@link DriverCluster}, and the messages of its programs, over a {@link SimNetwork}. */
final class DriverNetwork {
    private static final long MAX_HOLD_NANOS = 1_500_000_000;

    private final EventQueue events;
    private final EventTrace trace;
    private final Map<NodeId, DriverServer> servers;
    private final SimNetwork links;
    private final Lots random;
    private double noise;
    private long downloads;

    DriverNetwork(long seed, EventQueue events, EventTrace trace, Map<NodeId, DriverServer> servers) {
        this.events = events;
        this.trace = trace;
        this.servers = servers;
        this.links = new SimNetwork(seed, events, new Observers());
        this.random = new Lots(seed, "noise");
    }

    SimNetwork links() {
        return links;
    }

    /**
     * Sets the probability that a message is held for longer than an election timeout may be, and that one of the protocol is damaged.
     * Snapshots are cut short four times as often.
     */
    void noise(double probability) {
        noise = probability;
    }

    /** Returns how many snapshots were sent. */
    long downloads() {
        return downloads;
    }

    void send(Message message) {
        byte[] bytes = MessageCodec.encode(message);
        if (random.happens(noise)) {
            int at = (int) random.between(0, bytes.length - 1L);
            bytes[at] = (byte) (bytes[at] ^ random.between(1, 255));
        }
        hold(() -> links.send(message, () -> driver(message.envelope().to()).ifPresent(to -> deliver(bytes, to))));
    }

    private void deliver(byte[] bytes, ReplicaDriver to) {
        Message message;
        try {
            message = MessageCodec.decode(bytes);
        } catch (IllegalArgumentException damaged) {
            return;
        }
        trace.add(events.now(), Arrays.hashCode(bytes), () -> EventTrace.text(message));
        to.receive(message);
    }

    void send(NodeId from, NodeId to, byte[] bytes) {
        hold(() -> links.send(
                from,
                to,
                bytes.length,
                () -> process(to).ifPresent(receiver -> {
                    trace.add(
                            events.now(),
                            Arrays.hashCode(bytes),
                            () -> from + " -> " + to + "  " + bytes.length + " bytes of the program");
                    receiver.receive(from, bytes.clone());
                })));
    }

    private void hold(Runnable send) {
        if (random.happens(noise)) {
            events.in(random.between(0, MAX_HOLD_NANOS), send);
        } else {
            send.run();
        }
    }

    /** Returns the bytes of a peer's snapshot. That takes no simulated time, because a driver blocks for them. */
    byte[] download(NodeId to, Ready.Fetch fetch) throws IOException {
        Optional<ReplicaDriver> peer = driver(fetch.from());
        if (peer.isEmpty() || links.breaks(to, fetch.from()) || links.breaks(fetch.from(), to)) {
            throw new IOException("no connection to " + fetch.from());
        }
        try (InputStream in = peer.get().openSnapshot(fetch.snapshot().last())) {
            byte[] bytes = in.readAllBytes();
            downloads++;
            trace.add(events.now(), bytes.length, () -> to + " downloads a snapshot from " + fetch.from());
            return random.happens(4 * noise) ? Arrays.copyOf(bytes, (int) random.between(0, bytes.length - 1L)) : bytes;
        }
    }

    private Optional<DriverProcess<?>> process(NodeId id) {
        return Optional.ofNullable(servers.get(id)).flatMap(DriverServer::process);
    }

    private Optional<ReplicaDriver> driver(NodeId id) {
        return process(id).filter(one -> !one.hasStopped()).flatMap(DriverProcess::driver);
    }
}
