package io.raftlite.placement;

import static io.raftlite.placement.NegativeCycle.NO_EDGE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes the planned voters of groups until no change makes the plan better.
 *
 * <p>One move at a time is not enough: a group on A may be unable to go to C, while it can go to B, and a group on B can go to C.
 * So this is a minimum-cost flow, solved by canceling cycles (M. Klein, "A primal method for minimal cost flows", 1967). The
 * vertices are the nodes. An edge is the cheapest move of any group between two of them. One more vertex, the pool, closes a
 * chain of moves to a cycle. Its edges have the cost of one group less at the first node, and of one more at the last:
 *
 * <pre>
 *   pool ---> A --orders--> B --carts--> C ---> pool
 * </pre>
 *
 * <p>The costs of two moves of the same group may not add up. But then the cycle splits into two shorter ones, and one of those
 * is negative too. So a negative cycle with the fewest edges always is an improvement, and the search ends.
 *
 * <p>The result is optimal, unless a node runs out of capacity: the sizes of groups would make that a problem of bin packing.
 */
final class Improvements {
    // Each cost outweighs any sum of those after it that one cycle can have.
    private static final long REPLICA_ON_LEAVING_NODE = 1L << 52;
    private static final long PAIR_IN_ONE_ZONE = 1L << 36;
    private static final long PAIR_ON_ONE_NODE = 1L << 12;
    private static final long MOVE = 1;

    /** Small groups come first, so that they move if a large one would be no better. */
    private static final Comparator<Placement> BY_SIZE = Comparator.comparingLong(Placement::bytes)
            .thenComparing(placement -> placement.group().name());

    private record Step(Placement placement, Host from, Host to) {}

    private final List<Host> hosts;
    private final int pool;
    private final Optional<Host> leaving;

    /** The groups whose replica may leave a node, by the index of that node. */
    private final List<Set<Placement>> movable = new ArrayList<>();

    /** @param leaving a node that gives up all its replicas; then no other node gives up any */
    Improvements(List<Host> hosts, List<Placement> placements, Optional<Host> leaving) {
        this.hosts = hosts;
        this.pool = hosts.size();
        this.leaving = leaving;
        hosts.forEach(host -> movable.add(new TreeSet<>(BY_SIZE)));
        for (Placement placement : placements) {
            placement.voters().stream()
                    .filter(voter -> leaving.isEmpty() || isLeaving(voter))
                    .forEach(voter -> movable.get(voter.index()).add(placement));
        }
    }

    void makeAll() {
        while (true) {
            long[][] edges = edges();
            List<Integer> cycle = NegativeCycle.shortest(edges);
            if (cycle.isEmpty()) {
                return;
            }
            List<Step> steps = steps(cycle, edges);
            // Many groups may take the same way, and to find the next cycle costs much more than to check this one.
            do {
                steps.forEach(this::make);
                steps = steps(cycle, edges);
            } while (!steps.isEmpty()
                    && steps.stream().map(Step::placement).distinct().count() == steps.size());
        }
    }

    private long[][] edges() {
        long[][] edges = new long[pool + 1][pool + 1];
        Arrays.stream(edges).forEach(row -> Arrays.fill(row, NO_EDGE));
        for (Host from : hosts) {
            edges[pool][from.index()] = costOfLoss(from);
            edges[from.index()][pool] = costOfGain(from);
            long[] row = edges[from.index()];
            for (Placement placement : movable.get(from.index())) {
                for (Host to : hosts) {
                    row[to.index()] = Math.min(row[to.index()], cost(placement, from, to));
                }
            }
        }
        return edges;
    }

    /** Returns a move for each edge of a cycle, at the cost of that edge; none if one is missing, or the sum is not negative now. */
    private List<Step> steps(List<Integer> cycle, long[][] edges) {
        List<Step> steps = new ArrayList<>();
        long total = 0;
        for (int i = 0; i < cycle.size(); i++) {
            int from = cycle.get(i);
            int to = cycle.get((i + 1) % cycle.size());
            if (from == pool || to == pool) {
                total += from == pool ? costOfLoss(hosts.get(to)) : costOfGain(hosts.get(from));
                continue;
            }
            Optional<Step> step = find(hosts.get(from), hosts.get(to), edges[from][to]);
            if (step.isEmpty()) {
                return List.of();
            }
            steps.add(step.get());
            total += edges[from][to];
        }
        return total < 0 ? steps : List.of();
    }

    private Optional<Step> find(Host from, Host to, long cost) {
        for (Placement placement : movable.get(from.index())) {
            if (cost(placement, from, to) == cost) {
                return Optional.of(new Step(placement, from, to));
            }
        }
        return Optional.empty();
    }

    private static long cost(Placement placement, Host from, Host to) {
        return placement.mayAdd(to)
                ? PAIR_IN_ONE_ZONE * placement.pairsAdded(from, to) + MOVE * placement.movesAdded(from, to)
                : NO_EDGE;
    }

    /** The fewest pairs of groups that share a node are the most even load. */
    private long costOfGain(Host host) {
        return isLeaving(host) ? REPLICA_ON_LEAVING_NODE : PAIR_ON_ONE_NODE * host.groups();
    }

    private long costOfLoss(Host host) {
        return isLeaving(host) ? -REPLICA_ON_LEAVING_NODE : -PAIR_ON_ONE_NODE * (host.groups() - 1);
    }

    private boolean isLeaving(Host host) {
        return leaving.isPresent() && leaving.get().index() == host.index();
    }

    private void make(Step step) {
        step.placement.remove(step.from);
        step.placement.add(step.to);
        movable.get(step.from.index()).remove(step.placement);
        movable.get(step.to.index()).add(step.placement);
    }
}
