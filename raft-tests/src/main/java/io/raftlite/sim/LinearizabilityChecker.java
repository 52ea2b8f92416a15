package io.raftlite.sim;

import io.raftlite.sim.Operation.Action;
import io.raftlite.sim.Operation.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks whether the results that clients saw could come from a single store that executes one operation at a time,
 * each at some moment between its call and its return.
 *
 * <p>Each key is checked separately, because a history is linearizable if and only if it is for each object (M.
 * Herlihy, J. Wing: <i>Linearizability: A Correctness Condition for Concurrent Objects</i>, TOPLAS 1990, theorem 1).
 *
 * <p>Deterministic, stateless and thread-safe.
 *
 * @hidden
 */
public final class LinearizabilityChecker {
    private final Optional<String> initial;

    /** Creates a checker for a store that is empty at first. */
    public LinearizabilityChecker() {
        this(Optional.empty());
    }

    /** Creates a checker for a store in which every key has the value {@code initial} at first. */
    public LinearizabilityChecker(Optional<String> initial) {
        this.initial = initial;
    }

    /**
     * Returns the violation for the first key whose operations have no valid order; empty if the history is
     * linearizable.
     *
     * @throws SimulationException if too many operations were open at once, so that the search reached its limit
     *     without a result
     */
    public Optional<Violation> check(History history) {
        Map<String, List<Operation>> byKey = history.operations().stream()
                .filter(operation -> operation.outcome() != Outcome.FAILED)
                .filter(operation -> operation.isDefinite() || !(operation.action() instanceof Action.Read))
                .map(operation -> operation.isDefinite() ? operation : operation.pending())
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()));
        for (List<Operation> sorted : byKey.values()) {
            if (!isExplained(initial, sorted)) {
                return Optional.of(new ViolationMinimizer(initial, sorted).shortest());
            }
        }
        return Optional.empty();
    }

    static boolean isExplained(Optional<String> initial, List<Operation> sorted) {
        return new LinearizationSearch(initial.orElse(null), sorted).succeeds();
    }
}
