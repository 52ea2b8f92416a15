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
 * @param faults the copies that need a repair, or have failed to open
 * @param nodes the ports of the nodes that may have other groups
 * @param catalogIndex the index of the node's copy of the catalog; empty if it has none
 * @param states {@code up}, {@code drained} or {@code unreachable} for each of the nodes, if the request has asked for that
 * @param details empty unless the request has asked for them
 */
public record GroupsResponse(
        String id,
        String name,
        List<Group> groups,
        @Omitted List<Fault> faults,
        List<String> nodes,
        OptionalLong catalogIndex,
        @Omitted Optional<Map<String, String>> states,
        Optional<NodeDetails> details) {
    /** The request for a list with details. */
    public static final String DETAILS = ApiRoute.GROUPS_OF_NODE.path() + "?details";

    /** Returns the groups of which the node knows that its copy is outdated. What such a copy says about its group does not count. */
    public List<String> outdated() {
        return faults.stream()
                .filter(fault -> fault.code().equals(ConditionCode.OUTDATED.code()))
                .map(Fault::group)
                .toList();
    }

    /** A {@linkplain StatusResponse.Condition condition} of the node's copy of a group. */
    public record Fault(String group, String code, String detail) {}

    /**
     * What decides whether a node can take another group.
     *
     * @param standby whether it was started as a standby; the catalog learns that a little after the node has joined
     * @param freeBytes empty if the node has no disk, or does not know
     */
    public record NodeDetails(
            String zone,
            boolean drained,
            boolean standby,
            List<String> kinds,
            OptionalLong freeBytes,
            OptionalLong availableBytes)
            implements Inline {}

    /**
     * The size and the voters of a group.
     *
     * @param bytes the log, the snapshots and the database of this copy
     * @param lagging the members that are far behind, or do not respond; only a leader knows them
     * @param conditions what is wrong with this copy
     */
    public record GroupDetails(
            long bytes,
            List<String> voters,
            List<String> lagging,
            @Omitted List<StatusResponse.Condition> conditions) implements Inline {}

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
            List<GroupNode> members,
            Optional<GroupDetails> details) {}
}
