package io.raftlite.sim.client;

/** What {@link ClientNemesis} does. */
enum ClientFault {
    KILL,
    POWER_LOSS,

    /** The node closes in order, as on {@code SIGTERM}. */
    STOP,

    /** The process of a node is paused, and its sockets stay open. */
    HANG,

    /** Neither members nor clients reach a node. */
    ISOLATE,

    /** Only clients reach a node. */
    LAG,

    STALL_DISK,

    /** A node is removed from the first group, and keeps running. It happens once, and only among four nodes. */
    REMOVE,

    /** An operator takes a backup of the first group, and restores it a while later. */
    RESTORE,

    /** Every node is killed. */
    OUTAGE,

    /** Two nodes hang. */
    MAJORITY_HANGS,

    PAUSE_CLIENT,
    KILL_CLIENT,
    CUT_CLIENT,

    /** The requests of a client arrive, and the responses wait. */
    DEAFEN_CLIENT;

    /** Returns whether a majority works meanwhile. */
    boolean isMild() {
        return this != OUTAGE && this != MAJORITY_HANGS;
    }
}
