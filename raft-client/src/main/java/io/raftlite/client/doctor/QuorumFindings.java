package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Advises on the {@link QuorumState} of a group. */
final class QuorumFindings {
    /** A program usually ends when its node halts, and then looks like one that was stopped. */
    private static final String IF_HALTED = "; if a node has halted, first fix the cause that its log names";

    private final GroupState state;
    private final GroupNodes nodes;
    private final Optional<NodeState> leader;
    private final Optional<GroupContext> groupContext;
    private final MemberAdvice change;
    private final List<Finding> findings = new ArrayList<>();

    private QuorumFindings(GroupState state, Optional<GroupContext> groupContext, MemberAdvice change) {
        this.state = state;
        this.nodes = state.nodes();
        this.leader = nodes.leader();
        this.groupContext = groupContext;
        this.change = change;
    }

    static List<Finding> of(GroupState state, Optional<GroupContext> groupContext, MemberAdvice change) {
        QuorumFindings found = new QuorumFindings(state, groupContext, change);
        found.examineQuorum();
        return found.findings;
    }

    private void examineQuorum() {
        List<NodeState> down = state.down();
        switch (state.quorum()) {
            case NO_RESPONSE -> adviseWithoutResponse();
            case NO_CONFIGURATION -> adviseWithoutConfiguration(down);
            case HALTED -> adviseHalted(state.voters(NodeState::isHalted), down);
            case LOST_AFTER_MOVE ->
                problem(
                        "the quorum is lost: " + count() + ", and "
                                + state.moved().stream().map(StatusReport::name).collect(Collectors.joining(" and "))
                                + " has another address now",
                        "if the others have moved, too, restart each with the new addresses in --peers; if not, "
                                + startAdvice(down));
            case LOST -> adviseLost(down);
            case DISKS_FULL ->
                problem(
                        "there is no leader, because the disk is full at " + names(state.voters(NodeState::diskFull)),
                        MemberFindings.FREE_SPACE);
            case DATA_LOST -> adviseLostData(state.voters(state::hasLostData), down);
            case MOVED ->
                problem(
                        "there is no leader, because several members have other addresses now, and do not find each other",
                        "restart each of them with the new ones: --peers "
                                + DisplayText.shellQuoted(state.moved().stream()
                                        .map(node -> node.id() + "=" + node.ownUrl())
                                        .collect(Collectors.joining(","))));
            case ELECTING -> adviseElecting();
            case SERVING -> adviseServing(down);
        }
    }

    private void adviseElecting() {
        findings.addAll(BootstrapFindings.of(state.reports(), /* isProblem= */ true));
        if (findings.isEmpty()) {
            problem(
                    "there is no leader, although enough voters respond: " + responding(),
                    "check again in a moment, because an election may be in progress; if there is still no leader,"
                            + " check that the nodes can reach each other");
        }
    }

    private String responding() {
        return (state.voterCount() - state.down().size()) + " of " + state.voterCount();
    }

    private String count() {
        return responding() + " voters respond, " + state.neededVoters() + " are needed";
    }

    private void adviseWithoutResponse() {
        String reasons = nodes.all().stream()
                .map(node -> node.label() + ": " + node.problem())
                .collect(Collectors.joining("; "));
        List<NodeState> down =
                nodes.all().stream().filter(node -> node.reason().isSilent()).toList();
        Optional<NodeState> running = nodes.all().stream()
                .filter(node -> node.reason() != UnreachableReason.STOPPED)
                .findFirst();
        if (running.isEmpty()) {
            problem(
                    "no node responds: " + reasons,
                    "start the nodes, or give other addresses: ",
                    Advice.ENDPOINTS,
                    IF_HALTED);
        } else if (nodes.all().stream().anyMatch(state::isOutdated)) {
            adviseWithoutConfiguration(down);
        } else if (state.of(running.get()) == MemberState.NOT_OPENED && !down.isEmpty()) {
            problem("no node that responds has the group: " + reasons, startAdvice(down) + ", where it may be");
        } else {
            UnreachableReason reason = running.get().reason();
            problem(reason.summary(running.get()) + ": " + reasons, reason.advice());
        }
    }

    private void adviseWithoutConfiguration(List<NodeState> down) {
        String what = "no node that responds has the current data: "
                + nodes.all().stream()
                        .filter(node -> node.reachable() || state.isOutdated(node))
                        .map(node -> node.label() + (state.isOutdated(node) ? " runs on an old copy" : " is empty"))
                        .collect(Collectors.joining("; "));
        if (!down.isEmpty()) {
            problem(what, startAdvice(down) + ", where it may be");
        } else if (groupContext.isEmpty()) {
            problem(what, "start the members with their data, or give their addresses: ", Advice.ENDPOINTS);
        } else {
            problem(
                    what,
                    "start its members with the data that they had; if that is lost, restore the group from a backup, after deleting it if it is a run-time group");
        }
    }

