package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.ClusterStatus.Health;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.Groups;
import io.raftlite.client.Members.Member;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Endpoint;
import io.raftlite.health.GroupHealth;
import io.raftlite.protocol.StatusResponse;
import io.raftlite.protocol.StatusResponse.Condition;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the {@link GroupState} of a cluster into problems and advice, worst first. Every display of cluster health uses it. */
public final class Diagnosis {
    /** A program usually ends when its node halts, and then looks like one that was stopped. */
    private static final String IF_HALTED = "; if a node has halted, first fix the cause that its log names";

    private static final String FREE_SPACE = "free space there; the nodes then resume by themselves";
    private static final String AFTER_QUORUM =
            "first do what is said about the quorum; no member can be changed without one";
    private static final String READ_LOG = ", and read its log";

    /**
     * What an examination of all groups adds to the diagnosis of one. It names the faults of whole nodes itself, once.
     *
     * @param explained the nodes that it has named as dead, as without their data, or as the host of a leftover
     * @param lost the ids of the nodes that are dead or without their data
     * @param growth how to get one more voter
     * @param isMoving whether a move of the group is in progress, which has a learner
     * @param standbys the ids of the standbys, which an examination of all groups knows even if they do not respond
     */
    record GroupContext(
            String group,
            Set<URI> explained,
            List<String> lost,
            Advice growth,
            boolean isMoving,
            List<String> standbys) {}

    private final ClusterStatus status;
    private final Optional<GroupContext> groupContext;
    private final MemberAdvice change;
    private final Optional<NodeStatus> leader;
    private final List<StatusReport> reports;
    private final List<Member> members;
    private final List<Finding> findings = new ArrayList<>();
    private final GroupState state;
    private final QuorumState quorum;
    private final GroupVersions versions;

    private Diagnosis(
            ClusterStatus status,
            List<StatusReport> reports,
            List<Member> members,
            List<StatusReport> awaitingRestart,
            Optional<GroupContext> groupContext) {
        this.groupContext = groupContext;
        this.change = new MemberAdvice(groupContext
                .map(GroupContext::group)
                .or(() -> status.nodes().stream().findFirst().map(node -> Endpoint.groupPath(node.url())
                        .replace("/groups/", "")))
                .orElse(""));
        this.status = status;
        this.leader = status.leader();
        this.reports = reports;
        this.members = members;
        this.state = new GroupState(status, reports, members);
        this.quorum = state.quorum();
        this.versions = GroupVersions.of(status, reports);
        examineQuorum();
        if (!awaitingRestart.isEmpty()) {
            // These nodes look lost or foreign until then, and the advice for that would give up their data.
            findings.clear();
            findings.add(RecoveryFindings.of(awaitingRestart, reports));
            return;
        }
        Optional<Split> split = Split.find(reports);
        if (split.isPresent()) {
            // Each side takes the other for removed or lost, and the advice for that could give up the good one.
            findings.clear();
            findings.add(split.get().finding());
            return;
        }
        if (quorum != QuorumState.NO_RESPONSE) {
            // A refusal never ends by itself, and may mean that the node has the only copy of some data.
            status.nodes().stream()
                    .filter(node -> groupContext
                            .filter(all -> all.explained.contains(node.url()))
                            .isEmpty())
                    .sorted(Comparator.comparing(node ->
                            node.refusal().isEmpty() && state.fault(node).isEmpty()))
                    .forEach(this::examineNode);
        }
        examineReports();
    }

    /**
     * Judges nodes.
     *
     * @param reports their status responses; empty if only their status is known
     * @param members the members of the newest configuration; empty if unknown
     * @param awaitingRestart the status responses of the nodes that have yet to apply the plan of a recovery
     */
    public static ClusterStatus of(
            List<NodeStatus> nodes,
            List<StatusReport> reports,
            List<Member> members,
            List<StatusReport> awaitingRestart) {
        Diagnosis diagnosis = new Diagnosis(
                new ClusterStatus(nodes, Health.UNAVAILABLE, List.of()),
                reports,
                members,
                awaitingRestart,
                Optional.empty());
        List<NodeStatus> judged = nodes.stream()
                .map(node ->
                        NodeStatuses.judged(node, diagnosis.state.judged(node).state()))
                .toList();
        return new ClusterStatus(judged, diagnosis.health(), diagnosis.findings);
    }

