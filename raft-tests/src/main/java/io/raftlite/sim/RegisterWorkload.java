package io.raftlite.sim;

import io.raftlite.replica.Applied;
import io.raftlite.sim.Operation.Action;
import io.raftlite.sim.Operation.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Clients that continuously use {@link Registers}, in closed and open loops, at random servers.
 *
 * <p>They check real-time order in two ways. During the run, a result must reflect everything that any client had seen
 * before its request began: the index of a write must be above the highest index known then, and that of a read at
 * least equal. At the end, the whole history must be linearizable, and a counter must include every acknowledged
 * increment, and no others except those with an unknown outcome.
 *
 * <p>Stale reads are not part of that. They must reflect the index that the client requires, and, like every read, the
 * state at the index that they return. The {@link SafetyChecker} checks that this index is committed, and never falls
 * within a process.
 *
 * <p>A {@link PipelineClient} checks the order of pipelined commands.
 */
final class RegisterWorkload {
    static final List<String> COUNTERS = List.of("n", "m");
    static final List<String> REGISTERS = List.of("x", "y", "z");

    private static final LinearizabilityChecker CHECKER = new LinearizabilityChecker(Optional.of("0"));

    private final List<RegisterClient> clients = new ArrayList<>();
    private final List<Operation> history = new ArrayList<>();
    private long highestKnown;
    private long acknowledged;
    private long lastWriteIndex;
    private long replayed;
    private final QueryResultChecker seen = new QueryResultChecker();
    private long served;
    private long behind;
    private RequestRate rate = RequestRate.BUSY;

    RegisterWorkload(Simulation world, long seed, int size) {
        for (int client = 0; client < size; client++) {
            clients.add(new RegisterClient(world, this, new Lots(seed, "client " + client), client));
        }
        clients.forEach(RegisterClient::start);
        new PipelineClient(world, new Lots(seed, "pipeline"), this::rate).start();
    }

    RequestRate rate() {
        return rate;
    }

    /** Returns the highest index that any client knows. */
    long highestKnown() {
        return highestKnown;
    }

    /** Records an operation; {@code known} is the highest index that any client knew when it began. */
    void record(Operation operation, long index, long known, boolean wasReplayed) {
        history.add(operation);
        if (operation.outcome() != Outcome.OK) {
            return;
        }
        if (operation.action() instanceof Action.Read) {
            SafetyChecker.require(
                    index >= known,
                    "a read saw index " + index + ", though " + known + " was known before it began: " + operation);
        } else {
            acknowledged++;
            lastWriteIndex = Math.max(lastWriteIndex, index);
            replayed += wasReplayed ? 1 : 0;
            SafetyChecker.require(
                    index > known,
                    "a write landed at " + index + ", though " + known + " was known before it began: " + operation);
        }
        highestKnown = Math.max(highestKnown, index);
    }

    /** Records the result of a query of any consistency. */
    void recordQuery(ByteBuffer query, Applied result) {
        served++;
        seen.add(query, result);
    }

    /** Records a stale read that required at least {@code floor}. */
    void readStale(long index, long floor, long known) {
        behind += index < known ? 1 : 0;
        SafetyChecker.require(index >= floor, "a read saw index " + index + ", though it asked for " + floor);
        highestKnown = Math.max(highestKnown, index);
    }

    /** Lowers the request rate so far that the cluster sometimes quiesces. */
    void allowQuiescence() {
        rate = RequestRate.RARE;
    }

    void slowDown() {
        rate = RequestRate.SLOW;
    }

    /** Lets every client complete its request, and start no new one. */
    void end() {
        rate = RequestRate.STOPPED;
    }

    /** Checks the history; {@code counted} is a state machine that has applied everything. */
    void verify(Registers counted, CommittedLog committedLog) {
        clients.forEach(RegisterClient::stop);
        seen.verify(new Registers(), committedLog);
        CHECKER.check(new History(history)).ifPresent(violation -> {
            throw new SimulationException(violation.explanation());
        });
        for (String counter : COUNTERS) {
            long sure = increments(counter, Outcome.OK);
            long max = sure + increments(counter, Outcome.UNKNOWN);
            long value = counted.value(counter);
            SafetyChecker.require(
                    sure <= value && value <= max,
                    "counter " + counter + " is " + value + " after " + sure + " acknowledged increments and "
                            + (max - sure) + " of unknown outcome");
        }
    }

    private long increments(String counter, Outcome outcome) {
        return history.stream()
                .filter(operation -> operation.key().equals(counter) && operation.action() instanceof Action.Increment)
                .filter(operation -> operation.outcome() == outcome)
                .count();
    }

    long acknowledged() {
        return acknowledged;
    }

    /** Returns the highest index of an acknowledged write. */
    long lastWriteIndex() {
        return lastWriteIndex;
    }

    long replayed() {
        return replayed;
    }

    long served() {
        return served;
    }

    /** Returns the number of stale reads that missed something that was known when they began. */
    long behind() {
        return behind;
    }

    /** Returns how often a command of a session completed before one that began earlier. */
    long reorderedResults() {
        return clients.stream().mapToLong(RegisterClient::reorderedResults).sum();
    }
}
