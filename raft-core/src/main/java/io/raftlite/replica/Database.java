package io.raftlite.replica;

import io.raftlite.replica.BatchRecord.Result;
import io.raftlite.replica.DatabaseStore.Replacement;
import io.raftlite.version.VersionEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The database of a {@link DurableState}: writes its records, and replaces it as a whole. */
final class Database {
    /** Limits the deletions of one commit, so that the first one after a snapshot is not slow. */
    private static final int MAX_OBSOLETE = 16;

    /** The machine cannot read a backup, and the database is unchanged. */
    static final class RefusedException extends IOException {
        final IOException reason;

        RefusedException(IOException reason) {
            super(reason);
            this.reason = reason;
        }
    }

    /** The first record of a database that replaces the current one. Records that came with a copy are deleted. */
    private record First(long index, BatchRecord record) {}

    private interface Filling {
        First fill() throws Exception;
    }

    private final DurableStateMachine machine;
    private final DatabaseStore store;

    /** The version of the state in the database. Like its index, it may be ahead of the replica. */
    private final AppliedVersion version;

    private Deque<Long> keys = new ArrayDeque<>();
    private long owner;
    private long index;
    private long resultsAfter;
    private boolean isOpen;

    Database(DurableStateMachine machine, DatabaseStore store) {
        this.machine = machine;
        this.store = store;
        this.version = new AppliedVersion(machine.declaredVersions());
    }

    /** Opens the current database, and returns its records with the results after an index. */
    StoredRecords open(long incarnation, long after) throws Exception {
        owner = incarnation;
        openIn(store.current());
        StoredRecords stored = StoredRecords.read(machine, after);
        keys = new ArrayDeque<>(stored.keys());
        index = stored.index();
        version.rose(stored.risenTo());
        resultsAfter = stored.resultsAfter();
        if (stored.isEmpty()) {
            // An empty first record stores the owner, so that from now on a copy of this database differs from a new
            // one.
            commit(0, List.of(), -1, false);
        }
        return stored;
    }

    private void openIn(Path directory) throws Exception {
        machine.open(directory);
        isOpen = true;
    }

    AppliedVersion version() {
        return version;
    }

    /** Returns the index of the last commit. */
    long index() {
        return index;
    }

    /** Returns the index after which the result of every command is stored. */
    long resultsAfter() {
        return resultsAfter;
    }

    /** Commits a batch, and deletes some of the records up to {@code obsoleteIndex}. */
    void commit(long at, List<Result> results, long obsoleteIndex, boolean isAheadOfLog) throws Exception {
        List<Long> obsolete = new ArrayList<>();
        while (obsolete.size() < MAX_OBSOLETE && !keys.isEmpty() && keys.element() <= obsoleteIndex) {
            obsolete.add(keys.element());
            resultsAfter = Math.max(resultsAfter, keys.remove());
        }
        machine.commit(
                at,
                new BatchRecord(isAheadOfLog, owner, index, results)
                        .afterRise(version.risenTo())
                        .encode(),
                obsolete);
        keys.add(at);
        index = at;
    }

