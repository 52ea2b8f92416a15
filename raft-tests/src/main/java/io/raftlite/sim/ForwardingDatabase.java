package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;

/** A {@link DurableStateMachine} that forwards its calls to another one; subclasses intercept some. */
abstract class ForwardingDatabase extends ForwardingMachine implements DurableStateMachine {
    private final DurableStateMachine machine;

    ForwardingDatabase(DurableStateMachine machine) {
        super(machine);
        this.machine = machine;
    }

    /** A query must use the {@link #view} of this wrapper. */
    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        return DurableStateMachine.super.query(timeMillis, query);
    }

    @Override
    public void open(Path directory) throws Exception {
        machine.open(directory);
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
    public long copyBytes(long fileBytes) throws Exception {
        return machine.copyBytes(fileBytes);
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
