package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.catalog.GroupEntry.Membership;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.recovery.Survey.Response;
import io.raftlite.node.recovery.SurvivorReport.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gathers the evidence about the nodes that a plan gives up, right before it is applied. Hours may have passed since the plan was
 * made, and a majority that is back may have taken writes. The groups of a node share the responses. Thread-safe.
 */
final class LostNodeProbe {

    /** Each round may wait for a timeout, so one must serve the start of many groups. */
    private static final long FRESH_NANOS = Duration.ofSeconds(20).toNanos();

    /**
     * The copy that a plan is about to be applied to, or that has had no leader since.
     *
     * @param listedIndex an index at which the catalog has listed the copy; 0 if none is known
     * @param lost the ids of the lost nodes of the plan
     */
    record Target(GroupOrder order, Copy copy, long listedIndex, Set<String> lost) {}

    private final Function<List<Node>, List<Response>> survey;
    private final Map<Node, Response> responses = new HashMap<>();
    private long askedNanos = System.nanoTime();

    LostNodeProbe(Function<List<Node>, List<Response>> survey) {
        this.survey = survey;
    }

    /**
     * Returns what the nodes have of a group; blocks.
     *
     * @param others the nodes that may have the group, and that the order leaves out; one may be listed with several addresses
     */
    synchronized SortedMap<NodeId, Evidence> gather(Target target, List<Node> others) {
        if (System.nanoTime() - askedNanos > FRESH_NANOS) {
            responses.clear();
            askedNanos = System.nanoTime();
        }
        Set<Node> all = new LinkedHashSet<>(others);
        List<Membership> listings;
        do {
            ask(all);
            listings = listings(target, all);
        } while (all.addAll(listedMembers(target, listings)));
        Set<String> laterVoters = laterVoters(target, listings);
        SortedMap<NodeId, Evidence> evidence = new TreeMap<>();
        for (Node node : all) {
            boolean mustRespond = laterVoters.contains(node.id()) && !reportsOnlyElsewhere(node, all);
            Optional.ofNullable(responses.get(node))
                    .ifPresent(response -> evidence.merge(
                            NodeId.of(node.id()),
                            evidence(response, target, mustRespond),
                            (one, other) -> one.hasLog() || other.equals(Evidence.UNREACHABLE) ? one : other));
        }
        return evidence;
    }

    /** A node that reports at one address need not respond at its others. */
    private boolean reportsOnlyElsewhere(Node node, Set<Node> all) {
        return report(node).isEmpty()
                && all.stream()
                        .anyMatch(other ->
                                other.id().equals(node.id()) && report(other).isPresent());
    }

    private void ask(Set<Node> nodes) {
        List<Node> unasked =
                nodes.stream().filter(node -> !responses.containsKey(node)).toList();
        survey.apply(unasked).forEach(response -> responses.put(response.asked(), response));
    }

    private Optional<SurvivorReport> report(Node node) {
        return Optional.ofNullable(responses.get(node)).flatMap(Response::report);
    }

    /** Lost nodes that were back may have moved the group to nodes of which only the other catalogs know. */
    private List<Membership> listings(Target target, Set<Node> asked) {
        return asked.stream()
                .flatMap(node -> report(node)
                        .flatMap(SurvivorReport::catalog)
                        .flatMap(catalog -> catalog.group(target.order.group(), target.copy.groupId()))
                        .stream())
                .map(GroupEntry::members)
                .toList();
    }

    private static List<Node> listedMembers(Target target, List<Membership> listings) {
        Configuration forced = target.order.forced().orElseThrow();
        return listings.stream()
                .flatMap(listed -> listed.addresses().entrySet().stream())
                .map(member -> new Node(member.getKey(), member.getKey(), member.getValue()))
                .filter(node -> !forced.isVoter(NodeId.of(node.id())))
                .toList();
    }

    /** Returns the voters of configurations that the copy may lack, unless they are given up. They may have later writes. */
    private static Set<String> laterVoters(Target target, List<Membership> listings) {
        return listings.stream()
                .filter(listed -> mayBeLater(listed, target.copy))
                .flatMap(listed -> listed.voters().stream())
                .filter(voter -> !target.lost.contains(voter))
                .collect(Collectors.toSet());
    }

    /** The catalog records no terms, so an index says nothing about the uncommitted entries of a copy: another leader may have replaced them. */
    private static boolean mayBeLater(Membership listed, Copy copy) {
        boolean isSameHistory =
                copy.isPending() || listed.recoveries() == copy.configuration().recoveries();
        long commitIndex = Math.max(copy.log().commitIndex(), copy.log().baseIndex());
        return GroupPlanner.isAfter(listed, copy) || (isSameHistory && listed.index() > commitIndex);
    }

    /**
     * Returns the copies that could serve beside the recovery, by the last responses.
     *
     * @param recoveries a copy with fewer was left out by an earlier recovery
     */
    synchronized List<Copy> rivals(Target target, long recoveries) {
        return rivals(target, recoveries, copy -> !copy.isPending());
    }

