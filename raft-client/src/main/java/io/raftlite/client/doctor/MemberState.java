package io.raftlite.client.doctor;

/** What a node is to one group. It has the first state that applies; see {@link GroupState}. */
enum MemberState {
    /** It has the data of the cluster from before a recovery. */
    LEFT_BEHIND,
    FOREIGN,
    HALTED,
    /** Its process runs without the group. */
    NOT_OPENED,
    /** It cannot be reached from here, but other members know it as part of a working group. */
    DISTANT,
    DOWN,
    /** Messages between it and the leader are refused. */
    REFUSED,
    /** It has an empty log, and waits to be added. */
    JOINING,
    REMOVED,
    PARKED,
    NOT_FOLLOWING,
    /** One of its conditions says why it does not keep up. */
    STALLED,
    UNREADY,
    BEHIND,
    WORKING
}
