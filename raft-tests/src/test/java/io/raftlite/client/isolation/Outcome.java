package io.raftlite.client.isolation;

/** Why the client runs a callback. */
enum Outcome {
    /** The node is silent. */
    TIMEOUT,
    /** The node responds. */
    SUCCESS,
    /** The client is closed. */
    CLOSE,
    /** The client of a group is closed, and its parent stays open. */
    GROUP_CLOSE
}
