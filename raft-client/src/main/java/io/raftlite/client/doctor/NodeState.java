package io.raftlite.client.doctor;

import io.raftlite.client.text.Endpoint;
import io.raftlite.health.MemberHealth;
import java.net.URI;

/**
 * What is known about a node in one group. All findings are computed on this type; {@link NodeStatuses} converts it for programs.
 *
 * @param id empty if unknown
 * @param voter true if unknown
 * @param refusal why messages between it and the leader are refused; empty if they are not
 * @param underWay what it is busy with or waits for, in words
 * @param health {@code OK} until it is judged
 */
public record NodeState(
        URI url,
        String id,
        String name,
        boolean voter,
        NodeRole role,
        long term,
        String refusal,
        String underWay,
        MemberHealth health,
        Own own) {

    /** The part that follows from the node's own response, or from the lack of one. No report of another node changes it. */
    public record Own(
            boolean reachable,
            ProblemCode problemCode,
            String problem,
            long commitIndex,
            long appliedIndex,
            String leaderId,
            boolean diskFull,
            String version) {}

    /** Returns the state of a node that does not respond. */
    static NodeState unreachable(URI url, ProblemCode code, String problem) {
        Own own = new Own(false, code, problem, 0, 0, "", false, "");
        return new NodeState(url, "", url.toString(), true, NodeRole.UNKNOWN, 0, "", "", MemberHealth.OK, own);
    }

    /** Adds what the leader says about this member: why messages are refused, and why it does not vote yet. */
    NodeState seen(String newRefusal, String waitsFor) {
        String waits = waitsFor.isEmpty() ? underWay : "does not vote yet: " + waitsFor;
        return new NodeState(url, id, name, voter, role, term, newRefusal, waits, health, own);
    }

    /** Adds what a configuration, or the list of groups, says about this member. */
    NodeState known(String newId, String newName, boolean isVoter) {
        return new NodeState(url, newId, newName, isVoter, role, term, refusal, underWay, health, own);
    }

    /** Adds that the node runs, but is not a member, with its own address, which is needed to add it again. */
    NodeState removed(URI ownUrl) {
        return new NodeState(ownUrl, id, name, false, NodeRole.REMOVED, term, refusal, underWay, health, own);
    }

    /** Adds the role and term that other nodes know of a node that cannot be reached from here. */
    NodeState vouched(NodeRole knownRole, long knownTerm) {
        return new NodeState(url, id, name, voter, knownRole, knownTerm, refusal, underWay, health, own);
    }

    NodeState judged(MemberHealth newHealth) {
        return new NodeState(url, id, name, voter, role, term, refusal, underWay, newHealth, own);
    }

    /** Returns the state of a group's member with the name and the address of its node. */
    NodeState ofNode() {
        String suffix = Endpoint.groupPath(url).replaceFirst("^/groups", "");
        URI port = Endpoint.withoutGroup(url);
        String plain = name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name;
        String nodeName = name.equals(url.toString()) ? port.toString() : plain;
        return new NodeState(port, id, nodeName, voter, role, term, refusal, underWay, health, own);
    }

    public boolean reachable() {
        return own.reachable;
    }

    public ProblemCode problemCode() {
        return own.problemCode;
    }

    public String problem() {
        return own.problem;
    }

    public String leaderId() {
        return own.leaderId;
    }

    public boolean diskFull() {
        return own.diskFull;
    }

    public String version() {
        return own.version;
    }

    /** Returns why it has not reported its status; {@code STOPPED} if no other reason is known. */
    UnreachableReason reason() {
        return own.problemCode instanceof UnreachableReason reason ? reason : UnreachableReason.STOPPED;
    }

    boolean isHalted() {
        return own.problemCode == NodeProblem.HALTED;
    }

    /** Returns whether it belongs to another cluster, to which its endpoint leads by mistake. */
    boolean isForeign() {
        return own.problemCode == NodeProblem.FOREIGN || own.problemCode == NodeProblem.LEFT_BEHIND;
    }

    boolean isOutdated() {
        return health == MemberHealth.OUTDATED;
    }

    /** Returns whether other nodes know it as part of a working group, although it cannot be reached from here. */
    boolean isVouchedFor() {
        return !reachable() && !role.equals(NodeRole.UNKNOWN);
    }

    /** Returns whether the node itself has reported that it is the leader. */
    boolean isLeader() {
        return reachable() && !isHalted() && role.equals(NodeRole.LEADER);
    }

    /** Returns whether it is a candidate, and therefore knows no leader. */
    boolean isElecting() {
        return role.equals(NodeRole.CANDIDATE) || role.equals(NodeRole.PRE_CANDIDATE);
    }

    boolean isRemoved() {
        return role.equals(NodeRole.REMOVED);
    }

    boolean follows(NodeState leader) {
        return id.equals(leader.id)
                || (!isElecting() && !role.equals(NodeRole.LEADER) && leaderId().equals(leader.id));
    }

    /** Returns its name with its address, for a finding. */
    String label() {
        return name.equals(url.toString()) ? name : name + " (" + url + ")";
    }
}
