package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Members.Member;
import io.raftlite.client.NodeStatus;
import io.raftlite.protocol.ConditionCode;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.StatusResponse.Condition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
        return node.refusal().isEmpty() && !hasLostData(node) ? ofRunning(node) : MemberState.REFUSED;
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
        return voters(GroupState::isDown);
    }

    private static boolean isDown(NodeStatus node) {
        return node.isHalted() || (!node.reachable() && !node.isVouchedFor());
    }

    /** Returns how many more voters may go down; negative if the quorum is lost. */
    int spareVoters() {
        return voterCount() - down().size() - neededVoters();
    }

    /**
     * Returns whether the members refuse a node because its data is lost or old. The incarnations show that before the first refusal,
     * for which a quiescent group may need a minute.
     */
    boolean hasLostData(NodeStatus node) {
        OptionalLong recorded = recorded(node).map(MemberInfo::incarnation).orElse(OptionalLong.empty());
        OptionalLong own = report(node)
                .map(report -> report.response().memberIncarnation())
                .orElse(OptionalLong.empty());
        if (recorded.equals(OptionalLong.of(MemberInfo.NO_DISK))) {
            return true;
        }
        if (recorded.isPresent() && recorded.getAsLong() != 0 && own.isPresent()) {
            return !recorded.equals(own);
        }
        if (recorded.isPresent() && recorded.getAsLong() == 0) {
            // Without a leader, these may be the first members, as a wiped founder has them.
            return status.leader().isEmpty()
                    && conditions(node).anyMatch(condition -> condition.is(ConditionCode.REFUSED));
        }
        return members.stream().anyMatch(member -> member.id().equals(node.id()) && MemberLists.hasLostData(member));
    }

    /** Returns a node as the newest configuration has it. */
    Optional<MemberInfo> recorded(NodeStatus node) {
        return StatusAggregator.newest(reports).stream()
                .flatMap(newest -> newest.response().members().stream())
                .filter(member -> member.id().equals(node.id()))
                .findFirst();
    }

    /** Returns the conditions of a node, or why it has failed to open the group. It then reports no id. */
    private Stream<Condition> conditions(NodeStatus node) {
        return report(node)
                .or(() -> reports.stream()
                        .filter(report -> report.url().equals(node.url()))
                        .findFirst())
                .stream()
                .flatMap(report -> report.response().conditions().stream());
    }

    Optional<Condition> openFailure(NodeStatus node) {
        return node.reachable() ? Optional.empty() : conditions(node).findFirst();
    }

    Optional<Condition> damage(NodeStatus node) {
        return conditions(node).filter(Condition::isDamage).findFirst();
    }

    /** Returns why a node needs a repair, as a clause. */
    Optional<String> fault(NodeStatus node) {
        if (damage(node).isPresent()) {
            return damage(node).map(damage -> "its data is damaged: " + damage.detail());
        }
        if (recorded(node).filter(MemberInfo::isBarred).isPresent()) {
            return Optional.of("it is barred, because its repair has not ended");
        }
        return Optional.of("the others refuse it, because its data is lost or old")
                .filter(text -> hasLostData(node));
    }

    /** Returns the ids of the voters that cannot commit the repair of a node: that node, and those that are down or refused. */
    List<String> missingVoters(NodeStatus repaired) {
        return status.nodes().stream()
                .filter(node -> members.stream()
                        .anyMatch(member -> member.isVoter() && member.id().equals(node.id())))
                .filter(node -> node.id().equals(repaired.id()) || isDown(node) || hasLostData(node))
                .map(NodeStatus::id)
                .toList();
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
