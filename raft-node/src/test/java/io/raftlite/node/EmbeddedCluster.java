package io.raftlite.node;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.xnio.IoUtils;

/** Three in-memory nodes in this process, on web servers of the test, which can disconnect one of them. */
final class EmbeddedCluster implements AutoCloseable {
    /** Collects numbers, in the order of the log. */
    static class Numbers implements StateMachine {
        final List<Long> applied = new CopyOnWriteArrayList<>();

        static ByteBuffer bytes(long number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
        }

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            applied.add(command.getLong());
            return bytes(applied.size());
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return bytes(applied.size());
        }

        @Override
        public Snapshot snapshot() {
            throw new UnsupportedOperationException("the log of a test is short");
        }

        @Override
        public void restore(InputStream snapshot) {
            throw new UnsupportedOperationException("the log of a test is short");
        }
    }

    /** A connection that one node has opened to another. */
    private record Link(String from, String to, ServerConnection connection) {}

    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private final Map<String, Numbers> machines = new TreeMap<>();
    private final List<Undertow> servers = new ArrayList<>();
    private final List<Link> links = new ArrayList<>();
    private String cutOff = "";

    EmbeddedCluster() throws IOException, NodeException {
        this(Duration.ofMillis(500));
    }

    /** Starts a cluster that A leads until the test hands the lead over. Nobody replaces a leader that is cut off. */
    static EmbeddedCluster withStableLeader() throws IOException, NodeException {
        EmbeddedCluster cluster = new EmbeddedCluster(StableLeader.ELECTION_TIMEOUT);
        StableLeader.elect(cluster.nodes.get("A"));
        return cluster;
    }

    private EmbeddedCluster(Duration electionTimeout) throws IOException, NodeException {
        Map<String, URI> members = new TreeMap<>();
        for (String id : List.of("A", "B", "C")) {
            members.put(id, URI.create("http://localhost:" + FreePorts.next()));
        }
        for (String id : members.keySet()) {
            Numbers machine = new Numbers();
            NodeConfig config = NodeConfig.builder("numbers", id, members)
                    .electionTimeout(electionTimeout)
                    .inMemory()
                    .mounted()
                    .build();
            RaftNode node = RaftNode.start(config, machine);
            nodes.put(id, node);
            machines.put(id, machine);
            servers.add(Undertow.builder()
                    .addHttpListener(members.get(id).getPort(), "localhost")
                    .setIoThreads(1)
                    .setWorkerThreads(2)
                    .setServerOption(UndertowOptions.NO_REQUEST_TIMEOUT, 75_000)
                    .setHandler(exchange -> {
                        if (passes(exchange, id)) {
                            node.handler().handleRequest(exchange);
                        }
                    })
                    .build());
        }
        servers.forEach(Undertow::start);
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized boolean passes(HttpServerExchange exchange, String to) {
        String from = exchange.getRequestHeaders().getFirst("X-Raft-Name");
        Link link = new Link(String.valueOf(from), to, exchange.getConnection());
        if (isCut(link)) {
            IoUtils.safeClose(link.connection);
            return false;
        }
        if (from != null && links.stream().noneMatch(known -> known.connection == link.connection)) {
            links.add(link);
        }
        return true;
    }

    private boolean isCut(Link link) {
        return link.from.equals(cutOff) || link.to.equals(cutOff);
    }

    /** Closes the connections between one node and the others, and prevents new ones. */
    synchronized void cutOff(String id) {
        cutOff = id;
        links.stream().filter(this::isCut).forEach(link -> IoUtils.safeClose(link.connection));
        links.removeIf(this::isCut);
    }

    synchronized void heal() {
        cutOff = "";
    }

    /** Returns how many connections a node has opened to the others, except for those that were refused. */
    synchronized long connectionsOf(String id) {
        return links.stream().filter(link -> link.from.equals(id)).count();
    }

    Map<String, RaftNode> nodes() {
        return nodes;
    }

    /** Returns what a node has applied. */
    List<Long> applied(String id) {
        return machines.get(id).applied;
    }

    @Override
    public void close() {
        StableLeader.close(nodes.values());
        servers.forEach(Undertow::stop);
    }
}
