package io.raftlite.sim.jvm;

import io.raftlite.NodeId;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.http.SimulatedLinks.End;
import io.raftlite.sim.EngineSituation;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The connections of a run, and the firewalls that refuse new ones depending on who opens them. */
public final class SimSockets {
    /** The domain of simulated addresses; its names are never resolved. */
    private static final String DOMAIN = ".invalid";

    private static final long CONNECT_TIMEOUT_NANOS = 500 * SimRun.MILLI;
    private static final long UPGRADE_TIMEOUT_NANOS = 2_000 * SimRun.MILLI;

    private record Direction(NodeId opener, NodeId acceptor) {}

    /** A connection, represented by the socket of the node that opened it. */
    private record Connection(Direction direction, SimSocket socket) {}

    private final SimWorld world;
    private final Lots random;
    private final List<Connection> connections = new ArrayList<>();
    private final Map<Direction, End> firewalls = new HashMap<>();

    /** The violation to report if a node tries to connect to another one. */
    private final Map<NodeId, String> forbidden = new HashMap<>();

    public SimSockets(SimWorld world, Lots random) {
        this.world = world;
        this.random = random;
    }

    public static URI address(NodeId node, String group) {
        return URI.create(address(node) + "/groups/" + group);
    }

    public static URI address(NodeId node) {
        return URI.create("http://" + node.value().toLowerCase(Locale.ROOT) + DOMAIN + ":1");
    }

    /** Returns the node with a host name. */
    public static NodeId node(String host) {
        return NodeId.of(host.replace(DOMAIN, "").toUpperCase(Locale.ROOT));
    }

    /** Returns why a new connection would fail now; empty if it would be accepted. */
    public Optional<End> failure(NodeId opener, NodeId acceptor) {
        if (forbidden.containsKey(opener) && !opener.equals(acceptor)) {
            throw SimJvm.fail(
                    KitInternals.violation(forbidden.get(opener) + ": " + acceptor, new Throwable("the caller")));
        }
        End firewall = firewalls.get(new Direction(opener, acceptor));
        SimMachine host = world.host(acceptor);
        if (firewall == End.TIMEOUT
                || host.isOff()
                || world.network().isCut(opener, acceptor)
                || world.network().isCut(acceptor, opener)) {
            return Optional.of(End.TIMEOUT);
        }
        return firewall != null || !host.isListening() ? Optional.of(End.REFUSED) : Optional.empty();
    }

    /** Returns the network of one process. */
    public SimulatedLinks.Sockets of(SimMachine host, SimJvm jvm) {
        return new SimulatedLinks.Sockets() {
            @Override
            public SimulatedLinks.Socket connect(String name, String path, SimulatedLinks.Events events) {
                NodeId acceptor = world.resolve(host, node(name));
                SimSocket socket = new SimSocket(world, host, jvm, random);
                socket.listen(events);
                if (!jvm.hasEnded()) {
                    open(new Connection(new Direction(host.id(), acceptor), socket), path, events);
                }
                return socket;
            }

            @Override
            public void fail(String violation) {
                if (!jvm.hasEnded()) {
                    SimJvm.fail(KitInternals.violation(violation));
                }
            }
        };
    }

    private void open(Connection connection, String path, SimulatedLinks.Events events) {
        connections.removeIf(old -> old.socket.isClosed()
                && (old.socket.peer() == null || old.socket.peer().isClosed()));
        connections.add(connection);
        SimSocket socket = connection.socket;
        Direction direction = connection.direction;
        world.count(EngineSituation.CONNECTION_REFUSED_BY_OPENER, firewalls.containsKey(direction));
        long tripNanos = 2 * KitInternals.streamDelay(world.network(), direction.opener, direction.acceptor, 0, 0);
        failure(direction.opener, direction.acceptor)
                .ifPresentOrElse(
                        end -> world.eventQueue()
                                .in(end == End.TIMEOUT ? CONNECT_TIMEOUT_NANOS : tripNanos, () -> socket.end(end)),
                        () -> upgrade(socket, world.host(direction.acceptor), path, tripNanos, events));
    }

    /**
     * Simulates the HTTP upgrade: the kernel accepts the connection at once, but the response needs a running process.
     */
    private void upgrade(
            SimSocket socket, SimMachine acceptor, String path, long tripNanos, SimulatedLinks.Events events) {
        SimJvm jvm = acceptor.jvm();
        jvm.enterIn(tripNanos, () -> {
            if (!socket.isClosed()) {
                SimSocket accepted = new SimSocket(world, acceptor, jvm, random);
                accepted.connect(socket);
                accepted.listen(acceptor.links().accept(path, accepted));
                socket.jvm().enterIn(tripNanos / 2, () -> {
                    if (!socket.isClosed()) {
                        events.opened();
                    }
                });
            }
        });
        world.eventQueue().in(UPGRADE_TIMEOUT_NANOS, () -> {
            if (socket.peer() == null) {
                socket.end(End.TIMEOUT);
            }
        });
    }

    /** Ends the connections of a process. The kernel closes them, unless the machine has lost its power. */
    public void ended(SimJvm jvm, boolean isSilent) {
        for (Connection connection : connections) {
            for (SimSocket end : new SimSocket[] {connection.socket, connection.socket.peer()}) {
                if (end != null && end.jvm() == jvm) {
                    if (isSilent) {
                        end.forget();
                    }
                    end.close();
                }
            }
        }
    }

    /** Returns the open connections that one node has opened to another, by the end at the opener. */
    public List<SimSocket> opened(NodeId opener, NodeId acceptor) {
        return connections.stream()
                .filter(connection -> connection.direction.equals(new Direction(opener, acceptor)))
                .map(Connection::socket)
                .filter(socket -> !socket.isClosed() && socket.peer() != null)
                .toList();
    }

    /**
     * Lets one node open no new connections to another; those in the other direction still work.
     *
     * @param isSilent whether the attempts time out, instead of being refused
     */
    public void block(NodeId opener, NodeId acceptor, boolean isSilent) {
        firewalls.put(new Direction(opener, acceptor), isSilent ? End.TIMEOUT : End.REFUSED);
    }

    /** Fails the run if a node tries to connect to any other. */
    public void forbid(NodeId opener, String violation) {
        forbidden.put(opener, violation);
    }

    public void unblock(NodeId opener, NodeId acceptor) {
        firewalls.remove(new Direction(opener, acceptor));
    }

    /** Removes all firewalls, and cancels the planned resets. */
    public void heal() {
        firewalls.clear();
        for (Connection connection : connections) {
            if (connection.socket.peer() != null) {
                connection.socket.resetAfter(Long.MAX_VALUE, false);
                connection.socket.peer().resetAfter(Long.MAX_VALUE, false);
            }
        }
    }
}
