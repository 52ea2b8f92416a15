package io.raftlite.client;

import java.util.List;

/**
 * The moves of groups that {@link ClusterAdmin#planRebalance} or {@link ClusterAdmin#planRemoval} proposes. Nothing moves until
 * {@link ClusterAdmin#moveGroups} gets the plan.
 *
 * @param moves those of one group are made in this order
 * @param skipped the groups that stay where they are until more nodes run, or have space
 */
public record MovePlan(List<Move> moves, List<Skipped> skipped) {
    /**
     * One replica of a group goes to another node.
     *
     * @param groupId keeps the move from a later group with that name; empty for the group that has the name when the move begins
     * @param bytes about how much the new node must copy; 0 if unknown
     * @param isInProgress whether the cluster has begun it already
     * @param voters the ids of the group's voters after this move. The move is refused if it would lead to other voters, because the
     *     group has changed since the plan was made. Empty to make the move in any case.
     */
    public record Move(
            String group,
            String groupId,
            Groups.Node from,
            Groups.Node to,
            long bytes,
            boolean isInProgress,
            List<String> voters) {
        public Move {
            voters = List.copyOf(voters);
        }
    }

    /**
     * A group that cannot move now.
     *
     * @param code {@code no-quorum}; {@code voter-down}; {@code move-stuck} if the target of its move has failed or left;
     *     {@code move-held} if source and target both vote, as after a recovery;
     *     {@code target-down} if only nodes that are down could take it; or {@code target-full} if those that could
     *     take it have no space
     * @param reason the same for people, with the names of those nodes
     */
    public record Skipped(String group, String code, String reason) {}

    public MovePlan {
        moves = List.copyOf(moves);
        skipped = List.copyOf(skipped);
    }
}