    /** Returns the findings of one group. They name nodes instead of members, so that equal ones of several groups can be merged. */
    static List<Finding> of(ClusterStatus status, StatusAggregator aggregator, GroupContext groupContext) {
        Optional<Finding> choice = aggregator.twoSides();
        if (choice.isPresent()) {
            return List.of(choice.get());
        }
        List<NodeStatus> nodes =
                status.nodes().stream().map(NodeStatuses::ofNode).toList();
        List<StatusReport> reports =
                aggregator.reports().stream().map(StatusReport::ofNode).toList();
        return new Diagnosis(
                        new ClusterStatus(nodes, Health.UNAVAILABLE, List.of()),
                        reports,
                        aggregator.members(),
                        aggregator.awaitingRestart(),
                        Optional.of(groupContext))
                .findings;
    }

    private Health health() {
        return !isServing()
                ? Health.UNAVAILABLE
                : findings.stream().anyMatch(Finding::isProblem) ? Health.DEGRADED : Health.HEALTHY;
    }

    /** Returns the first problem, or else the first remark, in a sentence with the health of the cluster. */
    public static Advice verdict(ClusterStatus status) {
        List<Finding> findings = status.findings();
        String leads = status.leader()
                .map(node -> node.name() + " leads in term " + node.term())
                .orElse("");
        if (findings.isEmpty()) {
            int nodes = status.nodes().size();
            return Advice.of(
                    "healthy: ",
                    leads,
                    nodes == 1 ? ", the only node is" : ", all " + nodes + " nodes are",
                    " up to date");
        }
        List<Finding> problems = findings.stream().filter(Finding::isProblem).toList();
        Finding first = problems.isEmpty() ? findings.get(0) : problems.get(0);
        int others = problems.size() - 1;
        String more = "; " + DisplayText.count(others, "more problem") + ": ";
        return switch (status.health()) {
            case HEALTHY -> Advice.of("healthy: ", leads, ", and ", first.what());
            case DEGRADED ->
                Advice.of(
                        "degraded: ",
                        leads,
                        ", but ",
                        first.what(),
                        "; ",
                        Findings.advice(first),
                        others == 0 ? "" : Advice.of(more, Advice.EXAMINE));
            case UNAVAILABLE -> Advice.of(first.what(), "; ", Findings.advice(first));
        };
    }

    private void problem(String what, Object... advice) {
        findings.add(Findings.of(true, what, Advice.of(advice)));
    }

    private void remark(String what, Object... advice) {
        findings.add(Findings.of(false, what, Advice.of(advice)));
    }

    /** Returns whether the group takes commands. Only then may advice change its members. */
    private boolean isServing() {
        return quorum == QuorumState.SERVING;
    }

    private void examineQuorum() {
        List<NodeStatus> down = state.down();
        switch (quorum) {
            case NO_RESPONSE -> adviseWithoutResponse();
            case NO_CONFIGURATION -> adviseWithoutConfiguration(down);
            case HALTED -> adviseHalted(state.voters(NodeStatus::isHalted), down);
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
                        "there is no leader, because the disk is full at " + names(state.voters(NodeStatus::diskFull)),
                        FREE_SPACE);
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
        findings.addAll(BootstrapFindings.of(reports, /* isProblem= */ true));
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
        String reasons = status.nodes().stream()
                .map(node -> name(node) + ": " + node.problem())
                .collect(Collectors.joining("; "));
        List<NodeStatus> down = status.nodes().stream()
                .filter(node -> UnreachableReason.of(node).isSilent())
                .toList();
        Optional<NodeStatus> running = status.nodes().stream()
                .filter(node -> UnreachableReason.of(node) != UnreachableReason.STOPPED)
                .findFirst();
        if (running.isEmpty()) {
            problem(
                    "no node responds: " + reasons,
                    "start the nodes, or give other addresses: ",
                    Advice.ENDPOINTS,
                    IF_HALTED);
        } else if (status.nodes().stream().anyMatch(state::isOutdated)) {
            adviseWithoutConfiguration(down);
        } else if (state.of(running.get()) == MemberState.NOT_OPENED && !down.isEmpty()) {
            problem("no node that responds has the group: " + reasons, startAdvice(down) + ", where it may be");
        } else {
            UnreachableReason reason = UnreachableReason.of(running.get());
            problem(reason.summary(running.get()) + ": " + reasons, reason.advice());
        }
    }

