package io.raftlite.explore.bootstrap;

import io.raftlite.Handshake;
import io.raftlite.bootstrap.Evidence;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A state of the model. A step changes a copy. Sets of nodes are bit sets. */
final class World {
    static final int MAX_NODES = 4;

    /** A message that was produced earlier, and is still in flight. */
    sealed interface Late {
        int to();
    }

    /** A response ends with the process that has asked. */
    record LateResponse(int from, int to, Evidence evidence) implements Late {}

    /** A call may be older than the disk that receives it. */
    record Call(int from, int to, Handshake handshake, int cluster, boolean hasLeader) implements Late {}

    final BootstrapScope scope;
    final Checker checker;
    final Node[] nodes;

    @Nullable
    Late late;

    /** The id of the latest log. Ids are odd, as are those of real logs. */
    int lastLogId = -1;

    boolean hasAcknowledged;

    /** For each node, the set of nodes that it cannot reach. */
    private int cuts;

    /** For each kind of step, in three bits, how often it may still happen. */
    private long budgets;

    World(BootstrapScope scope, Checker checker) {
        this.scope = scope;
        this.checker = checker;
        this.nodes = new Node[scope.nodes()];
        Arrays.setAll(nodes, Node::new);
        scope.budgets().forEach((kind, times) -> budgets |= (long) times << shift(kind));
    }

    /** Copies a world. */
    World(World other, Checker checker) {
        this.scope = other.scope;
        this.checker = checker;
        this.nodes = new Node[other.nodes.length];
        Arrays.setAll(nodes, node -> other.nodes[node].copy());
        this.late = other.late;
        this.lastLogId = other.lastLogId;
        this.hasAcknowledged = other.hasAcknowledged;
        this.cuts = other.cuts;
        this.budgets = other.budgets;
    }

    long budgets() {
        return budgets;
    }

    boolean allows(Step.Kind kind) {
        return !kind.hasBudget() || ((budgets >> shift(kind)) & 7) > 0;
    }

    void spend(Step.Kind kind) {
        if (kind.hasBudget()) {
            budgets -= 1L << shift(kind);
        }
    }

    /** Heals the network, loses the late message, and gives the catalog's permit. */
    void endFaults() {
        heal();
        late = null;
        budgets = 0;
    }

    /** A scope that has a budget for the permit begins without it. */
    boolean isPermitted() {
        return !allows(Step.Kind.PERMIT);
    }

    int founders() {
        return (1 << scope.founders()) - 1;
    }

    boolean isConnected(Node one, Node other) {
        return !other.isIn(cuts >> (MAX_NODES * one.index));
    }

    /** Returns whether two nodes exchange the messages of their group. */
    boolean isLinked(Node one, Node other) {
        return one.isServing() && other.isServing() && isConnected(one, other);
    }

    void cut(Node node, int others) {
        for (Node other : nodes) {
            if (other != node && other.isIn(others)) {
                cuts |= (other.bit() << (MAX_NODES * node.index)) | (node.bit() << (MAX_NODES * other.index));
            }
        }
    }

    boolean isCut() {
        return cuts != 0;
    }

    void heal() {
        cuts = 0;
    }

    static String names(int nodes) {
        return IntStream.range(0, MAX_NODES)
                .filter(node -> (nodes & (1 << node)) != 0)
                .mapToObj(node -> Node.IDS.get(node).value())
                .collect(Collectors.joining(" ", "{", "}"));
    }

    @Override
    public String toString() {
        return Arrays.stream(nodes).map(node -> "    " + node + "\n").collect(Collectors.joining());
    }

    @SuppressWarnings("EnumOrdinal") // The budgets live only within one exploration.
    private static int shift(Step.Kind kind) {
        return 3 * kind.ordinal();
    }
}
