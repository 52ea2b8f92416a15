package io.raftlite.sim;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.sim.events.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network. It has a link for each pair of servers and direction, which can lose, duplicate, delay and
 * reorder messages, be cut permanently or repeatedly, or have a low bandwidth.
 *
 * <p>Whether a message is lost, duplicated or delayed follows from a hash of the seed, the link, and the message's
 * number on that link.
 */
public final class SimNetwork {
    private static final double UNIT = 0x1.0p-53;
    private static final double MAX_TAIL = 200;

    private record Direction(NodeId from, NodeId to) {}

    /** A message of the protocol, or else so many bytes of a program. */
    private record Packet(@Nullable Message message, int sizeBytes, Runnable arrival) {}

    private final long seed;
    private final EventQueue eventQueue;
    private final Observers observers;
    private final Map<Direction, SimLink> links = new HashMap<>();
    private final List<Predicate<Message>> filters = new ArrayList<>();
    private final List<Predicate<Message>> copied = new ArrayList<>();
    private final List<Runnable> copies = new ArrayList<>();
    private Faults faults = Faults.NONE;

    SimNetwork(long seed, EventQueue eventQueue, Observers observers) {
        this.seed = Lots.with(Lots.mix(seed), "network");
        this.eventQueue = eventQueue;
        this.observers = observers;
    }

    SimLink link(NodeId from, NodeId to) {
        return links.computeIfAbsent(
                new Direction(from, to),
                direction -> new SimLink(Lots.with(Lots.with(seed, direction.from.value()), direction.to.value())));
    }

    void faults(Faults faults) {
        this.faults = faults;
    }

    private void publishFaults() {
        observers.publish(one -> {
            LinkFaultSummary summary = new LinkFaultSummary();
            links.forEach((direction, link) -> link.addFaultsTo(summary, direction.from, direction.to));
            one.onLinkFaults(summary.toString());
        });
    }

    /** Changes the faults of messages from {@code from} to {@code to} until {@link #heal}. */
    public void faults(NodeId from, NodeId to, Faults faults) {
        link(from, to).faults(faults);
        publishFaults();
    }

    /**
     * Limits the bandwidth from {@code from} to {@code to} until {@link #heal}; messages that would wait more than 0.5
     * s are lost.
     */
    public void bandwidth(NodeId from, NodeId to, long bytesPerSecond) {
        link(from, to).bandwidth(bytesPerSecond);
        publishFaults();
    }

    /**
     * Loses every message from {@code from} to {@code to}, also those in flight, until {@link #heal}; in this direction
     * only.
     */
    public void cut(NodeId from, NodeId to) {
        link(from, to).cut();
        publishFaults();
    }

    /** Cuts the link from {@code from} to {@code to} repeatedly, each time for {@code down}, until {@link #heal}. */
    public void flap(NodeId from, NodeId to, Duration up, Duration down) {
        link(from, to).flap(eventQueue.now(), up, down);
        publishFaults();
    }

    /** Ends the faults of the link from {@code from} to {@code to}. */
    public void heal(NodeId from, NodeId to) {
        link(from, to).heal();
        publishFaults();
    }

    /** Ends the faults of all single links, and stops {@link #drop dropping} messages. */
    public void heal() {
        links.values().forEach(SimLink::heal);
        filters.clear();
        publishFaults();
    }

    /** Cuts all links between the two groups, in both directions; servers in neither group keep their links. */
    public void partition(List<NodeId> some, List<NodeId> others) {
        for (NodeId one : some) {
            for (NodeId other : others) {
                link(one, other).cut();
                link(other, one).cut();
            }
        }
        publishFaults();
    }

    /** Loses the messages in flight between two servers, in both directions. */
    void reset(NodeId one, NodeId other) {
        link(one, other).reset();
        link(other, one).reset();
    }

    /** Ends the connection from {@code from} to {@code to}, whose messages may be late by this time at most. */
    void end(NodeId from, NodeId to, long lateNanos) {
        link(from, to).end(eventQueue.now() + lateNanos);
    }

    /** Returns how many messages were sent. */
    long sent() {
        return links.values().stream().mapToLong(SimLink::sent).sum();
    }

    /** Loses every message that meets {@code condition} when it is sent, until {@link #heal}. */
    public void drop(Predicate<Message> condition) {
        filters.add(condition);
    }