    /**
     * Returns what precedes the machine's stream for a peer: the u64 index of the database, and the u32 length and the bytes of a
     * record with the results after the snapshot.
     */
    Snapshot streamHeader(long snapshot) throws Exception {
        long at = index;
        byte[] record = new BatchRecord(
                        true,
                        owner,
                        snapshot,
                        StoredRecords.read(machine, snapshot).results())
                .afterRise(version.risenTo())
                .encode();
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(at);
            data.writeInt(record.length);
            data.write(record);
            data.close();
        };
    }

    /**
     * Replaces the database with the state that came with a snapshot, and returns the results that it has after that.
     */
    List<Result> adopt(long snapshot, Replacement received) throws Exception {
        return replaceBy(received, () -> {
            StoredRecords stored;
            if (received.stream().isPresent()) {
                DataInputStream in = new DataInputStream(received.stream().get());
                long at = in.readLong();
                BatchRecord record = BatchRecord.decode(at, in.readNBytes(in.readInt()), snapshot);
                stored = StoredRecords.of(at, record);
                machine.restore(new ApplyContext(at, 0, requireKnown(stored)), in);
            } else {
                stored = StoredRecords.read(machine, snapshot);
                requireKnown(stored);
            }
            if (stored.isEmpty() || stored.index() < snapshot || stored.resultsAfter() > snapshot) {
                throw new IllegalStateException("the leader's copy of the database is at index " + stored.index()
                        + ", and does not fit its snapshot of " + snapshot
                        + ": copyTo must copy the latest commit with all records, into files that open finds");
            }
            return new First(
                    stored.index(),
                    new BatchRecord(true, owner, snapshot, stored.results()).afterRise(stored.risenTo()));
        });
    }

    /** Returns the version of a received state, which may be higher than that of its snapshot. */
    private int requireKnown(StoredRecords received) {
        if (received.risenTo() == VersionEntry.NONE) {
            return version.existing();
        }
        version.requireKnown(received.risenTo());
        return received.risenTo();
    }

    /** Replaces the database with the state in a snapshot of a machine in memory. */
    void build(ApplyContext last, InputStream content) throws Exception {
        long snapshot = last.index();
        // The first snapshot of a log that begins at a later index is empty, and stands for the initial state.
        PushbackInputStream in = new PushbackInputStream(content);
        int first = in.read();
        if (first >= 0) {
            in.unread(first);
        }
        Replacement next = store.unpack(in);
        var _ = replaceBy(next, () -> {
            if (first >= 0) {
                fill(next, last, last.version());
            } else {
                migrate(last, version.existing());
            }
            return new First(
                    snapshot,
                    new BatchRecord(false, owner, snapshot, List.of()).afterRise(version.riseOf(last.version())));
        });
    }

    /**
     * Replaces the database with the state in a backup, as the command of an index. The results after the snapshot move
     * to the new database, because a restart still needs them for the sessions.
     */
    void restore(ApplyContext entry, int backupVersion, InputStream backup, long snapshot) throws Exception {
        long at = entry.index();
        List<Result> results =
                new ArrayList<>(StoredRecords.read(machine, snapshot).results());
        results.add(new Result(at, 0, new byte[0]));
        Replacement next;
        try {
            next = store.unpack(backup);
        } catch (IOException unreadable) {
            throw new RefusedException(unreadable);
        }
        // A refusal opens this database again, and close may drop what was not synced.
        machine.sync();
        try {
            var _ = replaceBy(next, () -> {
                fill(next, entry, backupVersion);
                return new First(at, new BatchRecord(false, owner, snapshot, results).afterRise(version.risenTo()));
            });
        } catch (RefusedException refused) {
            openIn(store.current());
            throw refused;
        }
    }

    /**
     * Does with a backup what {@link #restore} does, but then returns to the current database. It also reads the whole backup for
     * its digest, because opening a database finds little of the damage in its files.
     *
     * @return why the machine cannot use the backup; empty if it can
     * @throws Exception if the current database has failed
     */
    Optional<Throwable> tryOut(Replacement next, int backupVersion, long timeMillis) throws Exception {
        try {
            store.awaitReaders();
        } catch (IllegalStateException busy) {
            return Optional.of(busy);
        }
        machine.sync();
        close();
        Optional<Throwable> refusal = Optional.empty();
        Optional<Throwable> damage = Optional.empty();
        try {
            openIn(next.directory());
            try {
                fill(
                        next,
                        new ApplyContext(index + 1, timeMillis, Math.max(backupVersion, version.inForce())),
                        backupVersion);
                machine.commit(index + 1, new BatchRecord(false, owner, index, List.of()).encode(), storedKeys());
                machine.sync();
                damage = digestFailure();
            } finally {
                close();
            }
        } catch (RefusedException refused) {
            refusal = Optional.of(refused.reason);
        } catch (Throwable failure) {
            refusal = Optional.of(failure);
        }
        openIn(store.current());
        if (refusal.isPresent() || damage.isEmpty()) {
            return refusal;
        }
        // A machine whose digest fails for every database says nothing about the backup.
        return digestFailure().isPresent() ? Optional.empty() : damage;
    }

    /** Reads the whole database, and returns why that has failed. */
    Optional<Throwable> digestFailure() {
        try {
            DurableStateMachine.View view = machine.view();
            try {
                var _ = view.digest();
            } finally {
                view.close();
            }
            return Optional.empty();
        } catch (Throwable failure) {
            return Optional.of(failure);
        }
    }

    /** Gives the open replacement its state, which has the version {@code from}, and migrates that to the version of an entry. */
    private void fill(Replacement next, ApplyContext entry, int from) throws Exception {
        if (next.stream().isPresent()) {
            try {
                machine.restore(
                        new ApplyContext(entry.index(), entry.timeMillis(), from),
                        next.stream().get());
            } catch (IOException unreadable) {
                throw new RefusedException(unreadable);
            }
        } else if (storedKeys().isEmpty()) {
            throw new RefusedException(new IOException(
                    "its files are not a database of " + machine.getClass().getName()));
        }
        migrate(entry, from);
    }

    private void migrate(ApplyContext entry, int from) throws Exception {
        for (int last = from; last < entry.version(); last++) {
            // A machine may expect a commit after its restore. The replacement is not installed yet, so no crash
            // exposes this step.
            machine.commit(
                    entry.index(), new BatchRecord(false, owner, entry.index(), List.of()).encode(), storedKeys());
            machine.migrate(new ApplyContext(entry.index(), entry.timeMillis(), last + 1));
        }
    }

    private List<Long> storedKeys() throws Exception {
        List<Long> stored = new ArrayList<>();
        machine.records((key, record) -> stored.add(key));
        return stored;
    }

    /**
     * Builds a new database and switches to it. It is complete and durable before it replaces the old one, so a crash
     * leaves one of the two.
     */
    private List<Result> replaceBy(Replacement next, Filling filling) throws Exception {
        First first;
        try {
            store.awaitReaders();
            close();
            openIn(next.directory());
            try {
                first = filling.fill();
                machine.commit(first.index, first.record.encode(), storedKeys());
                machine.sync();
            } finally {
                close();
            }
            next.install();
        } finally {
            next.release();
        }
        openIn(store.current());
        keys = new ArrayDeque<>(List.of(first.index));
        index = first.index;
        version.rose(first.record.risenTo());
        resultsAfter = first.record.previous();
        return first.record.results();
    }

    void close() throws Exception {
        if (isOpen) {
            isOpen = false;
            machine.close();
        }
    }
}
