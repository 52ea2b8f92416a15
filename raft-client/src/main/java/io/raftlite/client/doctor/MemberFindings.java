package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.Groups;
import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.MemberKind;
import io.raftlite.protocol.StatusResponse.Condition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds what is wrong with each single node of a group, or of a cluster without groups. */
final class MemberFindings {
    static final String FREE_SPACE = "free space there; the nodes then resume by themselves";
    private static final String AFTER_QUORUM =
            "first do what is said about the quorum; no member can be changed without one";
    private static final String READ_LOG = ", and read its log";

    private final GroupState state;
    private final GroupNodes nodes;
    private final Optional<NodeState> leader;
    private final Optional<GroupContext> groupContext;
    private final MemberAdvice change;
    private final List<Finding> findings = new ArrayList<>();

    private MemberFindings(GroupState state, Optional<GroupContext> groupContext, MemberAdvice change) {
        this.state = state;
        this.nodes = state.nodes();
        this.leader = nodes.leader();
        this.groupContext = groupContext;
        this.change = change;
    }

    /** Advises on the {@link MemberState} of each node. */
    static List<Finding> ofStates(GroupState state, Optional<GroupContext> groupContext, MemberAdvice change) {
        MemberFindings found = new MemberFindings(state, groupContext, change);
        // A refusal never ends by itself, and may mean that the node has the only copy of some data.
        state.nodes().all().stream()
                .filter(node -> groupContext
                        .filter(all -> all.explained().contains(node.url()))
                        .isEmpty())
                .sorted(Comparator.comparing(
                        node -> node.refusal().isEmpty() && state.fault(node).isEmpty()))
                .forEach(found::examineNode);
        return found.findings;
    }

    /** Advises on the address and the vote that the configuration has for each member. The group must serve. */
    static List<Finding> ofConfigured(GroupState state, Optional<GroupContext> groupContext, MemberAdvice change) {
        MemberFindings found = new MemberFindings(state, groupContext, change);
        state.members().forEach(found::examineMember);
        return found.findings;
    }

    /** The advice has a condition, because a full heap and an unreadable snapshot are reported as failures of the state machine too. */
    static String ifApplyThrew(GroupState state, List<NodeState> nodes) {
        return nodes.stream()
                        .anyMatch(node -> !state.awaitsSpace(node)
                                && state.has(node, own -> own.halt().cause() == Halt.Cause.STATE_MACHINE))
                ? "; if apply or a migration has thrown, keep the data and start a corrected program, because each start applies"
                        + " that entry again: see docs/guide/debug.md"
                : "";
    }

    private void examineNode(NodeState node) {
        MemberState own = state.of(node);
        Optional<String> fault = state.fault(node);
        if (fault.isPresent() && !node.isForeign()) {
            if (own == MemberState.DOWN) {
                adviseSilent(node, own);
            }
            findings.add(NodeFindings.needsRepair(
                    node, ": " + fault.get(), state.isServing() ? repair(node) : Advice.of(AFTER_QUORUM)));
            return;
        }
        switch (own) {
            case LEFT_BEHIND ->
                problem(
                        node.label() + " " + node.problem(),
                        "stop it, and keep its directory; if the recovery was a mistake, follow "
                                + RecoveryFindings.UNDO
                                + " to return to its data; else move the directory aside, and start it with --join as a new member");
            case FOREIGN ->
                problem(
                        node.label() + " " + node.problem(),
                        "leave it out of ",
                        Advice.ENDPOINTS,
                        "; to move it to this cluster, remove it from its own cluster first, then move its directory aside,"
                                + " and start it with --join");
            case HALTED ->
                problem(
                        node.label() + " has halted: " + state.haltReason(node),
                        state.awaitsSpace(node)
                                ? "free space on its disk; it then resumes by itself"
                                : GroupVersions.of(nodes, state.reports())
                                        .adviceIfTooOld(node.id())
                                        .orElseGet(() -> "fix the cause, and restart it; its log has more"
                                                + ifApplyThrew(state, List.of(node))));
            case NOT_OPENED, DISTANT, DOWN -> {
                adviseSilent(node, own);
                examineRefusal(node);
            }
            default -> {
                examineResources(node);
                adviseRunning(node, own);
            }
        }
    }

    /** A repair replaces the old copy of a run-time group by itself, and says so if a group turns out to be a fixed one. */
    private Advice repair(NodeState node) {
        boolean isWholeNode = change.group().isEmpty() || change.group().equals(Groups.CATALOG);
        if (node.isRemoved() && state.isOutdated(node)) {
            return Advice.of("it is no member any more, so ", change.retire(node.id(), state.isServing()));
        }
        return state.replaceCopy(node).filter(byHand -> isWholeNode).orElseGet(() -> MemberAdvice.repair(node.id()));
    }

    private void adviseSilent(NodeState node, MemberState own) {
        Optional<Condition> failure = state.openFailure(node);
        if (failure.isPresent()) {
            problem(
                    node.label() + " has failed to open the group: "
                            + failure.get().detail(),
                    "fix the cause, and restart it");
        } else if (own == MemberState.NOT_OPENED) {
            problem(node.label() + " runs, but has not opened the group", UnreachableReason.NOT_OPENED_BY_MEMBER);
        } else if (own == MemberState.DOWN) {
            boolean isDistant = nodes.all().stream().anyMatch(NodeState::isVouchedFor);
            String detail = leader.filter(witness -> isDistant)
                    .map(witness -> " the leader " + witness.name())
                    .orElse(": " + node.problem());
            findings.add(NodeFindings.silent(node, detail, Advice.of("")));
        }
    }

