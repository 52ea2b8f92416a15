package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.explored;
import static io.raftlite.mutants.Mutant.simulated;

import java.util.List;

/** Faults in changes of the members. */
final class MembershipMutants {
    private MembershipMutants() {}

    static List<Mutant> all() {
        return List.of(
                explored(
                        "only the new half of a joint configuration decides",
                        "Quorum.java",
                        "return outgoing.isEmpty() ? reached : Math.min(reached, reachedBy(outgoing, value));",
                        "return reached;",
                        "joint consensus"),
                explored(
                        "a configuration outlives its entry",
                        "Server.java",
                        "if (configurations.truncateFrom(index)) {",
                        "if (configurations.truncateFrom(Long.MAX_VALUE)) {",
                        "configurations follow the log"),
                simulated(
                        "a repair skips its first step",
                        "MembershipChanger.java",
                        "member.as(kind).boundTo(Member.NO_DISK)",
                        "member.boundTo(0)",
                        "repair"),
                simulated(
                        "learners count as voters",
                        "Configuration.java",
                        "return idsOf(Member.Kind.VOTER);",
                        "return members.stream().filter(m -> m.kind() != Member.Kind.LEAVING).map(Member::id).toList();",
                        "member kinds"),
                simulated(
                        "a change begins while another is in progress",
                        "MembershipChanger.java",
                        "} else if (before.isJoint() || index > server.commitIndex()) {",
                        "} else if (before.isJoint() && index < 0) {",
                        "one change at a time"),
                explored(
                        "the joint configuration is left before it is committed",
                        "MembershipChanger.java",
                        "if (!isLatestCommitted()) {",
                        "if (server.commitIndex() < noOpIndex) {",
                        "joint consensus"),
                simulated(
                        "a member gets a vote for what it has stored, not applied",
                        "CatchUpTracker.java",
                        "if (hasResponded && appliedIndex.orElse(Long.MAX_VALUE) >= endApplied) {",
                        "if (hasResponded) {",
                        "joining members"),
                explored(
                        "a leader that was removed keeps leading",
                        "MembershipChanger.java",
                        "                && !server.configuration().isIncomingVoter(server.self());",
                        "                && !server.configuration().isVoter(server.self())\n                && noOpIndex < 0;",
                        "a removed leader"),
                simulated(
                        "the indexes of two logs are compared",
                        "Handshake.java",
                        "boolean isSameLog = isSameLog(sender);",
                        "boolean isSameLog = true;",
                        "the identity of a log"),
                simulated(
                        "a server keeps the uncommitted id of another log",
                        "Follower.java",
                        "if (server.founding().yieldTo(leader, logId)) {",
                        "if (verifiedIndex < 0) {",
                        "the identity of a log"),
                simulated(
                        "a log takes commands before its id is committed",
                        "Founding.java",
                        "return committedId() == LogId.NONE && server.configuration().logId() != LogId.NONE;",
                        "return committedId() == LogId.NONE && server.configuration().logId() != LogId.NONE"
                                + " && server.roleName() != Status.RoleName.LEADER;",
                        "the identity of a log"));
    }
}
