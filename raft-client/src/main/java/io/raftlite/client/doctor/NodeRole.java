package io.raftlite.client.doctor;

/**
 * The role of a node. It is no enum, because a role that only a later release knows must still be shown.
 *
 * @param code in lower case
 */
public record NodeRole(String code) {
    static final NodeRole UNKNOWN = new NodeRole("");
    static final NodeRole LEADER = new NodeRole("leader");
    static final NodeRole FOLLOWER = new NodeRole("follower");
    static final NodeRole LEARNER = new NodeRole("learner");
    static final NodeRole CANDIDATE = new NodeRole("candidate");
    static final NodeRole PRE_CANDIDATE = new NodeRole("pre-candidate");
    /** The node runs, but the newest configuration does not have it. */
    static final NodeRole REMOVED = new NodeRole("removed");
}
