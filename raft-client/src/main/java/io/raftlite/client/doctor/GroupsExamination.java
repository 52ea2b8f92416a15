package io.raftlite.client.doctor;

import io.raftlite.client.Examination;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.Groups;
import io.raftlite.client.Groups.Group;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import io.raftlite.protocol.OverviewResponse;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Examines all groups. A fault of a node is one finding, whatever the number of its groups; so is one that several groups have. */
public final class GroupsExamination {

    private static final Finding NO_GROUP = new Finding(
            true,
            "the nodes are made for several groups, but have started none",
            "wait if their program has just begun; else let it call RaftGroups.group or RaftGroups.store");

    /**
     * A node as a member of one group.
     *
     * @param fault why it needs a repair there
     * @param byHand how to replace its old copy, if it cannot do that itself
     */
    private record Replica(
            NodeState node,
            String name,
            Survey group,
            boolean hasLostData,
            Optional<String> fault,
            Optional<Advice> byHand) {}

    private final Groups groups;
    private final OverviewResponse overview;
    private final Map<Group, Survey> surveys;
    private final Map<URI, List<Replica>> replicas = new TreeMap<>();
    /** One report of each node that has responded; one of a slow group, if it has any. */
    private final Map<URI, StatusReport> reports = new TreeMap<>();
    /** The nodes that are dead, or have lost their data. */
    private final Set<URI> lost = new HashSet<>();

    /** The nodes that were told to need a repair, by group. */
    private final Map<String, Set<URI>> repairable = new TreeMap<>();

    private final List<Finding> findings = new ArrayList<>();

    private GroupsExamination(Groups groups, OverviewResponse overview, Map<Group, Survey> surveys) {
        this.groups = groups;
        this.overview = overview;
        this.surveys = surveys;
        for (Map.Entry<Group, Survey> group : surveys.entrySet()) {
            Survey survey = group.getValue();
            GroupState state = survey.state();
            boolean isRunTime =
                    !group.getKey().kind().isEmpty() && !group.getKey().isCatalog();
            for (NodeState member : survey.nodes().unremoved()) {
                NodeState node = member.ofNode();
                replicas.computeIfAbsent(node.url(), url -> new ArrayList<>())
                        .add(new Replica(
                                node,
                                group.getKey().name(),
                                survey,
                                state.hasLostData(member),
                                state.fault(member),
                                state.replaceCopy(member).filter(advice -> !isRunTime)));
            }
            survey.aggregator().reports().stream()
                    .filter(StatusReport::isReachable)
                    .map(StatusReport::ofNode)
                    .forEach(report -> reports.merge(
                            report.url(),
                            report,
                            (first, next) -> first.response().slow().isEmpty() ? next : first));
        }
    }

    /** Examines the groups. {@code ofPorts} is the examination without a group, which the nodes have refused. */
    public static Examination of(
            Examination ofPorts, Groups groups, OverviewResponse overview, Map<Group, Survey> surveys) {
        GroupsExamination examination = new GroupsExamination(groups, overview, surveys);
        return new Examination(
                ofPorts.status(),
                surveys.isEmpty() ? ofPorts.asked() : examination.replicas.size(),
                examination.findings());
    }

    private List<Finding> findings() {
        if (surveys.isEmpty()) {
            findings.add(NO_GROUP);
        }
        replicas.values().forEach(this::examineData);
        replicas.values().forEach(this::examineNode);
        examineGroups();
        // This advice moves members, which needs the quorum of their groups and of the catalog.
        if (surveys.values().stream().allMatch(Survey::isServing)) {
            findings.addAll(ZoneFindings.of(overview, growing(), newNode("")));
        }
        groups.all().forEach(group -> group.move().ifPresent(move -> examineMove(group.name(), move)));
        standbys().forEach(this::examineStandby);
        examineLeftovers();
        findings.addAll(NodeFindings.ofMachines(List.copyOf(reports.values())));
        findings.addAll(NodeFindings.ofFounders(surveys.values().stream()
                .flatMap(survey -> survey.aggregator().reports().stream())
                .toList()));
        findings.addAll(SecurityFindings.findings(List.copyOf(reports.values()), Instant.now()));
        findings.sort(Comparator.comparing(finding -> !finding.isProblem()));
        return findings;
    }

