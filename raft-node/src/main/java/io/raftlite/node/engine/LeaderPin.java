package io.raftlite.node.engine;

import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.concurrent.TimeUnit;

/**
 * Whether an operator has chosen the leader of a group, so that {@code LeaderBalancer} must leave it there. A pin lasts for one term.
 *
 * <p>After a transfer, the node that was asked for it requests the same transfer from the new leader. A leader takes such a request,
 * for itself, as a pin. The other nodes ask the leader's node before they take a group.
 */
public final class LeaderPin {
    /** The time for the pin to reach a new leader. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private NodeId leader = NodeId.NONE;
    private volatile long sinceNanos = System.nanoTime();
    private volatile long term = -1;

    /** Returns whether the leader has changed. Called after each step of the group. */
    boolean follow(Status status) {
        if (status.leader().equals(leader)) {
            return false;
        }
        leader = status.leader();
        sinceNanos = System.nanoTime();
        return true;
    }

    public void set(Status status) {
        term = status.term();
    }

    public boolean holds(Status status) {
        return term == status.term();
    }

    /** Returns whether the leader is so new that its pin may be in flight. */
    public boolean mayArrive() {
        return System.nanoTime() - sinceNanos < GRACE_NANOS;
    }
}
