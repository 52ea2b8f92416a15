package io.raftlite.protocol;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The groups that run at one node.
 *
 * @param id the node's id
 * @param name the node's display name
 * @param nodes the ports of the nodes that may have other groups
 * @param catalogIndex the index of the node's copy of the catalog; empty if it has none
 * @param states {@code up}, {@code drained} or {@code unreachable} for each of the nodes, if the request has asked for that
 */
public record GroupsResponse(
        String id,
        String name,
        List<Group> groups,
        List<String> nodes,
        OptionalLong catalogIndex,
        @Omitted Optional<Map<String, String>> states) {
    public static final String PATH = "/groups";

    /**
     * A group, as this node's member of it sees it.
     *
     * @param orphan whether it runs here although the node is no member of such a group
     */
    public record Group(
            String name,
            String url,
            String role,
            long term,
            Optional<LeaderInfo> leader,
            boolean halted,
            boolean orphan,
            List<GroupNode> members) {}
}
