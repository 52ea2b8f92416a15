package io.raftlite.sim;

import io.raftlite.RaftException;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Drives a state machine under test with byte arrays, and turns each breach of its contract into a readable violation.
 */
final class MachineHarness {
    /** A command or a rise of the version, with its position in the log. */
    static final class Step {
        private final ApplyContext entry;
        private final Optional<byte[]> command;
        private final MachineHarness machine;

        /**
         * @param command empty for a rise
         * @param machine formats the command for error messages
         */
        Step(ApplyContext entry, Optional<byte[]> command, MachineHarness machine) {
            this.entry = entry;
            this.command = command;
            this.machine = machine;
        }

        long index() {
            return entry.index();
        }

        boolean isRise() {
            return command.isEmpty();
        }

        byte[] command() {
            return command.orElseThrow().clone();
        }

        /** Returns the next entry, at this time or a later one. */
        Step then(long earliestMillis, byte[] next) {
            long timeMillis = Math.max(entry.timeMillis(), earliestMillis);
            return new Step(new ApplyContext(index() + 1, timeMillis, entry.version()), Optional.of(next), machine);
        }

        @Override
        public String toString() {
            return "index " + index() + ": "
                    + (isRise() ? "the rise to version " + entry.version() : machine.describe(command())) + " at "
                    + entry.timeMillis() + " ms";
        }
    }

    private static final byte GARBAGE = 0x5A;
    private static final int MAX_SHOWN = 60;

    private final StateMachine machine;
    private final boolean overwritesCommands;
    private ApplyContext last;

    /** @param overwritesCommands whether the buffer of a command is overwritten as soon as the command has been applied */
    MachineHarness(StateMachine machine, boolean overwritesCommands) {
        this.machine = machine;
        this.overwritesCommands = overwritesCommands;
        this.last = start();
    }

    private ApplyContext start() {
        return new ApplyContext(0, 0, VersionModel.knownTo(machine).existing());
    }

    /** Declares that the machine has the state after these steps, or is about to restore it. */
    MachineHarness after(List<Step> steps) {
        return at(steps.isEmpty() ? start() : steps.get(steps.size() - 1).entry);
    }

    /** Declares that the machine has the state after this entry. */
    MachineHarness at(ApplyContext entry) {
        last = entry;
        return this;
    }

    ApplyContext last() {
        return last;
    }

    /** Returns the version that a command needs; {@link Integer#MAX_VALUE} if the machine refuses it. */
    int versionNeededBy(byte[] command) {
        try {
            return machine.declaredVersions().isEmpty() ? 1 : machine.versionNeededBy(readOnly(command.clone()));
        } catch (SimulationException broken) {
            throw broken;
        } catch (Exception refusal) {
            return Integer.MAX_VALUE;
        }
    }

    /** Returns whether the version of the machine's state knows a command. */
    boolean isInForce(byte[] command) {
        return versionNeededBy(command) <= last.version();
    }

    void migrate(ApplyContext entry) {
        try {
            machine.migrate(entry);
        } catch (SimulationException broken) {
            throw broken;
        } catch (Exception failure) {
            throw new SimulationException(
                    "migrate throws nothing, for every member would halt: it throws " + failure
                            + " at the rise to version " + entry.version(),
                    failure);
        }
    }

    /** Returns whether the command of a client passes the check before the log. That may use a clock, so two calls may differ. */
    boolean admits(byte[] command) {
        try {
            machine.validateSubmittedBytes(readOnly(command.clone()));
            return true;
        } catch (IllegalArgumentException | RaftException refusal) {
            return false;
        } catch (Exception other) {
            throw new SimulationException(
                    "the check before the log refuses by IllegalArgumentException alone: it throws " + other + " at "
                            + describe(command),
                    other);
        }
    }

    /** Returns whether {@code validate} accepts a command, of a client or of a timer. */
    boolean accepts(byte[] command) {
        try {
            machine.validate(readOnly(command.clone()));
            return true;
        } catch (IllegalArgumentException refusal) {
            return false;
        } catch (Exception other) {
            throw new SimulationException(
                    "validate refuses by IllegalArgumentException alone: it throws " + other + " at "
                            + describe(command),
                    other);
        }
    }

    byte[] apply(Step step) {
        last = step.entry;
        if (step.isRise()) {
            migrate(last);
            return new byte[0];
        }
        byte[] command = step.command();
        ByteBuffer result;
        try {
            result = Objects.requireNonNull(machine.apply(last, readOnly(command)), "no answer, not even an empty one");
        } catch (SimulationException broken) {
            throw broken;
        } catch (Exception failure) {
            throw new SimulationException(
                    "apply throws nothing at a command that validate lets through, for the node would halt: it throws "
                            + failure + " at " + describe(step.command()),
                    failure);
        }
        byte[] copy = bytes(result);
        if (overwritesCommands) {
            Arrays.fill(command, GARBAGE);
            SafetyChecker.require(
                    Arrays.equals(bytes(result), copy),
                    "apply does not answer with the buffer of the command, which is valid during the call only: it does"
                            + " at " + describe(step.command()));
        }
        return copy;
    }

