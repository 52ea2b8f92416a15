package io.raftlite.http.link;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The links that this node opens: two to each node that one of its groups sends to. Thread-safe. */
public final class OutboundLinks {
    /** The two links to another node. */
    public record Pair(URI node, OutboundLink control, OutboundLink bulk) {}

    private final Network network;
    private final Timeouts timeouts;
    private final long maxWaitingBytes;

    // Guarded by this object.
    private final Map<URI, Pair> outgoing = new HashMap<>();

    /** The number of groups that use the links to each node. */
    private final Map<URI, Integer> users = new HashMap<>();

    /** @param maxWaitingBytes limits the messages that wait for one link */
    public OutboundLinks(Network network, Timeouts timeouts, long maxWaitingBytes) {
        this.network = network;
        this.timeouts = timeouts;
        this.maxWaitingBytes = maxWaitingBytes;
    }

    public Network network() {
        return network;
    }

    public Timeouts timeouts() {
        return timeouts;
    }

    /** Returns the links to the node of a member. The caller releases them. */
    public synchronized Pair acquire(Destination member) {
        boolean hasGroups = !member.group().isEmpty();
        Pair pair = outgoing.computeIfAbsent(
                member.address().resolve("/"),
                node -> new Pair(
                        node,
                        new OutboundLink(node, Lane.CONTROL, hasGroups, network, timeouts, maxWaitingBytes),
                        new OutboundLink(node, Lane.BULK, hasGroups, network, timeouts, maxWaitingBytes)));
        users.merge(pair.node, 1, Integer::sum);
        return pair;
    }

    public synchronized void release(Pair pair) {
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

    /** Ends each link once everything is written. */
    public void close() {
        all().forEach(OutboundLink::close);
    }

    /** Ends all links now. */
    public void cancel() {
        all().forEach(OutboundLink::cancel);
    }

    private synchronized List<OutboundLink> all() {
        return outgoing.values().stream()
                .flatMap(pair -> Stream.of(pair.control, pair.bulk))
                .toList();
    }
}