    /** Keeps a copy of every message that meets {@code condition} when it is sent, until {@link #deliverCopies}. */
    public void copy(Predicate<Message> condition) {
        copied.add(condition);
    }

    /** Delivers all copies now, long after the original messages, and makes no more. */
    public void deliverCopies() {
        copied.clear();
        List<Runnable> late = new ArrayList<>(copies);
        copies.clear();
        late.forEach(Runnable::run);
    }

    /** Returns whether the link from {@code from} to {@code to} is cut. */
    public boolean isCut(NodeId from, NodeId to) {
        return link(from, to).isCut(eventQueue.now());
    }

    void send(Message message, Runnable arrival) {
        if (copied.stream().anyMatch(condition -> condition.test(message))) {
            copies.add(arrival);
        }
        SimLink link = link(message.envelope().from(), message.envelope().to());
        transmit(link, new Packet(message, 0, arrival));
    }

    /** Sends bytes that are no message of the protocol, with the same faults. */
    void send(NodeId from, NodeId to, int sizeBytes, Runnable arrival) {
        transmit(link(from, to), new Packet(null, sizeBytes, arrival));
    }

    private void transmit(SimLink link, Packet packet) {
        Message message = packet.message;
        Faults conditions = link.conditions(faults);
        long randomBits = link.next();
        if (link.isCut(eventQueue.now())) {
            lose(packet, "the link is cut");
            return;
        }
        if (Lots.happens(Lots.with(randomBits, 1), conditions.drop())
                || (message != null && filters.stream().anyMatch(filter -> filter.test(message)))) {
            lose(packet, "dropped by the network");
            return;
        }
        long queued = message == null
                ? link.queue(eventQueue.now(), packet.sizeBytes)
                : link.queue(eventQueue.now(), message);
        if (queued == SimLink.QUEUE_FULL) {
            lose(packet, "too many wait at the narrow link");
            return;
        }
        deliver(link, packet, queued + delay(conditions, Lots.with(randomBits, 2)));
        if (Lots.happens(Lots.with(randomBits, 3), conditions.duplicate())) {
            deliver(link, packet, queued + delay(conditions, Lots.with(randomBits, 4)));
        }
    }

    /** Returns whether a short connection fails, because its link is cut or loses it. */
    boolean breaks(NodeId from, NodeId to) {
        SimLink link = link(from, to);
        return link.isCut(eventQueue.now())
                || Lots.happens(link.next(), link.conditions(faults).drop());
    }

    /** Returns after how long the next bytes of a connection arrive, if the link is not cut. Lost ones are sent again. */
    long streamDelay(NodeId from, NodeId to, int bytes, long retransmissionNanos) {
        SimLink link = link(from, to);
        Faults conditions = link.conditions(faults);
        long randomBits = link.next();
        long queued = link.queue(eventQueue.now(), bytes);
        return (queued == SimLink.QUEUE_FULL ? SimLink.MAX_QUEUED_NANOS : queued)
                + (Lots.happens(Lots.with(randomBits, 1), conditions.drop()) ? retransmissionNanos : 0)
                + delay(conditions, Lots.with(randomBits, 2));
    }

    private void lose(Packet packet, String why) {
        Message message = packet.message;
        if (message != null) {
            observers.publish(one -> one.onMessageLost(message, why));
        }
    }

    /**
     * Returns the delay of a message. Stragglers have a heavy tail: half of them take at least twice the usual time,
     * one in fifty takes fifty times as long.
     */
    private static long delay(Faults conditions, long randomBits) {
        long max = conditions.maxDelay().toNanos();
        long delay =
                Lots.between(Lots.with(randomBits, 2), conditions.minDelay().toNanos(), max);
        if (!Lots.happens(Lots.with(randomBits, 1), conditions.straggle())) {
            return delay;
        }
        double unit = (Lots.with(randomBits, 3) >>> 11) * UNIT;
        return delay + (long) (max * Math.min(MAX_TAIL, 1 / (1 - unit)));
    }

    private void deliver(SimLink link, Packet packet, long delay) {
        long connection = link.connection();
        eventQueue.in(delay, () -> {
            if (link.isCut(eventQueue.now())) {
                lose(packet, "the link was cut on its way");
            } else if (link.hasLost(connection, eventQueue.now())) {
                lose(packet, "the connection was reset on its way");
            } else {
                packet.arrival.run();
            }
        });
    }
}
