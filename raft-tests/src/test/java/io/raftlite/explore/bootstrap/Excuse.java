package io.raftlite.explore.bootstrap;

import io.raftlite.Bootstrap;

/** The conditions under which a second log may acknowledge writes. {@link Checker} tests each of them. */
enum Excuse {
    /** No disk has an earlier log any more. */
    NO_COPY_LEFT,
    /** A founder has the log. No voter has evidence of that, and the latest request of a voter to that founder has failed. */
    FOUNDER_UNREACHABLE,
    /** The same, but the founder has responded that its group is not open yet. */
    FOUNDER_NOT_OPEN,
    /** A node that is no founder has the log, and has not called a voter lately. With {@link Bootstrap#ALL}, no founder has the log. */
    JOINED_NODE_SILENT,
    /**
     * A founder that has only the first entries of a log wins with the vote of a founder that has lost its disk, before a member
     * has notified that voter of the loss.
     */
    FIRST_ENTRIES,
    /** A sole founder has begun without a recent call of a member. It halts at the first one while it is the only voter. */
    SOLE_FOUNDER_NOT_CALLED,
    /** A sole founder is meant to replace a log, and only members without a leader have called it. */
    REPLACED_WITHOUT_LEADER,
    /** A plan was applied while a lost node with a log was down or cut off. */
    LOST_NODE_UNREACHABLE,
    /** A plan was applied beside a node with a log that is neither in the survivor's copy nor in its settings. */
    LOST_NODE_UNKNOWN;

    boolean holdsWith(Bootstrap policy) {
        return policy == Bootstrap.MAJORITY
                || (this != FOUNDER_UNREACHABLE && this != FOUNDER_NOT_OPEN && this != FIRST_ENTRIES);
    }
}
