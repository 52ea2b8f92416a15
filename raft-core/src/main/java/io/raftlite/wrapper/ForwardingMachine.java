package io.raftlite.wrapper;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The base of this library's wrappers around a state machine. It forwards each method that a replica calls, because a default method of {@link
 * StateMachine} would silently replace the machine's own. It leaves out the older forms of {@code apply} and {@code query}, which would
 * bypass a subclass. For this library only.
 *
 * @hidden
 */
public abstract class ForwardingMachine implements StateMachine {
    private final StateMachine machine;

    protected ForwardingMachine(StateMachine machine) {
        this.machine = machine;
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        return machine.apply(entry, command);
    }

    @Override
    public void migrate(ApplyContext entry) {
        machine.migrate(entry);
    }

    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        return machine.query(timeMillis, query);
    }

    @Override
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
        return machine.scheduledCommand(last);
    }

    @Override
    public void validate(ByteBuffer command) {
        machine.validate(command);
    }

    @Override
    public void validateSubmittedBytes(ByteBuffer command) {
        machine.validateSubmittedBytes(command);
    }

    @Override
    public Optional<String> describeForLog(ByteBuffer command) {
        return machine.describeForLog(command);
    }

    @Override
    public ByteBuffer identity(ByteBuffer command) {
        return machine.identity(command);
    }

    @Override
    public ByteBuffer identity(ApplyContext entry, ByteBuffer command) {
        return machine.identity(entry, command);
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return machine.declaredVersions();
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return machine.versionNeededBy(command);
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        machine.restore(snapshot);
    }

    @Override
    public void restore(ApplyContext last, InputStream snapshot) throws IOException {
        machine.restore(last, snapshot);
    }
}
