package io.raftlite.sim;

import static io.raftlite.sim.MachineHarness.bytes;

import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.MachineHarness.Step;
import io.raftlite.version.SnapshotOutput;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The rules of {@link StateMachineContract} for the commands of one seed.
 *
 * <p>The order matters: each rule compares machines that differ in only one respect, after the rules that could cause
 * the same difference have passed.
 */
final class StateMachineChecks {
    private static final int FEW = 8;
    private static final int MANY = 120;
    private static final int PROBES = 10;
    private static final int SHOWN = 10;
    private static final int BATCH = 200;
    /** Two machines may agree by chance on the order of a small set. */
    private static final int ATTEMPTS = 8;

    private static final int TRICKLE_BYTES = 3;
    private static final String HINT =
            " (it must not ask a clock, Random, UUID.randomUUID, the environment, or the order of a set or map without"
                    + " one)";

    private final Supplier<? extends StateMachine> factory;
    private final Generator commands;
    private final Optional<Generator> queries;
    private final Duration maxIdle;
    private final long count;
    private final boolean snapshotsMayDiffer;
    private final long seed;
    private final Lots random;
    private final List<byte[]> drawn = new ArrayList<>();

    /** The drawn commands that have passed the check before the log. Only these reach {@code validate}. */
    private final List<byte[]> admitted = new ArrayList<>();

    private final List<byte[]> queryBytes = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final ResourceTracker resources = new ResourceTracker(new TempDirectories());
    private int cut;
    private boolean isDurable;
    private byte[] emptyState = new byte[0];

    /** The log time of all queries: the end of the log, so that no command is later. */
    private long queryMillis;

    /** The results and the final state of the first machine, before any other rule was checked. */
    private Observed observed = new Observed(List.of(), ByteBuffer.allocate(0), List.of());

    private WallClockWaiter wallClock = new WallClockWaiter();

    /** @param timers the timer after each command */
    private record Observed(
            List<byte[]> results, ByteBuffer state, List<Optional<ScheduledCommand<ByteBuffer>>> timers) {}

    StateMachineChecks(
            Supplier<? extends StateMachine> factory,
            Generator commands,
            Optional<Generator> queries,
            Duration maxIdle,
            boolean snapshotsMayDiffer,
            long seed) {
        this.factory = factory;
        this.snapshotsMayDiffer = snapshotsMayDiffer;
        this.seed = seed;
        this.random = new Lots(seed, "state machine");
        this.commands = commands;
        this.queries = queries;
        this.maxIdle = maxIdle;
        this.count = random.happens(0.5) ? random.between(1, FEW) : random.between(1, MANY);
        // Users compare the hash with a constant, so the order of the random numbers must stay for generators without
        // results.
        while (drawn.size() < count && !commands.readsResults()) {
            drawn.add(bytes(commands.next(random, List.of())));
        }
        if (queries.filter(Generator::readsResults).isEmpty()) {
            drawQueries(List.of());
        }
    }

    private void drawQueries(List<CommandResult> results) {
        while (queryBytes.size() < PROBES && queries.isPresent()) {
            queryBytes.add(bytes(queries.get().next(random, results)));
        }
    }

    /**
     * Checks every rule, and returns how many commands were applied to each machine. A machine that depends on the clock or on chance
     * may break any rule, so determinism is checked again after a failure, and reported instead.
     */
    int run() {
        try {
            check(List.of(this::newMachinesAreEqual));
            try {
                check(List.of(this::buildLog));
            } catch (SimulationException broken) {
                blameChance(broken, this::applyIsDeterministic);
            }
            check(List.of(this::newMachinesAreEmpty, this::applyIsDeterministic));
            checkOtherRules();
            return steps.size();
        } catch (SimulationException broken) {
            throw new SimulationException(failureMessage(String.valueOf(broken.getMessage())), broken);
        }
    }

    /**
     * Throws that {@code apply} is not deterministic if the log so far shows that, and otherwise the failure.
     *
     * @param first keeps what was observed before the failure, if anything: a clock that has ticked since may now stand still
     */
    private void blameChance(SimulationException broken, Runnable first) {
        try {
            check(List.of(first));
            check(Collections.nCopies(ATTEMPTS, this::applyAgain));
        } catch (SimulationException other) {
            throw other.getCause() instanceof NotDeterministic ? other : broken;
        }
        throw broken;
    }

    /** Marks the failures of the rule about determinism. */
    private static final class NotDeterministic extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private void checkOtherRules() {
        try {
            check(List.of(
                    this::timerIsPure,
                    this::applyKeepsNoBuffer,
                    this::checkBeforeLogIsPure,
                    this::validateIsPure,
                    this::queryIsPure));
            check(
                    isDurable
                            ? new DatabaseChecks(factory, resources, steps, queryBytes, queryMillis, random).rules()
                            : List.of(this::snapshotIsAPointInTime, this::restoreReplacesAll));
        } catch (SimulationException broken) {
            blameChance(broken, this::applyAgain);
        }
    }

