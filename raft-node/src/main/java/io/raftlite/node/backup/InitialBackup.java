package io.raftlite.node.backup;

import io.raftlite.EntryId;
import io.raftlite.node.state.KnownVersions;
import io.raftlite.node.state.NodeDatabase;
import io.raftlite.node.storage.ClusterId;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Replica;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * A verified backup that becomes the first snapshot of a new log.
 *
 * @param fingerprint differs between two backups. Raft takes two snapshots with one index and term for equal, so the id of the
 *     cluster must depend on it
 */
public record InitialBackup(Path file, BackupHeader header, String fingerprint) {

    private static final long COPY_MARGIN_MILLIS = 60_000;

    /**
     * Reads and verifies a file.
     *
     * @throws IOException saying why, if the file is not a whole backup
     */
    public static InitialBackup read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("there is no such file");
        }
        BackupHeader header = Backup.verify(file);
        if (header.index() < 0 || header.index() > EntryId.MAX / 2) {
            throw new IOException("no log can begin above its index " + header.index());
        }
        long sizeBytes = Files.size(file);
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(sizeBytes - Integer.BYTES);
            String checksum = Arrays.toString(in.readAllBytes());
            return new InitialBackup(file, header, ClusterId.of(header.origin() + "\n" + sizeBytes + checksum));
        }
    }

    /**
     * Returns the log time at which the log begins. A database is copied after the header is made, so it may have later commands.
     * The margin for their time is fixed, because all founders must compute the same.
     */
    public long timeMillis(boolean isDatabase) {
        return header.logTimeMillis() + (isDatabase ? COPY_MARGIN_MILLIS : 0);
    }

    /**
     * Lets a new machine read the backup, and returns the content of the first snapshot. Whatever the machine throws means that it
     * cannot use the backup. The log begins with the version of the backup, because founders may know different later ones.
     */
    public Snapshot load(StateMachine machine, Optional<NodeDatabase> database, long incarnation, long index)
            throws IOException {
        int version = KnownVersions.of(machine).require("it", header.version());
        ApplyContext last = new ApplyContext(index, timeMillis(database.isPresent()), version);
        ByteBuffer keys = header.keyHashes();
        if (database.isPresent()) {
            try (InputStream content = BackupFormat.content(file)) {
                return database.get().begin(incarnation, last, keys, content);
            }
        }
        if (Backup.hasFiles(file)) {
            throw new IOException("it has the files of a database, and this state machine has none");
        }
        if (machine instanceof SelfRestoringMachine own) {
            return Replica.initial(new FixedState(own.initialState(file), machine.declaredVersions()), last, keys);
        }
        tryOut(machine, last);
        Snapshot state = out -> {
            try (InputStream content = BackupFormat.content(file)) {
                MarkEscapingStream escaped = new MarkEscapingStream(out);
                content.transferTo(escaped);
                escaped.endBlock();
            }
            out.close();
        };
        return Replica.initial(new FixedState(state, machine.declaredVersions()), last, keys);
    }

    /** Empties the machine afterwards: the replica reads the state again, and the heap may not hold it twice. */
    private void tryOut(StateMachine machine, ApplyContext last) throws IOException {
        Optional<byte[]> empty = initialState(machine);
        try (InputStream content = BackupFormat.content(file)) {
            machine.restore(last, content);
        }
        if (empty.isPresent()) {
            machine.restore(
                    new ApplyContext(0, 0, KnownVersions.of(machine).existing()),
                    new ByteArrayInputStream(empty.get()));
        }
    }

    private static Optional<byte[]> initialState(StateMachine machine) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            Snapshot state = RestorableMachine.captured(machine);
            try {
                state.writeTo(bytes);
            } finally {
                state.release();
            }
            return Optional.of(bytes.toByteArray());
        } catch (Exception noStateYet) {
            return Optional.empty();
        }
    }

    /** Stands in for the machine, so that all founders write the same bytes. */
    private record FixedState(Snapshot snapshot, Optional<Versions> declaredVersions) implements StateMachine {
        @Override
        public ByteBuffer query(ByteBuffer query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(InputStream content) {
            throw new UnsupportedOperationException();
        }
    }
}
