package io.raftlite.client;

import java.util.List;

/**
 * The plan by which the survivors continue after a majority was lost. Nodes are given by their names.
 *
 * @param plan identifies the new clusters; equal for a repetition
 * @param staged whether the survivors have stored the plan; false for a preview, and if there is nothing to do
 * @param restart the nodes that apply the plan at their next start
 * @param tolerates how many further failures every continuing group tolerates, once its new members have caught up
 * @param groups one for each group, and for the catalog; a cluster without groups has one with an empty name
 */
@HasDerivedGetters
public record Recovery(
        String plan,
        boolean staged,
        List<String> lost,
        List<String> survivors,
        List<String> restart,
        int tolerates,
        List<Group> groups) {

    /** What becomes of a group. */
    public enum Outcome {
        /** It still has a majority, and loses nothing. */
        KEPT,
        /** It continues as a new cluster. Entries that only the lost nodes had are gone. */
        RECOVERED,
        /** No surviving member has its data, so it must be restored from a backup. */
        LOST,
        /** Nothing is done about it; its note says why. */
        BLOCKED,
        /** It was deleted, and a survivor still has a copy. */
        DELETED
    }

    /**
     * The plan for one group.
     *
     * @param kind the kind of a run-time group; empty for any other
     * @param cluster the cluster id with which it continues; empty if it does not
     * @param source the node with the most complete copy; empty if there is none
     * @param lastIndex the last entry of that copy
     * @param members the members that continue
     * @param removed the members that do not
     * @param added the survivors that become members in their place
     * @param outdated the survivors whose copies are not used
     * @param note what the operator must know or do; empty if nothing
     */
    public record Group(
            String group,
            Outcome outcome,
            String kind,
            String cluster,
            String source,
            long lastIndex,
            long lastTerm,
            List<String> members,
            List<String> removed,
            List<String> added,
            List<String> outdated,
            int tolerates,
            String note) {

        public Group {
            members = List.copyOf(members);
            removed = List.copyOf(removed);
            added = List.copyOf(added);
            outdated = List.copyOf(outdated);
        }
    }

    public Recovery {
        lost = List.copyOf(lost);
        survivors = List.copyOf(survivors);
        restart = List.copyOf(restart);
        groups = List.copyOf(groups);
    }

    /** Returns whether every group continues, so that none is {@link Outcome#LOST} or {@link Outcome#BLOCKED}. */
    public boolean isComplete() {
        return groups.stream().noneMatch(group -> group.outcome == Outcome.LOST || group.outcome == Outcome.BLOCKED);
    }
}
