package io.raftlite.protocol;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** All nodes and all groups of a cluster, combined from what the nodes that respond say about themselves. */
public record OverviewResponse(List<Node> nodes, List<Group> groups) {
    /** The name and the kind of the catalog's own group. */
    public static final String CATALOG = "_catalog";

    /**
     * A node.
     *
     * @param zone empty if it has none
     * @param up whether it has responded, and has not lost its data
     * @param host whether it may get a vote in a run-time group: it is a member of the catalog, and no standby
     * @param kinds the kinds of state machines that it can run; empty if that is unknown
     * @param availableBytes the part of {@code freeBytes} that is left for new work
     */
    public record Node(
            String id,
            String name,
            String url,
            String zone,
            boolean up,
            boolean drained,
            boolean standby,
            boolean host,
            List<String> kinds,
            OptionalLong freeBytes,
            OptionalLong availableBytes) {
        /** Returns whether its program may have this kind. If its kinds are unknown, the catalog decides. */
        public boolean mayRun(String kind) {
            return kinds.isEmpty() || kinds.contains(kind);
        }
    }

    /**
     * A group.
     *
     * @param id empty unless it is a run-time group
     * @param kind empty for a fixed group
     * @param bytes the size of its largest copy; 0 if that is unknown
     * @param tolerates how many more voters may fail; negative if it has no quorum
     */
    public record Group(
            String name,
            String id,
            String kind,
            long bytes,
            long tolerates,
            List<Replica> replicas,
            Optional<Move> move) {
        /** Returns whether it is a run-time group. Only such a group can be moved. */
        public boolean isCreated() {
            return !id.isEmpty();
        }

        /** Returns the ids of the nodes that vote in it. */
        public List<String> voters() {
            return replicas.stream().filter(Replica::voter).map(Replica::node).toList();
        }

        /** Returns its move if source and target both vote, as after a recovery. That move waits for the removal of its source. */
        public Optional<Move> heldMove() {
            return move.filter(open -> voters().containsAll(List.of(open.from(), open.to())));
        }

        /** Returns the sorted ids of the nodes that vote in it once its move, if any, is done. */
        public Set<String> votersAfterMove() {
            Set<String> voters = new TreeSet<>(voters());
            move.ifPresent(open -> {
                voters.remove(open.from());
                voters.add(open.to());
            });
            return voters;
        }
    }

    /**
     * The member of a group at one node.
     *
     * @param state one of the constants of this record
     * @param health the code of its {@code MemberHealth}
     * @param reliable whether the group can rely on it when another member fails
     */
    public record Replica(String node, boolean voter, String state, String health, boolean reliable) {
        public static final String LEADER = "leader";
        public static final String FOLLOWER = "follower";
        public static final String LEARNER = "learner";

        /** It runs, but does not keep up with its leader. */
        public static final String LAGGING = "lagging";

        /** Its node runs, but has not opened the group. */
        public static final String STARTING = "starting";

        /** The others refuse it, because its data is lost or old. */
        public static final String REFUSED = "refused";

        public static final String DAMAGED = "damaged";

        /** Its node has failed to open it, for another cause than damage. */
        public static final String FAILED = "failed";

        public static final String HALTED = "halted";
        public static final String DOWN = "down";

        /** Creates the replica of a plan, whose health nobody has judged. */
        public Replica(String node, boolean voter, String state) {
            this(node, voter, state, "", false);
        }

        /** Returns whether it stays away until somebody repairs it. */
        public boolean hasFailed() {
            return List.of(DOWN, HALTED, REFUSED, DAMAGED, FAILED).contains(state) || health.equals(DAMAGED);
        }
    }

    /** A move that is in progress, with the ids of the nodes. */
    public record Move(String from, String to) {}

    /** Returns whether every node is up. */
    public boolean isAllUp() {
        return nodes.stream().allMatch(Node::up);
    }

    /** Returns the node with this id, or else with this name or address. */
    public Optional<Node> node(String wanted) {
        return nodes.stream()
                .filter(node -> node.id().equals(wanted))
                .findFirst()
                .or(() -> nodes.stream()
                        .filter(node -> node.name().equals(wanted) || node.url().equals(wanted))
                        .findFirst());
    }
}
