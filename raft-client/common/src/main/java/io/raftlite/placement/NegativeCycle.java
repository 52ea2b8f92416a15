package io.raftlite.placement;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** Finds a cycle with a negative cost in a small graph, by Bellman and Ford's relaxation from all vertices at once. */
final class NegativeCycle {
    /** The cost of an edge that does not exist. */
    static final long NO_EDGE = Long.MAX_VALUE;

    private static final int UNCHANGED = -1;

    private final long[][] edges;
    private final int size;

    /** The cheapest walk between any two vertices, among those with as many edges as there were rounds, and one more. */
    private long[][] walks;

    /** For each round, the latest first: the last vertex but one of each walk that the round has made cheaper. */
    private final Deque<int[][]> rounds = new ArrayDeque<>();

    private NegativeCycle(long[][] edges) {
        this.edges = edges;
        this.size = edges.length;
        this.walks = copy(edges);
        for (int vertex = 0; vertex < size; vertex++) {
            walks[vertex][vertex] = 0;
        }
    }

    /** Returns the vertices of the cheapest among the negative cycles with the fewest edges; empty if no cycle is negative. */
    static List<Integer> shortest(long[][] edges) {
        NegativeCycle search = new NegativeCycle(edges);
        while (search.relax()) {
            int best = 0;
            for (int vertex = 1; vertex < search.size; vertex++) {
                best = search.walks[vertex][vertex] < search.walks[best][best] ? vertex : best;
            }
            if (search.walks[best][best] < 0) {
                return search.cycle(best);
            }
        }
        return List.of();
    }

    /** Allows one more edge in each walk, and returns whether any has become cheaper. */
    private boolean relax() {
        long[][] longer = copy(walks);
        int[][] last = new int[size][size];
        for (int from = 0; from < size; from++) {
            Arrays.fill(last[from], UNCHANGED);
            for (int via = 0; via < size; via++) {
                for (int to = 0; to < size && walks[from][via] != NO_EDGE; to++) {
                    if (edges[via][to] != NO_EDGE && walks[from][via] + edges[via][to] < longer[from][to]) {
                        longer[from][to] = walks[from][via] + edges[via][to];
                        last[from][to] = via;
                    }
                }
            }
        }
        boolean hasChanged = !Arrays.deepEquals(walks, longer);
        walks = longer;
        rounds.addFirst(last);
        return hasChanged;
    }

    private List<Integer> cycle(int start) {
        Deque<Integer> vertices = new ArrayDeque<>(List.of(start));
        for (int[][] last : rounds) {
            int before = last[start][vertices.getFirst()];
            if (before != UNCHANGED) {
                vertices.addFirst(before);
            }
        }
        return List.copyOf(vertices);
    }

    private static long[][] copy(long[][] matrix) {
        return Arrays.stream(matrix).map(long[]::clone).toArray(long[][]::new);
    }
}
