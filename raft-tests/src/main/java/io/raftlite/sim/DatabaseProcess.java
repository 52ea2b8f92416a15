package io.raftlite.sim;

import io.raftlite.RaftConfig;
import io.raftlite.RecoveredState;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DatabaseStore;
import io.raftlite.replica.DurableState;
import io.raftlite.replica.DurableStateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The database of one simulated process: the production {@link DurableState}, with a {@link SimDatabase} as its store. During a
 * task of the applier, the process may crash between any two calls of the machine or the store.
 */
final class DatabaseProcess implements DatabaseStore {
    /** Unwinds the stack of a process that has crashed. */
    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Crash() {
            super("the process has crashed", null, false, false);
        }
    }

    private final Simulation world;
    private final SimServer server;
    private final SimDatabase disk;
    private final DurableStateMachine machine;
    private final DurableState state;
    private final List<Export> exports = new ArrayList<>();
    private ResourceTracker.Handle opened = () -> {};
    private boolean isInTask;
    private boolean isInBatch;
    private boolean isReplacing;
    private boolean needsCheck;
    private boolean hasCrashed;

    DatabaseProcess(Simulation world, SimServer server, SimDatabase disk, DurableStateMachine machine) {
        this.world = world;
        this.server = server;
        this.disk = disk;
        this.machine = machine;
        this.state = new DurableState(new CrashingMachine(), this);
    }

    DurableState state() {
        return state;
    }

    /** Returns whether the process has crashed within a task, and must be ended before its next event. */
    boolean hasCrashed() {
        return hasCrashed;
    }

    void open(RaftConfig config, RecoveredState log) {
        run(() -> {
            state.open(config.incarnation(), log.base().index(), log.lastIndex());
            if (state.commitIndex() > log.base().index()) {
                world.coverage().count(Situation.RESULTS_REPLAYED);
            }
        });
    }

    /** Runs a task of the applier. */
    void run(Runnable task) {
        isInTask = true;
        try {
            task.run();
        } catch (Crash crash) {
            // Ignored: the caller checks hasCrashed, because the replica catches most of these exceptions itself.
        } finally {
            isInTask = false;
        }
        // After a crash the machine still has its old directory open, so that must not be deleted yet.
        if (!hasCrashed) {
            disk.collectGarbage();
        }
    }

    /** Checks a database that was opened or synced: its state must be that of the index which its records claim. */
    void check() {
        if (needsCheck) {
            needsCheck = false;
            world.checker().state(server.checked(), state.commitIndex(), machine);
        }
    }

    private void mayCrash() {
        boolean isCritical = isReplacing || server.storage().snapshots().isSaving();
        if (!hasCrashed && isInTask && world.machines().crashes(server, isCritical)) {
            if (isReplacing || isInBatch) {
                world.coverage().count(isReplacing ? Situation.CRASH_IN_REPLACEMENT : Situation.CRASH_IN_BATCH);
            }
            hasCrashed = true;
            disk.crash();
        }
        if (hasCrashed) {
            throw new Crash();
        }
    }

    void end() {
        exports.clear();
        if (!hasCrashed) {
            hasCrashed = true;
            disk.crash();
        }
        opened.close();
        disk.collectGarbage();
    }

    @Override
    public Path current() {
        return disk.current();
    }

    @Override
    public Optional<Replacement> received(long index) {
        return disk.received(index).map(received -> {
            if (received instanceof SimDatabase.Bytes stream) {
                world.coverage().count(Situation.STREAM_RECEIVED);
                return new Next(disk.create(), Optional.of(new ByteArrayInputStream(stream.content())), index);
            }
            world.coverage().count(Situation.FILES_RECEIVED);
            return new Next((SimDatabase.Directory) received, Optional.empty(), index);
        });
    }

    @Override
    public Replacement unpack(InputStream content) {
        world.coverage().count(Situation.DATABASE_FROM_SNAPSHOT);
        return new Next(disk.create(), Optional.of(content), 0);
    }

    @Override
    public void awaitReaders() {
        List.copyOf(exports).forEach(Export::copyFiles);
        isReplacing = true;
    }

    @Override
    public void deleteReceived(long index) {
        mayCrash();
        disk.deleteReceived(0, index);
    }

    private final class Next implements Replacement {
        private final SimDatabase.Directory directory;
        private final Optional<InputStream> stream;
        private final long snapshot;

        /** @param snapshot the index of the snapshot with which the state was received; 0 if it was not */
        Next(SimDatabase.Directory directory, Optional<InputStream> stream, long snapshot) {
            this.directory = directory;
            this.stream = stream;
            this.snapshot = snapshot;
        }

        @Override
        public Path directory() {
            return directory.files();
        }

        @Override
        public Optional<InputStream> stream() {
            return stream;
        }

        @Override
        public void install() {
            mayCrash();
            disk.install(directory);
            mayCrash();
            disk.deleteReceived(snapshot, snapshot);
        }

        @Override
        public void release() {
            isReplacing = false;
            disk.discard(directory);
        }
    }

    private final class CrashingMachine extends ForwardingDatabase {
        private Path directory = disk.current();

        CrashingMachine() {
            super(machine);
        }

        @Override
        public void open(Path next) throws Exception {
            mayCrash();
            super.open(next);
            opened = world.machines().resources().add(machine::close);
            directory = next;
            needsCheck = true;
        }

        @Override
        public void migrate(ApplyContext entry) {
            mayCrash();
            isInBatch = true;
            super.migrate(entry);
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            mayCrash();
            isInBatch = true;
            return super.apply(entry, command);
        }

        @Override
        public void restore(ApplyContext last, InputStream snapshot) throws IOException {
            mayCrash();
            super.restore(last, snapshot);
        }

        @Override
        public void restore(long index, InputStream snapshot) throws IOException {
            mayCrash();
            super.restore(index, snapshot);
        }

        @Override
        public void commit(long index, byte[] record, List<Long> obsolete) throws Exception {
            mayCrash();
            super.commit(index, record, obsolete);
            isInBatch = false;
            // The operating system may write dirty pages to disk without an fsync.
            if (disk.random().happens(0.03)) {
                disk.makeDurable(directory);
            }
            mayCrash();
        }

        @Override
        public void sync() throws Exception {
            mayCrash();
            super.sync();
            disk.makeDurable(directory);
            needsCheck = true;
        }

        @Override
        public void close() {
            mayCrash();
            SafetyChecker.require(isReplacing, "a database is closed without waiting for its readers");
            opened.close();
        }
    }

    /** Begins to export the state for a peer that downloads a snapshot; empty if the database cannot continue from that. */
    Optional<Export> export(long snapshot) {
        if (!state.covers(snapshot)) {
            return Optional.empty();
        }
        state.hold();
        Export export = new Export(snapshot);
        exports.add(export);
        return Optional.of(export);
    }

    /** A copy of the database for a peer. A node makes it on another thread, so more commands may be applied first. */
    final class Export {
        private final long snapshot;
        private Optional<SimDatabase.State> result = Optional.empty();

        private Export(long snapshot) {
            this.snapshot = snapshot;
        }

        /**
         * Returns the exported state; empty if the process has ended, or a stream can no longer continue from the
         * snapshot.
         */
        Optional<SimDatabase.State> finish() {
            if (hasCrashed) {
                return Optional.empty();
            }
            copyFiles();
            if (result.isEmpty() && state.covers(snapshot)) {
                result = Optional.of(new SimDatabase.Bytes(
                        MachineCalls.call("snapshot", () -> MachineCalls.content(state.stream(snapshot)))));
            }
            return result;
        }

        private void copyFiles() {
            if (exports.remove(this)) {
                SimDatabase.Directory copy = disk.create();
                if (MachineCalls.call("copyTo", () -> machine.copyTo(copy.files()))) {
                    result = Optional.of(copy);
                } else {
                    disk.discard(copy);
                }
                state.release();
            }
        }

        void close() {
            if (exports.remove(this)) {
                state.release();
            }
            result.ifPresent(disk::discard);
        }
    }
}
