package io.raftlite.node.backup;

import io.raftlite.node.backup.RestoreProtocol.Outcome;
import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.state.KnownVersions;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.protocol.StatusResponse;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableState;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import io.raftlite.version.SnapshotOutput;
import io.raftlite.version.UnknownVersionException;
import io.raftlite.version.VersionEntry;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores backups into any state machine through the log, so that every member changes from the old state to the new
 * one at the same index. {@link RestoreProtocol} describes the commands.
 *
 * <p>The received chunks are part of the state, and wait in a {@link RestoreSpool}. There is at most one restore: a new one
 * replaces an unfinished one. Without a restore, commands, results and snapshots are exactly the machine's own.
 */
public final class RestorableMachine extends ForwardingMachine {
    private static final Logger logger = LoggerFactory.getLogger(RestorableMachine.class);

    /**
     * The result of the last command of a restore.
     *
     * @param restore the index of its first command
     * @param backupIndex the last index in its backup, if that is of this log; else 0
     * @param refusal why the machine could not read the backup; empty if it has replaced the state
     */
    record Completion(long restore, long index, long backupIndex, Optional<IOException> refusal) {}

    private final String node;
    private final StateMachine machine;
    private final KnownVersions versions;
    private final Path directory;
    private final boolean isInMemory;
    private final AtomicBoolean needsSnapshot = new AtomicBoolean();

    private volatile @Nullable PendingRestore pending;
    private volatile boolean isReplacing;
    private volatile @Nullable Completion completion;

    /** Why the machine lacks its own state after a trial. Nothing may use it until the node has halted. */
    private @Nullable RuntimeException lostState;

    /** The last command, rise or snapshot. */
    private ApplyContext applied;

    /**
     * Wraps a machine.
     *
     * @param node the node's name in the log
     * @param directory holds the backup and the copy of the old state during a restore
     * @param isInMemory whether the log of this node is in its heap
     */
    public RestorableMachine(String node, StateMachine machine, Path directory, boolean isInMemory) {
        super(machine);
        if (machine instanceof TypedMachine<?, ?, ?> typed) {
            // Refuses a proxy.
            var _ = TypedMachine.schemaOf(typed);
        }
        this.node = node;
        this.machine = machine;
        this.versions = KnownVersions.of(machine);
        this.applied = new ApplyContext(0, 0, versions.existing());
        this.directory = directory;
        this.isInMemory = isInMemory;
    }

    /** Returns a snapshot of the application's state machine, which leaves its stream open, and fails unless it is complete. */
    public static Snapshot captured(StateMachine application) {
        Snapshot own = snapshotOf(application);
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                SnapshotOutput.write(own::writeTo, out);
            }

            @Override
            public void writeCanonicalTo(OutputStream out) throws IOException {
                own.writeCanonicalTo(out);
            }

