package io.raftlite;

/**
 * A reason why a running server does not do its work in time; see {@link Raft#stalls}. It does not show whether other servers
 * do better. See also {@link RaftConfig#stallTimeout}.
 */
public enum Stall {
    /** A write to the disk has not finished within {@link RaftConfig#diskStallTimeout}. */
    DISK,
    /**
     * At a leader, an entry is not committed within the stall timeout. At a follower, an entry that the leader has committed does
     * not arrive within that time.
     */
    COMMIT,
    /** The state machine has not applied a committed entry within the stall timeout. */
    APPLY,

    /** This server fetches or restores a snapshot. That is no fault, and explains a {@link #COMMIT} or {@link #APPLY} beside it. */
    SNAPSHOT,
    /**
     * This server has lately given up leadership because of a stall. It lets the others go first in elections, for 15 stall
     * timeouts, and twice as long each time that it happens again.
     */
    STEPPED_ASIDE
}
