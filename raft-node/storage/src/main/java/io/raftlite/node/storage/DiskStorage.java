package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Outdated;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.bootstrap.BindingProof;
import io.raftlite.bootstrap.KnownRecovery;
import io.raftlite.common.BlockInput;
import io.raftlite.common.BlockOutput;
import io.raftlite.driver.FileChecks;
import io.raftlite.driver.MemberStorage;
import io.raftlite.driver.SnapshotStream;
import io.raftlite.replica.Replica;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import io.raftlite.version.ProgramStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The storage of a {@link io.raftlite.driver.ReplicaDriver} in a directory, in the format of a node. It has threads of its own. */
public final class DiskStorage implements MemberStorage {

    /** How much of the newest entries a start keeps in memory. */
    private static final long TAIL_BYTES = 1 << 20;

    private final DataDirectory data;

    private DiskStorage(DataDirectory data) {
        this.data = data;
    }

    /** Returns the storage in a directory of one member, which is created if it does not exist. */
    public static MemberStorage.Opener in(Path directory) {
        return (cluster, self, initial) -> {
            try {
                Birth birth = new Birth(cluster, cluster, self, initial);
                return new DiskStorage(DataDirectory.open(directory, birth, self.value(), TAIL_BYTES));
            } catch (StorageException refused) {
                throw new StorageException(StorageErrors.forDriver(refused), refused);
            }
        };
    }

    /**
     * For this library only: returns the storage in the open directory of a node's group.
     *
     * @hidden
     */
    public static MemberStorage of(DataDirectory data) {
        return new DiskStorage(data);
    }

    @Override
    public FileChecks checks() {
        return new DirectoryChecks(data);
    }

    @Override
    public long incarnation() {
        return data.incarnation();
    }

    @Override
    public RecoveredState recovered() {
        return data.log().recovered();
    }

    @Override
    public Storage log() {
        return data.log();
    }

    @Override
    public Optional<Configuration> initial() {
        return Optional.of(data.birth().initial());
    }

    @Override
    public long recoveryIndex() {
        return data.recoveryIndex();
    }

    @Override
    public void skipLostEntries(Replica replica) {
        data.skipLostEntries(replica);
    }

    @Override
    public boolean isWiped() {
        return data.isWiped();
    }

    @Override
    public void markWiped(String reason) throws IOException {
        data.markWiped(reason);
    }

    @Override
    public Optional<Outdated> outdated() {
        return data.outdated();
    }

    @Override
    public void storeOutdated(Optional<Outdated> proof) throws IOException {
        data.storeOutdated(proof);
    }

    @Override
    public Optional<KnownRecovery> knownRecovery() {
        return data.knownRecovery();
    }

    @Override
    public void storeKnownRecovery(Optional<KnownRecovery> recovery) throws IOException {
        data.storeKnownRecovery(recovery);
    }

    @Override
    public BindingProof bindingProof() {
        return data.bindingProof();
    }

    @Override
    public void storeBindingProof(BindingProof proof) throws IOException {
        data.storeBindingProof(proof);
    }

    @Override
    public Optional<ProgramStore> programStore() {
        return Optional.of(data.programFiles());
    }

    @Override
    public void condemn(String reason) {
        data.condemn(reason);
    }

    @Override
    public SnapshotStream send(EntryId last) throws IOException {
        SnapshotFiles.Outgoing file = data.log()
                .snapshots()
                .outgoing(last)
                .orElseThrow(() -> new IOException("there is no snapshot of " + last));
        InputStream bytes = new BlockInput() {
            private final ByteBuffer block = ByteBuffer.allocate(SnapshotFormat.BLOCK_BYTES);
            private long position;

            @Override
            protected @Nullable ByteBuffer next() throws IOException {
                if (position == file.sizeBytes()) {
                    return null;
                }
                position += file.read(position, block.clear());
                return block.flip();
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
        return new SnapshotStream(bytes, file.sizeBytes());
    }

    @Override
    public void receive(SnapshotMeta snapshot, Snapshot bytes) throws IOException {
        SnapshotFiles.Incoming file = data.log().snapshots().incoming(snapshot);
        BlockOutput out = new BlockOutput(SnapshotFormat.BLOCK_BYTES) {
            @Override
            protected void put(ByteBuffer block) throws IOException {
                file.write(block);
            }
        };
        try {
            bytes.writeTo(out);
            out.endBlock();
        } catch (Throwable failure) {
            file.abandon();
            throw failure;
        }
        file.finish();
    }

    @Override
    public void close() throws IOException {
        data.close();
    }
}
