package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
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
    public ByteBuffer apply(long index, long timeMillis, ByteBuffer command) {
        // Copy the result, because the machine may reuse its buffer in the next call.
        byte[] result = MachineHarness.bytes(machine.apply(index, timeMillis, command));
        commit(index);
        return ByteBuffer.wrap(result);
    }

    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        return machine.query(timeMillis, query);
    }

    @Override
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand() {
        return machine.scheduledCommand();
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