    private void adviseHalted(List<NodeState> halted, List<NodeState> down) {
        problem(
                "the quorum is lost: " + halted.size() + " of " + state.voterCount() + " voters "
                        + (halted.size() == 1 ? "has" : "have") + " halted, "
                        + halted.get(0).label() + " with: "
                        + state.haltReason(halted.get(0)),
                down.stream().allMatch(state::awaitsSpace)
                        ? MemberFindings.FREE_SPACE
                        : "fix the cause, and " + startAdvice(down) + MemberFindings.ifApplyThrew(state, halted));
    }

    private void adviseLost(List<NodeState> down) {
        problem(
                leader.map(node -> node.name() + " leads without a quorum: ").orElse("the quorum is lost: ") + count(),
                startAdvice(down),
                IF_HALTED);
        remark(
                "the others can continue without " + names(down) + ", but lose what only these have",
                "only if their disks are lost: ",
                recovery(down, runningOldCopies()));
    }

    private void adviseLostData(List<NodeState> refused, List<NodeState> down) {
        // A recovery refuses to call a node lost that runs with data, as one on an old copy does.
        List<NodeState> lost = Stream.concat(down.stream(), refused.stream())
                .filter(node -> state.report(node)
                        .filter(own -> own.response().logId() != 0)
                        .isEmpty())
                .toList();
        problem(
                leader.map(node -> node.name() + " leads without a quorum").orElse("there is no leader") + ", because "
                        + names(refused) + " cannot vote: the data there is lost or old",
                down.isEmpty() ? "start the nodes with the data that they had" : startAdvice(down),
                "; if that is impossible: ",
                recovery(lost, lost.isEmpty() ? refused : runningOldCopies()));
    }

    private void adviseServing(List<NodeState> down) {
        List<NodeState> distant =
                nodes.all().stream().filter(NodeState::isVouchedFor).toList();
        if (!distant.isEmpty()) {
            remark(
                    "the cluster takes commands, but this program cannot reach " + names(distant),
                    "to examine all members, run this on a machine that can reach them");
        } else if (!down.isEmpty() && state.spareVoters() == 0 && groupContext.isEmpty()) {
            problem(
                    "the quorum is at risk: " + count() + "; one more failure stops the cluster",
                    startAdvice(down) + ", or replace it: ",
                    change.replace(down.get(0).id()),
                    MemberFindings.ifApplyThrew(state, down));
        }
    }

    private List<NodeState> runningOldCopies() {
        return state.voters(node -> node.reachable() && state.isOutdated(node));
    }

    /** Old copies are stopped and given up too, because a recovery might continue from one of them. */
    private Advice recovery(List<NodeState> lost, List<NodeState> old) {
        return Advice.of(
                old.isEmpty() ? "" : "stop " + names(old) + ", and run ",
                recovery(Stream.concat(lost.stream(), old.stream()).toList()));
    }

    /** A recovery needs every member that is not called lost, so the learners that are down count too. */
    private Advice recovery(List<NodeState> voters) {
        Stream<NodeState> learners =
                nodes.all().stream().filter(node -> !node.voter() && !node.reachable() && !node.isVouchedFor());
        List<NodeState> missing = Stream.concat(voters.stream(), learners).toList();
        // A node that has only not opened this group runs, and a recovery refuses to call it lost.
        List<NodeState> gone = missing.stream()
                .filter(node -> node.reason() != UnreachableReason.NOT_OPENED)
                .toList();
        List<String> lost = groupContext.map(GroupContext::lost).orElse(List.of());
        Stream<String> ids =
                (gone.isEmpty() && lost.isEmpty() ? missing : gone).stream().map(NodeState::id);
        return MemberAdvice.recover(Stream.concat(ids, lost.stream())
                .filter(id -> !id.isEmpty())
                .distinct()
                .sorted()
                .toList());
    }

    /** A node that runs must not be started, whatever the others need. */
    private static String startAdvice(List<NodeState> down) {
        String start = down.stream().anyMatch(NodeState::isHalted) ? "restart " : "start ";
        Map<String, List<NodeState>> byAction = new LinkedHashMap<>();
        for (NodeState node : down) {
            String action = switch (node.reason()) {
                case SUSPENDED -> "look at the processes of ";
                case NOT_OPENED -> "look at the log of ";
                case SLOW_DNS -> "check why DNS is slow for ";
                default -> start;
            };
            byAction.computeIfAbsent(action, _ -> new ArrayList<>()).add(node);
        }
        return byAction.entrySet().stream()
                .map(action -> action.getKey() + names(action.getValue()))
                .collect(Collectors.joining(", and "));
    }

    private static String names(List<NodeState> nodes) {
        return nodes.stream().map(NodeState::label).collect(Collectors.joining(" and "));
    }

    private void problem(String what, Object... advice) {
        findings.add(Findings.of(true, what, Advice.of(advice)));
    }

    private void remark(String what, Object... advice) {
        findings.add(Findings.of(false, what, Advice.of(advice)));
    }
}
