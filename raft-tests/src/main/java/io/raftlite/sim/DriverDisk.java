package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Outdated;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.driver.MemberStorage;
import io.raftlite.driver.SnapshotStream;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Snapshot;
import io.raftlite.version.ProgramRecord;
import io.raftlite.version.ProgramStore;
import io.raftlite.version.RunRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The data of a member of a {@link DriverCluster}, on a {@link SimStorage}. It outlives the processes of its member. */
final class DriverDisk implements MemberStorage, ProgramStore {
    private final String cluster;
    private final long incarnation;
    private final Configuration initial;
    private final SimStorage storage;
    private Optional<ProgramRecord> program = Optional.empty();
    private Optional<RunRecord> lastRun = Optional.empty();
    private RecoveredState recovered;
    private boolean isWiped;
    private Optional<String> condemned = Optional.empty();

    DriverDisk(String cluster, long incarnation, Configuration initial, SimStorage storage) {
        this.cluster = cluster;
        this.incarnation = incarnation;
        this.initial = initial;
        this.storage = storage;
        this.recovered = RecoveredState.fresh(initial);
    }

    /** Opens the data for a new process. */
    void open(String ofCluster) throws IOException {
        if (condemned.isPresent()) {
            throw new IOException(condemned.get());
        }
        if (!cluster.equals(ofCluster)) {
            throw new IOException(
                    "its data is of the cluster " + cluster + ", not of " + ofCluster + "; wipe it first");
        }
        recovered = storage.recover();
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    @Override
    public RecoveredState recovered() {
        return recovered;
    }

    @Override
    public SimStorage log() {
        return storage;
    }

    @Override
    public Optional<Configuration> initial() {
        return Optional.of(initial);
    }

    @Override
    public boolean isWiped() {
        return isWiped;
    }

    @Override
    public void markWiped(String reason) {
        isWiped = true;
    }

    @Override
    public Optional<Outdated> outdated() {
        return storage.outdated();
    }

    @Override
    public void storeOutdated(Optional<Outdated> proof) {
        storage.storeOutdated(proof);
    }

    @Override
    public void condemn(String reason) {
        condemned = Optional.of(reason);
    }

    /** Snapshots travel in the format of a member in memory, which has a checksum. */
    @Override
    public SnapshotStream send(EntryId last) throws IOException {
        MemoryStorage buffer = new MemoryStorage();
        for (SnapshotMeta snapshot : storage.snapshots().durable()) {
            if (snapshot.last().equals(last)) {
                storage.snapshots().pull(snapshot).ifPresent(bytes -> buffer.put(snapshot, ByteBuffer.wrap(bytes)));
            }
        }
        return MemberStorage.inMemory(0, initial, buffer).send(last);
    }

    @Override
    public void receive(SnapshotMeta snapshot, Snapshot bytes) throws IOException {
        MemoryStorage buffer = new MemoryStorage();
        MemberStorage.inMemory(0, initial, buffer).receive(snapshot, bytes);
        storage.snapshots()
                .receiveNow(
                        snapshot,
                        MachineHarness.bytes(buffer.content(snapshot.last()).orElseThrow()));
    }

    @Override
    public Optional<ProgramStore> programStore() {
        return Optional.of(this);
    }

    @Override
    public Optional<ProgramRecord> program() {
        return program;
    }

    @Override
    public Optional<RunRecord> lastRun() {
        return lastRun;
    }

    @Override
    public void store(ProgramRecord record) {
        program = Optional.of(record);
    }

    @Override
    public void store(RunRecord run) {
        lastRun = Optional.of(run);
    }

    @Override
    public void close() {}
}
