package io.raftlite.client.doctor;

import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Advice;
import io.raftlite.health.GroupHealth;
import io.raftlite.health.MemberHealth;
import io.raftlite.health.Observation;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.MemberKind;
import io.raftlite.protocol.StatusResponse.Condition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Refines the {@link GroupHealth} of one group, or of a cluster without groups, into the states that need different advice.
 * {@link Diagnosis} advises by these states alone, so that no two pieces of advice assume different ones.
 *
 * @param reports the status responses; empty if only the status is known
 * @param members the members of the newest configuration; empty if unknown
 * @param health has a member for each of the nodes
 */
record GroupState(GroupNodes nodes, List<StatusReport> reports, List<Member> members, GroupHealth health) {

    static final String MAY_HOLD_WRITES = "the copy may hold writes that the group lacks";

    /** A follower learns of a commit with the next message, so it is always a few entries behind. */
    static final long UP_TO_DATE_LAG = 100;

    GroupState(GroupNodes nodes, List<StatusReport> reports, List<Member> members) {
        this(
                nodes,
                reports,
                members,
                GroupHealth.of(
                        nodes.all().stream()
                                .map(node -> observe(node, nodes, reports))
                                .toList(),
                        nodes.leader().isPresent()));
    }

    /** Judges nodes without the responses from which their states were made. */
    GroupState(GroupNodes nodes) {
        this(nodes, List.of(), List.of());
    }

    /** Returns how many more voters may fail, by the states of the nodes alone. */
    static int tolerates(GroupNodes nodes) {
        return Math.max(0, new GroupState(nodes).health.tolerates());
    }

    private static Observation observe(NodeState node, GroupNodes nodes, List<StatusReport> reports) {
        Optional<StatusReport> own = source(node, reports);
        boolean runs = node.reason() == UnreachableReason.NOT_OPENED;
        boolean follows = nodes.leader().filter(leader -> node.follows(leader)).isPresent();
        return Observation.of(node.voter(), own.map(StatusReport::conditions).orElse(List.of()))
                .with(node.health(), node.health() != MemberHealth.OK)
                .with(runs ? MemberHealth.STARTING : MemberHealth.DOWN, !node.reachable() && !node.isVouchedFor())
                .with(MemberHealth.HALTED, node.isHalted())
                .with(MemberHealth.DISCONNECTED, !node.refusal().isEmpty())
                .with(MemberHealth.DISK_FULL, node.diskFull())
                .with(MemberHealth.NO_LEADER, node.reachable() && !follows)
                .with(MemberHealth.LAGGING, node.reachable() && nodes.lag(node) > UP_TO_DATE_LAG)
                .withDisk(
                        recorded(node, reports),
                        own.map(report -> report.response().memberIncarnation()).orElse(OptionalLong.empty()));
    }

    /** A node that has failed to open the group reports why, but no id. */
    private static Optional<StatusReport> source(NodeState node, List<StatusReport> reports) {
        return reports.stream()
                .filter(report -> report.isReachable() == node.reachable())
                .filter(report -> node.reachable()
                        ? report.id().equals(node.id())
                        : report.url().equals(node.url()))
                .findFirst();
    }

    GroupHealth.Member judged(NodeState node) {
        return health.members().get(nodes.all().indexOf(node));
    }

    boolean hasJoiningMember() {
        return members.stream().anyMatch(member -> MemberKind.JOINING.is(member.kind()));
    }

    /** Returns whether the group takes commands. Only then may advice change its members. */
    boolean isServing() {
        return quorum() == QuorumState.SERVING;
    }

    QuorumState quorum() {
        if (nodes.all().stream().noneMatch(NodeState::reachable)) {
            return QuorumState.NO_RESPONSE;
        }
        boolean hasLeader = nodes.leader().isPresent();
        if (!hasLeader && members.isEmpty() && !reports.isEmpty()) {
            return QuorumState.NO_CONFIGURATION;
        }
        if (spareVoters() < 0) {
            if (!voters(NodeState::isHalted).isEmpty()) {
                return QuorumState.HALTED;
            }
            return hasLeader || moved().isEmpty() ? QuorumState.LOST : QuorumState.LOST_AFTER_MOVE;
        }
        if (hasLeader && health.tolerates() >= 0) {
            return QuorumState.SERVING;
        }
        if (!hasLeader && health.spare(member -> !member.isDown() && !member.is(MemberHealth.DISK_FULL)) < 0) {
            return QuorumState.DISKS_FULL;
        }
        if (health.tolerates() < 0) {
            return QuorumState.DATA_LOST;
        }
        return moved().size() > 1 ? QuorumState.MOVED : QuorumState.ELECTING;
    }

    MemberState of(NodeState node) {
        if (node.isForeign()) {
            return node.problemCode() == NodeProblem.LEFT_BEHIND ? MemberState.LEFT_BEHIND : MemberState.FOREIGN;
        }
        if (node.isHalted()) {
            return MemberState.HALTED;
        }
        if (node.reason() == UnreachableReason.NOT_OPENED) {
            return MemberState.NOT_OPENED;
        }
        if (!node.reachable()) {
            return node.isVouchedFor() ? MemberState.DISTANT : MemberState.DOWN;
        }
        return node.refusal().isEmpty() && !hasLostData(node) ? ofRunning(node) : MemberState.REFUSED;
    }

