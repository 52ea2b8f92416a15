package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import io.raftlite.version.UnreadableResult;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The invariants that a user has declared for a state machine, and the user's format for commands in error messages.
 */
final class MachineInvariants {
    private record Invariant(String name, Predicate<StateMachine> holds) {}

    private record TimedInvariant(String name, BiPredicate<StateMachine, Long> holds) {}

    private static final String ORDER_ADVICE =
            "; a HashMap or HashSet has another order after a restore, unlike a LinkedHashMap, a TreeMap or their sets";

    private final List<Invariant> invariants = new ArrayList<>();
    private final List<TimedInvariant> timed = new ArrayList<>();
    private Optional<Function<ByteBuffer, String>> describer = Optional.empty();

    <M extends StateMachine> void add(String name, Class<M> type, Predicate<? super M> holds) {
        invariants.add(new Invariant(name, machine -> holds.test(type.cast(machine))));
    }

    <M extends StateMachine> void addTimed(String name, Class<M> type, BiPredicate<? super M, Long> holds) {
        timed.add(new TimedInvariant(name, (machine, nowMillis) -> holds.test(type.cast(machine), nowMillis)));
    }

    void describe(Function<ByteBuffer, String> command) {
        describer = Optional.of(command);
    }

    /** Wraps a factory, so that its machines check the invariants after each command. */
    Supplier<StateMachine> of(Supplier<? extends StateMachine> factory) {
        return () -> {
            Checked checked = new Checked(factory.get(), this);
            return checked.machine instanceof DurableStateMachine durable
                    ? new CheckedDatabase(durable, checked)
                    : checked;
        };
    }

    /** Returns whether a machine is from the factory of {@link #of}, and so not an earlier version. */
    static boolean isUnderTest(StateMachine machine) {
        return unwrap(machine) instanceof Checked;
    }

    /** Returns the name of a timed invariant that does not hold for a machine at a log time. */
    static Optional<String> brokenAt(StateMachine machine, long nowMillis) {
        Checked checked = (Checked) unwrap(machine);
        return checked.invariants.timed.stream()
                .filter(invariant -> !invariant.holds.test(checked.machine, nowMillis))
                .map(TimedInvariant::name)
                .findFirst();
    }

    private static StateMachine unwrap(StateMachine machine) {
        StateMachine inner = machine instanceof AutoCommitMachine model ? model.database() : machine;
        return inner instanceof CheckedDatabase database ? database.checked : inner;
    }

    static Optional<TypedMachine<?, ?, ?>> typed(StateMachine machine) {
        StateMachine inner = unwrap(machine) instanceof Checked checked ? checked.machine : machine;
        return inner instanceof TypedMachine<?, ?, ?> typed ? Optional.of(typed) : Optional.empty();
    }

    static String formatQuery(StateMachine machine, byte[] query) {
        return typed(machine)
                .map(typed -> format(typed, ByteBuffer.wrap(query)))
                .orElseGet(() -> MachineHarness.text(query));
    }

    /** Returns two different results as readable text, with the first field that differs if they are typed. */
    static String formatResults(StateMachine machine, byte[] one, byte[] other, String conjunction) {
        try {
            Optional<TypedMachine<?, ?, ?>> typed = typed(machine);
            if (typed.isPresent()) {
                Object first = typed.get().results().decode(ByteBuffer.wrap(one));
                Object second = typed.get().results().decode(ByteBuffer.wrap(other));
                return FieldDifference.show(first)
                        + conjunction
                        + FieldDifference.show(second)
                        + FieldDifference.between(first, second)
                                .filter(field -> !field.path().isEmpty())
                                .map(field -> "; " + field)
                                .orElse("");
            }
        } catch (Exception unreadable) {
            // A query that throws has the name of its exception for a result.
        }
        return MachineHarness.text(one, other) + conjunction + MachineHarness.text(other, one);
    }

    /** Returns the first field in which two snapshots of a typed machine differ, after a colon; empty for other machines. */
    static String formatStates(StateMachine machine, byte[] one, byte[] other, String conjunction) {
        try {
            Optional<TypedMachine<?, ?, ?>> typed = typed(machine);
            if (typed.isPresent()) {
                return FieldDifference.between(
                                typed.get().decodeSnapshot(new ByteArrayInputStream(one)),
                                typed.get().decodeSnapshot(new ByteArrayInputStream(other)))
                        .map(field -> ": " + field.format(conjunction) + (field.isOfOrder() ? ORDER_ADVICE : ""))
                        .orElse("");
            }
        } catch (Exception unreadable) {
            // The rules about restore report that.
        }
        return "";
    }

    /** Returns a command as readable text: in the user's format, as a typed value, or as raw bytes. */
    static String format(StateMachine machine, ByteBuffer command) {
        byte[] bytes = new byte[command.remaining()];
        command.get(command.position(), bytes);
        ByteBuffer copy = ByteBuffer.wrap(bytes);
        try {
            if (unwrap(machine) instanceof Checked checked) {
                return checked.invariants
                        .describer
                        .map(describer -> describer.apply(copy))
                        .orElseGet(() -> format(checked.machine, copy));
            }
            if (unwrap(machine) instanceof TypedMachine<?, ?, ?> typed) {
                return String.valueOf(typed.commands().decode(copy));
            }
        } catch (Exception unreadable) {
            // A random command may be undecodable; then its raw bytes are shown.
        }
        return MachineHarness.text(bytes);
    }

    private static final class CheckedDatabase extends ForwardingDatabase {
        private final Checked checked;

        CheckedDatabase(DurableStateMachine machine, Checked checked) {
            super(machine);
            this.checked = checked;
        }

        @Override
        public void migrate(ApplyContext entry) {
            checked.migrate(entry);
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            return checked.apply(entry, command);
        }
    }

    private static final class Checked extends ForwardingMachine implements AutoCloseable {
        private final StateMachine machine;
        private final MachineInvariants invariants;

        Checked(StateMachine machine, MachineInvariants invariants) {
            super(machine);
            this.machine = machine;
            this.invariants = invariants;
        }

        @Override
        public void migrate(ApplyContext entry) {
            machine.migrate(entry);
            requireInvariants(() -> "the migration to version " + entry.version());
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            ByteBuffer shown = command.duplicate();
            ByteBuffer result = machine.apply(entry, command);
            // A later check names a result that is null itself.
            if (result != null && UnreadableResult.isIn(result)) {
                throw new IllegalArgumentException(
                        machine instanceof TypedMachine<?, ?, ?> typed
                                ? TypedMachine.programOf(typed).resultFault()
                                : "a TypedMachine inside this one cannot encode its result: "
                                        + UnreadableResult.REASON);
            }
            requireInvariants(() -> format(this, shown));
            return result;
        }

        private void requireInvariants(Supplier<String> step) {
            for (Invariant invariant : invariants.invariants) {
                SafetyChecker.require(
                        invariant.holds.test(machine),
                        () -> "the invariant '" + invariant.name + "' does not hold after " + step.get());
            }
        }

        @Override
        public void restore(long index, InputStream snapshot) throws IOException {
            machine.restore(index, snapshot);
        }

        @Override
        public void close() {
            if (machine instanceof AutoCloseable closeable) {
                MachineCalls.run("close", closeable::close);
            }
        }
    }
}
