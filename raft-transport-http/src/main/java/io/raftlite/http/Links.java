package io.raftlite.http;

import io.raftlite.NodeId;
import io.raftlite.http.admission.MemberCertificates;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.link.DeferredWrites;
import io.raftlite.http.link.InboundLinks;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import io.raftlite.http.link.OutboundLinks;
import io.raftlite.http.link.Timeouts;
import io.raftlite.http.peer.PortProbes;
import io.raftlite.http.socket.InboundConnection;
import io.raftlite.http.socket.Responder;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.StatusCodes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * The connections of a node: two to each other node, however many groups there are, and two from it. One is for heartbeats,
 * votes and other short messages, one for appends and calls.
 *
 * <p>Create one for a port, and pass it to the {@link HttpTransport} of each group. Close it after them.
 *
 * <p>Thread-safe. No method waits for the network, except {@link #close}.
 *
 * @hidden
 */
public final class Links implements AutoCloseable {
    /** The paths to route to {@link #handler}. */
    public static final List<String> PATHS = List.of(Lane.CONTROL.linkPath(), Lane.BULK.linkPath());

    /** The maximum number of ids that are remembered; far more than a node ever has peers. */
    private static final int MAX_NODES = 10_000;

    private final Security security;
    private final Timeouts timeouts;
    private final HttpNetwork httpNetwork;
    private final Network network;
    private final MemberNames names;
    private final PortProbes probes;
    private final CallLimiter callLimiter = new CallLimiter();
    private final PeerBudgets budgets;
    private final OutboundLinks outbound;
    private final InboundLinks inbound;
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();

    /**
     * Prepares the connections; none is opened before a group has something to send.
     *
     * @param name the name of the node, for its threads
     * @param electionTimeout all timeouts derive from it
     * @param security the security settings for calls to and from peers
     */
    public Links(String name, Duration electionTimeout, Security security) {
        this(name, electionTimeout, security, UnaryOperator.identity());
    }

    /**
     * Prepares the connections, with a limit on their memory.
     *
     * @param memoryBytes for the bodies of peers, and the messages that wait to be sent
     */
    public Links(String name, Duration electionTimeout, Security security, long memoryBytes) {
        this(name, electionTimeout, security, UnaryOperator.identity(), PeerBudgets.within(memoryBytes));
    }

    /** @param network gets the real network, and returns the one for the links */
    Links(String name, Duration electionTimeout, Security security, UnaryOperator<Network> network) {
        this(name, electionTimeout, security, network, PeerBudgets.ofHeap());
    }

    Links(
            String name,
            Duration electionTimeout,
            Security security,
            UnaryOperator<Network> network,
            PeerBudgets budgets) {
        this.budgets = budgets;
        this.security = security;
        this.timeouts = new Timeouts(electionTimeout);
        this.httpNetwork = new HttpNetwork(name, timeouts, security);
        this.network = network.apply(httpNetwork);
        this.names = new MemberNames(this.network);
        this.probes = new PortProbes(this.network, electionTimeout);
        this.outbound = new OutboundLinks(this.network, timeouts, budgets.waitingBytes());
        this.inbound = new InboundLinks(this.network, timeouts);
    }

    /**
     * Records the id of a node, so that no group accepts a certificate for this id as that of another member. The members
     * of all groups are recorded without this call.
     */
    public void addNode(NodeId id) {
        if (nodes.size() < MAX_NODES) {
            nodes.add(id.value());
        }
    }

    boolean isNode(String id) {
        return nodes.contains(id);
    }

    /**
     * Runs {@code round} on this thread. The messages that it sends are written when it ends, with one write for each
     * connection, so it must not wait for their responses.
     */
    public void batch(Runnable round) {
        DeferredWrites.after(round);
    }

    /** Returns the handler for {@link #PATHS}. */
    public HttpHandler handler() {
        return this::handle;
    }

    private void handle(HttpServerExchange exchange) {
        Optional<Lane> lane = Lane.ofPath(exchange.getRequestPath());
        if (lane.isEmpty()) {
            exchange.setStatusCode(StatusCodes.NOT_FOUND);
        } else if (InboundConnection.isUpgradeRequest(exchange)) {
            MemberCertificates.refusal(security.policy(), Responder.session(exchange))
                    .or(() -> inbound.isClosed() ? Optional.of(Refusal.stopping()) : Optional.empty())
                    .ifPresentOrElse(
                            refusal -> Responder.refuse(exchange, refusal),
                            () -> InboundConnection.upgrade(
                                    exchange, connection -> inbound.accept(lane.get(), connection)));
        }
    }

    OutboundLinks outbound() {
        return outbound;
    }

    InboundLinks inbound() {
        return inbound;
    }

    PeerBudgets budgets() {
        return budgets;
    }

    HttpNetwork httpNetwork() {
        return httpNetwork;
    }

    MemberNames names() {
        return names;
    }

    Network network() {
        return network;
    }

    Timeouts timeouts() {
        return timeouts;
    }

    Security security() {
        return security;
    }

    PortProbes probes() {
        return probes;
    }

    CallLimiter callLimiter() {
        return callLimiter;
    }

    /** Ends all connections and threads. What the groups have sent before is still written, if that takes no longer than 2 s. */
    @Override
    public void close() {
        inbound.close();
        outbound.close();
        httpNetwork.close();
        outbound.cancel();
    }
}
