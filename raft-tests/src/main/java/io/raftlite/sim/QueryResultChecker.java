package io.raftlite.sim;

import io.raftlite.replica.Applied;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the results of queries of any consistency. Each has the index whose state it reflects, and must equal what
 * the committed commands up to that index give.
 */
final class QueryResultChecker {
    private record Seen(ByteBuffer query, ByteBuffer result, List<Long> times) {}

    private final Map<Long, List<Seen>> seen = new TreeMap<>();

    /** Adds a query whose result does not depend on the log time. */
    void add(ByteBuffer query, Applied result) {
        add(query, result, List.of(0L));
    }

    /** @param times the log times that machines got for queries while this one was in flight; its own is among them */
    void add(ByteBuffer query, Applied result, List<Long> times) {
        seen.computeIfAbsent(result.index(), index -> new ArrayList<>())
                .add(new Seen(query, result.result(), List.copyOf(times)));
    }

    /** Repeats the queries on a new machine, to which the committed commands are applied one by one. */
    void verify(StateMachine machine, CommittedLog committedLog) {
        List<Long> indexes = new ArrayList<>(List.of(0L));
        indexes.addAll(committedLog.between(0, Long.MAX_VALUE));
        for (long index : indexes) {
            if (index > 0) {
                apply(machine, committedLog, index);
            }
            for (Seen one : seen.getOrDefault(index, List.of())) {
                ByteBuffer result = repeat(machine, one);
                long at = index;
                SafetyChecker.require(
                        result.equals(one.result),
                        () -> "a query at index " + at + " was answered otherwise than the commands up to there say: "
                                + MachineInvariants.formatResults(
                                        machine, bytes(one.result), bytes(result), " and not "));
            }
        }
    }

    /** Returns the result that the client has seen if one of the times gives it, and else the result for the last time. */
    private static ByteBuffer repeat(StateMachine machine, Seen one) {
        ByteBuffer result = ByteBuffer.allocate(0);
        for (long timeMillis : one.times) {
            result = ByteBuffer.wrap(new MachineHarness(machine, false).query(timeMillis, bytes(one.query)));
            if (result.equals(one.result)) {
                break;
            }
        }
        return result;
    }

    private static void apply(StateMachine machine, CommittedLog log, long index) {
        ApplyContext entry = log.versions().contextOf(log.entry(index));
        if (log.versions().risesAt(index)) {
            machine.migrate(entry);
        }
        log.command(index).ifPresent(bytes -> {
            var _ = machine.apply(entry, bytes.duplicate());
        });
    }

    private static byte[] bytes(ByteBuffer result) {
        byte[] bytes = new byte[result.remaining()];
        result.duplicate().get(bytes);
        return bytes;
    }
}
