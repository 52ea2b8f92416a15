package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.MachineHarness.Step;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the log of one seed of {@link StateMachineContract}, as a leader would: the commands of clients, and those of the timers
 * between them. It applies each to a machine, whose results and timers decide what follows.
 */
final class CommandSequence {
    private static final long MILLIS_PER_ENTRY = 100;

    /** How many deadlines are handled between two commands of clients, at most. A periodic timer always has another. */
    private static final int MAX_DEADLINES = 3;

    private final MachineHarness machine;
    private final TimerChecker timers;
    private final Duration maxIdle;
    private final Lots random;
    private final double idleShare;
    private final List<Step> steps;
    private final List<CommandResult> results = new ArrayList<>();
    private final int latest;
    private final double riseShare;
    private long index;
    private long timeMillis;

    /** @param steps receives each command before it is applied, so that a failure can show it */
    CommandSequence(StateMachine model, Duration maxIdle, Lots random, List<Step> steps) {
        var _ = ReleaseChecks.schemaOf(model);
        this.machine = new MachineHarness(model, false);
        this.timers = new TimerChecker(model);
        this.maxIdle = maxIdle;
        this.random = random;
        this.idleShare = random.oneOf(List.of(0.05, 0.2, 0.5));
        this.steps = steps;
        this.latest = VersionModel.knownTo(model).latest();
        this.riseShare = isBehind() ? random.oneOf(List.of(0.02, 0.1, 0.3, 1.0)) : 0;
    }

    List<CommandResult> results() {
        return results;
    }

    long timeMillis() {
        return timeMillis;
    }

    /** Moves on by some entries, which have no commands. */
    void skip(long entries) {
        index += entries;
        timeMillis += entries * MILLIS_PER_ENTRY;
    }

    /** Appends the command of a client, perhaps after a rise or an idle period. One that is still too new is left out. */
    void append(byte[] command) {
        while (isBehind() && random.happens(riseShare)) {
            rise();
        }
        if (!machine.isInForce(command)) {
            return;
        }
        if (random.happens(idleShare)) {
            idle();
        }
        // The leader may submit a timer while a command is in flight, which may cancel that timer.
        Optional<ScheduledCommand<ByteBuffer>> overtaken = dueTimer().filter(timer -> random.happens(0.3));
        if (overtaken.isEmpty()) {
            fireDueTimers();
        }
        results.add(new CommandResult(ByteBuffer.wrap(command), ByteBuffer.wrap(apply(command))));
        overtaken.ifPresent(this::fire);
    }

    /** Ends the log with the remaining rises and an idle period. */
    void finish() {
        while (isBehind()) {
            rise();
        }
        idle();
        fireDueTimers();
    }

    private boolean isBehind() {
        return machine.last().version() < latest;
    }

    private void rise() {
        apply(Optional.empty(), machine.last().version() + 1);
    }

    private void idle() {
        timeMillis = timers.endOfIdleMillis(timeMillis, maxIdle, random);
    }

    private Optional<ScheduledCommand<ByteBuffer>> dueTimer() {
        return timers.timer().filter(timer -> timer.deadlineMillis() <= timeMillis);
    }

    private void fireDueTimers() {
        long limit = timers.fired() + MAX_DEADLINES;
        while (dueTimer().isPresent() && timers.fired() < limit) {
            fire(dueTimer().orElseThrow());
        }
    }

    private void fire(ScheduledCommand<ByteBuffer> timer) {
        apply(MachineHarness.bytes(timer.command()));
    }

    private byte[] apply(byte[] command) {
        return apply(Optional.of(command), machine.last().version());
    }

    private byte[] apply(Optional<byte[]> command, int version) {
        index = Math.max(
                index, steps.isEmpty() ? 1 : steps.get(steps.size() - 1).index() + 1);
        Step step = new Step(new ApplyContext(index, timeMillis, version), command, machine);
        steps.add(step);
        byte[] result = machine.apply(step);
        timers.applied(machine.last(), command.map(ByteBuffer::wrap));
        return result;
    }
}
