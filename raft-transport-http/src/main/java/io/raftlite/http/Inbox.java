package io.raftlite.http;

import io.raftlite.Message;
import io.raftlite.NodeId;

/**
 * Receives messages from the network; an event loop implements it with a queue.
 *
 * <p>Its methods are called from several network threads at a time, and must neither block nor throw.
 */
public interface Inbox {
    /**
     * Receives a message. It is well formed, of this node's cluster and addressed to this node. The sender need not be
     * a member.
     */
    void receive(Message message);

    /**
     * Called when the connection from or to {@code peer} was closed, reset or refused, but not after a mere timeout. The
     * peer may still be alive.
     */
    void disconnected(NodeId peer);

    /**
     * Called when the node of {@code peer} has been silent for an election timeout, if it has groups. A quiescent group sends
     * no heartbeats, so nothing else would wake it; pass it to {@link io.raftlite.Raft#silent}. By default it counts as a
     * lost connection, which wakes the group too, but starts an election at once.
     */
    default void silent(NodeId peer) {
        disconnected(peer);
    }

    /**
     * Called when a connection to {@code peer} was given up after a timeout; pass it to {@link io.raftlite.Raft#timedOut}. Without
     * that, a leader whose link drops large packets may keep its leadership.
     */
    default void timedOut(NodeId peer) {}

    /**
     * Called twice in each election timeout while the leader {@code peer} accepts no new connections; pass it to
     * {@link io.raftlite.Raft#unreachable}. Without that, such a leader keeps its leadership as long as its heartbeats
     * arrive.
     */
    default void unreachable(NodeId peer) {}
}