    private MemberState ofRunning(NodeState node) {
        Optional<NodeState> leader = nodes.leader();
        if (node.isRemoved()) {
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
        if (judged(node).is(MemberHealth.STALLED)) {
            return MemberState.STALLED;
        }
        if (leader.isPresent() && !node.follows(leader.get())) {
            return MemberState.NOT_FOLLOWING;
        }
        if (leader.isPresent() && has(node, own -> own.response().unready().isPresent())) {
            return MemberState.UNREADY;
        }
        return nodes.lag(node) > UP_TO_DATE_LAG && !isCatchingUp(node) ? MemberState.BEHIND : MemberState.WORKING;
    }

    /** Returns whether it is known why a node lacks entries. */
    private boolean isCatchingUp(NodeState node) {
        return has(node, own -> own.response().snapshot().receiving().isPresent())
                || recorded(node).filter(member -> !member.waitsFor().isEmpty()).isPresent();
    }

    List<NodeState> voters(Predicate<NodeState> condition) {
        return nodes.all().stream().filter(NodeState::voter).filter(condition).toList();
    }

    int voterCount() {
        return health.voters();
    }

    int neededVoters() {
        return health.quorum();
    }

    /** Returns the voters that take no part in the protocol. */
    List<NodeState> down() {
        return voters(node -> judged(node).isDown());
    }

    /** Returns how many more voters may go down; negative if the quorum is lost. */
    int spareVoters() {
        return health.spare(member -> !member.isDown());
    }

    /** Returns whether a node is a member whose data is lost or old. A mere suspicion does not count. */
    boolean hasLostData(NodeState node) {
        return recorded(node).isPresent() && (judged(node).is(MemberHealth.REFUSED) || isOutdated(node));
    }

    /** Returns whether a node itself knows that its data is an old copy. */
    boolean isOutdated(NodeState node) {
        return source(node, reports).filter(StatusReport::isOutdated).isPresent();
    }

    /** Returns a node as the newest configuration has it. */
    Optional<MemberInfo> recorded(NodeState node) {
        return recorded(node, reports);
    }

    private static Optional<MemberInfo> recorded(NodeState node, List<StatusReport> reports) {
        return StatusAggregator.newest(reports).stream()
                .flatMap(newest -> newest.response().members().stream())
                .filter(member -> member.id().equals(node.id()))
                .findFirst();
    }

    private Stream<Condition> conditions(NodeState node) {
        return source(node, reports).stream().flatMap(report -> report.conditions().stream());
    }

    Optional<Condition> openFailure(NodeState node) {
        return node.reachable() ? Optional.empty() : conditions(node).findFirst();
    }

    Optional<Condition> damage(NodeState node) {
        return conditions(node).filter(Condition::isDamage).findFirst();
    }

    /** Returns why a node needs a repair, as a clause. */
    Optional<String> fault(NodeState node) {
        if (isOutdated(node)) {
            return Optional.of("it runs on an old copy, and serves nobody; " + MAY_HOLD_WRITES);
        }
        if (damage(node).isPresent()) {
            return damage(node).map(damage -> "its data is damaged: " + damage.detail());
        }
        if (recorded(node).filter(MemberInfo::isBarred).isPresent()) {
            return Optional.of("it is barred, because its repair has not ended");
        }
        return Optional.of("the others refuse it, because its data is lost or old")
                .filter(text -> hasLostData(node));
    }

    /** Returns how to repair a node with an old copy that it cannot replace while it runs; empty if it has none, or there is no leader. */
    Optional<Advice> replaceCopy(NodeState node) {
        return source(node, reports)
                .filter(StatusReport::isOutdated)
                .flatMap(copy -> nodes.leader().map(leader -> MemberAdvice.replaceCopy(copy, leader.url())));
    }

    /** Returns the ids of the voters that cannot commit the repair of a node: that node, and those that are down or refused. */
    List<String> missingVoters(NodeState repaired) {
        return nodes.all().stream()
                .filter(node -> members.stream()
                        .anyMatch(member -> member.isVoter() && member.id().equals(node.id())))
                .filter(node -> node.id().equals(repaired.id()) || !judged(node).takesPart())
                .map(NodeState::id)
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

    Optional<StatusReport> report(NodeState node) {
        return reports.stream().filter(own -> own.id().equals(node.id())).findFirst();
    }

    boolean has(NodeState node, Predicate<StatusReport> condition) {
        return report(node).filter(condition).isPresent();
    }

    boolean awaitsSpace(NodeState node) {
        return has(node, own -> own.response().awaitsSpace());
    }

    String haltReason(NodeState node) {
        return report(node).map(own -> own.halt().reason()).orElse("its log says why");
    }

    boolean needsRepair(String id) {
        return nodes.all().stream()
                .anyMatch(node -> node.id().equals(id) && fault(node).isPresent());
    }
}
