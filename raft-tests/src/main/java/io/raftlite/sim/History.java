package io.raftlite.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The operations of concurrent clients on a store, and their results. Each client does one operation at a time.
 *
 * @param operations the operations, in the order of their calls
 * @hidden
 */
public record History(List<Operation> operations) {
    /** The reason why operations are not a valid history: one of them, or two that conflict. */
    record Flaw(int index, int other, String reason) {}

    /**
     * Creates a history from operations in any order.
     *
     * @throws IllegalArgumentException if an operation is given twice, or a client has two at a time
     */
    public History {
        List<Operation> given = operations;
        flaw(given).ifPresent(flaw -> {
            throw new IllegalArgumentException(given.get(flaw.index()) + " of client "
                    + given.get(flaw.index()).client() + " " + flaw.reason() + " " + given.get(flaw.other()));
        });
        operations = given.stream()
                .sorted(Comparator.comparingLong(Operation::callNanos))
                .toList();
    }

    /** Returns the first operation, in the order of calls, that conflicts with another. */
    static Optional<Flaw> flaw(List<Operation> operations) {
        Map<Operation, Integer> known = new HashMap<>();
        Map<String, Integer> latest = new HashMap<>();
        List<Integer> byCall =
                new ArrayList<>(IntStream.range(0, operations.size()).boxed().toList());
        byCall.sort(Comparator.comparingLong(index -> operations.get(index).callNanos()));
        for (int index : byCall) {
            Operation operation = operations.get(index);
            Integer same = known.putIfAbsent(operation, index);
            if (same != null) {
                return Optional.of(new Flaw(index, same, "is the same as"));
            }
            Integer before = latest.put(operation.client(), index);
            if (before != null && operations.get(before).returnNanos() > operation.callNanos()) {
                return Optional.of(new Flaw(index, before, "is called before the return of"));
            }
        }
        return Optional.empty();
    }
}
