package io.raftlite.node.recovery;

import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.catalog.Standbys;
import io.raftlite.node.recovery.GroupDecision.Outcome;
import io.raftlite.placement.Planner;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the recovery of all groups from the reports of the survivors. Pure: equal reports give an equal plan. */
public final class RecoveryPlanner {

    private final List<SurvivorReport> reports;
    private final Set<String> lost;
    private final Set<String> unseen;
    private final Optional<Catalog.State> catalog;
    private final SortedMap<String, List<Copy>> copies = new TreeMap<>();

    private RecoveryPlanner(List<SurvivorReport> reports, Set<String> lost, Set<String> unseen) {
        this.reports = reports.stream()
                .sorted(Comparator.comparing(report -> report.self().id()))
                .toList();
        this.lost = lost;
        this.unseen = unseen;
        this.catalog = this.reports.stream()
                .flatMap(report -> report.catalog().stream())
                .max(Comparator.comparingLong(Catalog.State::index));
        for (SurvivorReport report : this.reports) {
            report.copies().forEach(copy -> copiesOf(copy.group()).add(copy));
            report.unavailable().forEach(copy -> copiesOf(copy.group()));
        }
        catalog.ifPresent(state -> state.groups().keySet().forEach(this::copiesOf));
    }

    private List<Copy> copiesOf(String group) {
        return copies.computeIfAbsent(group, name -> new ArrayList<>());
    }

    /**
     * Returns a decision for each group, in the order of their names.
     *
     * @param lost the ids of the lost nodes
     * @param unseen the ids of survivors without a report. They are assumed to have what the others have
     */
    public static List<GroupDecision> plan(List<SurvivorReport> reports, Set<String> lost, Set<String> unseen) {
        return new RecoveryPlanner(reports, lost, unseen).plan();
    }

    private List<GroupDecision> plan() {
        SortedSet<String> sides = recoveredSeparately();
        if (!sides.isEmpty()) {
            String reason = sides
                    + " were recovered separately, and each may have writes that the other lacks; stop the nodes whose"
                    + " data you give up, and name them as lost";
            return copies.keySet().stream()
                    .map(group -> GroupPlanner.blocked(group, reason))
                    .toList();
        }
        Optional<GroupDecision> nodes = copies.containsKey(Catalog.NAME)
                ? Optional.of(decide(Catalog.NAME, Optional.empty()))
                : Optional.empty();
        List<GroupDecision> decisions =
                copies.keySet().stream().map(group -> decide(group, nodes)).toList();
        if (nodes.filter(GroupDecision::continues).isEmpty()) {
            return decisions;
        }
        // A lost node that is back on an empty disk joins the catalog at its restart.
        Set<String> hosts = new TreeSet<>(nodes.get().members().ids());
        reports.stream()
                .map(report -> report.self().id())
                .filter(lost::contains)
                .forEach(hosts::add);
        // While the catalog keeps its majority, a standby remains one, and takes no vote as a spare.
        nodes.filter(all -> all.outcome() == Outcome.KEPT)
                .flatMap(GroupDecision::source)
                .flatMap(source -> catalog.map(state -> new Standbys(state, source.configuration())))
                .ifPresent(standbys -> hosts.removeIf(standbys::has));
        Planner planner = new Planner(overview(decisions, hosts));
        return decisions.stream().map(decision -> refill(decision, planner)).toList();
    }

