package io.raftlite.http;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the calls in flight to each other node that are sent as HTTP requests, because each needs a connection and a
 * thread. Further calls wait in order; their callers bound how many. Thread-safe.
 *
 * <p>A node that hangs takes no slot from calls to other nodes. A group gets another slot only while it holds fewer than are
 * free. So one slow group takes half of the slots at most, two take two thirds, and a group without a call in flight may
 * take the last one.
 */
final class CallLimiter {
    static final int MAX_PER_NODE = 48;

    /**
     * One call that needs a slot.
     *
     * @param start starts the call, without blocking
     */
    record Slot(URI node, Object group, Runnable start) {}

    private record Node(Set<Slot> waiting, Set<Slot> inFlight) {
        private boolean take(Slot slot) {
            int free = MAX_PER_NODE - inFlight.size();
            return free > 0
                    && inFlight.stream()
                                    .filter(other -> other.group.equals(slot.group))
                                    .count()
                            < free
                    && inFlight.add(slot);
        }
    }

    private final Map<URI, Node> nodes = new HashMap<>();

    /** Starts a call now, or when a slot is free for it. */
    void acquire(Slot slot) {
        synchronized (this) {
            Node node = nodes.computeIfAbsent(slot.node, _ -> new Node(new LinkedHashSet<>(), new HashSet<>()));
            if (!node.take(slot)) {
                node.waiting.add(slot);
                return;
            }
        }
        slot.start.run();
    }

    /** Removes a call that has ended, whether it ran or waited, and starts the next ones. */
    void release(Slot slot) {
        List<Slot> next = new ArrayList<>();
        synchronized (this) {
            Node node = nodes.get(slot.node);
            if (node == null || node.waiting.remove(slot) || !node.inFlight.remove(slot)) {
                return;
            }
            node.waiting.removeIf(waiting -> node.take(waiting) && next.add(waiting));
            if (node.inFlight.isEmpty()) {
                nodes.remove(slot.node);
            }
        }
        next.forEach(taken -> taken.start.run());
    }
}