    /** Returns the names of the groups with a joining member. */
    private Set<String> growing() {
        return surveys.entrySet().stream()
                .filter(group -> group.getValue().state().hasJoiningMember())
                .map(group -> group.getKey().name())
                .collect(Collectors.toSet());
    }

    private static Optional<NodeState> find(List<Replica> ofNode, Predicate<NodeState> condition) {
        return ofNode.stream().map(Replica::node).filter(condition).findFirst();
    }

    /** A node that has lost only some groups, or has an outdated copy, is named in the findings of those. */
    private void examineData(List<Replica> ofNode) {
        List<Replica> running =
                ofNode.stream().filter(replica -> replica.node.reachable()).toList();
        if (find(running, NodeState::isOutdated).isEmpty()
                && running.stream()
                        .allMatch(replica ->
                                replica.hasLostData || replica.node.leaderId().isEmpty())) {
            running.stream().filter(Replica::hasLostData).forEach(replica -> lost.add(replica.node.url()));
        }
    }

    private void examineNode(List<Replica> ofNode) {
        // A group that has not met the node knows only its id.
        NodeState node = find(
                        ofNode,
                        member -> !member.name().equals(member.id())
                                && !member.id().isEmpty())
                .or(() -> find(ofNode, member -> !member.id().isEmpty()))
                .orElse(ofNode.get(0).node);
        long atRisk = ofNode.stream()
                .filter(replica -> replica.node.voter()
                        && replica.group.isServing()
                        && GroupState.tolerates(replica.group.nodes()) == 0)
                .count();
        String effect = "; it is a member of " + DisplayText.count(ofNode.size(), "group")
                + (atRisk == 0 ? "" : ", and one more failure stops " + atRisk);
        boolean runs = find(
                        ofNode,
                        member -> member.reachable()
                                || member.isVouchedFor()
                                || member.isForeign()
                                || member.reason() == UnreachableReason.NOT_OPENED)
                .isPresent();
        // A replacement needs a majority.
        boolean isServed = ofNode.stream().allMatch(replica -> replica.group.isServing());
        if (lost.contains(node.url())) {
            problem(
                    node.label() + " has lost its data, so the others refuse it" + effect,
                    isServed
                            ? MemberAdvice.repair(node.id())
                            : "keep it running, and first do what is said about the groups without a leader");
        } else if (!runs) {
            lost.add(node.url());
            if (!isGivenUp(node)) {
                findings.add(NodeFindings.silent(
                        node,
                        ": " + node.problem() + effect,
                        isServed ? Advice.of("; if it is lost for good, ", replacement(node)) : Advice.of("")));
            }
        } else {
            examineRunning(node, ofNode);
        }
    }

    /** Returns whether a stored plan of a recovery calls a node lost. That node must not start with its data. */
    private boolean isGivenUp(NodeState node) {
        return surveys.values().stream()
                .anyMatch(
                        survey -> RecoveryFindings.givenUpBy(survey.aggregator().awaitingRestart())
                                .contains(node.id()));
    }

    private void examineRunning(NodeState node, List<Replica> ofNode) {
        if (find(ofNode, NodeState::diskFull).isPresent()) {
            findings.add(NodeFindings.fullDisk(node, Optional.ofNullable(reports.get(node.url()))));
        }
        List<Replica> faulty = ofNode.stream()
                .filter(GroupsExamination::isRepairable)
                .sorted(Comparator.comparing(replica -> !replica.node.isOutdated()))
                .toList();
        if (!faulty.isEmpty()) {
            String separator = faulty.size() == 1 ? ": " : "; in " + faulty.get(0).name + ", ";
            faulty.forEach(replica -> repairable
                    .computeIfAbsent(replica.name, first -> new HashSet<>())
                    .add(node.url()));
            findings.add(NodeFindings.needsRepair(
                    node,
                    DisplayText.inGroups(faulty.stream().map(Replica::name).toList())
                            + separator
                            + faulty.get(0).fault.orElseThrow(),
                    faulty.stream()
                            .flatMap(replica -> replica.byHand.stream())
                            .findFirst()
                            .orElseGet(() -> MemberAdvice.repair(node.id()))));
        }
    }

