package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Members.Member;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.text.Endpoint;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Combines the reports of all nodes into the status of the cluster. */
public final class StatusAggregator {
    private final List<StatusReport> all;

    /** The reports of the cluster with most responses; an endpoint may belong to another one by mistake. */
    private final List<StatusReport> reports;

    /** The node with the newest configuration; a removed node may have an old one. */
    private final Optional<StatusReport> newest;

    public StatusAggregator(List<StatusReport> asked) {
        this.all = withoutGuesses(asked);
        Map<String, Integer> counts = new LinkedHashMap<>();
        all.stream()
                .filter(StatusReport::isReachable)
                .forEach(report -> counts.merge(report.clusterId(), 1, Integer::sum));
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
                .max(Comparator.comparing(StatusReport::recoveries))
                .map(StatusReport::clusterId)
                .orElse(largest);
        this.reports = all.stream()
                .filter(report -> !report.isReachable() || report.clusterId().equals(cluster))
                .toList();
        this.newest = newest(reports);
    }

    static Optional<StatusReport> newest(List<StatusReport> reports) {
        return reports.stream()
                .filter(report -> !report.members().isEmpty())
                .max(Comparator.comparing(
                                (StatusReport report) -> report.status().isLeader())
                        .thenComparing(report ->
                                report.status().isLeader() ? report.status().term() : 0)
                        .thenComparing(report -> report.response().configurationIndex()));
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

    /**
     * Returns one status for each member and each removed node that still runs; if no node responds, one for each
     * endpoint.
     *
     * @param isServed whether the cluster takes commands, although some members cannot be reached from here
     */
    public ClusterStatus status(boolean isServed) {
        if (newest.isEmpty()) {
            return Diagnosis.of(all.stream().map(StatusReport::status).toList(), reports, List.of(), awaitingRestart());
        }
        StatusReport best = newest.get();
        List<NodeStatus> rows = new ArrayList<>();
        for (Member member : best.members()) {
            NodeStatus row = row(member);
            rows.add(isServed && !row.reachable() ? vouched(row, member, best.status()) : row);
        }
        reports.stream()
                .filter(report -> report.isReachable()
                        && best.members().stream()
                                .noneMatch(member -> member.id().equals(report.id())))
                .forEach(report -> rows.add(NodeStatuses.removed(report.status(), report.ownUrl())));
        all.stream()
                .filter(report -> !reports.contains(report))
                .map(report -> NodeStatuses.known(
                        NodeStatuses.unreachable(
                                report.url(), foreign(report) + report.clusterId() + BootstrapFindings.suffix(report)),
                        report.id(),
                        report.name(),
                        false))
                .forEach(rows::add);
        return Diagnosis.of(rows, reports, members(), awaitingRestart());
    }

    private String foreign(StatusReport node) {
        return reports.stream().anyMatch(ours -> isLeftBehind(node, ours))
                ? NodeStatuses.LEFT_BEHIND
                : NodeStatuses.FOREIGN;
    }

    private NodeStatus row(Member member) {
        Optional<NodeStatus> own = reports.stream()
                .map(StatusReport::status)
                .filter(status -> status.reachable() && status.id().equals(member.id()))
                .findFirst();
        if (own.isPresent()) {
            return NodeStatuses.seen(own.get(), member.refusal(), member.waitsFor());
        }
        return NodeStatuses.seen(
                NodeStatuses.known(
                        all.stream()
                                .map(StatusReport::status)
                                .filter(status ->
                                        !status.reachable() && status.url().equals(member.url()))
                                .findFirst()
                                .orElseGet(() -> NodeStatuses.unreachable(
                                        member.url(), "another node responds at this address")),
                        member.id(),
                        name(member),
                        StatusReport.hasVote(member)),
                member.refusal(),
                member.waitsFor());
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
    private static NodeStatus vouched(NodeStatus row, Member member, NodeStatus newest) {
        if (member.id().equals(newest.leaderId())) {
            return NodeStatuses.vouched(row, NodeStatuses.LEADER, newest.term());
        }
        boolean mayRun = member.reachable() || !newest.isLeader();
        return mayRun ? NodeStatuses.vouched(row, StatusReport.hasVote(member) ? "follower" : "learner", 0) : row;
    }
}
