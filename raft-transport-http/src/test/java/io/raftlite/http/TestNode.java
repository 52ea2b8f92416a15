package io.raftlite.http;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.undertow.server.HttpHandler;
import io.undertow.server.handlers.PathHandler;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/** A transport on a free port or as one of several groups, and an inbox that records messages and responds to them. */
final class TestNode implements Inbox, AutoCloseable {
    static final String CLUSTER = "c1";
    /** Long, so that nothing times out on a busy machine unless a test intends it. */
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

    final String name;
    final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
    final BlockingQueue<NodeId> disconnected = new LinkedBlockingQueue<>();
    final BlockingQueue<NodeId> silent = new LinkedBlockingQueue<>();
    /** Every exchange with this node must belong to this cluster. */
    String cluster = CLUSTER;

    Duration electionTimeout = ELECTION_TIMEOUT;
    long incarnation = 1;
    Wire wire = Wire.STREAM;
    /** Returns the core's response to a message; runs on the network thread that brought the message. */
    volatile Function<Message, Optional<Message>> core = message -> Optional.empty();

    final TestPort port;
    /** The links that this node shares with the other groups on its port. */
    private final Optional<Links> links;

    private final String group;
    /** The port and links that are closed with this node. */
    private final Optional<TestLinks> own;

    volatile HttpHandler handler;
    private HttpTransport transport;
    private NodeId id = NodeId.NONE;

    TestNode(String name) {
        this(name, NodeId.NONE);
    }

    /** A node whose id is not its address. */
    TestNode(String name, NodeId id) {
        this.name = name;
        this.id = id;
        this.port = new TestPort();
        this.links = Optional.empty();
        this.group = "";
        this.own = Optional.empty();
    }

    /** A node of a group on a port with several. */
    TestNode(String name, TestLinks process, String group) {
        this(name, NodeId.NONE, process, group, Optional.empty());
    }

    private TestNode(String name, NodeId id, TestLinks process, String group, Optional<TestLinks> own) {
        this.name = name;
        this.id = id;
        this.port = process.port;
        this.links = Optional.of(process.links);
        this.group = group;
        this.own = own;
    }

    /** Returns the node of a group on a port of its own, which could have others. */
    static TestNode inGroup(String name, NodeId id) {
        TestLinks process = new TestLinks(name, Await.LIMIT);
        return new TestNode(name, id, process, "g", Optional.of(process));
    }

    URI url() {
        return group.isEmpty() ? port.url() : port.url().resolve("/groups/" + group);
    }

    NodeId id() {
        return id.isNone() ? NodeId.of(url().toString()) : id;
    }

    Identity identity() {
        return new Identity(cluster, id(), name, incarnation);
    }

    /** Lets this node know its peers; from now on it takes part. */
    TestNode join(TestNode... peers) {
        Map<NodeId, URI> urls = new TreeMap<>();
        for (TestNode peer : peers) {
            urls.put(peer.id(), peer.url());
        }
        return join(urls);
    }

    TestNode join(Map<NodeId, URI> urls) {
        if (transport != null) {
            transport.close();
        }
        transport = links.map(shared -> new HttpTransport(identity(), urls, shared, group, wire))
                .orElseGet(() -> new HttpTransport(identity(), urls, electionTimeout, wire));
        handler = transport.handler(this);
        if (links.isEmpty()) {
            port.serve("", exchange -> handler.handleRequest(exchange));
        }
        return this;
    }

    /** Serves snapshots beside messages. */
    void serve(SnapshotSource source, TokenBucket rate) {
        HttpHandler messages = handler;
        handler = new PathHandler(messages)
                .addPrefixPath(SnapshotHandler.PATH_PREFIX, transport.snapshotHandler(source, rate));
    }

    /** Takes calls beside messages. */
    void serve(Callee callee, ByteBudget results) {
        handler = new PathHandler(handler).addExactPath(CallHandler.PATH, transport.callHandler(callee, results));
    }

    HttpTransport transport() {
        return transport;
    }

    PeerStatus peer() {
        return transport.peers().get(0);
    }

    void send(Message message) {
        transport.send(message);
    }

    @Override
    public void receive(Message message) {
        // A test that sees the message may change the core, so the response must come from the earlier one.
        Function<Message, Optional<Message>> present = core;
        received.add(message);
        present.apply(message).ifPresent(response -> transport.send(response));
    }

    @Override
    public void disconnected(NodeId peer) {
        disconnected.add(peer);
    }

    @Override
    public void silent(NodeId peer) {
        silent.add(peer);
    }

    /** Returns what was received so far and forgets it. */
    List<Message> drain() {
        List<Message> drained = new ArrayList<>();
        received.drainTo(drained);
        return drained;
    }

    /** Ends the server as a crash would: every connection is closed, and the port refuses. */
    void stopServer() {
        port.stop();
    }

    /** Starts the server again, on the same port and with the same transport behind it. */
    void restartServer() {
        port.start();
    }

    /** Closes the transport, and the links if this node owns them. */
    void end() {
        transport.close();
        own.ifPresent(process -> process.links.close());
    }

    @Override
    public void close() {
        if (transport != null) {
            transport.close();
        }
        own.ifPresent(TestLinks::close);
        if (links.isEmpty()) {
            port.close();
        }
    }
}
