package io.raftlite.protocol;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One node's copy of the catalog, which has the run-time groups.
 *
 * @param index the last index of the catalog's log that the copy reflects
 * @param unlisted the run-time groups of which the node has data, although the catalog does not list them
 */
public record CatalogResponse(
        long index, List<GroupNode> nodes, List<Group> groups, List<Leftover> leftovers, List<String> unlisted) {
    /**
     * A group.
     *
     * @param id distinguishes it from earlier and later groups with the same name
     * @param founded whether its log exists
     * @param configurationIndex the index of these members in the group's log; empty until it is founded
     */
    public record Group(
            String name,
            String id,
            String kind,
            boolean founded,
            List<GroupNode> members,
            Optional<Move> move,
            @Omitted OptionalLong configurationIndex) {
        /** Returns whether the node with this id is a member. */
        public boolean has(String node) {
            return members.stream().anyMatch(member -> member.id().equals(node));
        }
    }

    /** A move that is in progress. */
    public record Move(GroupNode from, GroupNode to) {}

    /** The data of a group that was deleted or has moved away, which a node has yet to delete. */
    public record Leftover(String group, GroupNode node) {}

    /** What the catalog has under one name, at an index. */
    public record Entry(long index, Optional<Group> group, List<Leftover> leftovers) {
        /** Returns the id of the group; empty if there is no group. */
        public String id() {
            return group.map(Group::id).orElse("");
        }

        /** Returns whether there is neither a group with this name nor a leftover. */
        public boolean isEmpty() {
            return group.isEmpty() && leftovers.isEmpty();
        }
    }

    /**
     * The response to a create, a move or a delete, with what the catalog then has under the name.
     *
     * @param done whether the change is complete; if not, the client repeats it
     * @param found whether there was anything to delete; only for a delete
     */
    public record Change(
            boolean done, @Omitted Optional<Boolean> found, Optional<Group> group, List<Leftover> leftovers) {}

    /** Returns what this copy has under a name. */
    public Entry entry(String name) {
        return new Entry(
                index,
                groups.stream().filter(group -> group.name().equals(name)).findAny(),
                leftovers.stream()
                        .filter(leftover -> leftover.group().equals(name))
                        .toList());
    }
}
