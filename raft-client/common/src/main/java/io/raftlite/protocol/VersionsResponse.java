package io.raftlite.protocol;

import java.util.List;
import java.util.Optional;

/**
 * The versions that a node with groups knows for some of them.
 *
 * @param groups lacks those for which the node cannot say that yet
 */
public record VersionsResponse(List<Group> groups) {
    /**
     * One group at this node.
     *
     * @param id that of its member; empty if the group does not run here
     * @param versions empty if its state machine declares none
     */
    public record Group(String name, String id, @Omitted Optional<VersionInfo> versions) {}
}
