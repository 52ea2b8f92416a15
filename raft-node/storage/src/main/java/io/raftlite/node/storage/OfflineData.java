package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.replica.DurableState;
import io.raftlite.version.SnapshotHead;
import io.raftlite.version.VersionEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Inspects the data directory of a stopped node. It changes nothing, and reports damage instead of refusing the
 * directory.
 *
 * <p>While it is open, no node can start with the directory.
 */
public final class OfflineData implements AutoCloseable {
    private static final long LOAD_BYTES = 1 << 20;

    /**
     * A segment of the log.
     *
     * @param records the number of intact records, from the beginning on
     * @param endOffset the end of these records
     * @param damage what is wrong with the header
     */
    public record SegmentFile(String name, long bytes, long records, long endOffset, Optional<String> damage) {}

    /**
     * A snapshot.
     *
     * @param last the last entry that it replaces
     * @param damage what is wrong with it
     */
    public record SnapshotFile(String name, EntryId last, long bytes, Optional<String> damage) {}

    /** An incomplete last write after a crash, which the next start of the node removes. */
    public record Torn(String file, long offset, long bytes) {}

    private final Path directory;
    private final DirectoryLock lock;
    private final FileDisk files;
    private final IdentityFile identity;
    /** The shared log that the directory of a group needs, unless the group was closed cleanly. */
    private final Optional<OfflineData> shared;

    /** Whether the shared log was opened for this directory, and so is closed with it. */
    private final boolean ownsShared;

    private final DryRunDisk disk;
    private final List<SegmentFile> segments = new ArrayList<>();
    private final List<SnapshotFile> snapshots = new ArrayList<>();
    private Optional<LogRecovery.Result> found = Optional.empty();
    private Optional<String> refusal = Optional.empty();

    /** The content of a shared log, by the ids of the groups' logs; read once for all groups. */
    private Optional<Map<Long, List<SegmentWrite>>> writes = Optional.empty();

    private OfflineData(Path directory, DirectoryLock lock, FileDisk files, Optional<OfflineData> opened)
            throws IOException {
        this.directory = directory;
        this.lock = lock;
        this.files = files;
        this.identity = DataDirectory.read(new DryRunDisk(files, List.of()));
        this.shared = GroupsDirectory.sharedLog(directory, files, identity.incarnation(), opened);
        this.ownsShared = opened.isEmpty();
        try {
            this.disk = new DryRunDisk(files, shared.isPresent() ? shared.get().writes(incarnation()) : List.of());
            scan();
        } catch (Exception failure) {
            closeShared();
            throw failure;
        }
    }

    /** Returns the writes of the log {@code logId} that this shared log has not checkpointed. */
    private List<SegmentWrite> writes(long logId) throws IOException {
        LogRecovery.Result log = found.orElseThrow(
                () -> new StorageException("it needs " + directory + ", where " + refusal.orElse("")));
        if (writes.isEmpty()) {
            writes = Optional.of(log.writer().load(log.state().base().index() + 1, Long.MAX_VALUE).stream()
                    .map(entry -> SegmentWrite.decode(entry.payload()))
                    .collect(Collectors.groupingBy(write -> write.segmentId().logId())));
        }
        return writes.get().getOrDefault(logId, List.of());
    }

    /**
     * Reads a directory.
     *
     * @throws StorageException if it is in use, has no intact identity, or cannot be read; the message says what to do
     */
    public static OfflineData open(Path directory) throws StorageException {
        return open(directory, Optional.empty());
    }

