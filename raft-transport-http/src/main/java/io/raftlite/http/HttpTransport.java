package io.raftlite.http;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.Transport;
import io.raftlite.http.codec.Rpc;
import io.raftlite.http.codec.WireHeaders;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages between nodes as HTTP requests and their answers.
 *
 * <p>With {@link Wire#STREAM}, requests go out as frames on two streams to each peer, and the answers come back on the
 * same stream. With {@link Wire#JSON}, each request of the core is a POST, and the core's answer is the answer of that
 * exchange. Either way, heartbeats and votes have their own connections, so that they never wait for appends, and
 * appends reach the other inbox in the order in which they were sent. All queues are bounded; messages that do not fit
 * are dropped.
 *
 * <p>Thread-safe. {@link #send} neither blocks nor throws.
 */
public final class HttpTransport implements Transport, AutoCloseable {
    private final Identity identity;
    private final Introduction self;
    private final Mailbox mailbox;
    private final LeaderMonitor leader;
    private final FoundingGate gate;
    private final Router router = new Router();
    private final Object membership = new Object();
    private final Resources resources;
    private final PeerBudgets budgets;
    /** Its connections, if it shares them with the transports of other groups. */
    private final @Nullable Links links;

    private final String group;
    private final Lanes.Common common;
    private final Wire wire;
    private final Security security;
    private final Peer.Shared shared;
    private final InboundStreams streams = new InboundStreams(this::members);
    /**
     * The open requests of senders that are not peers, for example people with curl. They are answered, within one
     * common bound.
     */
    private final Inbound guests;

    /** Sorted by id. Immutable: another set of members is another map. */
    private volatile Map<NodeId, Peer> peers = Map.of();

    private volatile @Nullable SnapshotHandler snapshots;
    /** Other addresses of members that this node was given. Immutable. */
    private volatile Map<NodeId, URI> told = Map.of();

    private final CompletableFuture<String> copied = new CompletableFuture<>();
    private volatile boolean isClosed;

    /**
     * Prepares the connections to the peers; nothing is sent before the first {@link #send}.
     *
     * @param peers the address of each other member, {@code http://HOST:PORT}; this node itself is skipped
     * @param electionTimeout all time-outs derive from it
     * @param wire how requests go out
     * @throws IllegalArgumentException naming the invalid address
     * @see #members(Map)
     */
    public HttpTransport(Identity identity, Map<NodeId, URI> peers, Duration electionTimeout, Wire wire) {
        this(identity, peers, electionTimeout, wire, Security.NONE);
    }

    /**
     * Prepares the connections to the peers, like the other constructor.
     *
     * @param security the security settings for calls to and from peers
     */
    public HttpTransport(
            Identity identity, Map<NodeId, URI> peers, Duration electionTimeout, Wire wire, Security security) {
        this(
                identity,
                peers,
                wire,
                security,
                Resources.of("raft-http", electionTimeout, wire, security, false),
                null,
                "");
    }

    /**
     * Prepares the transport of a group on a port with several. It has no connections and threads of its own, but uses those of
     * {@code links}, like the transports of the other groups.
     *
     * @param peers the address of each other member, {@code http://HOST:PORT/groups/NAME}
     * @param group the name of the group at this node
     * @param wire how requests go out; those of other nodes may come in either form
     */
    public HttpTransport(Identity identity, Map<NodeId, URI> peers, Links links, String group, Wire wire) {
        this(identity, peers, wire, links.security(), links.resources(), links, group);
    }

    private HttpTransport(
            Identity identity,
            Map<NodeId, URI> peers,
            Wire wire,
            Security security,
            Resources resources,
            @Nullable Links links,
            String group) {
        this.identity = identity;
        this.self = new Introduction(identity, 1 + ThreadLocalRandom.current().nextLong(1L << 52));
        this.wire = wire;
        this.security = security;
        this.resources = resources;
        this.budgets = links == null ? PeerBudgets.ofHeap() : links.budgets().part();
        this.links = links;
        this.group = group;
        this.leader = new LeaderMonitor(resources, id -> isClosed ? Optional.empty() : address(id), this::unreachable);
        this.mailbox = new Mailbox(leader::received);
        Map<NodeId, Peering> members = new TreeMap<>();
        peers.forEach((id, url) -> members.put(id, Peering.at(url)));
        this.guests = new Inbound(resources.timeouts());
        this.common = new Lanes.Common(self, resources);
        NameRegistry names = new NameRegistry(identity, this::members);
        this.gate = new FoundingGate(identity.name(), mailbox, this::members);
        this.shared = new Peer.Shared(
                self, names, gate, resources.timer(), resources.timeouts(), guests, copied::complete, leader::failed);
        members(members);
        if (links == null) {
            resources.timer().every(resources.timeouts().sweep(), this::sweep);
        }
    }

    /**
     * Replaces the set of members; this node itself is skipped. Exchanges with remaining members continue. A member
     * that moved is called at its new address. Nothing more is sent to removed members, but their open requests are
     * still answered. May be called at any time; does not wait for the network.
     */
    public void members(Map<NodeId, Peering> members) {
        synchronized (membership) {
            Map<NodeId, Peer> before = peers;
            Map<NodeId, Peer> now = new TreeMap<>();
            members.forEach((id, peering) -> {
                if (!id.equals(identity.self())) {
                    Peer known = before.get(id);
                    if (known != null) {
                        known.become(peering);
                    }
                    now.put(id, known != null ? known : newPeer(id, peering));
                }
            });
            before.forEach((id, peer) -> {
                if (!now.containsKey(id)) {
                    peer.leave();
                }
            });
            peers = Collections.unmodifiableMap(now);
            if (isClosed) {
                now.values().forEach(Peer::close);
            }
        }
    }

    /**
     * Sets the address of this node, which it announces to its peers, and alternative addresses of members. An
     * alternative is tried when a member cannot be reached, and used once the member has identified itself there.
     */
    public void addresses(URI own, Map<NodeId, URI> others) {
        self.at(Peering.at(own).address());
        synchronized (membership) {
            told = Map.copyOf(others);
            peers.forEach((id, peer) -> tell(peer));
        }
    }

    private void tell(Peer peer) {
        URI address = told.get(peer.id());
        if (address != null) {
            peer.told(address);
        }
    }

    /**
     * Sets the index of the newest configuration in this node's log, and whether it is committed. Only a node with a
     * committed configuration judges which of two processes with one identity is the member: with an old one it could
     * pick the wrong process.
     */
    public void configuration(long index, boolean isCommitted) {
        self.knows(index, isCommitted);
    }

    /**
     * Takes the id of the log from this node's status, and whether the log is empty; call it whenever these may have changed.
     * Peers with another log are then refused, and an empty node founds no cluster while a peer has committed data.
     */
    public void log(Status status) {
        self.logId(status.logId());
        boolean isEmpty = status.configurationIndex() == 0 && status.lastIndex() < status.firstIndex();
        gate.log(isEmpty, status.lastIndex());
    }

    /** Adds an address at which a member may be; it is used once the member has identified itself there. */
    public void seek(NodeId id, URI address) {
        peer(id).ifPresent(peer -> peer.seek(address));
    }

    /** Returns whether a member was reached at its {@link #address} so recently that it may come back there. */
    public boolean isExpected(NodeId id) {
        return peer(id).filter(Peer::isExpected).isPresent();
    }

    /** Returns where a member was reached last, or where it should be; empty for this node itself. */
    public Optional<URI> address(NodeId id) {
        return peer(id).map(Peer::address);
    }

    /**
     * Completes with false if a member has accepted no connections when it last led, and still accepts none. It should not
     * lead again, because its followers could not forward commands.
     */
    public CompletableFuture<Boolean> acceptsConnections(NodeId id) {
        return address(id).map(resources.probes()::hasRecovered).orElse(CompletableFuture.completedFuture(true));
    }

    /** Completes with the reason when a peer refuses this node as a copy of a member; after that, nothing is sent. */
    public CompletableFuture<String> copied() {
        return copied.copy();
    }

    private Peer newPeer(NodeId id, Peering peering) {
        if (links != null) {
            links.addNode(id);
        }
        Peer peer = new Peer(id, peering, shared, events -> lanes(id, peering, events));
        tell(peer);
        return peer;
    }

    private Lanes lanes(NodeId id, Peering peering, Lanes.Events events) {
        if (wire == Wire.JSON) {
            return new JsonLanes(common, peering, events);
        }
        return links != null
                ? new LinkLanes(links, id, self, peering, events)
                : new StreamLanes(id, common, peering, events);
    }

    /**
     * Returns the handler for {@link PeerHandler#PATHS}; from then on messages go to {@code inbox}.
     *
     * @throws IllegalStateException if called twice
     */
    public PeerHandler handler(Inbox inbox) {
        mailbox.open(inbox);
        Responder responder = new Responder(self);
        Admission all = admission(false);
        StreamHandler handler = new StreamHandler(this, streams, all, responder);
        if (links != null) {
            links.serve(group, handler);
        }
        return new PeerHandler(this, all, responder, handler, budgets.messages());
    }

    /**
     * Returns the handler for the paths that start with {@link SnapshotHandler#PATH_PREFIX}. It is closed with this
     * transport.
     *
     * @param bytesPerSecond the limit for all transfers together, at least 1; {@code Long.MAX_VALUE} for no limit
     * @throws IllegalStateException if called twice
     */
    public SnapshotHandler snapshotHandler(SnapshotSource source, long bytesPerSecond) {
        return snapshotHandler(source, new TokenBucket(bytesPerSecond));
    }

    /** Like {@link #snapshotHandler(SnapshotSource, long)}, with a rate limit that other transports may share. */
    public SnapshotHandler snapshotHandler(SnapshotSource source, TokenBucket rate) {
        if (snapshots != null) {
            throw new IllegalStateException("this transport serves snapshots already");
        }
        SnapshotHandler handler = new SnapshotHandler(
                source, admission(true), new Responder(self), rate, budgets.transfers(), resources.threads());
        snapshots = handler;
        return handler;
    }

    /**
     * Returns the handler for {@link CallHandler#PATH}.
     *
     * @param answers the memory budget for answers
     */
    public CallHandler callHandler(Callee callee, ByteBudget answers) {
        return new CallHandler(callee, admission(true), new Responder(self), budgets.calls(), answers);
    }

    /**
     * Returns a client for calls to the peers. The caller closes it.
     *
     * @param patience the time limit for a call
     * @param answers the memory budget for answers
     * @param underWay cancels the calls that a lost leader does not answer
     */
    public PeerCalls calls(Duration patience, ByteBudget answers, LeaderCalls underWay) {
        return new PeerCalls(this, self, patience, answers, underWay);
    }

    /**
     * Returns a downloader for snapshots that uses the connections and threads of this transport. The caller closes it.
     *
     * @param timeout how long a connection may take to open, or be silent
     */
    public SnapshotPuller snapshotPuller(Duration timeout) {
        return new SnapshotPuller(identity, timeout, resources.peers(), false);
    }

    private Admission admission(boolean isForMembers) {
        return new Admission(self, security, this::members, id -> links != null && links.isNode(id), isForMembers);
    }

    @Override
    public void send(Message message) {
        if (!isClosed && !copied.isDone()) {
            message.dispatch(router);
        }
    }

    /** Returns what is known of each peer, sorted by id. */
    public List<PeerStatus> peers() {
        return peers.values().stream().map(Peer::status).toList();
    }

    /** Returns what is known about one peer; empty if it is none. */
    public Optional<PeerStatus> status(NodeId id) {
        return peer(id).map(Peer::status);
    }

    /** Returns the peers that run release 1.0, or have told nothing yet. */
    public List<NodeId> early() {
        return peers.values().stream().filter(Peer::isEarly).map(Peer::id).toList();
    }

    /** Returns the peers that have told nothing since this transport was created. */
    public List<NodeId> silent() {
        return peers.values().stream().filter(Peer::isSilent).map(Peer::id).toList();
    }

    /** Ends all exchanges and threads of this transport; later messages are dropped. Shared connections stay open. */
    @Override
    public void close() {
        isClosed = true;
        if (links != null) {
            links.remove(this, group);
        }
        synchronized (membership) {
            peers.values().forEach(Peer::close);
        }
        SnapshotHandler handler = snapshots;
        if (handler != null) {
            handler.close();
        }
        guests.close();
        streams.close();
        if (links == null) {
            resources.close();
        }
    }

    Resources resources() {
        return resources;
    }

    /** Records that a call to a peer has failed. */
    void failed(NodeId peer) {
        leader.failed(peer);
    }

    private void unreachable(NodeId peer) {
        mailbox.unreachable(peer);
    }

    boolean isClosed() {
        return isClosed;
    }

    Map<NodeId, Peer> members() {
        return peers;
    }

    Optional<Peer> peer(NodeId id) {
        return Optional.ofNullable(peers.get(id));
    }

    /** Receives a message that has no answer. */
    void receive(WireHeaders headers, Message message) {
        Peer peer = peers.get(headers.envelope().from());
        if (peer == null) {
            mailbox.receive(message);
        } else {
            peer.receive(headers, message, 0);
        }
    }

    /** Receives a request. */
    void receive(OpenExchange open, boolean isAppend, WireHeaders headers, Message message, long bytes) {
        @Nullable Peer peer = peers.get(headers.envelope().from());
        Inbound inbound = peer == null ? guests : peer.inbound();
        needsSweeps();
        inbound.open(open, isAppend, System.nanoTime());
        if (peer == null) {
            mailbox.receive(message);
        } else {
            peer.receive(headers, message, bytes);
        }
        if (isClosed) {
            inbound.close();
        }
    }

    /** Called when a request or a stream comes beside the links. Most groups never get one, so nobody has to look at them. */
    void needsSweeps() {
        if (links != null) {
            links.sweep(this);
        }
    }

    /** Ends what has waited too long. */
    void sweep() {
        long now = System.nanoTime();
        guests.expire(now);
        peers.values().forEach(peer -> peer.inbound().expire(now));
        streams.expire(now, resources.timeouts().unheard());
    }

    /** Routes each kind of message: requests to the lanes, answers to the exchanges that wait for them. */
    private final class Router implements Message.Handler {
        @Override
        public void on(Message.PreVoteRequest request) {
            control(Rpc.PRE_VOTE, request);
        }

        @Override
        public void on(Message.PreVoteResponse response) {
            answer(Rpc.PRE_VOTE, response);
        }

        @Override
        public void on(Message.VoteRequest request) {
            control(Rpc.REQUEST_VOTE, request);
        }

        @Override
        public void on(Message.VoteResponse response) {
            answer(Rpc.REQUEST_VOTE, response);
        }

        @Override
        public void on(Message.AppendRequest request) {
            peer(request.envelope().to()).ifPresent(peer -> peer.sendAppend(request));
        }

        @Override
        public void on(Message.AppendResponse response) {
            answer(Rpc.APPEND_ENTRIES, response);
        }

        @Override
        public void on(Message.Heartbeat heartbeat) {
            control(Rpc.APPEND_ENTRIES, heartbeat);
        }

        @Override
        public void on(Message.HeartbeatResponse response) {
            answer(Rpc.APPEND_ENTRIES, response);
        }

        @Override
        public void on(Message.InstallSnapshot offer) {
            control(Rpc.INSTALL_SNAPSHOT, offer);
        }

        @Override
        public void on(Message.InstallSnapshotResponse response) {
            answer(Rpc.INSTALL_SNAPSHOT, response);
        }

        @Override
        public void on(Message.TimeoutNow order) {
            control(Rpc.TIMEOUT_NOW, order);
        }

        @Override
        public void on(Message.ReadIndexRequest request) {
            control(Rpc.READ_INDEX, request);
        }

        @Override
        public void on(Message.ReadIndexResponse response) {
            answer(Rpc.READ_INDEX, response);
        }

        private void control(Rpc rpc, Message request) {
            peer(request.envelope().to()).ifPresent(peer -> peer.sendControl(rpc, request));
        }

        private void answer(Rpc rpc, Message response) {
            if (streams.answer(response)) {
                return;
            }
            OpenExchange.Key key = new OpenExchange.Key(
                    response.envelope().to(), rpc, response.envelope().nonce());
            // The sender may have become a member since it asked; its request is then still among the guests'.
            boolean isAnswered = peer(key.from())
                    .filter(peer -> peer.inbound().answer(key, response))
                    .isPresent();
            if (!isAnswered) {
                guests.answer(key, response);
            }
        }
    }
}
