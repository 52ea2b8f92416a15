package io.raftlite.client;

/** The consistency of a read. */
public enum Consistency {
    /** The current state, confirmed by a majority. */
    LINEARIZABLE,
    /** The current state, if the nodes' clocks run at similar speeds. A leader with a lease asks no other node. */
    LEASE,
    /** The state of the node that responds, which may be old. */
    STALE
}
