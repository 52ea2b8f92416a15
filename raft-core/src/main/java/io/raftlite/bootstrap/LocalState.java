package io.raftlite.bootstrap;

import io.raftlite.Bootstrap;
import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.List;

/**
 * What the {@link BootstrapRule} knows of this node's copy of one group.
 *
 * @param awaited the other founders; for a stored plan, the nodes that it gives up
 * @param isWiped whether an earlier decision has {@linkplain Decision#marksWiped marked this disk}
 * @param isPermitted whether the catalog lets this copy bootstrap a log; true without a catalog
 * @hidden
 */
public record LocalState(
        Stage stage, Origin origin, Bootstrap policy, List<NodeId> awaited, boolean isWiped, boolean isPermitted) {

    /**
     * How far the copy has come.
     *
     * @hidden
     */
    public enum Stage {
        /** It is a founder without entries. */
        EMPTY,
        /** It has begun a log as the only founder, and still is the only voter. */
        ALONE,
        /** It has any other log, if only its first entries, or it was started to join one. */
        MEMBER,
        /** It is a survivor that is about to apply the stored plan of a recovery. */
        PLANNED;

        /**
         * Returns the stage of a running copy.
         *
         * @param initial the founders; empty for a member that has joined
         */
        public static Stage of(Status status, Configuration initial, long incarnation) {
            if (hasBegunAlone(status, initial, incarnation)) {
                return ALONE;
            }
            return initial.isVoter(status.self()) && isUnfounded(status) ? EMPTY : MEMBER;
        }

        /** Returns whether a voter has seen nothing of a log but no-ops, if any. */
        public static boolean isUnfounded(Status status) {
            Configuration members = status.configuration();
            return status.configurationIndex() == 0 && members.recoveries() == 0 && members.isVoter(status.self());
        }

        /** A candidate is about to lead, and a follower may replay the log that it has begun. */
        private static boolean hasBegunAlone(Status status, Configuration initial, long incarnation) {
            List<NodeId> alone = List.of(status.self());
            Configuration now = status.configuration();
            return initial.voters().equals(alone)
                    && now.voters().equals(alone)
                    && now.recoveries() == 0
                    && (status.role() == Status.RoleName.CANDIDATE
                            || now.member(status.self()).orElseThrow().incarnation() == incarnation);
        }
    }

    /**
     * What the log begins with. All but the first say that it is meant to replace another log.
     *
     * @hidden
     */
    public enum Origin {
        NOTHING,
        /** A first index in the settings, which is part of the cluster id. */
        FIRST_INDEX,
        /** A backup in the settings, which is part of the cluster id. */
        BACKUP,
        /** The backup of another log, which an operator has restored into the running one. */
        RESTORE
    }

    public LocalState {
        awaited = List.copyOf(awaited);
    }

    /** Returns the state of an empty founder whose disk is not marked, and that needs no permit. */
    public static LocalState empty(Bootstrap policy, List<NodeId> otherFounders) {
        return new LocalState(Stage.EMPTY, Origin.NOTHING, policy, otherFounders, false, true);
    }

    /** Returns the state of a survivor whose plan gives up these nodes. */
    public static LocalState planned(List<NodeId> lost) {
        return new LocalState(Stage.PLANNED, Origin.NOTHING, Bootstrap.MAJORITY, lost, false, true);
    }

    /** Returns the state of a member. */
    public static LocalState member() {
        return new LocalState(Stage.MEMBER, Origin.NOTHING, Bootstrap.MAJORITY, List.of(), false, true);
    }

    boolean isSoleFounder() {
        return awaited.isEmpty();
    }

    /** Returns whether this node gives no vote before a node has responded. */
    public boolean needsResponseOf(NodeId node) {
        return stage == Stage.EMPTY && policy == Bootstrap.ALL && awaited.contains(node);
    }
}
