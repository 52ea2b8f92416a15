package io.raftlite.http;

import io.raftlite.NodeId;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.StatusCodes;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a node: two to each other node, however many groups there are, and two from it. One is for heartbeats,
 * votes and other short messages, one for appends and calls.
 *
 * <p>Create one for a port, and pass it to the {@link HttpTransport} of each group. Close it after them.
 *
 * <p>Thread-safe. No method waits for the network, except {@link #close}.
 */
public final class Links implements AutoCloseable {
    /** The paths to route to {@link #handler}. */
    public static final List<String> PATHS = List.of(Lane.CONTROL.linkPath(), Lane.BULK.linkPath());

    /** The maximum number of links on which no group has accepted a channel. Members may connect before the groups start. */
    static final int MAX_UNUSED_LINKS = 256;

    /** The maximum number of ids that are remembered; far more than a node ever has peers. */
    private static final int MAX_NODES = 10_000;

    /** The two links to another node. */
    record Pair(URI node, OutboundLink control, OutboundLink bulk) {}

    private final Security security;
    private final Timeouts timeouts;
    private final HttpNetwork httpNetwork;
    private final Network network;
    private final PortProbes probes;
    private final CallLimiter callLimiter = new CallLimiter();
    private final PeerBudgets budgets;
    private final Map<String, InboundChannels> groups = new ConcurrentHashMap<>();
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();

    // Guarded by this object.
    private final Map<URI, Pair> outgoing = new HashMap<>();

    /** The number of groups that use the links to each node. */
    private final Map<URI, Integer> users = new HashMap<>();

    /** The links from other nodes, the oldest first. */
    private final Set<InboundLink> incoming = new LinkedHashSet<>();

    private volatile boolean isClosed;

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
        this.probes = new PortProbes(this.network, electionTimeout);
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
            MemberCertificates.refusal(security, Responder.session(exchange))
                    .or(() -> isClosed ? Optional.of(Refusal.stopping()) : Optional.empty())
                    .ifPresentOrElse(
                            refusal -> Responder.refuse(exchange, refusal),
                            () -> InboundConnection.upgrade(exchange, connection -> accept(lane.get(), connection)));
        }
    }

    /** Takes a connection that another node has opened. */
    InboundLink accept(Lane lane, Network.Incoming connection) {
        InboundLink link = new InboundLink(this, lane, connection);
        List<InboundLink> unused;
        synchronized (this) {
            unused = incoming.stream().filter(InboundLink::isUnused).toList();
            incoming.add(link);
        }
        if (isClosed) {
            link.end();
        } else if (unused.size() >= MAX_UNUSED_LINKS) {
            // Evict the oldest unused link rather than refuse the new one, which may be a member's.
            unused.get(0).end();
        }
        link.checkLater();
        return link;
    }

    /** Called when a link from another node has ended. */
    synchronized void ended(InboundLink link) {
        incoming.remove(link);
    }

    private synchronized List<InboundLink> incoming() {
        return List.copyOf(incoming);
    }

    /** Returns the links to the node of a member. The caller releases them. */
    synchronized Pair acquire(Peering member) {
        boolean hasGroups = !member.group().isEmpty();
        Pair pair = outgoing.computeIfAbsent(
                member.address().resolve("/"),
                node -> new Pair(
                        node,
                        new OutboundLink(node, Lane.CONTROL, hasGroups, network, timeouts, budgets.waitingBytes()),
                        new OutboundLink(node, Lane.BULK, hasGroups, network, timeouts, budgets.waitingBytes())));
        users.merge(pair.node, 1, Integer::sum);
        return pair;
    }

    synchronized void release(Pair pair) {
        if (users.computeIfPresent(pair.node, (node, count) -> count == 1 ? null : count - 1) == null) {
            closeLater(pair);
        }
    }

    /** Closes links that no group uses any more, when their calls have ended. A group may use them again until then. */
    private void closeLater(Pair pair) {
        network.after(timeouts.election().toNanos(), () -> {
            synchronized (this) {
                if (users.containsKey(pair.node)) {
                    return;
                }
                if (pair.bulk.hasCalls()) {
                    closeLater(pair);
                    return;
                }
                outgoing.remove(pair.node, pair);
            }
            pair.control.close();
            pair.bulk.close();
        });
    }

    /** Lets other nodes reach a group. */
    void serve(String group, InboundChannels channels) {
        groups.put(group, channels);
        incoming().forEach(link -> link.started(group));
    }

    void remove(String group, InboundChannels channels) {
        groups.remove(group, channels);
    }

    /** Returns the inbound channels of a group, or null if it does not run here. A node without groups uses the empty name. */
    @Nullable
    InboundChannels group(String name) {
        return groups.get(name);
    }

    PeerBudgets budgets() {
        return budgets;
    }

    HttpNetwork httpNetwork() {
        return httpNetwork;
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
        isClosed = true;
        incoming().forEach(InboundLink::end);
        List<OutboundLink> open = new ArrayList<>();
        synchronized (this) {
            outgoing.values().forEach(pair -> open.addAll(List.of(pair.control, pair.bulk)));
        }
        open.forEach(OutboundLink::close);
        httpNetwork.close();
        open.forEach(OutboundLink::cancel);
    }
}
