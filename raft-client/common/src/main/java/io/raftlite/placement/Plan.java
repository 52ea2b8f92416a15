package io.raftlite.placement;

import io.raftlite.protocol.OverviewResponse.Group;
import java.util.List;

/**
 * What the {@link Planner} has decided.
 *
 * @param moves those of one group must be made in this order, and one at a time
 * @param skipped the groups that might be moved if more nodes ran, or had space
 */
public record Plan(List<Move> moves, List<Skipped> skipped) {
    /**
     * One replica goes to another node.
     *
     * @param isInProgress whether the cluster had begun it before the planning
     */
    public record Move(Group group, String from, String to, boolean isInProgress) {}

    /**
     * A group that stays where it is for now.
     *
     * @param awaited the ids of the nodes that it waits for
     */
    public record Skipped(Group group, Reason reason, List<String> awaited) {}

    /** Why a group is skipped. */
    public enum Reason {
        /** So many voters are down or halted that its members cannot change. */
        NO_QUORUM,
        /** A voter is down or halted, so the group has more urgent needs than an even load. */
        VOTER_DOWN,
        /** Its move cannot end, because the target is down, has halted, or has left the cluster. */
        MOVE_STUCK,
        /** Its move would cost a voter, so an operator must remove the source. */
        MOVE_HELD,
        /** Only nodes that are down could take the replica of the node that leaves. */
        TARGET_DOWN,
        /** The nodes that could take the replica of the node that leaves lack disk space, or have too many groups. */
        TARGET_FULL
    }
}