    /** In a group without a quorum, the fault is one of the findings of that group. */
    private static boolean isRepairable(Replica replica) {
        return replica.fault.isPresent() && replica.group.isServing();
    }

    private void problem(String what, Object... advice) {
        findings.add(Findings.of(true, what, Advice.of(advice)));
    }

    private List<StatusReport> survivors() {
        return reports.values().stream()
                .filter(report -> !lost.contains(report.url()))
                .toList();
    }

    /** A node that a recovery has left behind may still respond for a group that kept its majority, but a new node must not join it. */
    private boolean isOfThisCluster(StatusReport node) {
        return find(replicas.getOrDefault(node.url(), List.of()), NodeState::isForeign)
                .isEmpty();
    }

    private Optional<Group> catalog() {
        return groups.all().stream().filter(Group::isCatalog).findFirst();
    }

    /** @param zone empty to leave the choice to the operator, if the nodes have zones */
    private String newNode(String zone) {
        boolean hasZones =
                overview.nodes().stream().anyMatch(node -> !node.zone().isEmpty());
        String named = zone.isEmpty() && hasZones ? MemberAdvice.ANY_ZONE : zone;
        return survivors().stream()
                .filter(this::isOfThisCluster)
                .findFirst()
                .filter(contact -> catalog().isPresent())
                .map(contact -> "start a new node: "
                        + MemberAdvice.join(contact.url(), contact.response(), /* hasGroups= */ true, named))
                .orElse("start your program on a new node, with NodeConfig.joining");
    }

    private List<Groups.Node> standbys() {
        return catalog().map(Group::standbys).orElse(List.of());
    }

    private void examineStandby(Groups.Node standby) {
        List<String> missing = groups.all().stream()
                .filter(group ->
                        group.nodes().stream().noneMatch(node -> node.id().equals(standby.id())))
                .map(Group::name)
                .toList();
        if (!missing.isEmpty() && !lost.contains(standby.url())) {
            problem(
                    "the standby " + standby.name() + " has no copy of " + DisplayText.listed(missing),
                    "wait if the group is new or moving; else let the standby's program"
                            + " register its kind, or start it if it is fixed");
        }
    }

    private Advice replacement(NodeState node) {
        if (standbys().stream().anyMatch(standby -> standby.id().equals(node.id()))) {
            return Advice.of(
                    "remove it from all groups: ",
                    new MemberAdvice("").remove(node.id()),
                    "; then start a new standby");
        }
        String zone = overview.node(node.id()).map(OverviewResponse.Node::zone).orElse("");
        return new PlacementAdvice(overview, lostIds())
                .removal(node.id())
                .orElseGet(() -> Advice.of(
                        newNode(zone),
                        "; then replace it in all groups: ",
                        new MemberAdvice("").replace(node.id()),
                        new Advice(", with the client of each", "")));
    }

    private List<String> lostIds() {
        return lost.stream()
                .flatMap(url -> find(
                        replicas.getOrDefault(url, List.of()),
                        node -> !node.id().isEmpty())
                        .stream())
                .map(NodeState::id)
                .toList();
    }

    private void examineGroups() {
        record Fault(boolean isProblem, String what) {}
        Map<Fault, Map<Group, Advice>> faults = new LinkedHashMap<>();
        List<String> lostIds = lostIds();
        Advice growth = Advice.of(newNode(""));
        surveys.forEach((group, survey) -> {
            GroupContext many = new GroupContext(
                    group.name(),
                    explained(group.name()),
                    lostIds,
                    growth,
                    group.move().isPresent(),
                    standbys().stream().map(Groups.Node::id).toList());
            for (Finding finding : Diagnosis.of(survey, many)) {
                faults.computeIfAbsent(new Fault(finding.isProblem(), finding.what()), same -> new LinkedHashMap<>())
                        .put(group, Findings.advice(finding));
            }
        });
        PlacementAdvice placement = new PlacementAdvice(overview, lostIds);
        faults.forEach((fault, advice) -> findings.add(Findings.of(
                fault.isProblem,
                "in "
                        + DisplayText.listed(
                                advice.keySet().stream().map(Group::name).toList()) + ": " + fault.what,
                combined(advice, growth, placement))));
    }