    /** @param shared the shared log of the directory's node, if that is open; the caller closes it */
    static OfflineData open(Path directory, Optional<OfflineData> shared) throws StorageException {
        try {
            if (!Files.exists(directory.resolve(IdentityFile.NAME))) {
                throw new StorageException("it has no file 'identity'; give the directory of a node");
            }
            DirectoryLock lock = DirectoryLock.acquireForInspection(directory);
            try {
                return new OfflineData(directory, lock, new FileDisk(directory), shared);
            } catch (Exception failure) {
                lock.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw StorageErrors.unusable(directory, failure);
        }
    }

    private void scan() throws IOException {
        for (String name : disk.list()) {
            if (SegmentHeader.isFileName(name)) {
                segments.add(segment(name));
            }
        }
        for (EntryId last : SnapshotFiles.lastEntryIds(disk)) {
            snapshots.add(snapshot(SnapshotFormat.fileName(last), last));
        }
        try {
            found = Optional.of(LogRecovery.recover(disk, identity, LOAD_BYTES, 1, Runnable::run));
        } catch (StorageException damaged) {
            refusal = Optional.of(String.valueOf(damaged.getMessage()));
        }
    }

    private SegmentFile segment(String name) throws IOException {
        try (Disk.File file = disk.open(name)) {
            ByteBuffer bytes = file.read(0, file.sizeBytes());
            try {
                SegmentHeader header = SegmentHeader.decode(name, bytes.duplicate());
                int offset = SegmentHeader.BYTES;
                long records = 0;
                while (WalFormat.isRecord(bytes, offset, header.startPosition() + offset - SegmentHeader.BYTES)) {
                    offset += WalFormat.sizeBytes(bytes, offset);
                    records++;
                }
                return new SegmentFile(name, bytes.limit(), records, offset, Optional.empty());
            } catch (StorageException damaged) {
                return new SegmentFile(name, bytes.limit(), 0, 0, Optional.of(String.valueOf(damaged.getMessage())));
            }
        }
    }

    private SnapshotFile snapshot(String name, EntryId last) throws IOException {
        Optional<String> damage = Optional.empty();
        try {
            if (!SnapshotFiles.verify(disk, name).last().equals(last)) {
                damage = Optional.of(name + " has another snapshot than its name says: it was renamed");
            }
        } catch (StorageException damaged) {
            damage = Optional.of(String.valueOf(damaged.getMessage()));
        }
        try (Disk.File file = disk.open(name)) {
            return new SnapshotFile(name, last, file.sizeBytes(), damage);
        }
    }

    /** Returns the identity of the directory; after a recovery from a lost quorum, with the new cluster id. */
    public Birth birth() {
        return identity.current();
    }

    IdentityFile identity() {
        return identity;
    }

    /** Refuses a damaged log, and opens every file as the node would: this user may be allowed only to read them. */
    public void requireUsable() throws IOException {
        intactLog();
        for (SegmentFile segment : segments) {
            files.open(segment.name()).close();
        }
        for (SnapshotFile snapshot : snapshots) {
            files.open(snapshot.name()).close();
        }
    }

    /** Returns the random number that was chosen when the directory was created. */
    public long incarnation() {
        return identity.incarnation();
    }

    /** Returns a line for every recovery from a lost quorum, the oldest first. */
    public List<String> recoveries() {
        return identity.recovery().map(QuorumRecovery::history).orElse(List.of());
    }

    /** Returns the files of the log, in order. */
    public List<SegmentFile> segments() {
        return List.copyOf(segments);
    }

    /** Returns the snapshots, the oldest first. */
    public List<SnapshotFile> snapshots() {
        return List.copyOf(snapshots);
    }

    /** Returns the state at the next start of the node; empty if it would not start. */
    public Optional<RecoveredState> state() {
        return found.map(LogRecovery.Result::state);
    }

    /** Returns whether the log begins with a snapshot that only refers to a database. False if that is damaged. */
    public boolean needsDatabase() {
        Optional<EntryId> base = state().map(state -> state.base().last()).filter(last -> last.index() > 0);
        if (base.isEmpty()) {
            return false;
        }
        try (InputStream content = SnapshotFiles.open(disk, base.get())) {
            return DurableState.isReference(content);
        } catch (IOException reportedAsDamage) {
            return false;
        }
    }

    /** Opens the content of the snapshot with which the log begins; it has no bytes if there is none. */
    public InputStream baseContent() throws IOException {
        EntryId base = intactLog().state().base().last();
        return base.index() == 0 ? InputStream.nullInputStream() : SnapshotFiles.open(disk, base);
    }

    /** Returns the versions that the base snapshot and the rises after it name, committed or not, in the order of the log. */
    public List<Integer> versions() throws IOException {
        List<Integer> versions = new ArrayList<>();
        long base = intactLog().state().base().index();
        // The snapshots of a shared log have no content of a replica.
        if (base > 0 && !birth().equals(SharedLog.BIRTH)) {
            try (InputStream content = baseContent()) {
                int version = SnapshotHead.readFrom(content).version();
                if (version != VersionEntry.NONE) {
                    versions.add(version);
                }
            }
        }
        forEachEntry(entry -> {
            int version = VersionEntry.versionOf(entry);
            if (version != VersionEntry.NONE && entry.index() > base) {
                versions.add(version);
            }
        });
        return versions;
    }

    /** Returns the first index in the log; the last one plus 1 if it has no entries. */
    public long firstIndex() {
        return found.map(result -> result.writer().index().baseIndex() + 1).orElse(0L);
    }

    /** Returns the latest configuration, committed or not. */
    public Optional<Configuration> configuration() {
        return state().map(DirectoryRecovery::latest);
    }

    /** Returns what the next start of the node would remove. */
    public List<Torn> torn() {
        return found.flatMap(LogRecovery.Result::torn).stream().toList();
    }

    /** Returns a description of all damage; the first one is the reason why the node would not start. */
    public List<String> damage() {
        List<String> sentences = new ArrayList<>();
        refusal.ifPresent(sentences::add);
        found.flatMap(LogRecovery.Result::repaired).ifPresent(sentences::add);
        segments.forEach(segment -> segment.damage().ifPresent(sentences::add));
        snapshots.forEach(snapshot -> snapshot.damage().ifPresent(sentences::add));
        return sentences.stream().distinct().toList();
    }

    /**
     * Passes every entry of the log, in order, to {@code action}.
     *
     * @throws StorageException if the log is damaged
     */
    public void forEachEntry(Consumer<Entry> action) throws IOException {
        LogWriter log = intactLog().writer();
        long next = firstIndex();
        List<Entry> entries = log.load(next, LOAD_BYTES);
        while (!entries.isEmpty()) {
            entries.forEach(action);
            next += entries.size();
            entries = log.load(next, LOAD_BYTES);
        }
    }

    private LogRecovery.Result intactLog() throws StorageException {
        return found.orElseThrow(() -> new StorageException(refusal.orElse("the log is damaged")));
    }

    /**
     * Returns the plan of a recovery from a lost quorum; nothing is changed.
     *
     * @param members the remaining members
     * @param time the current time, as text
     * @throws StorageException if the log is damaged
     * @throws IllegalArgumentException if one of them is not a member, or this node is not among them
     */
    public RecoveryPlan plan(List<NodeId> members, String time) throws StorageException {
        return RecoveryPlan.of(
                identity,
                intactLog().state(),
                DirectoryRecovery.latest(intactLog().state()),
                members,
                time);
    }

    /** Executes a plan atomically: after a crash the directory is unchanged or recovered. */
    public void carryOut(RecoveryPlan plan) throws IOException {
        DataDirectory.write(files, plan.identity());
        OwnerOnlyFiles.keepOwner(directory);
    }

    /** See {@link DirectoryRecovery#reinstate}. */
    boolean reinstate() throws IOException {
        boolean hadProof = OutdatedFile.reinstate(files, identity.cluster());
        OwnerOnlyFiles.keepOwner(directory);
        return hadProof;
    }

    @Override
    public void close() throws IOException {
        if (found.isPresent()) {
            found.get().writer().close();
        }
        closeShared();
        lock.close();
    }

    private void closeShared() throws IOException {
        if (shared.isPresent() && ownsShared) {
            shared.get().close();
        }
    }
}
