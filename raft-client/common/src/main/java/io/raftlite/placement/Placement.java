package io.raftlite.placement;

import io.raftlite.protocol.OverviewResponse.Group;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/** The voters of one group during the planning. The moves are the difference from its first voters, so no replica moves twice. */
final class Placement {
    /** What a new member needs on a disk before its first write. */
    static final long MIN_BYTES = 64 << 10;

    private final Group group;
    private final List<Host> firstVoters;
    private final List<Host> voters;

    // The same two sets by the index of the node, because the search asks for them millions of times.
    private final BitSet wasVoter = new BitSet();
    private final BitSet isVoter = new BitSet();

    /** The nodes that can get a new replica of this group if they have the capacity, by index. */
    private final BitSet candidates = new BitSet();

    Placement(Group group, List<Host> voters, List<Host> candidates) {
        this.group = group;
        this.firstVoters = List.copyOf(voters);
        this.voters = new ArrayList<>(voters);
        voters.forEach(host -> wasVoter.set(host.index()));
        isVoter.or(wasVoter);
        candidates.forEach(host -> this.candidates.set(host.index()));
    }

    Group group() {
        return group;
    }

    List<Host> voters() {
        return voters;
    }

    long bytes() {
        return Math.max(MIN_BYTES, group.bytes());
    }

    boolean wasVoter(Host host) {
        return wasVoter.get(host.index());
    }

    /** Returns whether a node can become a voter, or stay one after all. */
    boolean mayAdd(Host host) {
        int index = host.index();
        return !isVoter.get(index) && (wasVoter.get(index) || (candidates.get(index) && host.hasCapacity(bytes())));
    }

    int votersInZoneOf(Host host) {
        return inZone(voters, host);
    }

    private static int inZone(List<Host> hosts, Host wanted) {
        int count = 0;
        for (Host host : hosts) {
            count += host.zone() == wanted.zone() ? 1 : 0;
        }
        return count;
    }

    /** Returns how a move changes the number of pairs of voters that share a zone. The fewest pairs are the most even spread. */
    int pairsAdded(Host from, Host to) {
        return pairsAdded(voters, from, to);
    }

    private static int pairsAdded(List<Host> voters, Host from, Host to) {
        return from.zone() == to.zone() ? 0 : inZone(voters, to) - (inZone(voters, from) - 1);
    }

    /** Returns how a move changes the length of the plan: it may also redirect or undo an earlier move. */
    int movesAdded(Host from, Host to) {
        return (wasVoter(to) ? 0 : 1) - (wasVoter(from) ? 0 : 1);
    }

    void add(Host host) {
        voters.add(host);
        isVoter.set(host.index());
        host.count(1);
        if (!wasVoter(host)) {
            host.reserve(bytes());
        }
    }

    void remove(Host host) {
        voters.remove(host);
        isVoter.clear(host.index());
        host.count(-1);
        if (!wasVoter(host)) {
            host.release(bytes());
        }
    }

    /** Returns the moves to the planned voters. The best move for the spread comes first, so none makes it worse in between. */
    List<Plan.Move> moves() {
        record Pair(Host from, Host to) {}
        List<Plan.Move> moves = new ArrayList<>();
        List<Host> now = new ArrayList<>(firstVoters);
        while (!now.containsAll(voters)) {
            Pair best = now.stream()
                    .filter(from -> !voters.contains(from))
                    .flatMap(from ->
                            voters.stream().filter(to -> !now.contains(to)).map(to -> new Pair(from, to)))
                    .min(Comparator.comparingInt(pair -> pairsAdded(now, pair.from, pair.to)))
                    .orElseThrow();
            now.set(now.indexOf(best.from), best.to);
            moves.add(new Plan.Move(group, best.from.node().id(), best.to.node().id(), /* isInProgress= */ false));
        }
        return moves;
    }
}
