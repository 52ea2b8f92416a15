package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Members.Member;
import io.raftlite.client.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides the state of one group, or of a cluster without groups, and that of each of its nodes. {@link Diagnosis} advises by these
 * states alone, so that no two pieces of advice assume different ones.
 *
 * @param reports the status responses; empty if only the status is known
 * @param members the members of the newest configuration; empty if unknown
 */
record GroupState(ClusterStatus status, List<StatusReport> reports, List<Member> members) {

    /** A follower learns of a commit with the next message, so it is always a few entries behind. */
    private static final long UP_TO_DATE_LAG = 100;

    QuorumState quorum() {
        if (status.nodes().stream().noneMatch(NodeStatus::reachable)) {
            return QuorumState.NO_RESPONSE;
        }
        boolean hasLeader = status.leader().isPresent();
        if (spareVoters() < 0) {
            if (!voters(NodeStatus::isHalted).isEmpty()) {
                return QuorumState.HALTED;
            }
            return hasLeader || moved().isEmpty() ? QuorumState.LOST : QuorumState.LOST_AFTER_MOVE;
        }
        if (hasLeader) {
            return QuorumState.SERVING;
        }
        if (voters(NodeStatus::diskFull).size() > spareVoters()) {
            return QuorumState.DISKS_FULL;
        }
        if (voters(this::hasLostData).size() > spareVoters()) {
            return QuorumState.DATA_LOST;
        }
        return moved().size() > 1 ? QuorumState.MOVED : QuorumState.ELECTING;
    }

    MemberState of(NodeStatus node) {
        if (NodeStatuses.isForeign(node)) {
            return node.problem().startsWith(NodeStatuses.LEFT_BEHIND) ? MemberState.LEFT_BEHIND : MemberState.FOREIGN;
        }
        if (node.isHalted()) {
            return MemberState.HALTED;
        }
        if (UnreachableReason.of(node) == UnreachableReason.NOT_OPENED) {
            return MemberState.NOT_OPENED;
        }
        if (!node.reachable()) {
            return node.isVouchedFor() ? MemberState.DISTANT : MemberState.DOWN;
        }
        return node.refusal().isEmpty() ? ofRunning(node) : MemberState.REFUSED;
    }

    private MemberState ofRunning(NodeStatus node) {
        Optional<NodeStatus> leader = status.leader();
        if (node.role().equals(NodeStatuses.REMOVED)) {
            if (has(node, own -> own.members().isEmpty() && !own.response().parked())) {
                return MemberState.JOINING;
            }
            // Without a leader, the newest configuration that is known here may be outdated.
            if (leader.isPresent()) {
                return MemberState.REMOVED;
            }
        }
        if (has(node, own -> own.response().parked())) {
            return MemberState.PARKED;
        }
        if (NodeStatuses.isStalled(node)) {
            return MemberState.STALLED;
        }
        if (leader.isPresent() && !Diagnosis.follows(node, leader.get())) {
            return MemberState.NOT_FOLLOWING;
        }
        if (leader.isPresent() && has(node, own -> own.response().unready().isPresent())) {
            return MemberState.UNREADY;
        }
        return status.lag(node) > UP_TO_DATE_LAG && !NodeStatuses.isCatchingUp(node)
                ? MemberState.BEHIND
                : MemberState.WORKING;
    }

    List<NodeStatus> voters(Predicate<NodeStatus> condition) {
        return status.nodes().stream()
                .filter(NodeStatus::voter)
                .filter(condition)
                .toList();
    }

    int voterCount() {
        return voters(any -> true).size();
    }

    int neededVoters() {
        return voterCount() / 2 + 1;
    }

    /** Returns the voters that take no part in the protocol. */
    List<NodeStatus> down() {
        return voters(node -> node.isHalted() || (!node.reachable() && !node.isVouchedFor()));
    }

    /** Returns how many more voters may go down; negative if the quorum is lost. */
    int spareVoters() {
        return voterCount() - down().size() - neededVoters();
    }

    /** Returns whether the members refuse a node because its data is lost or old. */
    boolean hasLostData(NodeStatus node) {
        return members.stream().anyMatch(member -> member.id().equals(node.id()) && MemberLists.hasLostData(member));
    }

    /** Returns the nodes whose own addresses differ from those in the configuration. */
    List<StatusReport> moved() {
        return reports.stream()
                .filter(report -> members.stream()
                        .anyMatch(member ->
                                member.id().equals(report.id()) && !member.url().equals(report.ownUrl())))
                .toList();
    }

    Optional<StatusReport> report(NodeStatus node) {
        return reports.stream().filter(own -> own.id().equals(node.id())).findFirst();
    }

    boolean has(NodeStatus node, Predicate<StatusReport> condition) {
        return report(node).filter(condition).isPresent();
    }
}
