package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.Members.Member;
import io.raftlite.client.text.Endpoint;
import io.raftlite.health.MemberHealth;
import io.raftlite.protocol.OverviewResponse;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Combines the reports of all nodes into the status of the cluster. */
public final class StatusAggregator {
    private final List<StatusReport> all;

    /** The reports of the cluster with most responses; an endpoint may belong to another one by mistake. */
    private final List<StatusReport> reports;

    /** The node with the newest configuration; a removed node may have an old one. */
    private final Optional<StatusReport> newest;

    /** The nodes of the group according to the list of groups, for the case that none reports a configuration; empty if unknown. */
    private final List<NodeState> listed;

    public StatusAggregator(List<StatusReport> asked) {
        this(asked, List.of());
    }

    /** Combines the reports of a group that an overview lists. */
    public static StatusAggregator of(List<StatusReport> asked, String group, OverviewResponse overview) {
        List<NodeState> listed = new ArrayList<>();
        overview.groups().stream()
                .filter(known -> known.name().equals(group))
                .flatMap(known -> known.replicas().stream())
                .forEach(replica -> overview.node(replica.node())
                        .ifPresent(node -> Endpoint.member(node.url())
                                .map(url -> UnreachableReason.STOPPED.status(Endpoint.group(url, group), "no response"))
                                .ifPresent(
                                        silent -> listed.add(silent.known(node.id(), node.name(), replica.voter())))));
        return new StatusAggregator(asked, listed);
    }

    private StatusAggregator(List<StatusReport> asked, List<NodeState> listed) {
        this.listed = listed;
        this.all = withoutGuesses(asked);
        Map<String, Integer> counts = new LinkedHashMap<>();
        all.stream()
                .filter(StatusReport::isReachable)
                .forEach(report -> counts.merge(
                        report.clusterId(),
                        report.isOutdated() || RecoveryFindings.isHeld(report) ? 0 : 1,
                        Integer::sum));
        String largest = counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
        List<StatusReport> most = all.stream()
                .filter(report -> report.clusterId().equals(largest))
                .toList();
        // A cluster that was recovered with a minority is the real one, even if more of the others run again.
        String cluster = all.stream()
                .filter(report -> most.stream().anyMatch(old -> isLeftBehind(old, report)))
                .max(Comparator.comparingLong(StatusReport::recoveries))
                .map(StatusReport::clusterId)
                .orElse(largest);
        this.reports = all.stream()
                .filter(report ->
                        !report.isReachable() || report.clusterId().equals(cluster) || isOfEarlierGroup(report))
                .toList();
        this.newest = newest(reports);
    }

    /** A group that was deleted and created again has another cluster id. An old copy of it needs a repair, not another endpoint. */
    private boolean isOfEarlierGroup(StatusReport node) {
        return node.isOutdated()
                && !Endpoint.groupPath(node.url()).isEmpty()
                && all.stream().noneMatch(other -> isLeftBehind(node, other));
    }

    /** Returns whether two nodes seem to have logs with different members. */
    public boolean isSplit() {
        return Split.find(reports).isPresent();
    }

    /** A leader knows most, unless it is an old copy. A follower's later configuration may never be committed. */
    static Optional<StatusReport> newest(List<StatusReport> reports) {
        return reports.stream()
                .filter(report -> !report.members().isEmpty() && !report.isOutdated())
                .filter(report -> !report.isLeader() || !Split.isOverruled(report, reports))
                .max(Comparator.comparing((StatusReport report) -> report.isLeader())
                        .thenComparingLong(
                                report -> report.isLeader() ? report.status().term() : 0)
                        .thenComparingLong(report -> report.response().configurationIndex()));
    }

    /** Removes default endpoints that neither respond nor belong to a member, because the user did not configure them. */
    private static List<StatusReport> withoutGuesses(List<StatusReport> asked) {
        List<URI> guesses = Endpoint.list(Endpoint.DEFAULTS, "");
        List<URI> members = asked.stream()
                .flatMap(report -> report.members().stream())
                .map(Member::url)
                .toList();
        return asked.stream()
                .filter(report -> report.isReachable()
                        || members.isEmpty()
                        || members.contains(report.url())
                        || !guesses.contains(report.url()))
                .toList();
    }

    /** Returns the reports of all nodes that were asked. */
    public List<StatusReport> asked() {
        return all;
    }

    /** Returns whether a node has the data of the cluster that {@code other} belonged to before it was recovered. */
    private static boolean isLeftBehind(StatusReport node, StatusReport other) {
        return node.recoveries() < other.recoveries()
                && !RecoveryFindings.isHeld(other)
                && node.members().stream().anyMatch(member -> member.id().equals(other.id()));
    }

    public List<StatusReport> reports() {
        return reports;
    }

    /** Returns the nodes that have stored the plan of a recovery, and still run as the old cluster. */
    List<StatusReport> awaitingRestart() {
        return all.stream().filter(report -> report.response().awaitsRestart()).toList();
    }

    List<Member> members() {
        return newest.map(StatusReport::members).orElse(List.of());
    }

    /** Returns the {@link #survey} in the public types. */
    public ClusterStatus status(boolean isServed) {
        return survey(isServed).status();
    }

