package io.raftlite;

/** Whose responses the founders of a cluster need before they bootstrap its log. It has no effect on a member that has a log. */
public enum Bootstrap {
    /**
     * A majority of empty founders bootstraps a log, unless it reaches a node with data. So two nodes of three can begin. But two that
     * have lost their disks, and cannot reach the third, bootstrap a second cluster.
     */
    MAJORITY,

    /** Every founder must have responded that it has no data, or the same backup. So the first start needs all of them. */
    ALL
}
