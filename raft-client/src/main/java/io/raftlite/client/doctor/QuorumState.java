package io.raftlite.client.doctor;

/** Whether a group takes commands, or why not. It has the first state that applies; see {@link GroupState}. */
enum QuorumState {
    NO_RESPONSE,
    /** The nodes that respond are empty or outdated, so none knows the voters. */
    NO_CONFIGURATION,
    /** Too few voters respond, and some of the others have halted. */
    HALTED,
    /** Too few voters respond, and one of those that do has another address. */
    LOST_AFTER_MOVE,
    LOST,
    /** Enough voters respond, as in all states below, but too few can store a vote. */
    DISKS_FULL,
    DATA_LOST,
    /** Several members have other addresses, and do not find each other. */
    MOVED,
    ELECTING,
    SERVING
}