    /**
     * Returns one state for each member and each removed node that still runs; if no node responds, one for each
     * endpoint.
     *
     * @param isServed whether the cluster takes commands, although some members cannot be reached from here
     */
    public Survey survey(boolean isServed) {
        if (newest.isEmpty()) {
            return diagnose(rowsWithoutConfiguration());
        }
        StatusReport best = newest.get();
        List<NodeState> rows = new ArrayList<>();
        for (Member member : best.members()) {
            NodeState row = row(member);
            rows.add(isServed && !row.reachable() ? vouched(row, member, best.status()) : row);
        }
        reports.stream()
                .filter(report -> report.isReachable()
                        && best.members().stream()
                                .noneMatch(member -> member.id().equals(report.id())))
                .forEach(report -> rows.add(report.status().removed(report.ownUrl())));
        all.stream()
                .filter(report -> !reports.contains(report))
                .map(report -> foreign(report).known(report.id(), report.name(), false))
                .forEach(rows::add);
        return diagnose(rows);
    }

    /** Marks the old copies first, so that none is taken for the leader. */
    private Survey diagnose(List<NodeState> rows) {
        List<String> old = Stream.concat(
                        reports.stream().filter(StatusReport::isOutdated),
                        Split.find(reports).filter(Split::suspectsLeader).map(Split::leader).stream())
                .map(StatusReport::id)
                .toList();
        List<NodeState> marked = rows.stream()
                .map(row -> row.reachable() && old.contains(row.id()) ? row.judged(MemberHealth.OUTDATED) : row)
                .toList();
        GroupState state = new GroupState(new GroupNodes(marked), reports, members());
        Diagnosis diagnosis = new Diagnosis(state, awaitingRestart(), Optional.empty());
        GroupNodes judged =
                state.nodes().map(node -> node.judged(state.judged(node).state()));
        return new Survey(
                this, judged, diagnosis.health(), twoSides().map(List::of).orElseGet(diagnosis::findings));
    }

    /** See {@link RecoveryFindings#ofTwoSides}. A stored plan shows that the operator has chosen. */
    Optional<Finding> twoSides() {
        return awaitingRestart().isEmpty() ? RecoveryFindings.ofTwoSides(all, reports) : Optional.empty();
    }

    /** An endpoint without the group is no member of it. It is only listed if no node has the group. */
    private List<NodeState> rowsWithoutConfiguration() {
        if (!listed.isEmpty()) {
            return listed.stream().map(this::listedRow).toList();
        }
        boolean isFound = all.stream().anyMatch(StatusReport::isReachable);
        return all.stream()
                .filter(report -> !isFound
                        || !report.conditions().isEmpty()
                        || report.status().reason() != UnreachableReason.NOT_OPENED)
                .map(StatusReport::status)
                .toList();
    }

    private NodeState listedRow(NodeState member) {
        return all.stream()
                .filter(report -> report.ownUrl().equals(member.url()))
                .max(Comparator.comparing(StatusReport::isReachable))
                .map(own ->
                        own.status().known(own.isReachable() ? own.id() : member.id(), member.name(), member.voter()))
                .orElse(member);
    }

    private NodeState foreign(StatusReport node) {
        boolean isLeftBehind = reports.stream().anyMatch(ours -> isLeftBehind(node, ours));
        return NodeState.unreachable(
                node.url(),
                isLeftBehind ? NodeProblem.LEFT_BEHIND : NodeProblem.FOREIGN,
                "belongs to another cluster: " + (isLeftBehind ? "the one from before the recovery, " : "")
                        + node.clusterId() + BootstrapFindings.suffix(node));
    }

    private NodeState row(Member member) {
        Optional<NodeState> own = reports.stream()
                .map(StatusReport::status)
                .filter(status -> status.reachable() && status.id().equals(member.id()))
                .findFirst();
        if (own.isPresent()) {
            // Its own configuration may be old, or empty.
            NodeState known = own.get().known(member.id(), own.get().name(), StatusReport.hasVote(member));
            return known.seen(member.refusal(), member.waitsFor());
        }
        return all.stream()
                .map(StatusReport::status)
                .filter(status -> !status.reachable() && status.url().equals(member.url()))
                .findFirst()
                .orElseGet(
                        () -> UnreachableReason.STOPPED.status(member.url(), "another node responds at this address"))
                .known(member.id(), name(member), StatusReport.hasVote(member))
                .seen(member.refusal(), member.waitsFor());
    }

    /**
     * Returns the display name of a member from any report, because a node that has not met the member knows only its
     * id.
     */
    private String name(Member member) {
        return all.stream()
                .flatMap(report -> report.members().stream())
                .filter(other -> other.id().equals(member.id()) && !other.name().equals(other.id()))
                .map(Member::name)
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse(member.name().isEmpty() ? member.url().toString() : member.name());
    }

    /**
     * Adds the role of a member that cannot be reached from here. Only the leader knows whether members respond; a
     * follower knows only the leader.
     */
    private static NodeState vouched(NodeState row, Member member, NodeState newest) {
        if (member.id().equals(newest.leaderId())) {
            return row.vouched(NodeRole.LEADER, newest.term());
        }
        boolean mayRun = member.reachable() || !newest.isLeader();
        return mayRun ? row.vouched(StatusReport.hasVote(member) ? NodeRole.FOLLOWER : NodeRole.LEARNER, 0) : row;
    }
}
