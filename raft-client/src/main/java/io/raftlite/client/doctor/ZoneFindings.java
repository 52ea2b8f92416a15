package io.raftlite.client.doctor;

import io.raftlite.client.Examination.Finding;
import io.raftlite.client.Groups;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Group;
import io.raftlite.protocol.OverviewResponse.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the groups that the failure of one zone would stop, because it has at least half of their voters. A node without a zone is a
 * zone of its own. A group with fewer than three voters is left out: it does not even tolerate the failure of a node.
 */
public final class ZoneFindings {
    /** With fewer zones, one always has half of the voters. */
    private static final int ENOUGH_ZONES = 3;

    private static final Advice REBALANCE =
            new Advice("ClusterAdmin.moveGroups with planRebalance()", "raft-client groups rebalance --yes");

    /** What spreads the voters of a group. */
    private enum Remedy {
        AWAIT_JOINING,
        CHANGE_VOTES,
        REPLACE_VOTER,
        MOVE,
        REMOVE_VOTER,
        ADD_NODE
    }

    private final Map<String, Node> nodes = new HashMap<>();

    /** The nodes that may get a vote. Without a catalog, that is any node whose program starts the group. */
    private final List<Node> hosts;

    private final Set<String> growing;
    private final String newNode;

    private ZoneFindings(OverviewResponse cluster, Set<String> growing, String newNode) {
        cluster.nodes().forEach(node -> nodes.put(node.id(), node));
        boolean hasCatalog = cluster.nodes().stream().anyMatch(Node::host);
        this.hosts = cluster.nodes().stream()
                .filter(node -> node.host() || !hasCatalog)
                .toList();
        this.growing = growing;
        this.newNode = newNode;
    }

    /**
     * Returns the findings with their advice.
     *
     * @param growing the names of the groups with a joining member, which the overview shows as a learner
     * @param newNode says how to start another node
     */
    static List<Finding> of(OverviewResponse cluster, Set<String> growing, String newNode) {
        return new ZoneFindings(cluster, growing, newNode).examine(cluster.groups());
    }

    /** Returns the findings without their advice. */
    public static List<String> risks(OverviewResponse cluster) {
        return of(cluster, Set.of(), "").stream().map(Finding::what).toList();
    }

    private List<Finding> examine(List<Group> groups) {
        List<Group> exposed = groups.stream()
                .filter(group -> voters(group).size() >= PlacementAdvice.ENOUGH_VOTERS)
                .filter(group -> !criticalZone(voters(group)).isEmpty())
                .toList();
        int zones = byZone(hosts).size();
        if (zones < ENOUGH_ZONES && !exposed.isEmpty()) {
            // The operator may have no more zones, so this must not keep the cluster from being healthy.
            return List.of(new Finding(
                    false,
                    "the nodes are in only " + DisplayText.count(zones, "zone") + ", so the failure of one zone stops "
                            + names(exposed),
                    "to tolerate that, use three zones; in each further zone, " + newNode));
        }
        record Fault(String what, Remedy remedy) {}
        Map<Fault, List<Group>> faults = new LinkedHashMap<>();
        for (Group group : exposed) {
            List<Node> voters = voters(group);
            List<Node> critical = criticalZone(voters);
            String what = "the zone " + critical.get(0).zone() + " has " + critical.size() + " of " + voters.size()
                    + " voters, so the quorum is lost if it fails";
            faults.computeIfAbsent(new Fault(what, remedy(group)), first -> new ArrayList<>())
                    .add(group);
        }
        List<Finding> findings = new ArrayList<>();
        faults.forEach((fault, affected) -> findings.add(
                Findings.of(true, "in " + names(affected) + ": " + fault.what, advice(fault.remedy, affected))));
        return List.copyOf(findings);
    }

    private static String names(List<Group> groups) {
        return DisplayText.listed(groups.stream().map(Group::name).toList());
    }

    /** A move in progress counts as done, as for the planner. */
    private List<Node> voters(Group group) {
        return group.votersAfterMove().stream()
                .flatMap(id -> Stream.ofNullable(nodes.get(id)))
                .toList();
    }

    /** A zone has no space in its name, so the made-up zone of a node without one equals no other. */
    private static String zone(Node node) {
        return node.zone().isEmpty() ? "of " + node.id() : node.zone();
    }

    private static Map<String, List<Node>> byZone(List<Node> nodes) {
        return nodes.stream().collect(Collectors.groupingBy(ZoneFindings::zone, TreeMap::new, Collectors.toList()));
    }

    /** Returns the voters of a zone without which the others have no quorum; none if there is no such zone. */
    private static List<Node> criticalZone(List<Node> voters) {
        return byZone(voters).values().stream()
                .filter(zone -> 2 * zone.size() >= voters.size())
                .findFirst()
                .orElse(List.of());
    }

