package io.raftlite.driver;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Outdated;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.bootstrap.BindingProof;
import io.raftlite.bootstrap.KnownRecovery;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Replica;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import io.raftlite.version.ProgramStore;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** All that a member keeps through a restart. {@code DiskStorage} of the artifact {@code raft-storage} keeps it in a directory. */
public interface MemberStorage extends Closeable {

    /** Opens the storage of a member, or creates it. */
    @FunctionalInterface
    interface Opener {

        /**
         * Returns the open storage.
         *
         * @param initial the configuration with which a new log begins
         * @throws IOException if the data is in use, is of another member or cluster, is damaged, or was {@linkplain #condemn condemned}
         */
        MemberStorage open(String cluster, NodeId self, Configuration initial) throws IOException;
    }

    /** Returns the random number, above 0, that was drawn when the data was created. By it, the others notice a wiped disk. */
    long incarnation();

    /** Returns the content of the log when it was opened. */
    RecoveredState recovered();

    Storage log();

    /**
     * Returns the configuration with which this data was created, which has no members if it was created to join. Empty if the storage
     * does not keep it; then the program must call {@code join()} at each start of such a member.
     */
    default Optional<Configuration> initial() {
        return Optional.empty();
    }

    /**
     * Returns an index that the log from before the last recovery from a lost majority stays below, and that the recovered log jumps
     * over. It is 0 if this data was never recovered.
     */
    default long recoveryIndex() {
        return 0;
    }

    /** Tells the new replica which indexes lost entries may have had, so that it gives them to no other command. */
    default void skipLostEntries(Replica replica) {}

    /** Returns what verifies the files while the member runs. */
    default FileChecks checks() {
        return FileChecks.NONE;
    }

    /**
     * Returns the storage of a member in memory, whose incarnation follows from a random number. For this library only.
     *
     * @hidden
     */
    static MemberStorage inMemory(long random, Configuration initial, MemoryStorage log) {
        return new MemoryMember(random, initial, log);
    }

    /** Returns whether {@link #markWiped} was ever called for this data. */
    boolean isWiped();

    /** Records durably that the cluster had a log before this data was created. */
    void markWiped(String reason) throws IOException;

    /** Returns what {@link #storeOutdated} has stored last. */
    default Optional<Outdated> outdated() {
        return Optional.empty();
    }

    /** Stores or deletes the proof that this data is outdated, durably. A storage that does not keep it must see it again after each start. */
    default void storeOutdated(Optional<Outdated> proof) throws IOException {}

    /**
     * For this library only: returns what {@link #storeKnownRecovery} has stored last.
     *
     * @hidden
     */
    default Optional<KnownRecovery> knownRecovery() {
        return Optional.empty();
    }

    /**
     * For this library only: stores or deletes the record of a recovery that has left this data out, durably.
     *
     * @hidden
     */
    default void storeKnownRecovery(Optional<KnownRecovery> recovery) throws IOException {}

    /**
     * For this library only: returns what {@link #storeBindingProof} has stored last under the present cluster id.
     *
     * @hidden
     */
    default BindingProof bindingProof() {
        return BindingProof.NONE;
    }

    /**
     * For this library only: stores the proof of a binding recovery durably.
     *
     * @hidden
     */
    default void storeBindingProof(BindingProof proof) throws IOException {}

    /**
     * For this library only: returns where the schema and the checksum of results are kept. Without them, no changed program is noticed.
     *
     * @hidden
     */
    default Optional<ProgramStore> programStore() {
        return Optional.empty();
    }

    /** Makes every later start with this data fail with the reason. */
    void condemn(String reason);

    /** Opens the snapshot that ends with {@code last}, for a peer. Called on any thread. */
    SnapshotStream send(EntryId last) throws IOException;

    /**
     * Stores the bytes that a peer's {@link #send} has returned, durably. Blocks.
     *
     * @throws IOException if they are damaged or incomplete; nothing of them is kept
     */
    void receive(SnapshotMeta snapshot, Snapshot bytes) throws IOException;
}
