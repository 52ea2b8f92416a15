package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.text.Endpoint;
import io.raftlite.health.GroupHealth;
import io.raftlite.health.MemberHealth;
import java.net.URI;
import java.util.List;

/** The roles and problem codes in a {@link NodeStatus}, and how other nodes' reports change one. */
public final class NodeStatuses {
    public static final String LEADER = "leader";
    static final String CANDIDATE = "candidate";
    static final String PRE_CANDIDATE = "pre-candidate";
    static final String REMOVED = "removed";
    static final String FOREIGN = "foreign";
    static final String LEFT_BEHIND = "left-behind";
    static final String MEMORY_SCARCE = "memory-nearly-full";
    static final String TOO_SMALL = "heap-too-small";
    public static final String HALTED = "halted";
    private static final String WAITS = "does not vote yet: ";

    private NodeStatuses() {}

    /** Returns the status of a node that does not respond. */
    static NodeStatus unreachable(URI url, String code, String problem) {
        return new NodeStatus(
                url, "", url.toString(), true, false, problem, "", 0, 0, 0, "", "", false, "", "", code, "");
    }

    /** Adds what the leader says about this member: why messages are refused, and why it does not vote yet. */
    static NodeStatus seen(NodeStatus node, String newRefusal, String waitsFor) {
        String waits = waitsFor.isEmpty() ? node.underWay() : WAITS + waitsFor;
        return with(
                node, node.url(), node.id(), node.name(), node.voter(), node.role(), node.term(), newRefusal, waits);
    }

    static NodeStatus known(NodeStatus node, String newId, String newName, boolean isVoter) {
        return with(
                node, node.url(), newId, newName, isVoter, node.role(), node.term(), node.refusal(), node.underWay());
    }

    /** Returns the status of a group's member with the name and the address of its node. */
    static NodeStatus ofNode(NodeStatus node) {
        String suffix = Endpoint.groupPath(node.url()).replaceFirst("^/groups", "");
        URI port = Endpoint.withoutGroup(node.url());
        String own = node.name().endsWith(suffix)
                ? node.name().substring(0, node.name().length() - suffix.length())
                : node.name();
        return with(
                node,
                port,
                node.id(),
                node.name().equals(node.url().toString()) ? port.toString() : own,
                node.voter(),
                node.role(),
                node.term(),
                node.refusal(),
                node.underWay());
    }

    /** Adds that the node runs, but is not a member, with its own address, which is needed to add it again. */
    static NodeStatus removed(NodeStatus node, URI ownUrl) {
        return with(node, ownUrl, node.id(), node.name(), false, REMOVED, node.term(), node.refusal(), node.underWay());
    }

    /** Adds the role and term that other nodes know of a node that cannot be reached from here. */
    static NodeStatus vouched(NodeStatus node, String knownRole, long knownTerm) {
        return with(
                node,
                node.url(),
                node.id(),
                node.name(),
                node.voter(),
                knownRole,
                knownTerm,
                node.refusal(),
                node.underWay());
    }

    /** Replaces what other nodes know better; the rest is the node's own response. */
    private static NodeStatus with(
            NodeStatus node,
            URI newUrl,
            String newId,
            String newName,
            boolean isVoter,
            String newRole,
            long newTerm,
            String newRefusal,
            String newUnderWay) {
        return new NodeStatus(
                newUrl,
                newId,
                newName,
                isVoter,
                node.reachable(),
                node.problem(),
                newRole,
                newTerm,
                node.commitIndex(),
                node.appliedIndex(),
                node.leaderId(),
                newRefusal,
                node.diskFull(),
                newUnderWay,
                node.version(),
                node.problemCode(),
                node.health());
    }

    /** Returns whether the node belongs to another cluster, to which its endpoint leads by mistake. */
    static boolean isForeign(NodeStatus node) {
        return node.problemCode().equals(FOREIGN) || node.problemCode().equals(LEFT_BEHIND);
    }

    static NodeStatus judged(NodeStatus node, MemberHealth health) {
        return new NodeStatus(
                node.url(),
                node.id(),
                node.name(),
                node.voter(),
                node.reachable(),
                node.problem(),
                node.role(),
                node.term(),
                node.commitIndex(),
                node.appliedIndex(),
                node.leaderId(),
                node.refusal(),
                node.diskFull(),
                node.underWay(),
                node.version(),
                node.problemCode(),
                health.code());
    }

    /** Returns the state that {@link NodeStatus#health} names; a status that a program has created may name none. */
    public static MemberHealth health(NodeStatus node) {
        return MemberHealth.ofCode(node.health()).orElse(MemberHealth.OK);
    }

    /** Returns whether a node is lagging by its own report alone. A lag in entries is normal under load, and may never end. */
    public static boolean reportsCatchingUp(ClusterStatus status, NodeStatus node) {
        return health(node) == MemberHealth.LAGGING && status.lag(node) <= GroupState.UP_TO_DATE_LAG;
    }

    /** Judges a cluster without the responses from which its status was made. */
    public static GroupHealth health(ClusterStatus status) {
        return new GroupState(status, List.of(), List.of()).health();
    }

    public static boolean isOutdated(NodeStatus node) {
        return node.health().equals(MemberHealth.OUTDATED.code());
    }

    /** Returns whether it is a candidate, and therefore knows no leader. */
    public static boolean isElecting(NodeStatus node) {
        return node.role().equals(CANDIDATE) || node.role().equals(PRE_CANDIDATE);
    }

    /** Returns the nodes that have responded. */
    public static List<NodeStatus> reachable(ClusterStatus status) {
        return status.nodes().stream().filter(NodeStatus::reachable).toList();
    }

    public static List<NodeStatus> unremoved(ClusterStatus status) {
        return status.nodes().stream()
                .filter(node -> !node.role().equals(REMOVED))
                .toList();
    }
}