    private void adviseWithoutConfiguration(List<NodeStatus> down) {
        String what = "no node that responds has the current data: "
                + status.nodes().stream()
                        .filter(node -> node.reachable() || state.isOutdated(node))
                        .map(node -> name(node) + (state.isOutdated(node) ? " runs on an old copy" : " is empty"))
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

    private void adviseHalted(List<NodeStatus> halted, List<NodeStatus> down) {
        problem(
                "the quorum is lost: " + halted.size() + " of " + state.voterCount() + " voters "
                        + (halted.size() == 1 ? "has" : "have") + " halted, " + name(halted.get(0)) + " with: "
                        + haltReason(halted.get(0)),
                down.stream().allMatch(this::awaitsSpace)
                        ? FREE_SPACE
                        : "fix the cause, and " + startAdvice(down) + ifApplyThrew(halted));
    }

    private void adviseLost(List<NodeStatus> down) {
        problem(
                leader.map(node -> node.name() + " leads without a quorum: ").orElse("the quorum is lost: ") + count(),
                startAdvice(down),
                IF_HALTED);
        remark(
                "the others can continue without " + names(down) + ", but lose what only these have",
                "only if their disks are lost: ",
                recovery(down, runningOldCopies()));
    }

    private void adviseLostData(List<NodeStatus> refused, List<NodeStatus> down) {
        // A recovery refuses to call a node lost that runs with data, as one on an old copy does.
        List<NodeStatus> lost = Stream.concat(down.stream(), refused.stream())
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

    private void adviseServing(List<NodeStatus> down) {
        List<NodeStatus> distant =
                status.nodes().stream().filter(NodeStatus::isVouchedFor).toList();
        if (!distant.isEmpty()) {
            remark(
                    "the cluster takes commands, but this program cannot reach " + names(distant),
                    "to examine all members, run this on a machine that can reach them");
        } else if (!down.isEmpty() && state.spareVoters() == 0 && groupContext.isEmpty()) {
            problem(
                    "the quorum is at risk: " + count() + "; one more failure stops the cluster",
                    startAdvice(down) + ", or replace it: ",
                    change.replace(down.get(0).id()),
                    ifApplyThrew(down));
        }
    }

    private List<NodeStatus> runningOldCopies() {
        return state.voters(node -> node.reachable() && state.isOutdated(node));
    }

    /** Old copies are stopped and given up too, because a recovery might continue from one of them. */
    private Advice recovery(List<NodeStatus> lost, List<NodeStatus> old) {
        return Advice.of(
                old.isEmpty() ? "" : "stop " + names(old) + ", and run ",
                recovery(Stream.concat(lost.stream(), old.stream()).toList()));
    }

    /** A recovery needs every member that is not called lost, so the learners that are down count too. */
    private Advice recovery(List<NodeStatus> voters) {
        Stream<NodeStatus> learners =
                status.nodes().stream().filter(node -> !node.voter() && !node.reachable() && !node.isVouchedFor());
        List<NodeStatus> missing = Stream.concat(voters.stream(), learners).toList();
        // A node that has only not opened this group runs, and a recovery refuses to call it lost.
        List<NodeStatus> gone = missing.stream()
                .filter(node -> UnreachableReason.of(node) != UnreachableReason.NOT_OPENED)
                .toList();
        List<String> lost = groupContext.map(GroupContext::lost).orElse(List.of());
        Stream<String> ids =
                (gone.isEmpty() && lost.isEmpty() ? missing : gone).stream().map(NodeStatus::id);
        return MemberAdvice.recover(Stream.concat(ids, lost.stream())
                .filter(id -> !id.isEmpty())
                .distinct()
                .sorted()
                .toList());
    }

    /** A node that runs must not be started, whatever the others need. */
    private static String startAdvice(List<NodeStatus> down) {
        String start = down.stream().anyMatch(NodeStatus::isHalted) ? "restart " : "start ";
        Map<String, List<NodeStatus>> byAction = new LinkedHashMap<>();
        for (NodeStatus node : down) {
            String action =
                    switch (UnreachableReason.of(node)) {
                        case SUSPENDED -> "look at the processes of ";
                        case NOT_OPENED -> "look at the log of ";
                        case SLOW_DNS -> "check why DNS is slow for ";
                        default -> start;
                    };
            byAction.computeIfAbsent(action, unused -> new ArrayList<>()).add(node);
        }
        return byAction.entrySet().stream()
                .map(action -> action.getKey() + names(action.getValue()))
                .collect(Collectors.joining(", and "));
    }

    /** The advice has a condition, because a full heap and an unreadable snapshot are reported as failures of the state machine too. */
    private String ifApplyThrew(List<NodeStatus> nodes) {
        return nodes.stream()
                        .anyMatch(node -> !awaitsSpace(node) && haltReason(node).contains("the state machine failed"))
                ? "; if apply or a migration has thrown, keep the data and start a corrected program, because each start applies"
                        + " that entry again: see docs/guide/debug.md"
                : "";
    }

    private boolean awaitsSpace(NodeStatus node) {
        return state.has(node, own -> own.response().awaitsSpace());
    }

    private String haltReason(NodeStatus node) {
        return state.report(node).map(StatusReport::halted).orElse("its log says why");
    }

    private static String names(List<NodeStatus> nodes) {
        return nodes.stream().map(Diagnosis::name).collect(Collectors.joining(" and "));
    }

    static String name(NodeStatus node) {
        String url = node.url().toString();
        return node.name().equals(url) ? url : node.name() + " (" + url + ")";
    }

    private void examineNode(NodeStatus node) {
        MemberState own = state.of(node);
        Optional<String> fault = state.fault(node);
        if (fault.isPresent() && !NodeStatuses.isForeign(node)) {
            if (own == MemberState.DOWN) {
                adviseSilent(node, own);
            }
            problem(name(node) + " needs a repair: " + fault.get(), isServing() ? repair(node) : AFTER_QUORUM);
            return;
        }
        switch (own) {
            case LEFT_BEHIND ->
                problem(
                        name(node) + " " + node.problem(),
                        "stop it, and keep its directory; to add it as a new member, start it with --join and a new --data"
                                + " directory");
            case FOREIGN ->
                problem(
                        name(node) + " " + node.problem(),
                        "leave it out of ",
                        Advice.ENDPOINTS,
                        "; to move it to this cluster, remove it from its own cluster first, then start it with --join and a"
                                + " new --data directory; keep the old directory");
            case HALTED ->
                problem(
                        name(node) + " has halted: " + haltReason(node),
                        awaitsSpace(node)
                                ? "free space on its disk; it then resumes by itself"
                                : versions.adviceIfTooOld(node.id())
                                        .orElseGet(() -> "fix the cause, and restart it; its log has more"
                                                + ifApplyThrew(List.of(node))));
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
    private Advice repair(NodeStatus node) {
        boolean isWholeNode = change.group().isEmpty() || change.group().equals(Groups.CATALOG);
        if (node.role().equals(NodeStatuses.REMOVED) && state.isOutdated(node)) {
            return Advice.of("it is no member any more, so ", change.retire(node.id()));
        }
        return state.replaceCopy(node).filter(byHand -> isWholeNode).orElseGet(() -> MemberAdvice.repair(node.id()));
    }

    private void adviseSilent(NodeStatus node, MemberState own) {
        Optional<Condition> failure = state.openFailure(node);
        if (failure.isPresent()) {
            problem(
                    name(node) + " has failed to open the group: "
                            + failure.get().detail(),
                    "fix the cause, and restart it");
        } else if (own == MemberState.NOT_OPENED) {
            problem(name(node) + " runs, but has not opened the group", UnreachableReason.NOT_OPENED_BY_MEMBER);
        } else if (own == MemberState.DOWN) {
            boolean isDistant = status.nodes().stream().anyMatch(NodeStatus::isVouchedFor);
            problem(
                    name(node) + " does not respond"
                            + leader.filter(witness -> isDistant)
                                    .map(witness -> " the leader " + witness.name())
                                    .orElse(": " + node.problem()),
                    UnreachableReason.of(node).advice());
        }
    }

    private void examineResources(NodeStatus node) {
        String name = node.name();
        if (node.diskFull() && groupContext.isEmpty()) {
            findings.add(NodeFindings.fullDisk(
                    name, state.report(node).map(StatusReport::directory).orElse("")));
        }
        if (node.problemCode().equals(NodeStatuses.TOO_SMALL)) {
            problem(
                    "the heap of " + name + " is too small for the store, so it gets no vote",
                    "restart it with as large a heap as the voters have: java -Xmx");
        } else if (!node.problem().isEmpty()) {
            problem(
                    node.problemCode().equals(NodeStatuses.MEMORY_SCARCE)
                            ? "the store is nearly full, so " + name
                                    + " lets a client whose keys take half of it only delete; the log has its name"
                            : "the store has reached the memory limit of " + name + " or of another member",
                    "delete keys, or restart every node with a larger heap: java -Xmx");
        }
    }

    private void examineRefusal(NodeStatus node) {
        if (!node.refusal().isEmpty()) {
            problem(
                    "messages to or from " + name(node) + " are refused: " + node.refusal(),
                    "do what this sentence says; the log of " + node.name() + " has more");
        }
    }

    private void adviseRunning(NodeStatus node, MemberState own) {
        String name = node.name();
        String leaderName = leader.map(NodeStatus::name).orElse("");
        switch (own) {
            case REFUSED -> examineRefusal(node);
            case JOINING ->
                problem(
                        name(node) + " waits to become a member",
                        isServing() ? "wait; if it stays so, its log says why" : AFTER_QUORUM);
            case REMOVED ->
                problem(
                        name(node) + " was removed, but still runs",
                        change.retire(node.id()),
                        isServing()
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
                        change.retire(node.id()));
            case STALLED -> state.report(node).map(ConditionFindings::ofStalls).ifPresent(findings::addAll);
            case NOT_FOLLOWING ->
                problem(
                        name + " does not follow the leader " + leaderName + ": it is a " + node.role() + " in term "
                                + node.term(),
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
                        name(node) + " is " + status.lag(node) + " entries behind",
                        "wait; if it does not catch up, check its disk and its network");
            default -> {}
        }
    }

    public static boolean follows(NodeStatus node, NodeStatus leader) {
        return node.id().equals(leader.id())
                || (!NodeStatuses.isElecting(node)
                        && !node.role().equals(NodeStatuses.LEADER)
                        && node.leaderId().equals(leader.id()));
    }

    private void examineReports() {
        for (StatusReport report : reports) {
            boolean isListed =
                    status.nodes().stream().anyMatch(node -> node.url().equals(report.url()));
            if (!report.isReachable()
                    && !isListed
                    && groupContext.isEmpty()
                    && UnreachableReason.of(report.status()) != UnreachableReason.NOT_OPENED) {
                remark(
                        report.name() + " does not respond, and is not the address of a member",
                        "leave it out of ",
                        Advice.ENDPOINTS);
            }
            findings.addAll(ConditionFindings.ofFailures(report));
            findings.addAll(NodeFindings.ofProxies(report));
        }
        if (quorum != QuorumState.ELECTING) {
            findings.addAll(BootstrapFindings.of(reports, /* isProblem= */ false));
        }
        if (isServing()) {
            members.forEach(this::examineMember);
        }
        if (groupContext.isEmpty()) {
            findings.addAll(NodeFindings.ofMachines(reports));
        }
        examineConfiguration();
        // The same advice lets the findings of many groups be merged.
        findings.addAll(versions.findings((groupContext.isPresent() ? new MemberAdvice("") : change).upgrade()));
        if (groupContext.isEmpty()) {
            findings.addAll(NodeFindings.ofFounders(reports));
            SecurityFindings.findings(reports, Instant.now()).stream()
                    .filter(Finding::isProblem)
                    .forEach(findings::add);
        }
    }

    private void examineMember(Member member) {
        String id = member.id();
        String name = status.nodes().stream()
                .filter(node -> node.id().equals(id))
                .map(Diagnosis::name)
                .findFirst()
                .orElse(id);
        state.moved().stream()
                .filter(report -> report.id().equals(id))
                .forEach(moved ->
                        problem(name + " has another address now: " + moved.ownUrl(), change.move(id, moved.ownUrl())));
        if (member.installing()) {
            remark(name + " is receiving a snapshot", "wait until it is complete");
        }
        if (needsRepair(id)) {
            return;
        }
        if (member.kind().equals("joining")) {
            remark(
                    name + " is joining, and will vote once it has caught up"
                            + (member.waitsFor().isEmpty() ? "" : ": " + member.waitsFor()),
                    "wait; to cancel this: ",
                    change.remove(id));
        } else if (member.kind().equals("learner")
                && !isStandby(id)
                && !isCatalogWithEnoughVoters()
                // A learner that does not respond may be a standby, and could not vote anyway.
                && status.nodes().stream().anyMatch(node -> node.id().equals(id) && node.reachable())
                && groupContext.filter(GroupContext::isMoving).isEmpty()) {
            remark(
                    name + " is a learner: it receives all entries, but does not vote",
                    "to make it a voter: ",
                    change.promote(id));
        }
    }

    private boolean needsRepair(String id) {
        return status.nodes().stream()
                .anyMatch(node -> node.id().equals(id) && state.fault(node).isPresent());
    }

    /** A node hosts groups without a vote in the catalog, so the learners of a large cluster are intended. */
    private boolean isCatalogWithEnoughVoters() {
        return change.group().equals(Groups.CATALOG)
                && members.stream().filter(Member::isVoter).count() >= PlacementAdvice.ENOUGH_VOTERS;
    }

    private boolean isStandby(String id) {
        return groupContext.filter(all -> all.standbys.contains(id)).isPresent()
                || reports.stream()
                        .anyMatch(report ->
                                report.id().equals(id) && report.response().standby());
    }

    private String join(Member contact) {
        StatusResponse status = reports.stream()
                .filter(report -> report.id().equals(contact.id()))
                .map(StatusReport::response)
                .findFirst()
                .orElse(StatusResponse.NONE);
        String zone = status.zone().isEmpty() ? "" : MemberAdvice.ANY_ZONE;
        return MemberAdvice.join(contact.url(), status, /* hasGroups= */ false, zone);
    }

    private static String failures(long evenVoters) {
        long tolerated = GroupHealth.toleranceOf(evenVoters);
        return tolerated == 0 ? "no failure" : tolerated == 1 ? "one failure" : tolerated + " failures";
    }

    private void examineConfiguration() {
        boolean isJoint = reports.stream()
                .filter(report -> leader.isEmpty() || report.status().isLeader())
                .anyMatch(report -> report.response().joint());
        if (isJoint) {
            problem(
                    "a change of members is not complete: the configuration is still joint",
                    "start the members that do not respond: the change needs a majority of the old and of the new"
                            + " members");
        }
        // A repair takes a vote, and gives it back.
        if (!isServing() || members.stream().anyMatch(member -> !member.isVoter() && needsRepair(member.id()))) {
            return;
        }
        long voters = members.stream().filter(Member::isVoter).count();
        if (voters == 1 && reports.stream().anyMatch(report -> report.recoveries() > 0)) {
            problem(
                    "one member is left since the recovery: if its disk fails, everything is lost",
                    growth(Advice.of("add two new ones: " + join(members.get(0)))));
        }
        if (voters > 0 && voters % 2 == 0 && !isJoint) {
            // Only two voters are a problem: four tolerate as many failures as three.
            findings.add(Findings.of(
                    voters == 2,
                    voters + " voters tolerate " + failures(voters) + "; " + (voters + 1) + " tolerate "
                            + (voters == 2 ? "one" : GroupHealth.toleranceOf(voters + 1)),
                    growth(Advice.of("add one: ", change.add("ID", "URL"), ", or remove one: ", change.remove("ID")))));
        }
    }

    /** Returns how the group gets more voters. */
    private Advice growth(Advice withoutGroups) {
        return state.hasJoiningMember()
                ? MemberAdvice.AWAIT_JOINING
                : groupContext.map(GroupContext::growth).orElse(withoutGroups);
    }
}