    /** Closes what a rule has opened before the next one begins, also if it fails. */
    private void check(List<Runnable> rules) {
        for (Runnable rule : rules) {
            try (resources) {
                rule.run();
            }
        }
    }

    /** Checks determinism again in a later second of the wall clock, which exposes machines that read it. */
    void repeatLater() {
        wallClock.awaitNext(Duration.ofSeconds(1));
        try {
            check(List.of(this::applyAgain));
        } catch (SimulationException broken) {
            throw new SimulationException(failureMessage(String.valueOf(broken.getMessage())), broken);
        }
    }

    /**
     * Checks that many equal deadlines do not look like a timer that is stuck. The commands of a batch have one log time, which
     * random commands almost never have.
     */
    void checkEqualDeadlines() {
        try {
            check(List.of(this::timersKeepUp));
        } catch (SimulationException broken) {
            throw new SimulationException(failureMessage(String.valueOf(broken.getMessage())), broken);
        }
    }

    private void timersKeepUp() {
        int first = 0;
        while (first < steps.size()
                && (steps.get(first).isRise() || observed.timers.get(first).isEmpty())) {
            first++;
        }
        if (first < steps.size()) {
            Step last = steps.get(first);
            List<Step> start = steps.subList(0, first + 1);
            TimerChecker.requireNoThrottling(plain(start), last, Collections.nCopies(BATCH, last.command()));
            // Equal commands may replace each other's deadline.
            MachineHarness machine = plain(start);
            Lots others = new Lots(seed, "equal deadlines");
            TimerChecker.requireNoThrottling(
                    machine,
                    last,
                    Stream.generate(() -> bytes(commands.next(others, List.of())))
                            .limit(2L * BATCH)
                            .filter(machine::admits)
                            .filter(machine::accepts)
                            .filter(machine::isInForce)
                            .toList());
        }
    }

    /** Returns a hash of all results and of the final state. */
    long hash() {
        long hash = seed;
        for (byte[] result : observed.results) {
            hash = Lots.with(hash, Arrays.hashCode(result));
        }
        for (ScheduledCommand<ByteBuffer> timer :
                observed.timers.stream().flatMap(Optional::stream).toList()) {
            hash = Lots.with(Lots.with(hash, timer.deadlineMillis()), Arrays.hashCode(bytes(timer.command())));
        }
        return Lots.with(hash, Arrays.hashCode(bytes(observed.state)));
    }

    private String failureMessage(String rule) {
        StringBuilder text = new StringBuilder(rule);
        text.append(System.lineSeparator())
                .append("seed ")
                .append(seed)
                .append(", ")
                .append(steps.size())
                .append(" commands, with a snapshot after the first ")
                .append(cut)
                .append("; this seed alone: .seeds(")
                .append(seed)
                .append(", ")
                .append(seed)
                .append(")");
        int from = Math.max(0, steps.size() - SHOWN);
        if (from > 0) {
            text.append(System.lineSeparator()).append("  …");
        }
        steps.subList(from, steps.size())
                .forEach(
                        step -> text.append(System.lineSeparator()).append("  ").append(step));
        return text.toString();
    }

    private MachineHarness plain() {
        return new MachineHarness(resources.standalone(factory.get()), false);
    }

    /** Builds a log of the valid commands and the timers, and chooses how many of them precede the snapshots of this seed. */
    private void buildLog() {
        MachineHarness validator = plain();
        CommandSequence log =
                new CommandSequence(resources.standalone(factory.get()), maxIdle, new Lots(seed, "log time"), steps);
        for (int i = 0; i < count; i++) {
            if (commands.readsResults()) {
                drawn.add(bytes(commands.next(random, log.results())));
            }
            log.skip(random.between(1, 3));
            if (!validator.admits(drawn.get(i))) {
                continue;
            }
            admitted.add(drawn.get(i));
            if (validator.accepts(drawn.get(i))) {
                log.append(drawn.get(i));
            }
        }
        log.finish();
        drawQueries(log.results());
        queryMillis = log.timeMillis();
        cut = (int) random.between(0, steps.size());
    }

    private List<Step> before() {
        return steps.subList(0, cut);
    }

    private List<Step> after() {
        return steps.subList(cut, steps.size());
    }

    private void newMachinesAreEqual() {
        MachineHarness first = plain();
        isDurable = first.isDurable();
        emptyState = first.state();
        new WallClockWaiter().awaitNext(Duration.ofMillis(1));
        SafetyChecker.require(
                snapshotsMayDiffer || Arrays.equals(emptyState, plain().state()),
                "a new machine is empty: two differ in " + states() + " though neither was given a"
                        + " command, so that constructor or " + method() + " goes by the clock or by chance");
    }

