package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableState;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.version.SnapshotOutput;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Wraps a server's state machine, and reports its calls to the {@link SafetyChecker}. Its snapshots contain the index
 * of their last command.
 */
final class CheckedMachine extends ForwardingMachine {
    private final CheckedServer server;
    private final SafetyChecker checker;
    private final StateMachine inner;
    private final List<Snapshot> unreleased = new ArrayList<>();
    private long appliedIndex;

    CheckedMachine(CheckedServer server, SafetyChecker checker, StateMachine inner) {
        super(inner);
        this.server = server;
        this.checker = checker;
        this.inner = inner;
    }

    @Override
    public void migrate(ApplyContext entry) {
        server.requireWorkingMachine();
        checker.migrated(server, appliedIndex, entry.index());
        checkVersion(entry);
        appliedIndex = entry.index();
        inner.migrate(entry);
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        long index = entry.index();
        server.requireWorkingMachine();
        checker.applied(server, appliedIndex, index, command.duplicate());
        checkVersion(entry);
        appliedIndex = index;
        ByteBuffer result = inner.apply(entry, command);
        checker.returned(server, index, result.duplicate());
        return result;
    }

    @Override
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
        checkVersion(last);
        return inner.scheduledCommand(last);
    }

    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        checker.queried(timeMillis);
        return inner.query(timeMillis, query);
    }

    @Override
    public Snapshot snapshot() {
        checkState();
        Snapshot captured = inner.snapshot();
        unreleased.add(captured);
        long last = appliedIndex;
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(last);
                SnapshotOutput.write(captured::writeTo, data);
                data.close();
            }

            @Override
            public void writeCanonicalTo(OutputStream out) throws IOException {
                new DataOutputStream(out).writeLong(last);
                captured.writeCanonicalTo(out);
            }

            @Override
            public void release() {
                unreleased.remove(captured);
                captured.release();
            }
        };
    }

    private void checkVersion(ApplyContext entry) {
        checker.version(server, entry, inner.declaredVersions());
    }

    /** Releases the snapshots that the replica still had when its process ended. */
    void releaseSnapshots() {
        unreleased.forEach(Snapshot::release);
        unreleased.clear();
    }

    /**
     * Checks the state of an in-memory machine. A database may be ahead of the replica, so {@link DatabaseProcess}
     * checks that instead.
     */
    private void checkState() {
        if (!(inner instanceof DurableState)) {
            checker.state(server, appliedIndex, inner);
        }
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        throw new UnsupportedOperationException("a replica restores with an ApplyContext");
    }

    @Override
    public void restore(ApplyContext last, InputStream snapshot) throws IOException {
        checkVersion(last);
        server.requireWorkingMachine();
        checker.restored(server);
        appliedIndex = new DataInputStream(snapshot).readLong();
        inner.restore(
                inner instanceof DurableState
                        ? last
                        : new ApplyContext(appliedIndex, last.timeMillis(), last.version()),
                snapshot);
        checkState();
    }
}
