package io.raftlite.sim;

import java.util.List;
import java.util.Optional;

/**
 * A part of a history that has no valid order.
 *
 * @param key the key
 * @param initial the value of the key before the first operation with a known outcome; empty if it was absent, or
 *     irrelevant
 * @param operations a short invalid part, in the order of the calls; an operation that had not returned when the last
 *     one did has an unknown outcome here
 * @hidden
 */
public record Violation(String key, Optional<String> initial, List<Operation> operations) {
    public Violation {
        operations = List.copyOf(operations);
    }

    /** Explains the violation as text, with a diagram that has a line for each operation. */
    public String explanation() {
        return "linearizability: no order explains what clients saw of " + key
                + initial.filter(value -> !beginsWithRead())
                        .map(value -> ", which was " + value + " before")
                        .orElse("")
                + ":" + System.lineSeparator() + HistoryDiagram.of(operations);
    }

    /** Returns whether the first operation is a read, which shows the initial value itself. */
    private boolean beginsWithRead() {
        return operations.stream()
                .filter(Operation::isDefinite)
                .findFirst()
                .filter(first -> first.action() instanceof Operation.Action.Read
                        && first.output().equals(initial))
                .isPresent();
    }

    @Override
    public String toString() {
        return explanation();
    }
}