    private List<Copy> rivals(Target target, long recoveries, Predicate<Copy> counts) {
        Map<String, Copy> rivals = new TreeMap<>();
        responses.values().stream()
                .flatMap(response -> response.report().stream())
                .filter(report -> !report.isolated().contains(target.order.group()))
                .flatMap(report -> copiesIn(report, target))
                .filter(copy -> counts.test(copy) && !copy.cluster().equals(target.order.cluster()))
                .filter(copy -> copy.configuration().recoveries() >= recoveries)
                .forEach(copy -> rivals.put(copy.node(), copy));
        return List.copyOf(rivals.values());
    }

    /** Returns the lost nodes that have a recovery of their own, without this copy, by the last responses. It may not have had a leader yet. */
    synchronized List<String> recoveredWithout(Target target, long formerRecoveries) {
        return rivals(target, formerRecoveries + 1, _ -> true).stream()
                .filter(copy -> target.lost.contains(copy.node()))
                .filter(copy ->
                        !copy.configuration().contains(target.copy.birth().self()))
                .map(Copy::node)
                .toList();
    }

    /** Asks the other survivors whether the recovery has had a leader. This copy may have voted, and missed the first entries. */
    synchronized boolean hasHadLeader(Target target) {
        Set<Node> survivors = target.copy.configuration().members().stream()
                .filter(member -> !member.id().equals(target.copy.birth().self()))
                .map(Node::of)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        ask(survivors);
        return survivors.stream()
                .flatMap(node -> report(node).stream())
                .flatMap(report -> copiesIn(report, target))
                .anyMatch(copy -> !copy.isPending() && copy.cluster().equals(target.order.cluster()));
    }

    /** Makes the next round ask these nodes again. */
    synchronized void forget(List<NodeId> nodes) {
        responses.keySet().removeIf(node -> nodes.contains(NodeId.of(node.id())));
    }

    private static Evidence evidence(Response response, Target target, boolean mustRespond) {
        boolean isLost = target.lost.contains(response.asked().id());
        SurvivorReport report = response.report().orElse(null);
        if (report == null) {
            // A node that is starting refuses to report. Another server may have the address by now.
            boolean isOfNode = response.refusal()
                    .filter(PeerApiClient.RefusedException::isOfNode)
                    .isPresent();
            return mustRespond || (isLost && isOfNode) ? Evidence.STARTING : Evidence.UNREACHABLE;
        }
        GroupOrder order = target.order;
        if ((isLost || mustRespond)
                && report.unavailable().stream().anyMatch(copy -> isOf(target, copy.group(), copy.groupId()))) {
            return Evidence.STARTING;
        }
        if (report.catalog().filter(catalog -> isDeleted(target, catalog)).isPresent()) {
            // A deleted group has no other copy, so the catalog is the log that contradicts the plan.
            return Evidence.ofLog(false, false, false);
        }
        return copiesIn(report, target)
                .filter(copy -> isLost || continuesWithout(order, copy, report))
                .map(copy -> Evidence.ofLog(copy.cluster().equals(order.cluster()), false, false))
                .findFirst()
                .orElse(Evidence.EMPTY);
    }

    private static Stream<Copy> copiesIn(SurvivorReport report, Target target) {
        return report.copies().stream()
                .filter(copy -> isOf(target, copy.group(), copy.groupId()) && !copy.isEmpty())
                .filter(copy ->
                        copy.birth().clusterName().equals(target.copy.birth().clusterName()));
    }

    /** The plan has judged the copies of the survivors. One counts only if it still serves the old cluster, or follows another plan. */
    private static boolean continuesWithout(GroupOrder order, Copy copy, SurvivorReport report) {
        if (!order.retired().contains(copy.cluster())) {
            return !copy.cluster().equals(order.cluster())
                    && copy.configuration().recoveries() > 0;
        }
        return !report.isolated().contains(copy.group())
                || report.staged().stream()
                        .anyMatch(other -> other.group().equals(order.group())
                                && !other.cluster().equals(order.cluster()));
    }

    /** A stale catalog may have the leftover of an earlier group with the same name. */
    private static boolean isDeleted(Target target, Catalog.State catalog) {
        return !target.copy.groupId().isEmpty()
                && catalog.group(target.order.group(), target.copy.groupId()).isEmpty()
                && catalog.leftoversOf(target.order.group())
                        .anyMatch(leftover -> leftover.index() > target.listedIndex
                                && leftover.node().equals(target.copy.node()));
    }

    /** A name comes back after a delete. A copy without an id may have lost the file with it, so it counts. */
    private static boolean isOf(Target target, String group, String groupId) {
        return group.equals(target.order.group())
                && (groupId.isEmpty() || target.copy.groupId().isEmpty() || groupId.equals(target.copy.groupId()));
    }
}
