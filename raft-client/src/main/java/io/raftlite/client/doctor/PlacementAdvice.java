package io.raftlite.client.doctor;

import io.raftlite.client.Groups;
import io.raftlite.client.text.Advice;
import io.raftlite.placement.Plan;
import io.raftlite.placement.Planner;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Group;
import io.raftlite.protocol.OverviewResponse.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Asks the {@link Planner} how groups get their voters back, and turns its choices into advice. Not thread-safe. */
final class PlacementAdvice {
    /** The fewest voters that tolerate a failure. */
    static final int ENOUGH_VOTERS = 3;

    private final OverviewResponse cluster;
    private final Planner planner;

    /** @param lost the ids of the nodes that get no group, also if they respond: they may have lost their data */
    PlacementAdvice(OverviewResponse overview, List<String> lost) {
        List<Node> nodes = overview.nodes().stream()
                .map(node -> lost.contains(node.id()) ? down(node) : node)
                .toList();
        this.cluster = new OverviewResponse(nodes, overview.groups());
        this.planner = new Planner(cluster);
    }

    private static Node down(Node node) {
        return new Node(
                node.id(),
                node.name(),
                node.url(),
                node.zone(),
                /* up= */ false,
                node.drained(),
                node.standby(),
                node.host(),
                node.kinds(),
                node.freeBytes(),
                node.availableBytes());
    }

    /**
     * Returns the ids of further voters for a group: two if it has one member, else one. There are none if no node can take it;
     * only its program can start a fixed group. Later choices count this one.
     */
    List<String> chooseVoters(Groups.Group group) {
        return planner.addVoters(group.name(), group.members().size() == 1 ? 2 : 1);
    }

    /** Returns one command for each node, given the further voters of each group; empty if there are none. */
    Optional<Advice> additions(Map<String, List<String>> voters) {
        Map<String, List<String>> groups = new TreeMap<>();
        voters.forEach((group, ids) -> ids.forEach(
                id -> groups.computeIfAbsent(id, first -> new ArrayList<>()).add(group)));
        return groups.entrySet().stream()
                .map(choice -> MemberAdvice.addTo(
                        choice.getValue(),
                        choice.getKey(),
                        node(choice.getKey()).url()))
                .reduce((one, other) -> Advice.of(one, "; ", other))
                .map(commands -> Advice.of("add voters: ", commands));
    }

    /**
     * Returns how the other nodes take over from a lost node. It is empty if that needs a new node: the removal would be refused, or
     * would leave a group that tolerates no failure.
     */
    Optional<Advice> removal(String id) {
        Optional<Group> catalog = cluster.groups().stream()
                .filter(group -> group.name().equals(Groups.CATALOG))
                .findAny();
        if (catalog.isEmpty() || !canGiveUpGroups(id)) {
            return Optional.empty();
        }
        Advice remove = Advice.of(
                "remove it, after moving its groups to other nodes: ",
                new Advice(
                        "ClusterAdmin.moveGroups with planRemoval(\"" + id + "\"), then remove(\"" + id
                                + "\") with the client of each group that still has it, and of _catalog last",
                        new MemberAdvice("").remove(id).forShell()));
        if (canSpare(catalog.get(), id)) {
            return Optional.of(remove);
        }
        return successor(catalog.get(), id)
                .map(learner -> Advice.of(
                        "give the catalog another voter: ",
                        new MemberAdvice(Groups.CATALOG).promote(learner.id()),
                        "; then ",
                        remove));
    }

    private boolean canGiveUpGroups(String id) {
        Plan plan = Planner.remove(cluster, id);
        Set<String> moved = plan.moves().stream()
                .filter(move -> move.from().equals(id))
                .map(move -> move.group().name())
                .collect(Collectors.toSet());
        // A move to the lost node has a finding of its own, which says how to cancel it.
        return plan.skipped().stream().allMatch(skipped -> isMovingTo(skipped.group(), id))
                && cluster.groups().stream()
                        .filter(group -> !group.name().equals(Groups.CATALOG))
                        .allMatch(group -> moved.contains(group.name()) || canSpare(group, id));
    }

    private static boolean isMovingTo(Group group, String id) {
        return group.move().filter(move -> move.to().equals(id)).isPresent();
    }

    private static boolean canSpare(Group group, String id) {
        return !group.voters().contains(id) || group.voters().size() > ENOUGH_VOTERS;
    }

    /** Returns a running learner of the catalog, from a zone with the fewest of its remaining voters. */
    private Optional<Node> successor(Group catalog, String lost) {
        List<String> zones = catalog.voters().stream()
                .filter(voter -> !voter.equals(lost))
                .map(voter -> node(voter).zone())
                .filter(zone -> !zone.isEmpty())
                .toList();
        return cluster.nodes().stream()
                .filter(node -> node.up() && node.host() && !catalog.voters().contains(node.id()))
                .min(Comparator.comparingLong(
                        node -> zones.stream().filter(node.zone()::equals).count()));
    }

    private Node node(String id) {
        return cluster.node(id).orElseThrow();
    }
}
