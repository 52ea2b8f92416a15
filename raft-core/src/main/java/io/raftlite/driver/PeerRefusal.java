package io.raftlite.driver;

import io.raftlite.NodeId;

/**
 * Why a member and one of its peers do not work together. It never ends by itself.
 *
 * @param message says for people what is wrong, and what to do
 */
public record PeerRefusal(NodeId peer, Reason reason, String message) {

    /** What programs branch on. Later releases may add reasons. */
    public enum Reason {
        /** The two have different lists of founders, or different cluster names. */
        OTHER_CLUSTER,
        /** A message has reached another member than the one that it is for. */
        MISDIRECTED,
        /** Two members have the same id. */
        SAME_ID,
        /** The two have different logs: the cluster was recovered without one of them, or bootstrapped twice. */
        OTHER_LOG,
        /** The peer has the log from before a recovery of this member. */
        LOG_BEFORE_RECOVERY,
        /** The peer knows this member with another disk. */
        SELF_WIPED,
        /** This member knows the peer with another disk. */
        PEER_WIPED
    }
}
