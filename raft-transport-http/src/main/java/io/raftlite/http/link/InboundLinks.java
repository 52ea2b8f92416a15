package io.raftlite.http.link;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The links that other nodes have opened to this node, and the groups that they reach. Thread-safe. */
public final class InboundLinks {
    /** The maximum number of links on which no group has accepted a channel. Members may connect before the groups start. */
    public static final int MAX_UNUSED_LINKS = 256;

    private final Network network;
    private final Timeouts timeouts;
    private final Map<String, InboundLink.Group> groups = new ConcurrentHashMap<>();

    /** The oldest first. Guarded by this object. */
    private final Set<InboundLink> incoming = new LinkedHashSet<>();

    private volatile boolean isClosed;

    public InboundLinks(Network network, Timeouts timeouts) {
        this.network = network;
        this.timeouts = timeouts;
    }

    /** Takes a connection that another node has opened. */
    public InboundLink accept(Lane lane, Network.Incoming connection) {
        InboundLink link = new InboundLink(lane, connection, network, timeouts, groups, this::ended);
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

    private synchronized void ended(InboundLink link) {
        incoming.remove(link);
    }

    private synchronized List<InboundLink> incoming() {
        return List.copyOf(incoming);
    }

    /** Lets other nodes reach a group. A node without groups uses the empty name. */
    public void serve(String group, InboundLink.Group channels) {
        groups.put(group, channels);
        incoming().forEach(link -> link.started(group));
    }

    public void remove(String group, InboundLink.Group channels) {
        groups.remove(group, channels);
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Ends all links, and those that come later. */
    public void close() {
        isClosed = true;
        incoming().forEach(InboundLink::end);
    }
}