    private void examineResources(NodeState node) {
        String name = node.name();
        if (node.diskFull() && groupContext.isEmpty()) {
            findings.add(NodeFindings.fullDisk(node, state.report(node)));
        }
        if (node.problemCode() == NodeProblem.HEAP_TOO_SMALL) {
            problem(
                    "the heap of " + name + " is too small for the store, so it gets no vote",
                    "restart it with as large a heap as the voters have: java -Xmx");
        } else if (!node.problem().isEmpty()) {
            problem(
                    node.problemCode() == NodeProblem.MEMORY_NEARLY_FULL
                            ? "the store is nearly full, so " + name
                                    + " lets a client whose keys take half of it only delete; the log has its name"
                            : "the store has reached the memory limit of " + name + " or of another member",
                    "delete keys, or restart every node with a larger heap: java -Xmx");
        }
    }

    private void examineRefusal(NodeState node) {
        if (!node.refusal().isEmpty()) {
            problem(
                    "messages to or from " + node.label() + " are refused: " + node.refusal(),
                    "do what this sentence says; the log of " + node.name() + " has more");
        }
    }

    private void adviseRunning(NodeState node, MemberState own) {
        String name = node.name();
        String leaderName = leader.map(NodeState::name).orElse("");
        switch (own) {
            case REFUSED -> examineRefusal(node);
            case JOINING ->
                problem(
                        node.label() + " waits to become a member",
                        state.isServing() ? "wait; if it stays so, its log says why" : AFTER_QUORUM);
            case REMOVED ->
                problem(
                        node.label() + " was removed, but still runs",
                        change.retire(node.id(), state.isServing()),
                        state.isServing()
                                ? Advice.of(
                                        ", or add it again: ",
                                        change.add(node.id(), node.url().toString()))
                                : "");
            case PARKED ->
                problem(
                        name + " is parked: it takes no part in elections",
                        "check whether it was removed: ",
                        change.list(),
                        "; if so, ",
                        change.retire(node.id(), state.isServing()));
            case STALLED -> state.report(node).map(ConditionFindings::ofStalls).ifPresent(findings::addAll);
            case NOT_FOLLOWING ->
                problem(
                        name + " does not follow the leader " + leaderName + ": it is a "
                                + node.role().code() + " in term " + node.term(),
                        "check its connection to " + leaderName + READ_LOG);
            case UNREADY ->
                problem(
                        name + " is not ready: "
                                + state.report(node)
                                        .flatMap(report -> report.response().unready())
                                        .orElse(""),
                        node.diskFull() ? FREE_SPACE : "check its connection to the leader" + READ_LOG);
            case BEHIND ->
                problem(
                        node.label() + " is " + nodes.lag(node) + " entries behind",
                        "wait; if it does not catch up, check its disk and its network");
            default -> {}
        }
    }

    private void examineMember(Member member) {
        String id = member.id();
        String name = nodes.all().stream()
                .filter(node -> node.id().equals(id))
                .map(NodeState::label)
                .findFirst()
                .orElse(id);
        state.moved().stream()
                .filter(report -> report.id().equals(id))
                .forEach(moved ->
                        problem(name + " has another address now: " + moved.ownUrl(), change.move(id, moved.ownUrl())));
        if (member.installing()) {
            remark(name + " is receiving a snapshot", "wait until it is complete");
        }
        if (state.needsRepair(id)) {
            return;
        }
        if (MemberKind.JOINING.is(member.kind())) {
            remark(
                    name + " is joining, and will vote once it has caught up"
                            + (member.waitsFor().isEmpty() ? "" : ": " + member.waitsFor()),
                    "wait; to cancel this: ",
                    change.remove(id));
        } else if (MemberKind.LEARNER.is(member.kind())
                && !isStandby(id)
                && !isCatalogWithEnoughVoters()
                // A learner that does not respond may be a standby, and could not vote anyway.
                && nodes.all().stream().anyMatch(node -> node.id().equals(id) && node.reachable())
                && groupContext.filter(GroupContext::isMoving).isEmpty()) {
            remark(
                    name + " is a learner: it receives all entries, but does not vote",
                    "to make it a voter: ",
                    change.promote(id));
        }
    }

    /** A node hosts groups without a vote in the catalog, so the learners of a large cluster are intended. */
    private boolean isCatalogWithEnoughVoters() {
        return change.group().equals(Groups.CATALOG)
                && state.members().stream().filter(Member::isVoter).count() >= PlacementAdvice.ENOUGH_VOTERS;
    }

    private boolean isStandby(String id) {
        return groupContext.filter(all -> all.standbys().contains(id)).isPresent()
                || state.reports().stream()
                        .anyMatch(report ->
                                report.id().equals(id) && report.response().standby());
    }

    private void problem(String what, Object... advice) {
        findings.add(Findings.of(true, what, Advice.of(advice)));
    }

    private void remark(String what, Object... advice) {
        findings.add(Findings.of(false, what, Advice.of(advice)));
    }
}