    private void newMachinesAreEmpty() {
        SafetyChecker.require(
                snapshotsMayDiffer || Arrays.equals(emptyState, plain().state()),
                "a new machine is empty: after another one has worked, it is not, so that the two share something");
    }

    private void applyIsDeterministic() {
        wallClock = new WallClockWaiter();
        MachineHarness first = plain();
        observed = observe(first);
        wallClock.awaitNext(Duration.ofMillis(1));
        SafetyChecker.require(
                snapshotsMayDiffer || observed.state.equals(ByteBuffer.wrap(first.state())),
                method() + " depends on the state alone: two of one machine, taken one after the other, differ");
        applyAgain();
    }

    private Observed observe(MachineHarness machine) {
        List<byte[]> results = new ArrayList<>();
        List<Optional<ScheduledCommand<ByteBuffer>>> timers = new ArrayList<>();
        for (Step step : steps) {
            results.add(machine.apply(step));
            timers.add(machine.timer());
        }
        queryBytes.forEach(queryInput -> results.add(machine.query(queryMillis, queryInput)));
        return new Observed(results, ByteBuffer.wrap(snapshotsMayDiffer ? new byte[0] : machine.state()), timers);
    }

    private void applyAgain() {
        MachineHarness machine = plain();
        Observed again = observe(machine);
        try {
            requireSame(machine, again);
        } catch (SimulationException differs) {
            throw new SimulationException(differs.getMessage() + HINT, new NotDeterministic());
        }
    }

    /** Compares the timers last: they follow from the state, so a difference there is rarely their fault. */
    private void requireSame(MachineHarness machine, Observed again) {
        String rule = "two machines that were given the same commands differ in ";
        for (int i = 0; i < observed.results.size(); i++) {
            int at = i;
            machine.requireEqualResults(
                    observed.results.get(i),
                    again.results.get(i),
                    () -> "apply is deterministic: " + rule + "their answers to "
                            + (at < steps.size()
                                    ? steps.get(at)
                                    : "the query " + machine.describeQuery(queryBytes.get(at - steps.size()))));
        }
        SafetyChecker.require(
                observed.state.equals(again.state),
                () -> "apply is deterministic: " + rule + states()
                        + machine.difference(bytes(observed.state), bytes(again.state)));
        for (int i = 0; i < steps.size(); i++) {
            Optional<ScheduledCommand<ByteBuffer>> first = observed.timers.get(i);
            Optional<ScheduledCommand<ByteBuffer>> second = again.timers.get(i);
            SafetyChecker.require(
                    first.equals(second),
                    () -> "timers are deterministic: " + rule + "their timers, which are " + machine.describe(first)
                            + " and " + machine.describe(second));
        }
    }

    /** Compares a machine with one that was not asked for its timer, as only the leader's is. */
    private void timerIsPure() {
        if (observed.timers.stream().allMatch(Optional::isEmpty)) {
            return;
        }
        String rule = "scheduledCommand changes nothing: a machine that was asked and another differ in ";
        MachineHarness asked = plain();
        MachineHarness other = plain();
        for (Step step : steps) {
            asked.requireEqualResults(asked.apply(step), other.apply(step), () -> rule + "their answers to " + step);
            var _ = asked.timer();
        }
        requireAlike(asked, other, List.of(), rule);
    }

    private void applyKeepsNoBuffer() {
        requireAlike(
                plain(),
                new MachineHarness(resources.standalone(factory.get()), true),
                steps,
                "apply does not keep the buffer of a command, which is valid during the call only: once buffers are"
                        + " used again, two machines differ in ");
    }

    private void checkBeforeLogIsPure() {
        MachineHarness asked = plain();
        drawn.forEach(asked::admits);
        requireAlike(
                asked,
                plain(),
                List.of(),
                "the check before the log changes nothing: a machine that was asked differs in ");
    }

    private void validateIsPure() {
        MachineHarness fresh = plain();
        MachineHarness asked = plain();
        Iterator<Step> next = steps.iterator();
        int applied = 0;
        for (byte[] command : admitted) {
            boolean accepted = fresh.accepts(command);
            SafetyChecker.require(
                    asked.accepts(command) == accepted,
                    "validate depends on the command alone: a new machine "
                            + (accepted ? "accepts " : "refuses ") + fresh.describe(command)
                            + ", one that has applied " + applied + " commands does not");
            SafetyChecker.require(
                    asked.versionNeededBy(command) == fresh.versionNeededBy(command),
                    () -> "versionNeededBy depends on the command alone: a new machine and a used one differ at "
                            + fresh.describe(command));
            if (accepted && next.hasNext()) {
                asked.apply(next.next());
                applied++;
            }
        }
        requireAlike(fresh, plain(), steps, "validate changes nothing: a machine that was asked differs in ");
    }

