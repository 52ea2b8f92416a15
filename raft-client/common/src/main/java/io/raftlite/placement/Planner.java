package io.raftlite.placement;

import io.raftlite.placement.Plan.Reason;
import io.raftlite.placement.Plan.Skipped;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Group;
import io.raftlite.protocol.OverviewResponse.Node;
import io.raftlite.protocol.OverviewResponse.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Chooses the nodes of run-time groups. A group keeps its number of voters. A new replica goes only to a node that is up, is no
 * standby, can run the kind, and has the disk space. Within that, the goals are, the most important first:
 *
 * <ol>
 *   <li>The voters of each group are spread evenly over the zones. A node without a zone is a zone of its own.
 *   <li>The nodes have equally many groups. Fixed groups and learners count, but stay where they are.
 *   <li>There are few moves.
 * </ol>
 *
 * <p>A move that is in progress counts as done. So a plan that is interrupted, and made again, continues where it was.
 *
 * <p>The same overview always gives the same plan. Not thread-safe.
 */
public final class Planner {
    /** The maximum number of run-time groups on one node, which the catalog enforces. */
    public static final int MAX_GROUPS_PER_NODE = 2_000;

    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private final List<Placement> placements = new ArrayList<>();

    /** Creates a planner whose later choices count its earlier ones. */
    public Planner(OverviewResponse cluster) {
        List<String> zones = cluster.nodes().stream().map(Node::zone).toList();
        for (Node node : cluster.nodes()) {
            int index = hosts.size();
            hosts.put(node.id(), new Host(node, index, node.zone().isEmpty() ? index : zones.indexOf(node.zone())));
        }
        for (Group group : cluster.groups()) {
            if (!group.name().equals(OverviewResponse.CATALOG)) {
                count(group);
            }
            if (group.isCreated()) {
                placements.add(placement(group));
            }
        }
    }

    private void count(Group group) {
        for (Host host : known(members(group))) {
            String id = host.node().id();
            if (group.move().filter(move -> move.from().equals(id)).isEmpty()) {
                host.count(1);
            }
            if (group.isCreated()) {
                boolean isArriving =
                        group.move().filter(move -> move.to().equals(id)).isPresent();
                host.reserve(isArriving ? group.bytes() : 0);
            }
        }
    }

    /** Returns the nodes that have a copy of a group, or are about to get one. */
    private static Set<String> members(Group group) {
        Set<String> members = new TreeSet<>();
        group.replicas().forEach(replica -> members.add(replica.node()));
        group.move().ifPresent(move -> members.add(move.to()));
        return members;
    }

    /** The target of a move may have left the cluster. */
    private List<Host> known(Set<String> ids) {
        return ids.stream()
                .flatMap(id -> Optional.ofNullable(hosts.get(id)).stream())
                .toList();
    }

    private Placement placement(Group group) {
        return new Placement(group, known(group.votersAfterMove()), candidates(group, /* isUp= */ true));
    }

    private List<Host> candidates(Group group, boolean isUp) {
        Set<String> members = members(group);
        return hosts.values().stream()
                .filter(host -> host.node().up() == isUp && host.runs(group.kind()))
                .filter(host -> !members.contains(host.node().id()))
                .toList();
    }

    /**
     * Returns the ids of the voters for a new group. If the group exists with that many, they are the result, so that a create can
     * be repeated.
     *
     * @throws IllegalArgumentException if too few nodes can take the group, or if it exists with another number of voters
     */
    public static List<String> nodesOfNewGroup(OverviewResponse cluster, String name, String kind, int replicas) {
        Planner planner = new Planner(cluster);
        Optional<Group> known = planner.find(name).map(Placement::group);
        if (known.isPresent()) {
            List<String> voters = known.get().voters();
            if (voters.size() != replicas) {
                throw new IllegalArgumentException("the group " + name + " exists, and its number of replicas is "
                        + voters.size() + "; choose another name, or change its members");
            }
            return voters;
        }
        List<String> nodes = planner.addGroup(name, kind, replicas, node -> false);
        if (nodes.size() < replicas) {
            throw new IllegalArgumentException("the group " + name + " needs " + replicas + " nodes, but only "
                    + nodes.size() + " of " + cluster.nodes().size() + " are up, are no standby, can run the kind "
                    + kind
                    + ", and have space; start or add nodes, or ask for fewer replicas");
        }
        return nodes;
    }

    /** Returns whether the nodes that are down may be the reason why a new group is refused, or gets two voters in one zone. */
    public static boolean lacksNodesThatAreDown(OverviewResponse cluster, String name, String kind, int replicas) {
        Planner planner = new Planner(cluster);
        long zonesUp = planner.hosts.values().stream()
                .filter(host -> host.node().up() && host.runs(kind) && host.hasCapacity(Placement.MIN_BYTES))
                .map(Host::zone)
                .distinct()
                .count();
        return zonesUp < replicas && !cluster.isAllUp() && planner.find(name).isEmpty();
    }

    /**
     * Returns the ids of the voters of a group that does not exist yet; fewer than {@code count} if no other node can take it.
     *
     * @param isPreferred accepts the ids of nodes that are taken first among those that are equally good for the zones
     */
    public List<String> addGroup(String name, String kind, int count, Predicate<String> isPreferred) {
        Group group = new Group(name, "", kind, 0, 0, List.of(), Optional.empty());
        return add(placement(group), count, node -> true, isPreferred);
    }

