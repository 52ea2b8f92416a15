package io.raftlite.sim.lifecycle;

import io.raftlite.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Knows for how long two nodes of a {@link LifecycleRun} have been able to call each other, from the faults that it was told of. */
final class Reachability {
    private final LifecycleRun run;

    /** When the last fault of a node, or between two nodes, ends. */
    private final Map<List<NodeId>, Long> endsNanos = new HashMap<>();

    Reachability(LifecycleRun run) {
        this.run = run;
    }

    /** Records that a node may not respond for a time. */
    void disturb(NodeId node, long nanos) {
        endsNanos.merge(List.of(node), run.eventQueue().now() + nanos, Math::max);
    }

    /** Records that calls between two nodes may fail for a time. */
    void disturb(NodeId one, NodeId other, long nanos) {
        endsNanos.merge(List.of(one, other), run.eventQueue().now() + nanos, Math::max);
    }

    /** Returns for how long {@code callee} has served without a break, and no fault was between the two; 0 or less if it does not. */
    long servingNanos(LifecycleHost caller, LifecycleHost callee) {
        if (!callee.isAwake() || callee.program().isClosing() || run.network().isCut(caller.id(), callee.id())) {
            return 0;
        }
        NodeId from = caller.id();
        NodeId to = callee.id();
        long sinceNanos = callee.listeningSinceNanos();
        for (List<NodeId> key : List.of(List.of(from), List.of(to), List.of(from, to), List.of(to, from))) {
            sinceNanos = Math.max(sinceNanos, endsNanos.getOrDefault(key, 0L));
        }
        return run.eventQueue().now() - sinceNanos;
    }

    /** Returns for how long each of two nodes has served the other. */
    long connectedNanos(LifecycleHost one, LifecycleHost other) {
        return Math.min(servingNanos(one, other), servingNanos(other, one));
    }
}