    /** Returns the result of a query, or the class name of its exception, because queries may throw. */
    byte[] query(long timeMillis, byte[] query) {
        try {
            return bytes(machine.query(timeMillis, readOnly(query.clone())));
        } catch (SimulationException broken) {
            throw broken;
        } catch (Exception failure) {
            return failure.getClass().getName().getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Returns a copy of the machine's timer. */
    Optional<ScheduledCommand<ByteBuffer>> timer() {
        try {
            return Objects.requireNonNull(machine.scheduledCommand(last), "the result is null")
                    .map(timer ->
                            new ScheduledCommand<>(timer.deadlineMillis(), ByteBuffer.wrap(bytes(timer.command()))));
        } catch (Exception failure) {
            throw new SimulationException(
                    "scheduledCommand throws nothing, for the leader would halt: it throws " + failure, failure);
        }
    }

    /** @param rule ends with "differ in" */
    void requireTimer(Optional<ScheduledCommand<ByteBuffer>> expected, String rule) {
        Optional<ScheduledCommand<ByteBuffer>> timer = timer();
        SafetyChecker.require(
                timer.equals(expected),
                () -> rule + "their timers, which are " + describe(timer) + " and " + describe(expected)
                        + " (if the timer follows from the state, look in apply for a clock, or for a set or map without an order)");
    }

    Snapshot capture() {
        try {
            return machine.snapshot();
        } catch (Exception failure) {
            throw new SimulationException("snapshot captures the state at any time: it throws " + failure, failure);
        }
    }

    /** Returns the content of a new snapshot. */
    byte[] state() {
        try {
            return MachineCalls.content(capture());
        } catch (Exception failure) {
            throw new SimulationException("a snapshot can be written: it throws " + failure, failure);
        }
    }

    void restore(byte[] snapshot, int max) throws IOException {
        if (machine.declaredVersions().isPresent()) {
            machine.restore(last, trickle(snapshot, max));
        } else {
            machine.restore(trickle(snapshot, max));
        }
    }

    /** Returns a stream that gives at most {@code max} bytes at a time. */
    static InputStream trickle(byte[] content, int max) {
        return new ByteArrayInputStream(content) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                return super.read(target, offset, Math.min(length, max));
            }
        };
    }

    boolean isDurable() {
        return machine instanceof AutoCommitMachine;
    }

    private static ByteBuffer readOnly(byte[] bytes) {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    /** Returns the text of {@code bytes}; if it is long, only from the first difference to {@code other} on. */
    static String text(byte[] bytes, byte[] other) {
        int equal = Arrays.mismatch(bytes, other);
        return equal < MAX_SHOWN / 2
                ? text(bytes)
                : "(" + equal + " equal bytes) " + text(Arrays.copyOfRange(bytes, equal, bytes.length));
    }

    /** @param rule ends with what the results are of */
    void requireEqualResults(byte[] one, byte[] other, Supplier<String> rule) {
        SafetyChecker.require(
                Arrays.equals(one, other), () -> rule.get() + ", which are " + describeResults(one, other, " and "));
    }

    String describeResults(byte[] one, byte[] other, String conjunction) {
        return MachineInvariants.formatResults(machine, one, other, conjunction);
    }

    /** Returns where two snapshots differ, after a colon; empty if that cannot be told. */
    String difference(byte[] snapshot, byte[] other) {
        return MachineInvariants.formatStates(machine, snapshot, other, " and ");
    }

    /** Returns a query as readable text. The user's format is only for commands. */
    String describeQuery(byte[] query) {
        return MachineInvariants.formatQuery(machine, query);
    }

    /** Returns a command as readable text. */
    String describe(byte[] command) {
        return MachineInvariants.format(machine, ByteBuffer.wrap(command));
    }

    String describe(Optional<ScheduledCommand<ByteBuffer>> timer) {
        return timer.map(next -> describe(bytes(next.command())) + " at " + next.deadlineMillis() + " ms")
                .orElse("none");
    }

    /** Returns bytes as quoted text if they are printable UTF-8, and otherwise in hexadecimal digits. */
    static String text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        boolean readable = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
                && text.chars().noneMatch(Character::isISOControl);
        String shown = readable ? '"' + text + '"' : HexFormat.of().formatHex(bytes);
        return shown.length() <= MAX_SHOWN ? shown : shown.substring(0, MAX_SHOWN) + "…";
    }
}
