package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Snapshot;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * Wraps a {@link DurableStateMachine} as the reference model that other instances are compared with. It commits after
 * each command, and its snapshot holds only the digest.
 */
final class AutoCommitMachine extends ForwardingMachine implements AutoCloseable {
    private final DurableStateMachine machine;
    private List<Long> keys = List.of();

    AutoCommitMachine(DurableStateMachine machine, Path directory) {
        super(machine);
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
    public Snapshot snapshot() {
        return Snapshot.of(MachineCalls.digest(machine));
    }

    @Override
    public void restore(InputStream snapshot) {
        throw new UnsupportedOperationException("a digest cannot be restored");
    }

    @Override
    public void restore(ApplyContext last, InputStream snapshot) {
        restore(snapshot);
    }

    @Override
    public void close() {
        MachineCalls.run("close", machine::close);
    }
}
