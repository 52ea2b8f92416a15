package io.raftlite;

/**
 * Why a request has no result, and what the caller knows about its outcome.
 *
 * <p>Each kind answers three questions: did it happen, may I try again, and where?
 */
public abstract sealed class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    // Refusals are frequent under load, and a stack trace would be expensive and of no use.
    private RaftException(String message) {
        super(message, null, false, false);
    }

    /**
     * This node does not lead. Did it happen? No. May I try again? Yes. Where? At {@link #leader()}, if known; else at
     * any node, after a while.
     */
    public static final class NotLeader extends RaftException {
        private static final long serialVersionUID = 1L;

        private final transient NodeId leader;

        private final boolean isRemoved;

        public NotLeader(NodeId leader) {
            super(
                    leader.isNone()
                            ? "this node does not lead and knows no leader"
                            : "this node does not lead, " + leader + " does");
            this.leader = leader;
            this.isRemoved = false;
        }

        private NotLeader() {
            super("this node was removed from its cluster; send requests to a member");
            this.leader = NodeId.NONE;
            this.isRemoved = true;
        }

        /** Returns the refusal of a node that was removed from its cluster. */
        public static NotLeader removed() {
            return new NotLeader();
        }

        /** Returns whether this node was removed from its cluster, so that only another one can take the request. */
        public boolean isRemoved() {
            return isRemoved;
        }

        /** Returns the leader if known, else {@link NodeId#NONE}. */
        public NodeId leader() {
            return leader;
        }
    }

    /** Too many requests are open, or a resource is used up. Did it happen? No. May I try again? Later. Where? Here. */
    public static final class Overloaded extends RaftException {
        private static final long serialVersionUID = 1L;

        public Overloaded(String message) {
            super(message);
        }
    }

    /**
     * The request itself is wrong. Did it happen? No, unless the reason is {@link Reason#ALREADY_SEEN}. May I try again?
     * Not without changing it.
     */
    public static final class Rejected extends RaftException {
        private static final long serialVersionUID = 1L;

        /** The reason for programs. */
        public enum Reason {
            /** The request is invalid. */
            INVALID,
            /** The change of members or the transfer of leadership is not possible. */
            INVALID_CHANGE,
            /** The request is larger than the limit. */
            TOO_LARGE,
            /** Another operation must end first, or the configuration is not the one that the caller has seen. */
            CONFLICT,
            /** The cluster might lose its majority. */
            UNSAFE,
            /** The request's session is unknown or has expired: open another one. */
            SESSION_EXPIRED,
            /**
             * The request was applied, and its result is no longer stored: the client has seen it, or it was very
             * large.
             */
            ALREADY_SEEN
        }

        /** The kinds of {@link Reason#CONFLICT}. Programs switch over the reasons, so these are no new ones. */
        private enum Conflict {
            OTHER,
            BEFORE_RESTORE,
            CONDITION_UNMET
        }

        private final Reason reason;
        private final Conflict conflict;

        /** Rejects an invalid request. */
        public Rejected(String message) {
            this(Reason.INVALID, message);
        }

        public Rejected(Reason reason, String message) {
            this(reason, message, Conflict.OTHER);
        }

        private Rejected(Reason reason, String message, Conflict conflict) {
            super(message);
            this.reason = reason;
            this.conflict = conflict;
        }

        /** Returns a {@link Reason#CONFLICT} for which {@link #isBeforeRestore} holds. */
        public static Rejected beforeRestore(String message) {
            return new Rejected(Reason.CONFLICT, message, Conflict.BEFORE_RESTORE);
        }

        /** Returns a {@link Reason#CONFLICT} for which {@link #isConditionUnmet} holds. */
        public static Rejected conditionUnmet(String message) {
            return new Rejected(Reason.CONFLICT, message, Conflict.CONDITION_UNMET);
        }

        /** Returns whether {@code awaitState} has reached its timeout without a result that meets the condition. You may wait again. */
        public boolean isConditionUnmet() {
            return conflict == Conflict.CONDITION_UNMET;
        }

        /**
         * Returns whether the request repeats a command from before a restore, which may have undone it. It was not applied
         * again. Read the state to see whether the backup had its effect, and if not, send it as a new command.
         */
        public boolean isBeforeRestore() {
            return conflict == Conflict.BEFORE_RESTORE;
        }

        /** Returns the reason. */
        public Reason reason() {
            return reason;
        }
    }

    /** The outcome is unknown. Did it happen? Maybe. May I try again? Only if applying it twice does no harm. */
    public static final class OutcomeUnknown extends RaftException {
        private static final long serialVersionUID = 1L;

        public OutcomeUnknown(String reason) {
            super(reason);
        }
    }

    /**
     * This node has stopped. Did it happen? Maybe. May I try again? As for {@link OutcomeUnknown}. Where? At another
     * node.
     */
    public static final class NodeStopped extends RaftException {
        private static final long serialVersionUID = 1L;

        public NodeStopped(String reason) {
            super(reason);
        }
    }
}