    /** Returns the nodes whose recoveries of the whole cluster leave each other out. Decided one by one, its groups could go to both sides. */
    private SortedSet<String> recoveredSeparately() {
        List<Copy> recovered = Stream.of("", Catalog.NAME)
                .flatMap(root -> copies.getOrDefault(root, List.of()).stream())
                .filter(copy -> !copy.isEmpty() && copy.configuration().recoveries() > 0)
                .toList();
        return recovered.stream()
                .filter(copy -> recovered.stream().anyMatch(copy::isRivalOf))
                .map(Copy::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Describes the cluster as it will be after the decisions. A report has nothing about disk space. */
    private OverviewResponse overview(List<GroupDecision> decisions, Set<String> hosts) {
        List<OverviewResponse.Node> nodes = reports.stream()
                .map(SurvivorReport::self)
                .map(node -> new OverviewResponse.Node(
                        node.id(),
                        node.name(),
                        node.port(),
                        catalog.map(state -> state.zone(node.id())).orElse(""),
                        /* up= */ true,
                        /* drained= */ false,
                        /* standby= */ false,
                        hosts.contains(node.id()),
                        List.of(),
                        OptionalLong.empty(),
                        OptionalLong.empty()))
                .toList();
        List<OverviewResponse.Group> groups = new ArrayList<>();
        for (GroupDecision decision : decisions) {
            String id = catalog.flatMap(state -> state.group(decision.group()))
                    .map(GroupEntry::id)
                    .orElse("");
            List<Replica> members = decision.members().ids().stream()
                    .map(node -> new Replica(node, /* voter= */ true, Replica.FOLLOWER))
                    .toList();
            groups.add(new OverviewResponse.Group(decision.group(), id, "", 0, 0, members, Optional.empty()));
        }
        return new OverviewResponse(nodes, groups);
    }

    /** @param nodes the decision about the catalog, whose members are the nodes of the cluster */
    private GroupDecision decide(String group, Optional<GroupDecision> nodes) {
        List<String> unavailable = new ArrayList<>();
        Set<String> survivors = new TreeSet<>(unseen);
        for (SurvivorReport report : reports) {
            survivors.add(report.self().id());
            report.unavailable().stream()
                    .filter(copy -> copy.group().equals(group)
                            && !isDeleted(group, copy.groupId(), report.self().id(), nodes))
                    .forEach(copy -> unavailable.add("at " + report.self().name() + ", " + copy.reason()));
        }
        Predicate<Copy> isDeleted = copy -> isDeleted(group, copy.groupId(), copy.node(), nodes);
        Optional<GroupEntry> entry = catalog.flatMap(state -> state.group(group));
        GroupDecision decision = new GroupPlanner(
                        group, entry, withAssumed(copiesOf(group)), isDeleted, lost, survivors)
                .decide(unavailable);
        return decision.outcome() == Outcome.KEPT ? withoutLostSpares(decision, survivors) : decision;
    }

    /** A leader follows its earlier plan until the new one is staged, so it may add a lost spare after its report. */
    private GroupDecision withoutLostSpares(GroupDecision decision, Set<String> survivors) {
        Stream<Member> lostSpares = stagedOrders(decision.group())
                .flatMap(order -> order.spares().stream())
                .filter(spare -> lost.contains(spare.id().value())
                        && !survivors.contains(spare.id().value()));
        record Disk(NodeId id, long incarnation) {}
        Map<Disk, Member> removed = new LinkedHashMap<>();
        Stream.concat(decision.order().removed().stream(), lostSpares)
                .forEach(member -> removed.putIfAbsent(new Disk(member.id(), member.incarnation()), member));
        return decision.with(decision.order().withRemoved(List.copyOf(removed.values())));
    }

    private Stream<GroupOrder> stagedOrders(String group) {
        return reports.stream()
                .flatMap(report -> report.staged().stream())
                .filter(order -> order.group().equals(group));
    }

    /** A catalog that lacks a group may only lag, so it takes a leftover, or a node that has left and gets none. */
    private boolean isDeleted(String group, String id, String node, Optional<GroupDecision> nodes) {
        if (id.isEmpty() || catalog.isEmpty()) {
            return false;
        }
        return catalog.get()
                .group(group)
                .map(entry -> !entry.id().equals(id))
                .orElseGet(() -> catalog.get()
                                .leftoversOf(group)
                                .anyMatch(leftover -> leftover.node().equals(node))
                        || nodes.filter(all ->
                                        all.continues() && !all.former().ids().contains(node))
                                .isPresent());
    }

    /** A learner without a recorded incarnation may lack its first entry, and could never vote. But the catalog keeps every node. */
    private List<Copy> withAssumed(List<Copy> seen) {
        List<Copy> all = new ArrayList<>(seen);
        seen.stream()
                .max(Comparator.comparing(Copy::last))
                .ifPresent(best -> best.configuration().members().stream()
                        .filter(member -> unseen.contains(Copy.nodeOf(member.id())) && !member.isForgetful())
                        .filter(member -> member.incarnation() != 0
                                || best.configuration().isVoter(member.id())
                                || best.group().equals(Catalog.NAME))
                        .forEach(member -> all.add(best.assumedAt(member))));
        return all;
    }

    /** Chooses the survivors that bring a group of the catalog back to its number of voters. A move is left to the catalog. */
    private GroupDecision refill(GroupDecision decision, Planner planner) {
        Optional<GroupEntry> entry = catalog.flatMap(state -> state.group(decision.group()))
                .filter(group -> group.move().isEmpty());
        if (entry.isEmpty() || decision.source().isEmpty()) {
            return decision;
        }
        int voters = formerVoters(decision, entry.get());
        // Without a recorded incarnation, a lost member could not be told from a new one with its id.
        Predicate<String> isAllowed = node -> !isLeftOut(node, decision)
                && hasKind(node, entry.get().kind())
                && decision.order().removed().stream()
                        .noneMatch(old -> old.id().value().equals(node) && old.incarnation() == 0);
        List<String> chosen = planner.addVoters(
                decision.group(),
                voters - decision.members().voters(),
                isAllowed,
                node -> !decision.outdated().contains(node));
        List<Member> spares = chosen.stream()
                .flatMap(id -> reports.stream()
                        .map(SurvivorReport::self)
                        .filter(node -> node.id().equals(id))
                        .limit(1))
                .map(node -> Member.of(NodeId.of(node.id()), node.port(), Member.Kind.JOINING))
                .toList();
        return spares.isEmpty() ? decision : decision.with(decision.order().withSpares(voters, spares));
    }

    /** Returns whether a node has a copy that only an operator deletes. Until then, it cannot be added. */
    private boolean isLeftOut(String node, GroupDecision decision) {
        return copiesOf(decision.group()).stream()
                .anyMatch(copy -> copy.node().equals(node)
                        && !copy.isEmpty()
                        && !copy.cluster().equals(decision.order().cluster()));
    }

    /** After a part of an earlier plan was executed, only that plan, or the catalog, still knows the number. */
    private int formerVoters(GroupDecision decision, GroupEntry entry) {
        int planned = stagedOrders(decision.group())
                .mapToInt(GroupOrder::voters)
                .max()
                .orElse(0);
        int listed = decision.outcome() == Outcome.RECOVERED
                ? entry.members().voters().size()
                : 0;
        return Math.max(decision.former().voters(), Math.max(planned, listed));
    }

    private boolean hasKind(String node, String kind) {
        return catalog.map(state -> state.nodes().get(node))
                .filter(known -> known.kinds().contains(kind))
                .isPresent();
    }
}
