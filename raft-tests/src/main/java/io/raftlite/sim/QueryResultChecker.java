package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.replica.Applied;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects the results of queries of any consistency. Each has the index whose state it reflects, and must equal what
 * the committed commands up to that index give.
 */
final class QueryResultChecker {
    private record Seen(ByteBuffer query, ByteBuffer result) {}

    private final Map<Long, List<Seen>> seen = new TreeMap<>();

    void add(ByteBuffer query, Applied result) {
        seen.computeIfAbsent(result.index(), index -> new ArrayList<>()).add(new Seen(query, result.result()));
    }

    /** Repeats the queries on a new machine, to which the committed commands are applied one by one. */
    void verify(StateMachine machine, CommittedLog committedLog) {
        List<Long> indexes = new ArrayList<>(List.of(0L));
        indexes.addAll(committedLog.between(0, Long.MAX_VALUE));
        for (long index : indexes) {
            if (index > 0) {
                apply(machine, committedLog.entry(index), committedLog.command(index));
            }
            for (Seen one : seen.getOrDefault(index, List.of())) {
                ByteBuffer result = machine.query(one.query.asReadOnlyBuffer());
                SafetyChecker.require(
                        result.equals(one.result),
                        "a query at index " + index + " was answered otherwise than the commands up to there say: "
                                + MachineHarness.text(bytes(one.result), bytes(result)) + " and not "
                                + MachineHarness.text(bytes(result), bytes(one.result)));
            }
        }
    }

    private static void apply(StateMachine machine, Entry entry, Optional<ByteBuffer> command) {
        command.ifPresent(bytes -> {
            var unused = machine.apply(entry.index(), entry.timeMillis(), bytes.duplicate());
        });
    }

    private static byte[] bytes(ByteBuffer result) {
        byte[] bytes = new byte[result.remaining()];
        result.duplicate().get(bytes);
        return bytes;
    }
}
