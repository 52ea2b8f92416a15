package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the timer of a reference machine after each command, and the invariants that depend on the log time. That machine has no
 * open batch then, like one that a leader asks for its timer.
 */
final class TimerChecker {
    /** The log time is never advanced by more at once, because a deadline such as {@link Long#MAX_VALUE} means never. */
    static final long HORIZON_MILLIS = Duration.ofDays(3_650).toMillis();

    /** A command may handle only a part of what is due. After so many, a leader warns and slows down. */
    private static final int MAX_REPEATS = 100;

    /** The timer after an entry, and whether it waits for a higher version. */
    private record Seen(ApplyContext last, Optional<ScheduledCommand<ByteBuffer>> timer, boolean waits) {}

    private final StateMachine model;
    private final MachineHarness harness;
    private final TreeMap<Long, Seen> timers = new TreeMap<>();
    private int repeats;
    private long fired;

    TimerChecker(StateMachine model) {
        this.model = model;
        this.harness = new MachineHarness(model, false);
        timers.put(0L, read(harness.last()));
    }

    /** Returns the timer after the last command, unless it waits for a higher version. */
    Optional<ScheduledCommand<ByteBuffer>> timer() {
        Seen seen = timers.lastEntry().getValue();
        return seen.waits ? Optional.empty() : seen.timer;
    }

    /** Returns the deadline of the timer; {@link Long#MAX_VALUE} if there is none. */
    long deadlineMillis() {
        return timer().map(ScheduledCommand::deadlineMillis).orElse(Long.MAX_VALUE);
    }

    /** Returns how many deadlines the commands of timers have removed. */
    long fired() {
        return fired;
    }

    /** Returns the log time at which a random idle period ends. It passes no deadline, because a leader would act then. */
    long endOfIdleMillis(long nowMillis, Duration maxIdle, Lots random) {
        long deadline = Math.max(nowMillis, deadlineMillis());
        if (deadline - nowMillis <= HORIZON_MILLIS && (maxIdle.isZero() || random.happens(0.5))) {
            return random.happens(0.7) ? deadline : random.between(nowMillis, deadline);
        }
        long limit = maxIdle.toMillis() >> (random.happens(0.5) ? 0 : random.between(1, 12));
        return Math.min(deadline, nowMillis + random.between(0, limit));
    }

    static Duration requireIdle(Duration maxIdle) {
        if (maxIdle.isNegative() || maxIdle.compareTo(Duration.ofMillis(HORIZON_MILLIS)) > 0) {
            throw new IllegalArgumentException("maxIdle " + maxIdle + " must be from 0 to 3650 days");
        }
        return maxIdle;
    }

    /** Checks the machine after it has applied a command, or a rise, which has none. */
    void applied(ApplyContext entry, Optional<ByteBuffer> command) {
        long timeMillis = entry.timeMillis();
        long before = deadlineMillis();
        boolean isTimer =
                before <= timeMillis && timer().map(ScheduledCommand::command).equals(command);
        Seen seen = read(entry);
        timers.put(entry.index(), seen);
        long deadline = deadlineMillis();
        repeats = isTimer && deadline <= before ? repeats + 1 : 0;
        fired += isTimer && deadline > before ? 1 : 0;
        SafetyChecker.require(
                repeats < MAX_REPEATS,
                () -> "the command of a timer removes its deadline: " + harness.describe(timer())
                        + " is still due after it has fired " + repeats + " times, last at " + timeMillis + " ms");
        if (timeMillis < deadline && !seen.waits) {
            // Unless a client sends a command, the machine has this state until its timer fires.
            requireInvariants(timeMillis, timeMillis, command);
            requireInvariants(Math.min(deadline - 1, timeMillis + HORIZON_MILLIS), timeMillis, command);
        }
    }

    private Seen read(ApplyContext last) {
        Optional<ScheduledCommand<ByteBuffer>> timer = harness.at(last).timer();
        harness.requireTimer(
                timer, "scheduledCommand depends on the state alone, and changes nothing: two calls differ in ");
        SafetyChecker.require(
                timer.isEmpty()
                        || harness.accepts(MachineHarness.bytes(timer.get().command())),
                () -> "validate accepts the command of a timer: it refuses " + harness.describe(timer));
        return new Seen(
                last,
                timer,
                timer.isPresent()
                        && !harness.isInForce(MachineHarness.bytes(timer.get().command())));
    }

    private void requireInvariants(long nowMillis, long appliedMillis, Optional<ByteBuffer> command) {
        Optional<String> broken = MachineInvariants.brokenAt(model, nowMillis);
        SafetyChecker.require(
                broken.isEmpty(),
                () -> "the invariant '" + broken.orElseThrow() + "' does not hold at the log time " + nowMillis
                        + " ms, after "
                        + command.map(bytes -> MachineInvariants.format(model, bytes))
                                .orElse("a migration") + " at " + appliedMillis
                        + " ms; the next timer is " + harness.describe(timer()));
    }

    /** Applies commands as one batch after {@code last}, and fires the timers as a leader would. */
    static void requireNoThrottling(MachineHarness machine, MachineHarness.Step last, List<byte[]> batch) {
        MachineHarness.Step step = last;
        for (byte[] command : batch) {
            step = step.then(0, command);
            machine.apply(step);
        }
        Optional<ScheduledCommand<ByteBuffer>> before = Optional.empty();
        // A periodic timer always has another deadline.
        for (int fired = 0, repeats = 0; fired < batch.size(); fired++) {
            Optional<ScheduledCommand<ByteBuffer>> next = machine.timer()
                    .filter(timer -> timer.deadlineMillis() <= 2 * HORIZON_MILLIS
                            && machine.isInForce(MachineHarness.bytes(timer.command())));
            if (next.isEmpty()) {
                return;
            }
            repeats = next.equals(before) ? repeats + 1 : 0;
            SafetyChecker.require(
                    repeats < MAX_REPEATS,
                    () -> "a timer keeps up with equal deadlines: after a batch of " + batch.size()
                            + " commands such as "
                            + machine.describe(batch.get(0)) + ", " + machine.describe(next)
                            + " is still the timer after it has fired "
                            + MAX_REPEATS
                            + " times. A leader then slows it to ten commands a second; let one command handle all that is due");
            before = next;
            step = step.then(
                    next.get().deadlineMillis(), MachineHarness.bytes(next.get().command()));
            machine.apply(step);
        }
    }

    /** Checks the timer of a server's machine. An earlier version of the machine may have other timers, or none. */
    void requireTimerAt(long index, StateMachine machine) {
        if (MachineInvariants.isUnderTest(machine)) {
            Seen seen = timers.floorEntry(index).getValue();
            new MachineHarness(machine, false)
                    .at(seen.last)
                    .requireTimer(
                            seen.timer,
                            "a timer is the same after a restore or a restart: at index " + index
                                    + ", a server and a machine that has applied every command differ in ");
        }
    }
}