    /** Returns the ids of further voters for a run-time group; fewer than {@code count} if no other node can take it. */
    public List<String> addVoters(String group, int count) {
        return addVoters(group, count, node -> true, node -> false);
    }

    /** Like {@link #addVoters(String, int)}, among some nodes, and with a preference as in {@link #addGroup}. */
    public List<String> addVoters(String group, int count, Predicate<String> isAllowed, Predicate<String> isPreferred) {
        return find(group)
                .map(placement -> add(placement, count, isAllowed, isPreferred))
                .orElse(List.of());
    }

    private Optional<Placement> find(String group) {
        return placements.stream()
                .filter(placement -> placement.group().name().equals(group))
                .findAny();
    }

    private List<String> add(
            Placement placement, int count, Predicate<String> isAllowed, Predicate<String> isPreferred) {
        List<String> added = new ArrayList<>();
        while (added.size() < count) {
            Optional<Host> best = hosts.values().stream()
                    .filter(host ->
                            placement.mayAdd(host) && isAllowed.test(host.node().id()))
                    .min(Comparator.comparingInt(placement::votersInZoneOf)
                            .thenComparing(host -> !isPreferred.test(host.node().id()))
                            // A drained node is about to stop, or is being emptied, and so has the fewest groups.
                            .thenComparing(host -> host.node().drained())
                            .thenComparingInt(Host::groups));
            if (best.isEmpty()) {
                break;
            }
            placement.add(best.get());
            added.add(best.get().node().id());
        }
        return added;
    }

    /** Returns the moves that spread all groups over the zones, and even out the nodes. */
    public static Plan rebalance(OverviewResponse cluster) {
        Planner planner = new Planner(cluster);
        return planner.plan(planner.placements, Optional.empty());
    }

    /**
     * Returns the moves that take the votes of a node to other nodes; no other replica moves. The node may be down. A group that no
     * other node can ever take is neither moved nor skipped.
     */
    public static Plan remove(OverviewResponse cluster, String id) {
        Planner planner = new Planner(cluster);
        Optional<Host> leaving = Optional.ofNullable(planner.hosts.get(id));
        List<Placement> affected = planner.placements.stream()
                .filter(placement -> leaving.filter(placement::wasVoter).isPresent()
                        || placement.group().voters().contains(id))
                .toList();
        return planner.plan(affected, leaving);
    }

    private Plan plan(List<Placement> affected, Optional<Host> leaving) {
        List<Skipped> skipped = new ArrayList<>();
        List<Placement> movable = new ArrayList<>();
        for (Placement placement : affected) {
            skip(placement.group(), leaving.isPresent()).ifPresentOrElse(skipped::add, () -> movable.add(placement));
        }
        new Improvements(List.copyOf(hosts.values()), movable, leaving).makeAll();
        List<Plan.Move> moves = new ArrayList<>();
        for (Placement placement : movable) {
            Group group = placement.group();
            group.move().ifPresent(open -> moves.add(new Plan.Move(group, open.from(), open.to(), true)));
        }
        for (Placement placement : movable) {
            moves.addAll(placement.moves());
            if (leaving.filter(placement.voters()::contains).isPresent()) {
                awaitedTargets(placement.group(), Reason.TARGET_DOWN)
                        .or(() -> awaitedTargets(placement.group(), Reason.TARGET_FULL))
                        .ifPresent(skipped::add);
            }
        }
        return new Plan(List.copyOf(moves), List.copyOf(skipped));
    }

    private Optional<Skipped> skip(Group group, boolean isRemoval) {
        List<String> failed = group.replicas().stream()
                .filter(replica -> replica.voter() && replica.hasFailed())
                .map(Replica::node)
                .toList();
        if (2 * failed.size() >= group.voters().size()) {
            return Optional.of(new Skipped(group, Reason.NO_QUORUM, failed));
        }
        if (group.heldMove().isPresent()) {
            return group.heldMove().map(move -> new Skipped(group, Reason.MOVE_HELD, List.of(move.from())));
        }
        Optional<String> stuck = group.move()
                .map(OverviewResponse.Move::to)
                .filter(to -> !group.voters().contains(to))
                .filter(to -> !canCatchUp(group, to));
        if (stuck.isPresent()) {
            return Optional.of(new Skipped(group, Reason.MOVE_STUCK, List.of(stuck.get())));
        }
        return isRemoval || failed.isEmpty()
                ? Optional.empty()
                : Optional.of(new Skipped(group, Reason.VOTER_DOWN, failed));
    }

    private boolean canCatchUp(Group group, String node) {
        return known(Set.of(node)).stream()
                        .anyMatch(host -> host.node().up() && host.node().host())
                && group.replicas().stream().noneMatch(replica -> replica.node().equals(node) && replica.hasFailed());
    }

    /** Names the nodes that could take a group that has found no target. Those that are up must be full. */
    private Optional<Skipped> awaitedTargets(Group group, Reason reason) {
        List<String> nodes = candidates(group, /* isUp= */ reason == Reason.TARGET_FULL).stream()
                .map(host -> host.node().id())
                .toList();
        return nodes.isEmpty() ? Optional.empty() : Optional.of(new Skipped(group, reason, nodes));
    }
}
