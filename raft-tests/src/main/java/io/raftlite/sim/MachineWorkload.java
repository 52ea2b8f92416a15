package io.raftlite.sim;

import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.Operation.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Clients of any state machine, which send random commands and queries, and check that the results are linearizable.
 *
 * <p>No search is needed, because every result has an index, and so the order is known. Two checks remain. The order
 * must agree with real time: the index of a result must be above (for a command) or at least (for a query) the highest
 * index that any client knew when the request began. And the state machine, applied to one command after the other,
 * must give the same results: for commands, the checker compares them at once; for queries, {@link #verify} does. Reads
 * with {@link Consistency#STALE} need only the second check.
 */
final class MachineWorkload {
    private static final List<Consistency> CONSISTENCIES =
            List.of(Consistency.LINEARIZABLE, Consistency.LINEARIZABLE, Consistency.LEASE, Consistency.STALE);

    private static final int MAX_DRAWS = 100;

    /** A query in flight, with the highest known index and the number of executed queries when it began. */
    private record Read(ByteBuffer query, long known, int earlierQueries) {}

    private final Simulation world;
    private final Generator commands;
    private final Optional<Generator> queries;
    private final List<ClientDriver> drivers = new ArrayList<>();
    private final QueryResultChecker seen = new QueryResultChecker();
    private final List<CommandResult> results = new ArrayList<>();
    private final List<Long> queryTimes;
    private long highestKnown;
    private long acknowledged;
    private long replayed;
    private long served;
    private RequestRate rate = RequestRate.BUSY;

    MachineWorkload(Simulation world, Lots random, Generator commands, Optional<Generator> queries) {
        this.world = world;
        this.commands = commands;
        this.queries = queries;
        this.queryTimes = world.checker().queryTimes();
        long size = random.between(1, 6);
        for (int number = 0; number < size; number++) {
            drivers.add(driver(world, new Lots(random.next(), "client"), number));
        }
        drivers.forEach(ClientDriver::start);
    }

    private ClientDriver driver(Simulation world, Lots random, int number) {
        ClientDriver[] itself = new ClientDriver[1];
        itself[0] = new ClientDriver(world, random, number, () -> rate, () -> act(itself[0], random));
        return itself[0];
    }

    private void act(ClientDriver driver, Lots random) {
        long known = highestKnown;
        if (queries.isPresent() && random.happens(0.4)) {
            ByteBuffer query = queries.get().next(random, results);
            Consistency consistency = random.oneOf(CONSISTENCIES);
            long floor = consistency == Consistency.STALE ? 0 : known;
            Read read = new Read(query, floor, queryTimes.size());
            driver.read(query, consistency, 0, (applied, outcome) -> read(read, applied, outcome));
        } else {
            ByteBuffer command = draw(random);
            driver.write(command, (applied, outcome) -> written(command, known, applied, outcome));
        }
    }

    /** Prefers commands of the version in force, so that there is old data before the first new command raises it. */
    private ByteBuffer draw(Lots random) {
        ByteBuffer command = commands.next(random, results);
        Optional<Releases> releases = world.machines().releases();
        for (int draws = 0; releases.isPresent() && draws < MAX_DRAWS && isTooNew(command); draws++) {
            if (random.happens(0.1) && !releases.get().passesEarlier(command)) {
                break;
            }
            command = commands.next(random, results);
        }
        return command;
    }

    private boolean isTooNew(ByteBuffer command) {
        return new MachineHarness(world.machines().model(), false).versionNeededBy(MachineHarness.bytes(command))
                > world.committedLog().versions().inForce();
    }

    private void written(ByteBuffer command, long known, @Nullable Applied applied, Outcome outcome) {
        if (applied == null || outcome != Outcome.OK) {
            return;
        }
        acknowledged++;
        results.add(new CommandResult(command, applied.result()));
        replayed += applied.replayed() ? 1 : 0;
        SafetyChecker.require(
                applied.index() > known,
                "a command landed at " + applied.index() + ", though " + known + " was known before it began");
        highestKnown = Math.max(highestKnown, applied.index());
    }

    private void read(Read read, @Nullable Applied applied, Outcome outcome) {
        if (applied == null || outcome != Outcome.OK) {
            return;
        }
        served++;
        SafetyChecker.require(
                applied.index() >= read.known,
                "a query saw index " + applied.index() + ", though " + read.known + " was known before it began");
        highestKnown = Math.max(highestKnown, applied.index());
        seen.add(read.query, applied, queryTimes.subList(read.earlierQueries, queryTimes.size()));
    }

    /** Lets every client complete its request, and start no new one. */
    void end() {
        rate = RequestRate.STOPPED;
    }

    /**
     * Stops every client, and repeats their queries on a new machine, to which the committed commands are applied one
     * by one.
     */
    void verify(StateMachine machine, CommittedLog committedLog) {
        drivers.forEach(ClientDriver::stop);
        seen.verify(machine, committedLog);
    }

    boolean mayRepeatKey() {
        return drivers.stream().anyMatch(ClientDriver::mayRepeatKey);
    }

    long acknowledged() {
        return acknowledged;
    }

    long replayed() {
        return replayed;
    }

    long served() {
        return served;
    }
}