    /** Joins the advice for the groups with one fault. A group needs no new node for its {@code growth} if a running one can take it. */
    private static Advice combined(Map<Group, Advice> advice, Advice growth, PlacementAdvice placement) {
        Map<Group, Advice> others = new LinkedHashMap<>(advice);
        Map<String, List<String>> voters = new LinkedHashMap<>();
        advice.forEach((group, own) -> {
            List<String> chosen = growth.equals(own) ? placement.chooseVoters(group) : List.of();
            if (!chosen.isEmpty()) {
                voters.put(group.name(), chosen);
                others.remove(group);
            }
        });
        return Stream.concat(
                        others.values().stream().limit(DisplayText.NAMED_GROUPS).distinct(),
                        placement.additions(voters).stream())
                .reduce((one, other) -> Advice.of(one, "; ", other))
                .orElseThrow();
    }

    private Set<URI> explained(String group) {
        Set<URI> nodes = new HashSet<>(lost);
        nodes.addAll(repairable.getOrDefault(group, Set.of()));
        Stream.concat(groups.leftovers().stream(), groups.orphans().stream())
                .filter(leftover -> leftover.group().equals(group))
                .flatMap(leftover ->
                        reports.values().stream().filter(node -> node.name().equals(leftover.node())))
                .forEach(node -> nodes.add(node.url()));
        return nodes;
    }

    private void examineMove(String group, Groups.Move move) {
        Optional<OverviewResponse.Move> held = overview.groups().stream()
                .filter(listed -> listed.name().equals(group))
                .findAny()
                .flatMap(OverviewResponse.Group::heldMove);
        if (held.isPresent()) {
            examineHeldMove(group, move, held.get().from());
            return;
        }
        Advice cancel = new Advice(
                "ClusterAdmin.moveGroup(\"" + group + "\", \"" + move.to() + "\", \"" + move.from() + "\", wait)",
                "raft-client groups move " + group + " " + DisplayText.shellQuoted(move.to()) + " "
                        + DisplayText.shellQuoted(move.from()));
        findings.add(Findings.of(
                false,
                "the move of " + group + " from " + move.from() + " to " + move.to() + " has not ended",
                Advice.of("it ends once " + move.to() + " runs and has caught up; to cancel it: ", cancel)));
    }

    /** This is a problem, because the move never ends by itself, and blocks all others of its group. */
    private void examineHeldMove(String group, Groups.Move move, String sourceId) {
        problem(
                "the move of " + group + " from " + move.from() + " to " + move.to()
                        + " waits, because both vote, as after a recovery",
                "give the group at least three voters; then end the move, after which you may add " + move.from()
                        + " again: ",
                new MemberAdvice(group).remove(sourceId));
    }

    private void examineLeftovers() {
        Map<String, List<String>> pending = new TreeMap<>();
        for (Groups.Leftover leftover : groups.leftovers()) {
            if (!groups.orphans().contains(leftover)) {
                pending.computeIfAbsent(leftover.node(), node -> new ArrayList<>())
                        .add(leftover.group());
            }
        }
        pending.forEach((node, names) -> findings.add(new Finding(
                false,
                node + " has a leftover of " + DisplayText.listed(names) + ", after a delete or a move",
                "nothing: " + node + " deletes it by itself when it runs")));
        for (Groups.Leftover orphan : groups.orphans()) {
            problem(
                    orphan.node() + " runs a leftover of " + orphan.group() + ": it is no member of such a group",
                    orphanAdvice(orphan));
        }
    }

    private Advice orphanAdvice(Groups.Leftover orphan) {
        Advice prune = new MemberAdvice(orphan.group()).prune(orphan.node());
        for (Map.Entry<Group, Survey> listed : surveys.entrySet()) {
            Group group = listed.getKey();
            // If the listed group has this node, the orphan belongs to another group with the same name.
            if (group.name().equals(orphan.group())
                    && group.nodes().stream().noneMatch(node -> node.name().equals(orphan.node()))) {
                return listed.getValue().isServing()
                        ? Advice.of("unless you need its data, delete this copy: ", prune)
                        : MemberAdvice.KEEP_COPY;
            }
        }
        return Advice.of(
                "keep this copy, which may be the last one, and start the nodes that are down; only if its group was deleted on purpose: ",
                prune);
    }
}
