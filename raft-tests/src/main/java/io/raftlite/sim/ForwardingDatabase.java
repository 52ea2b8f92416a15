package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** A {@link DurableStateMachine} that forwards its calls to another one; subclasses intercept some. */
abstract class ForwardingDatabase implements DurableStateMachine {
    private final DurableStateMachine machine;

    ForwardingDatabase(DurableStateMachine machine) {
        this.machine = machine;
    }

    @Override
    public void open(Path directory) throws Exception {
        machine.open(directory);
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
    public void migrate(ApplyContext entry) {
        machine.migrate(entry);
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        return machine.apply(entry, command);
    }

    @Override
    public void records(BiConsumer<Long, byte[]> receiver) throws Exception {
        machine.records(receiver);
    }

    @Override
    public void commit(long index, byte[] record, List<Long> obsolete) throws Exception {
        machine.commit(index, record, obsolete);
    }

    @Override
    public void sync() throws Exception {
        machine.sync();
    }

    @Override
    public View view() throws Exception {
        return machine.view();
    }

    @Override
    public boolean copyTo(Path directory) throws Exception {
        return machine.copyTo(directory);
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(ApplyContext last, InputStream snapshot) throws IOException {
        machine.restore(last, snapshot);
    }

    @Override
    public void restore(long index, InputStream snapshot) throws IOException {
        machine.restore(index, snapshot);
    }

    @Override
    public void close() throws Exception {
        machine.close();
    }
}