    private Remedy remedy(Group group) {
        if (growing.contains(group.name())) {
            return Remedy.AWAIT_JOINING;
        }
        if (!group.isCreated()) {
            return group.name().equals(Groups.CATALOG) ? Remedy.CHANGE_VOTES : Remedy.REPLACE_VOTER;
        }
        if (canSpread(group, voters(group).size())) {
            return Remedy.MOVE;
        }
        return canSpread(group, PlacementAdvice.ENOUGH_VOTERS) ? Remedy.REMOVE_VOTER : Remedy.ADD_NODE;
    }

    private Advice advice(Remedy remedy, List<Group> groups) {
        String when = hosts.stream().allMatch(Node::up) ? "" : "when all nodes run, ";
        return switch (remedy) {
            case AWAIT_JOINING -> MemberAdvice.AWAIT_JOINING;
            case CHANGE_VOTES ->
                spreadCatalog(voters(groups.get(0)))
                        .orElse(Advice.of(
                                "start the nodes that are down, or remove those that are lost; then: ",
                                Advice.EXAMINE));
            case REPLACE_VOTER ->
                Advice.of(
                        "let your program start the group on a node in another zone; then give it the vote of one in this zone: ",
                        commands(groups, MemberAdvice::replace));
            case MOVE -> Advice.of(when, "spread the voters: ", REBALANCE);
            case REMOVE_VOTER ->
                Advice.of(
                        "the other zones have too few nodes for that many voters, so " + when
                                + "take a voter out of this zone: ",
                        commands(groups, MemberAdvice::remove),
                        "; or, in another zone, " + newNode + "; then ",
                        REBALANCE);
            case ADD_NODE ->
                Advice.of(
                        "fewer than three zones have a node with the kind and the disk space; provide these, or, in another zone, ",
                        newNode + "; then ",
                        REBALANCE);
        };
    }

    /** Returns a command about the surplus voter of each group that a finding names. */
    private Advice commands(List<Group> groups, BiFunction<MemberAdvice, String, Advice> command) {
        return groups.stream()
                .limit(DisplayText.NAMED_GROUPS)
                .map(group -> command.apply(
                        new MemberAdvice(group.name()),
                        surplus(criticalZone(voters(group))).id()))
                .reduce((one, other) -> Advice.of(one, "; ", other))
                .orElseThrow();
    }

    /** Returns the voter that a zone gives up: one that is down, or else the last. */
    private static Node surplus(List<Node> zone) {
        return zone.stream()
                .min(Comparator.comparing(Node::up).thenComparing(Node::id, Comparator.reverseOrder()))
                .orElseThrow();
    }

    /** Returns whether the nodes can take this many voters of a group with less than half of them in each zone. */
    private boolean canSpread(Group group, int voters) {
        Set<String> current = group.votersAfterMove();
        // The planner moves no voter to a node that has a learner of the group.
        List<String> learners = group.replicas().stream()
                .filter(replica -> !replica.voter())
                .map(OverviewResponse.Replica::node)
                .toList();
        List<Node> capable = hosts.stream()
                .filter(node -> current.contains(node.id())
                        || (!learners.contains(node.id())
                                && node.mayRun(group.kind())
                                && node.availableBytes().orElse(Long.MAX_VALUE) > group.bytes()))
                .toList();
        int capacity = byZone(capable).values().stream()
                .mapToInt(zone -> Math.min(zone.size(), (voters - 1) / 2))
                .sum();
        return capacity >= voters;
    }

    /**
     * Returns the commands that leave less than half of the catalog's voters in each zone. Every node is a member, so votes change
     * instead of replicas. The promotions come first, so there are never fewer than three voters.
     */
    private Optional<Advice> spreadCatalog(List<Node> current) {
        MemberAdvice change = new MemberAdvice(Groups.CATALOG);
        List<Node> voters = new ArrayList<>(current);
        List<Advice> commands = new ArrayList<>();
        for (Node host : hosts) {
            if (host.up() && !criticalZone(voters).isEmpty() && !byZone(voters).containsKey(zone(host))) {
                voters.add(host);
                commands.add(change.promote(host.id()));
            }
        }
        if (byZone(voters).size() < ENOUGH_ZONES) {
            return Optional.empty();
        }
        for (List<Node> zone = criticalZone(voters); !zone.isEmpty(); zone = criticalZone(voters)) {
            Node demoted = surplus(zone);
            voters.remove(demoted);
            commands.add(change.demote(demoted.id()));
        }
        // Another finding may say to remove the voter that is down. Both together could leave two voters.
        if (!voters.stream().allMatch(Node::up)) {
            return Optional.empty();
        }
        return commands.stream()
                .reduce((one, other) -> Advice.of(one, "; ", other))
                .map(all -> Advice.of("spread the votes, which nodes do not need to host groups: ", all));
    }
}
