package io.raftlite.node.catalog;

/**
 * A node's copy of a group that it has yet to delete, because the group was deleted or has moved away.
 *
 * @param index the catalog's index at which the copy became obsolete, so that a late confirmation does not match a
 *     later leftover
 * @param configurationIndex the index of the group's configuration that lacks the node; {@link Long#MAX_VALUE} if the
 *     group was deleted
 * @param quorum of the deleted group, which could still elect a leader while so many leftovers exist
 */
public record Leftover(String group, String node, long index, long configurationIndex, int quorum) {
    boolean isOfDeletedGroup() {
        return configurationIndex == Long.MAX_VALUE;
    }

    /** Returns whether the same catalog command has created both leftovers. */
    boolean isSibling(Leftover other) {
        return index == other.index;
    }
}