            @Override
            public void release() {
                own.release();
            }
        };
    }

    private static Snapshot snapshotOf(StateMachine application) {
        return Objects.requireNonNull(application.snapshot(), "snapshot returned null");
    }

    /** Returns whether a restore has begun, and has not ended. Thread-safe. */
    public boolean isRestoring() {
        return pending != null;
    }

    /** Returns the index of the last command of the current restore; 0 if there is none. Thread-safe. */
    long lastIndex() {
        PendingRestore restore = pending;
        return restore == null ? PendingRestore.NONE : restore.lastIndex();
    }

    /** Returns roughly how much disk space the current restore has yet to take; 0 if there is none. Thread-safe. */
    long unwrittenBytes() {
        PendingRestore restore = pending;
        if (restore == null) {
            return 0;
        }
        // The spool and the log have the chunks so far. The limit keeps the sum of a made-up size from overflowing.
        long maxBytes = Math.min(restore.maxBytes(), 1L << 50);
        return RestoreCapacity.diskBytes(this, maxBytes, 0) - 2 * restore.bytes();
    }

    /** Returns whether the machine is reading a backup. Thread-safe. */
    boolean isReplacing() {
        return isReplacing;
    }

    /** Returns the result of a restore, if it is the latest one that has completed at this member. Thread-safe. */
    Optional<Completion> completion(long restore) {
        return Optional.ofNullable(completion).filter(last -> last.restore == restore);
    }

    /** Returns the index at which this member has last applied a restore; 0 if it has not. Called on the applier's thread. */
    public long restoreIndex() {
        if (machine instanceof SelfRestoringMachine own) {
            return own.restoreIndex();
        }
        Completion last = completion;
        return last != null && last.refusal.isEmpty() ? last.index : 0;
    }

    /** Returns the last index in the backup that the last command has restored; 0 if it is unknown. Called on the applier's thread. */
    public long backupIndex() {
        Completion last = completion;
        return last != null && last.index == applied.index() ? last.backupIndex : 0;
    }

    /** Returns the version of the applied state. Called on the applier's thread. */
    int stateVersion() {
        return applied.version();
    }

    /** Returns the flag that is set when a restore ends: the log and the latest snapshot still hold its chunks. */
    AtomicBoolean needsSnapshot() {
        return needsSnapshot;
    }

    /** Returns the maximum size of a backup, apart from the space on the disk. */
    long limitBytes() {
        return isInMemory ? MemoryPlan.ofProcess().inMemoryRestoreBytes() : Long.MAX_VALUE;
    }

    /** Returns whether a restore writes a copy of the old state to the disk. The other machines check a backup before they change. */
    boolean copiesState() {
        return !(machine instanceof TypedMachine || machine instanceof SelfRestoringMachine || hasDatabase());
    }

    /** Returns whether the state is in the database of a {@link io.raftlite.replica.DurableStateMachine}. */
    public boolean hasDatabase() {
        return machine instanceof DurableState;
    }

    /** Returns the maximum size of a backup if this member keeps the chunks in its heap. */
    public OptionalLong heapLimitBytes() {
        return isInMemory ? OptionalLong.of(limitBytes()) : OptionalLong.empty();
    }

    /** Returns the progress of the open restore, if there is one. */
    public Optional<StatusResponse.Restoring> progress() {
        return Optional.ofNullable(pending)
                .map(restore -> new StatusResponse.Restoring(
                        restore.bytes(), isReplacing ? restore.bytes() : restore.maxBytes()));
    }

    @Override
    public void validate(ByteBuffer command) {
        if (RestoreProtocol.isReserved(command)) {
            RestoreProtocol.validate(command);
        } else {
            machine.validate(command);
        }
    }

    @Override
    public void validateSubmittedBytes(ByteBuffer command) {
        if (!RestoreProtocol.isReserved(command)) {
            machine.validateSubmittedBytes(command);
        }
    }

    @Override
    public Optional<String> describeForLog(ByteBuffer command) {
        return RestoreProtocol.isReserved(command)
                ? Optional.of("(" + command.remaining() + " bytes of a restore)")
                : machine.describeForLog(command);
    }

    /** Deletes the chunks of an open restore, because the node has stopped. Thread-safe. */
    public void close() {
        PendingRestore restore = pending;
        if (restore != null) {
            restore.spool().close();
        }
    }

    /** The key of a restore comes with a command that the machine does not know. */
    @Override
    public ByteBuffer identity(ApplyContext entry, ByteBuffer command) {
        return RestoreProtocol.isReserved(command) ? command : machine.identity(entry, command);
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return RestoreProtocol.isReserved(command)
                ? RestoreProtocol.versionNeededBy(command)
                : machine.versionNeededBy(command);
    }

    @Override
    public void migrate(ApplyContext entry) {
        requireOwnState();
        applied = entry;
        machine.migrate(entry);
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        long index = entry.index();
        requireOwnState();
        applied = entry;
        if (!RestoreProtocol.isReserved(command)) {
            return machine.apply(entry, command);
        }
        command.position(command.position() + RestoreProtocol.MARK_BYTES);
        byte kind = command.get();
        Outcome outcome = switch (kind) {
            case RestoreProtocol.BEGIN ->
                setPending(new PendingRestore(index, command.getLong(), VersionEntry.NONE, directory));
            case RestoreProtocol.BEGIN_VERSIONED ->
                setPending(new PendingRestore(index, command.getLong(), command.getInt(), directory));
            case RestoreProtocol.CHUNK, RestoreProtocol.LAST_CHUNK ->
                applyChunk(index, command, kind == RestoreProtocol.LAST_CHUNK);
            case RestoreProtocol.DROP -> drop(command.getLong());
            default -> throw new IllegalArgumentException("a restore command has the unknown kind " + kind);
        };
        return outcome.encode();
    }

    private Outcome setPending(@Nullable PendingRestore next) {
        PendingRestore last = pending;
        pending = next;
        if (last != null) {
            last.spool().release();
            needsSnapshot.set(true);
        }
        return Outcome.ACCEPTED;
    }

    private Outcome applyChunk(long index, ByteBuffer command, boolean isLast) {
        PendingRestore restore = pending;
        boolean isEmpty = command.remaining() == 2 * Long.BYTES;
        if (restore == null || !restore.tryAppend(index, command)) {
            return Outcome.OBSOLETE;
        }
        if (!isLast) {
            return Outcome.ACCEPTED;
        }
        isReplacing = true;
        try {
            if (isEmpty) {
                requireDatabaseForFiles(restore);
            }
            return replaceState(index, restore);
        } finally {
            setPending(null);
            isReplacing = false;
        }
    }

    /**
     * Halts a member without a database if the backup holds database files. An empty last chunk is from release 1.2 or
     * later, whose sender has a database and accepts them. So a member that missed the check must not refuse them and
     * continue.
     */
    private void requireDatabaseForFiles(PendingRestore restore) {
        if (!hasDatabase()
                && restore.bytes() > 0
                && Backup.hasFiles(restore.spool().read(0))) {
            throw new IllegalStateException("the cluster has restored the files of a database, and this program has"
                    + " none; start this member with the program that has the DurableStateMachine");
        }
    }

    private Outcome drop(long index) {
        return isRestoring() && lastIndex() == index ? setPending(null) : Outcome.OBSOLETE;
    }

    /**
     * Lets a machine in memory read and migrate a backup, and then gives it its own state again. Called on the applier's thread.
     *
     * @return why the machine cannot read the backup; empty if it can
     * @throws io.raftlite.RaftException.Rejected if the state cannot be copied. After any other exception the node must halt
     */
    Optional<Throwable> tryOut(InputStream backup, int version) {
        requireOwnState();
        try (RestoreRollback rollback = RestoreRollback.of(node, machine, directory)) {
            if (!rollback.hasCopy()) {
                throw RestoreCapacity.refusal("the member " + node + " cannot copy its current state into " + directory
                        + ", and so cannot try the backup; its log says why");
            }
            Optional<Throwable> refusal = Optional.empty();
            try {
                machine.restore(at(version), backup);
                migrateFrom(version);
            } catch (Throwable failure) {
                refusal = Optional.of(failure);
            }
            try {
                rollback.run(applied);
            } catch (Throwable failure) {
                lostState = new IllegalStateException(
                        "the state machine cannot read its own state again after the trial of a backup (" + failure
                                + "); start the node again",
                        failure);
                throw lostState;
            }
            return refusal;
        }
    }

    private ApplyContext at(int version) {
        return new ApplyContext(applied.index(), applied.timeMillis(), version);
    }

    /** Brings the state of a backup to the version in force, which may have risen since its first chunk. */
    private void migrateFrom(int version) {
        for (int last = version; last < applied.version(); last++) {
            machine.migrate(at(last + 1));
        }
    }

    /** Throws if a trial has left the machine with another state than that of the log. */
    void requireOwnState() {
        if (lostState != null) {
            throw lostState;
        }
    }

    /**
     * Gives the machine the state of a backup. If nobody has tried the backup, and the machine throws an {@link IOException},
     * it gets its old state again. That is the same at every member, because all read the same bytes. Any other exception halts
     * the node, as in {@link #apply}.
     */
    private Outcome replaceState(long index, PendingRestore restore) {
        if (!copiesState() || restore.wasTried()) {
            return loadBackup(index, restore);
        }
        try (RestoreRollback rollback = RestoreRollback.of(node, machine, directory)) {
            Outcome outcome = loadBackup(index, restore);
            if (outcome == Outcome.UNREADABLE) {
                rollback.run(applied);
            }
            return outcome;
        }
    }

    private Outcome loadBackup(long index, PendingRestore restore) {
        try {
            int version = versions.require("the backup", restore.risenTo());
            if (machine instanceof DurableState database) {
                database.replace(applied, version, restore.content());
            } else if (machine instanceof SelfRestoringMachine own) {
                own.replace(at(version), restore::content);
                migrateFrom(version);
            } else {
                machine.restore(at(version), restore.content());
                migrateFrom(version);
            }
            restore.spool().rethrowFailure();
            logger.info("{} [STATE] a backup has replaced the state index={}", node, index);
            completion = new Completion(restore.id(), index, restore.backupIndex(), Optional.empty());
            return Outcome.ACCEPTED;
        } catch (IOException unreadable) {
            restore.spool().rethrowFailure();
            requireNoFullDisk(unreadable);
            requireUntried(restore, unreadable);
            logger.warn("{} [STATE] cannot read a backup, the state is unchanged index={}", node, index, unreadable);
            completion = new Completion(restore.id(), index, 0, Optional.of(unreadable));
            return Outcome.UNREADABLE;
        } catch (Throwable failure) {
            restore.spool().rethrowFailure();
            requireNoFullDisk(failure);
            requireUntried(restore, failure);
            throw failure;
        }
    }

    /** Halts this member if its disk is too full for the new database: the other members accept the backup. */
    private void requireNoFullDisk(Throwable failure) {
        if (hasDatabase() && DiskBudget.isFullDisk(failure)) {
            throw new IllegalStateException(
                    "the disk is too full for the backup; free space in " + directory + ", and start the node again",
                    failure);
        }
    }

    /** Halts this member if the sender could read the backup: with its old state, this member would differ from the others. */
    private static void requireUntried(PendingRestore restore, Throwable failure) {
        if (restore.wasTried() || failure.getCause() instanceof UnknownVersionException) {
            throw new IllegalStateException(
                    "the cluster has restored a backup that this member cannot read (" + failure
                            + "); start it with the same version of the program, and as large a heap, as the member that"
                            + " took the restore",
                    failure);
        }
    }

    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        requireOwnState();
        return machine.query(timeMillis, query);
    }

    @Override
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
        requireOwnState();
        return machine.scheduledCommand(last);
    }

    @Override
    public Snapshot snapshot() {
        requireOwnState();
        Snapshot own = snapshotOf(machine);
        PendingRestore restore = pending;
        if (restore != null) {
            return own.after(restore.snapshot());
        }
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                MarkEscapingStream content = new MarkEscapingStream(out);
                SnapshotOutput.write(own::writeTo, content);
                content.endBlock();
                out.close();
            }

            @Override
            public void release() {
                own.release();
            }
        };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        restore(new ApplyContext(0, 0, versions.existing()), snapshot);
    }

    @Override
    public void restore(ApplyContext last, InputStream snapshot) throws IOException {
        applied = last;
        setPending(null);
        byte[] first = snapshot.readNBytes(RestoreProtocol.MARK_BYTES);
        if (!RestoreProtocol.isReserved(ByteBuffer.wrap(first))) {
            PushbackInputStream whole = new PushbackInputStream(snapshot, RestoreProtocol.MARK_BYTES);
            whole.unread(first);
            machine.restore(last, whole);
            return;
        }
        setPending(PendingRestore.read(new DataInputStream(snapshot), directory));
        machine.restore(last, snapshot);
    }
}
