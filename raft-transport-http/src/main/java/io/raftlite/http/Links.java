package io.raftlite.http;

import io.raftlite.NodeId;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.StatusCodes;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The connections between nodes that serve several groups on one port: two to each other node, however many groups there
 * are, and two from it. One is for heartbeats, votes and other short messages, one for appends.
 *
 * <p>Create one for a port, and pass it to the {@link HttpTransport} of each group. Close it after them.
 *
 * <p>Thread-safe. No method waits for the network, except {@link #close}.
 */
public final class Links implements AutoCloseable {
    /** The paths to route to {@link #handler}. */
    public static final List<String> PATHS =
            Arrays.stream(Lane.values()).map(Lane::linkPath).toList();

    private static final String GROUPS = "/groups/";
    /** The maximum number of links on which no group has accepted anything. Members may come before the groups start. */
    static final int MAX_STRANGERS = 256;

    /** The maximum number of ids that are remembered; far more than a node ever has peers. */
    private static final int MAX_NODES = 10_000;

    private final Security security;
    private final Resources resources;
    private final PeerBudgets budgets = PeerBudgets.ofHeap();
    private final Map<URI, NodeLinks> outgoing = new HashMap<>();
    private final Set<InboundLink> incoming = ConcurrentHashMap.newKeySet();
    private final Set<HttpTransport> transports = ConcurrentHashMap.newKeySet();
    private final Map<String, StreamHandler> groups = new ConcurrentHashMap<>();
    private final Set<String> nodes = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /**
     * Prepares the connections; none is opened before a group has something to send.
     *
     * @param name the name of the node, for its threads
     * @param electionTimeout all time-outs derive from it
     * @param security the security settings for calls to and from peers
     */
    public Links(String name, Duration electionTimeout, Security security) {
        this.security = security;
        this.resources = Resources.of("raft-http-" + name, electionTimeout, Wire.STREAM, security, true);
        resources.timer().every(resources.timeouts().sweep(), this::sweepAll);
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
        return this::accept;
    }

    private void accept(HttpServerExchange exchange) {
        Optional<Lane> lane = Lane.ofPath(exchange.getRequestPath());
        if (lane.isEmpty()) {
            exchange.setStatusCode(StatusCodes.NOT_FOUND);
            return;
        }
        if (!InboundConnection.isAsked(exchange)) {
            return;
        }
        Optional<Refusal> refusal = MemberCertificates.refusal(security, exchange.getConnection());
        if (refusal.isPresent()) {
            Responder.send(exchange, refusal.get());
        } else if (isClosed) {
            Responder.send(exchange, Refusal.stopping());
        } else {
            makeRoom();
            String sender = String.valueOf(exchange.getConnection().getPeerAddress());
            InboundConnection.upgrade(exchange, sender, connection -> {
                InboundLink link = new InboundLink(lane.get(), connection, exchange.getConnection(), this);
                incoming.add(link);
                if (isClosed) {
                    link.end();
                }
                return link;
            });
        }
    }

    /** Ends the oldest unused link if there are too many: the next one may be that of a member. */
    private void makeRoom() {
        long now = System.nanoTime();
        List<InboundLink> unused =
                incoming.stream().filter(InboundLink::isUnused).toList();
        if (unused.size() >= MAX_STRANGERS) {
            unused.stream()
                    .max(Comparator.comparingLong(link -> link.ageNanos(now)))
                    .ifPresent(InboundLink::end);
        }
    }

    /** Returns the group that an address names, or the empty text. */
    static String group(URI address) {
        String path = address.getPath();
        return path.startsWith(GROUPS) ? path.substring(GROUPS.length()) : "";
    }

    /** Returns the links to the node at an address of a group. The caller releases them. */
    synchronized NodeLinks take(URI address) {
        NodeLinks links = outgoing.computeIfAbsent(address.resolve("/"), node -> new NodeLinks(node, resources));
        links.take();
        return links;
    }

    synchronized void release(NodeLinks links) {
        links.release();
    }

    PeerBudgets budgets() {
        return budgets;
    }

    Resources resources() {
        return resources;
    }

    Security security() {
        return security;
    }

    /** Calls {@link HttpTransport#sweep} from now on, until the transport is closed. */
    void sweep(HttpTransport transport) {
        transports.add(transport);
    }

    /** Lets other nodes reach a group. */
    void serve(String group, StreamHandler streams) {
        groups.put(group, streams);
        incoming.forEach(link -> link.started(group));
    }

    /** Returns what accepts the streams of a group, if it runs here. */
    @Nullable
    StreamHandler group(String name) {
        return groups.get(name);
    }

    /** Called when a link from another node has ended. */
    void ended(InboundLink link) {
        incoming.remove(link);
    }

    void remove(HttpTransport transport, String group) {
        groups.computeIfPresent(group, (name, streams) -> streams.isOf(transport) ? null : streams);
    }

    private void sweepAll() {
        // First what all groups depend on.
        incoming.forEach(link -> link.expire(resources.timeouts()));
        synchronized (this) {
            outgoing.values().removeIf(NodeLinks::isEnded);
        }
        transports.removeIf(HttpTransport::isClosed);
        transports.forEach(transport -> Timer.runSafely(transport::sweep));
    }

    /** Ends all connections and threads. What the groups have sent before is still written, if that takes no longer than 2 s. */
    @Override
    public void close() {
        isClosed = true;
        incoming.forEach(InboundLink::end);
        List<NodeLinks> open;
        synchronized (this) {
            open = List.copyOf(outgoing.values());
        }
        open.forEach(NodeLinks::close);
        resources.close();
        open.forEach(NodeLinks::cancel);
    }
}