    private void queryIsPure() {
        MachineHarness asked = plain();
        MachineHarness other = plain();
        for (Step step : steps) {
            asked.apply(step);
            other.apply(step);
            for (byte[] queryInput : queryBytes) {
                byte[] result = asked.query(queryMillis, queryInput);
                byte[] again = asked.query(queryMillis, queryInput);
                SafetyChecker.require(
                        Arrays.equals(result, again),
                        () -> "query changes nothing: " + asked.describeQuery(queryInput) + " is answered by "
                                + asked.describeResults(result, again, ", and then by "));
            }
        }
        requireAlike(asked, plain(steps), List.of(), "query changes nothing: a machine that was asked differs in ");
        requireAlike(asked, other, List.of(), "query answers alike on every replica: two machines differ in ");
    }

    private MachineHarness plain(List<Step> applied) {
        MachineHarness machine = plain();
        applied.forEach(machine::apply);
        return machine;
    }

    /** Applies half of the remaining commands between capture and writing, and then one at each write. */
    private void snapshotIsAPointInTime() {
        byte[] still = plain(before()).state();
        MachineHarness moving = plain(before());
        Snapshot captured = moving.capture();
        ResourceTracker.Handle held = resources.add(captured::release);
        int half = after().size() / 2;
        after().subList(0, half).forEach(moving::apply);
        Iterator<Step> rest = after().subList(half, after().size()).iterator();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(int one) {
                super.write(one);
                applyNext();
            }

            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                applyNext();
            }

            private void applyNext() {
                if (rest.hasNext()) {
                    moving.apply(rest.next());
                }
            }
        };
        String rule = "a snapshot is a point in time: what is applied after it was captured ";
        try {
            SnapshotOutput.write(captured::writeTo, out);
        } catch (Exception failure) {
            throw new SimulationException(rule + "lets its writing fail with " + failure, failure);
        }
        held.close();
        rest.forEachRemaining(moving::apply);
        requireAlike(restored(out.toByteArray()), restored(still), after(), rule + "shows in ");
        requireAlike(
                moving, plain(steps), List.of(), "a snapshot changes nothing: a machine that wrote one differs in ");
    }

    private MachineHarness restored(byte[] snapshot) {
        return restored(plain(), snapshot, Integer.MAX_VALUE, "restore takes what snapshot wrote: it throws ");
    }

    private MachineHarness restored(MachineHarness machine, byte[] snapshot, int maxBytes, String rule) {
        try {
            machine.after(before()).restore(snapshot, maxBytes);
            return machine;
        } catch (Exception failure) {
            throw new SimulationException(rule + failure, failure);
        }
    }

    private void restoreReplacesAll() {
        byte[] snapshot = plain(before()).state();
        requireAlike(
                restored(snapshot),
                plain(before()),
                after(),
                "restore brings back all that was captured: the restored machine and the first differ in ");
        String trickle = "restore reads on until the end, though a stream gives a few bytes at a time: ";
        requireAlike(
                restored(plain(), snapshot, TRICKLE_BYTES, trickle + "it throws "),
                plain(before()),
                after(),
                trickle + "the restored machine and the first differ in ");
        requireAlike(
                restored(plain(steps), snapshot, Integer.MAX_VALUE, "restore replaces any state: it throws "),
                plain(before()),
                after(),
                "restore replaces the whole state: what was there before shows in ");
    }

    /** Compares two machines: their states, and their results for further commands and queries. */
    private void requireAlike(MachineHarness one, MachineHarness other, List<Step> following, String rule) {
        requireEqualStates(one, other, rule);
        for (Step step : following) {
            one.requireEqualResults(one.apply(step), other.apply(step), () -> rule + "their answers to " + step);
            one.requireTimer(other.timer(), rule);
        }
        for (byte[] queryInput : queryBytes) {
            one.requireEqualResults(
                    one.query(queryMillis, queryInput),
                    other.query(queryMillis, queryInput),
                    () -> rule + "their answers to the query " + one.describeQuery(queryInput));
        }
        requireEqualStates(one, other, rule);
    }

    private void requireEqualStates(MachineHarness one, MachineHarness other, String rule) {
        if (!snapshotsMayDiffer) {
            byte[] first = one.state();
            byte[] second = other.state();
            SafetyChecker.require(Arrays.equals(first, second), () -> rule + states() + one.difference(first, second));
        }
        one.requireTimer(other.timer(), rule);
    }

    private String states() {
        return isDurable ? "their digests" : "the bytes of their snapshots";
    }

    private String method() {
        return isDurable ? "digest" : "snapshot";
    }
}
