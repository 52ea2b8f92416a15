package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Wraps a {@link DurableStateMachine} as the reference model that other instances are compared with. It commits after
 * each command, and its snapshot holds only the digest.
 */
final class AutoCommitMachine implements StateMachine, AutoCloseable {
    private final DurableStateMachine machine;
    private List<Long> keys = List.of();

    AutoCommitMachine(DurableStateMachine machine, Path directory) {
        this.machine = machine;
        MachineCalls.run("open", () -> machine.open(directory));
    }

    DurableStateMachine database() {
        return machine;
    }

    void commit(long index) {
        MachineCalls.run("commit", () -> machine.commit(index, new byte[1], keys));
        keys = List.of(index);
    }

    @Override
    public void migrate(ApplyContext entry) {
        machine.migrate(entry);
        commit(entry.index());
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        // Copy the result, because the machine may reuse its buffer in the next call.
        byte[] result = MachineHarness.bytes(machine.apply(entry, command));
        commit(entry.index());
        return ByteBuffer.wrap(result);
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
    public Optional<Versions> declaredVersions() {
        return machine.declaredVersions();
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return machine.versionNeededBy(command);
    }

    @Override
    public int commandVersion() {
        return machine.commandVersion();
    }

    @Override
    public void validate(ByteBuffer command) {
        machine.validate(command);
    }

    @Override
    public Snapshot snapshot() {
        byte[] digest = MachineCalls.digest(machine);
        return out -> out.write(digest);
    }

    @Override
    public void restore(InputStream snapshot) {
        throw new UnsupportedOperationException("a digest cannot be restored");
    }

    @Override
    public void close() {
        MachineCalls.run("close", machine::close);
    }
}
