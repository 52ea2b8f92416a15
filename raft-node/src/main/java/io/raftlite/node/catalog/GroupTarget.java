package io.raftlite.node.catalog;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The group that an operation is meant for. A name comes back after a delete, so a client reads the catalog once, and sends what it
 * has seen with each attempt. Then an attempt that a paused node executes late cannot hit the next group of that name.
 *
 * @param id for a move or a delete: the group's id, or the empty string if the name had no group; absent for any group of that name
 * @param readIndex for a create: the index of the catalog that the client has read; absent to create the group in any case
 */
public record GroupTarget(String name, Optional<String> id, OptionalLong readIndex) {
    /** Returns the target of a client that has not read the catalog. */
    public static GroupTarget named(String name) {
        return new GroupTarget(name, Optional.empty(), OptionalLong.empty());
    }

    /** Returns the target of a client that has read this state. */
    public static GroupTarget in(Catalog.State state, String name) {
        String id = state.group(name).map(GroupEntry::id).orElse("");
        return new GroupTarget(name, Optional.of(id), OptionalLong.of(state.index()));
    }

    /** Returns the group, unless it is gone or another one has its name. */
    Optional<GroupEntry> find(Catalog.State state) {
        return state.group(name).filter(group -> id.isEmpty() || id.get().equals(group.id()));
    }

    /**
     * Returns whether another attempt may have created the group, and it may have been deleted since. The catalog does not
     * remember names, so any delete counts. An index that it has not reached is of the catalog before a recovery.
     */
    boolean mayHaveBeenDeleted(Catalog.State state) {
        return state.group(name).isEmpty()
                && readIndex.stream().anyMatch(index -> index < state.deleteIndex() || index > state.index());
    }
}
