package io.raftlite.sim;

import static io.raftlite.sim.MachineHarness.bytes;

import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.MachineHarness.Step;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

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
    private final List<byte[]> queryBytes = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final ResourceTracker resources = new ResourceTracker(new TempDirectories());
    private int cut;
    private boolean isDurable;
    private byte[] emptyState = new byte[0];

    /** The log time of all queries: the end of the log, so that no command is later. */
    private long queryMillis;

    /** The timer of the first machine after each command. */
    private final List<Optional<ScheduledCommand<ByteBuffer>>> timers = new ArrayList<>();

    /** The results and the final state of the first machine, before any other rule was checked. */
    private Observed observed = new Observed(List.of(), ByteBuffer.allocate(0));

    private WallClockWaiter wallClock = new WallClockWaiter();

    private record Observed(List<byte[]> results, ByteBuffer state) {}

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

    /** Checks every rule, and returns how many commands were applied to each machine. */
    int run() {
        try {
            check(List.of(
                    this::newMachinesAreEqual, this::buildLog, this::newMachinesAreEmpty, this::applyIsDeterministic));
            checkOtherRules();
            return steps.size();
        } catch (SimulationException broken) {
            throw new SimulationException(failureMessage(String.valueOf(broken.getMessage())), broken);
        }
    }

    /**
     * Checks the other rules. A machine that depends on the clock or on chance may break any of them, so determinism is
     * checked again after a failure, and reported instead.
     */
    private void checkOtherRules() {
        try {
            check(List.of(this::timerIsPure, this::applyKeepsNoBuffer, this::validateIsPure, this::queryIsPure));
            check(
                    isDurable
                            ? new DatabaseChecks(factory, resources, steps, queryBytes, queryMillis, random).rules()
                            : List.of(this::snapshotIsAPointInTime, this::restoreReplacesAll));
        } catch (SimulationException broken) {
            check(List.of(this::applyAgain));
            throw broken;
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

    /** Returns a hash of all results and of the final state. */
    long hash() {
        long hash = seed;
        for (byte[] result : observed.results) {
            hash = Lots.with(hash, Arrays.hashCode(result));
        }
        for (ScheduledCommand<ByteBuffer> timer :
                timers.stream().flatMap(Optional::stream).toList()) {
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
        for (int i = 0; i < steps.size(); i++) {
            results.add(machine.apply(steps.get(i)));
            if (i == timers.size()) {
                timers.add(machine.timer());
            } else {
                machine.requireTimer(
                        timers.get(i),
                        "timers are deterministic: two machines that were given the same commands differ in ");
            }
        }
        queryBytes.forEach(queryInput -> results.add(machine.query(queryMillis, queryInput)));
        return new Observed(results, ByteBuffer.wrap(snapshotsMayDiffer ? new byte[0] : machine.state()));
    }

    private void applyAgain() {
        String rule = "apply is deterministic: two machines that were given the same commands differ in ";
        Observed again = observe(plain());
        for (int i = 0; i < observed.results.size(); i++) {
            String asked = i < steps.size()
                    ? steps.get(i).toString()
                    : "the query " + MachineHarness.text(queryBytes.get(i - steps.size()));
            requireEqual(observed.results.get(i), again.results.get(i), rule + "their answers to " + asked + HINT);
        }
        SafetyChecker.require(observed.state.equals(again.state), rule + states() + HINT);
    }

    /** Compares a machine with one that was not asked for its timer, as only the leader's is. */
    private void timerIsPure() {
        if (timers.stream().allMatch(Optional::isEmpty)) {
            return;
        }
        String rule = "scheduledCommand changes nothing: a machine that was asked and another differ in ";
        MachineHarness asked = plain();
        MachineHarness other = plain();
        for (Step step : steps) {
            requireEqual(asked.apply(step), other.apply(step), rule + "their answers to " + step);
            var unused = asked.timer();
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

    private void validateIsPure() {
        MachineHarness fresh = plain();
        MachineHarness asked = plain();
        Iterator<Step> next = steps.iterator();
        int applied = 0;
        for (byte[] command : drawn) {
            boolean accepted = fresh.accepts(command);
            SafetyChecker.require(
                    asked.accepts(command) == accepted,
                    "validate depends on the command alone: a new machine "
                            + (accepted ? "accepts " : "refuses ") + fresh.describe(command)
                            + ", one that has applied " + applied + " commands does not");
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
                        "query changes nothing: " + MachineHarness.text(queryInput) + " is answered by "
                                + MachineHarness.text(result, again) + ", and then by "
                                + MachineHarness.text(again, result));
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
            captured.writeTo(out);
        } catch (IOException | RuntimeException failure) {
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

    private static MachineHarness restored(MachineHarness machine, byte[] snapshot, int maxBytes, String rule) {
        try {
            machine.restore(snapshot, maxBytes);
            return machine;
        } catch (IOException | RuntimeException failure) {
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
            requireEqual(one.apply(step), other.apply(step), rule + "their answers to " + step);
            one.requireTimer(other.timer(), rule);
        }
        for (byte[] queryInput : queryBytes) {
            String query = MachineHarness.text(queryInput);
            requireEqual(
                    one.query(queryMillis, queryInput),
                    other.query(queryMillis, queryInput),
                    rule + "their answers to the query " + query);
        }
        requireEqualStates(one, other, rule);
    }

    private void requireEqualStates(MachineHarness one, MachineHarness other, String rule) {
        SafetyChecker.require(snapshotsMayDiffer || Arrays.equals(one.state(), other.state()), rule + states());
        one.requireTimer(other.timer(), rule);
    }

    private String states() {
        return isDurable ? "their digests" : "the bytes of their snapshots";
    }

    private String method() {
        return isDurable ? "digest" : "snapshot";
    }

    private static void requireEqual(byte[] result, byte[] otherResult, String rule) {
        SafetyChecker.require(
                Arrays.equals(result, otherResult),
                rule + ", which are " + MachineHarness.text(result, otherResult) + " and "
                        + MachineHarness.text(otherResult, result));
    }
}
