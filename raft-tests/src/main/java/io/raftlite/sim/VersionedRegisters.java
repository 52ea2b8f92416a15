package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@link Registers} with versions. A write to the register {@code v2} needs version 2, and so on. Each migration adds to a counter, and
 * the last release has a timer that is due at once and needs its version. Clients use none of these registers.
 */
final class VersionedRegisters implements StateMachine {
    static final int LATEST = 3;

    private static final String MIGRATIONS = "migrations";
    private static final String OF_TIMER = "v" + LATEST + "timer";

    private final Supplier<Registers> registers;
    private final Versions versions;

    private VersionedRegisters(Supplier<Registers> registers, Versions versions) {
        this.registers = registers;
        this.versions = versions;
    }

    /** Gives versions to {@link Registers} or {@link DurableRegisters}. */
    static StateMachine of(StateMachine plain, Versions versions) {
        VersionedRegisters rules = new VersionedRegisters(() -> registersOf(plain), versions);
        return plain instanceof DurableRegisters durable ? new Database(durable, rules) : rules;
    }

    /** Returns the state of any machine of a {@link RandomRun}. */
    static Registers registersOf(StateMachine machine) {
        StateMachine inner = machine instanceof Database database ? database.rules : machine;
        if (inner instanceof VersionedRegisters versioned) {
            return versioned.registers.get();
        }
        return inner instanceof DurableRegisters durable ? durable.registers() : (Registers) inner;
    }

    static ByteBuffer commandOf(int version) {
        return Registers.add("v" + version, 1);
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return Optional.of(versions);
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        int key = command.position() + "add ".length();
        return command.get(key) == 'v' ? command.get(key + 1) - '0' : 1;
    }

    @Override
    public void validate(ByteBuffer command) {
        registers.get().validate(command);
        if (versionNeededBy(command) > versions.latest()) {
            throw new IllegalArgumentException("the command is of a later release");
        }
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        requireMigratedTo(entry.version());
        return registers.get().apply(entry, command);
    }

    @Override
    public void migrate(ApplyContext entry) {
        requireMigratedTo(entry.version() - 1);
        var _ = registers.get().apply(entry, Registers.add(MIGRATIONS, 1));
    }

    private void requireMigratedTo(int version) {
        long migrations = registers.get().value(MIGRATIONS);
        SafetyChecker.require(
                migrations == version - 1,
                () -> "each migration runs once: a state of version " + version + " has had " + migrations);
    }

    @Override
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
        return versions.latest() == LATEST && registers.get().value(OF_TIMER) == 0
                ? Optional.of(new ScheduledCommand<>(0, Registers.set(OF_TIMER, 1)))
                : Optional.empty();
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return registers.get().query(query);
    }

    @Override
    public Snapshot snapshot() {
        return registers.get().snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        registers.get().restore(snapshot);
    }

    private static final class Database extends ForwardingDatabase {
        private final VersionedRegisters rules;

        Database(DurableRegisters machine, VersionedRegisters rules) {
            super(machine);
            this.rules = rules;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return rules.declaredVersions();
        }

        @Override
        public int versionNeededBy(ByteBuffer command) {
            return rules.versionNeededBy(command);
        }

        @Override
        public void validate(ByteBuffer command) {
            rules.validate(command);
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            return rules.apply(entry, command);
        }

        @Override
        public void migrate(ApplyContext entry) {
            rules.migrate(entry);
        }

        @Override
        public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
            return rules.scheduledCommand(last);
        }
    }
}
