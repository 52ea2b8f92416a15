package io.raftlite.node.storage;

import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.Outdated;
import io.raftlite.bootstrap.BindingProof;
import io.raftlite.bootstrap.KnownRecovery;
import io.raftlite.common.ShellWord;
import io.raftlite.replica.Replica;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a node: its identity and its log.
 *
 * <p>The identity is written last when a directory is created. After a crash before that, the next start creates the
 * directory again. A directory with an identity but without a log is refused: its node has lost its votes.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(DataDirectory.class);
    public static final long SEGMENT_BYTES = 16 << 20;

    /** How many entries the lost members of a recovery may have had beyond the survivors: hours of the highest load. */
    private static final long LOST_ENTRIES = 1_000_000_000;

    private static final String IDENTITY_TEMPORARY = "identity.tmp";
    private static final int PROBE_BYTES = 4096;
    private static final String UPLOAD = "upload";
    private static final String PROBE = "check";
    private static final String DELETED = "deleted";
    static final String WRONG = "wrong-data";
    private static final String WIPED = "wiped";
    private static final String TEMPORARY = ".tmp";
    private static final Pattern LEFTOVER =
            Pattern.compile("(" + UPLOAD + "|" + PROBE + "|" + DELETED + ")\\d{1,20}\\" + TEMPORARY);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path directory;
    /** Releases the directory. */
    private final Closeable release;

    private volatile IdentityFile identity;
    private final boolean isNew;
    private volatile Optional<Outdated> outdated;
    private volatile Optional<KnownRecovery> knownRecovery;
    private volatile BindingProof bindingProof;
    private final WriteAheadLog log;
    private final CompletableFuture<IOException> diskFailure;

    private DataDirectory(
            Path directory,
            Closeable release,
            IdentityFile identity,
            boolean isNew,
            OutdatedFile.Proofs proofs,
            WriteAheadLog log,
            CompletableFuture<IOException> diskFailure) {
        this.diskFailure = diskFailure;
        this.directory = directory;
        this.release = release;
        this.identity = identity;
        this.isNew = isNew;
        this.outdated = proofs.outdated();
        this.knownRecovery = proofs.recovery();
        this.bindingProof = proofs.binding();
        this.log = log;
    }

    /**
     * Opens a directory, or creates it.
     *
     * @param name the node's name in log lines
     * @param tailBytes the size of the newest entries that {@link WriteAheadLog#recovered} returns
     * @throws StorageException if the directory is in use, belongs to another node or cluster, is damaged, or cannot be
     *     written; the message says what to do
     */
    public static DataDirectory open(Path directory, Birth birth, String name, long tailBytes) throws StorageException {
        return open(directory, birth, name, tailBytes, SEGMENT_BYTES, null);
    }

    /** @param group the resources that this group shares with the others; null if the node has one group */
    static DataDirectory open(
            Path directory,
            Birth birth,
            String name,
            long tailBytes,
            long segmentBytes,
            GroupsDirectory.@Nullable GroupContext group)
            throws StorageException {
        DirectoryLock lock = null;
        try {
            GroupsDirectory.requireNoGroups(directory);
            createDirectories(directory);
            if (OwnerOnlyFiles.isOpenToOthers(directory)) {
                logger.info(
                        "{} [DISK] other users of this machine can read the data: chmod go= {}",
                        name,
                        ShellWord.of(directory));
            }
            // A group holds its lock only until it is open, so the lock file needs no process id.
            lock = group == null ? DirectoryLock.acquire(directory) : DirectoryLock.acquireWithoutPid(directory);
            CompletableFuture<IOException> diskFailure =
                    group == null ? new CompletableFuture<>() : group.diskFailure();
            Disk disk = group == null ? new FileDisk(directory, diskFailure::complete) : group.disk();
            boolean isNew = !disk.list().contains(IdentityFile.NAME);
            if (isNew) {
                fsyncParents(directory, group == null || !group.hasDurableParent());
            }
            long firstBytes = group == null ? segmentBytes : group.firstSegmentBytes();
            IdentityFile identity = isNew ? create(disk, birth, firstBytes) : read(disk);
            requireSame(birth, identity);
            requireNotCondemned(directory);
            OutdatedFile.Proofs proofs =
                    isNew ? OutdatedFile.Proofs.NONE : OutdatedFile.readAll(disk, identity.cluster());
            if (group == null) {
                GroupsDirectory.requireComplete(disk);
                WriteAheadLog log = recover(disk, identity, name, tailBytes, segmentBytes, null);
                var _ = diskFailure.thenAccept(log::halt);
                return new DataDirectory(directory, lock::close, identity, isNew, proofs, log, diskFailure);
            }
            WriteAheadLog log = group.open(
                    disk, identity.incarnation(), () -> recover(disk, identity, name, tailBytes, segmentBytes, group));
            if (isNew) {
                group.created();
            }
            lock.close();
            return new DataDirectory(
                    directory,
                    () -> group.end(disk, identity.incarnation()),
                    identity,
                    isNew,
                    proofs,
                    log,
                    diskFailure);
        } catch (IOException failure) {
            release(lock);
            throw StorageErrors.unusable(directory, failure);
        }
    }

    private static WriteAheadLog recover(
            Disk disk,
            IdentityFile identity,
            String name,
            long tailBytes,
            long segmentBytes,
            GroupsDirectory.@Nullable GroupContext group)
            throws IOException {
        Executor reserver = group == null ? WriteAheadLog.threads(1, "raft-reserve-" + name) : group.reserver();
        LogRecovery.Result recovery = LogRecovery.recover(disk, identity, segmentBytes, tailBytes, reserver);
        recovery.warnings().forEach(warning -> logger.warn("{} [DISK] {}", name, warning));
        return new WriteAheadLog(name, recovery, group);
    }

    /**
     * Checks whether {@link #open} would accept this directory, without changing its data: whether it can be written,
     * belongs to this node, is free, and has an intact log.
     *
     * @return its identity, as {@link #birth()} returns it; empty if it does not exist yet
     * @throws StorageException if it would not; the message says what to do
     */
    public static Optional<Birth> check(Path directory, Birth birth) throws StorageException {
        try {
            GroupsDirectory.requireNoGroups(directory);
            Path nearest = nearest(directory);
            tryWrite(nearest);
            if (Files.exists(directory.resolve(IdentityFile.NAME))) {
                try (OfflineData data = OfflineData.open(directory)) {
                    requireSame(birth, data.identity());
                    requireNotCondemned(directory);
                    data.requireUsable();
                    var _ = OutdatedFile.readAll(
                            new FileDisk(directory), data.identity().cluster());
                    return Optional.of(data.birth());
                }
            }
            new FileDisk(nearest).requireSpace(SEGMENT_BYTES);
            if (Files.exists(directory)) {
                requireUnused(new DryRunDisk(new FileDisk(directory), List.of()));
            }
            return Optional.empty();
        } catch (IOException failure) {
            throw StorageErrors.unusable(directory, failure);
        }
    }

    /** Returns the directory, or its nearest existing parent. */
    private static Path nearest(Path directory) throws IOException {
        Path nearest = directory.toAbsolutePath();
        while (nearest != null && !Files.exists(nearest)) {
            nearest = nearest.getParent();
        }
        if (nearest == null || !Files.isDirectory(nearest)) {
            throw new StorageException(nearest + " is not a directory; correct --data");
        }
        return nearest;
    }

    /** Writes a file durably, and deletes it, because permissions do not show a full or read-only disk. */
    private static void tryWrite(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, PROBE, TEMPORARY);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(PROBE_BYTES));
            channel.force(true);
        } finally {
            // A node that has started meanwhile may have removed it.
            Files.deleteIfExists(file);
        }
    }

    /** Makes all later starts fail with {@code reason}, until somebody deletes the file. */
    public void condemn(String reason) {
        try {
            mark(WRONG, reason);
        } catch (IOException failure) {
            logger.warn("[DISK] {} can still be used, although {}", directory, reason, failure);
        }
    }

    /** Records that a member knows this node with another disk, so that {@link #isWiped} holds after a restart too. */
    public void markWiped(String reason) throws IOException {
        mark(WIPED, reason);
    }

    /** Returns whether {@link #markWiped} was called: the cluster had a log before this directory was created. */
    public boolean isWiped() {
        return Files.exists(directory.resolve(WIPED));
    }

    Optional<Outdated> outdated() {
        return outdated;
    }

    void storeOutdated(Optional<Outdated> proof) throws IOException {
        OutdatedFile.write(new FileDisk(directory, diskFailure::complete), proof);
        outdated = proof;
    }

    Optional<KnownRecovery> knownRecovery() {
        return knownRecovery;
    }

    void storeKnownRecovery(Optional<KnownRecovery> recovery) throws IOException {
        OutdatedFile.writeRecovery(new FileDisk(directory, diskFailure::complete), recovery);
        knownRecovery = recovery;
    }

    BindingProof bindingProof() {
        return bindingProof;
    }

    void storeBindingProof(BindingProof proof) throws IOException {
        OutdatedFile.writeBinding(new FileDisk(directory, diskFailure::complete), identity.cluster(), proof);
        bindingProof = proof;
    }

    ProgramFiles programFiles() {
        return new ProgramFiles(directory, new FileDisk(directory, diskFailure::complete));
    }

    private void mark(String name, String reason) throws IOException {
        mark(new FileDisk(directory, diskFailure::complete), name, reason);
    }

    static void mark(Disk disk, String name, String reason) throws IOException {
        try (Disk.File file = disk.create(name)) {
            file.write(0, StandardCharsets.UTF_8.encode(reason + "\n"));
            file.fsync();
        }
        disk.fsyncDirectory();
    }

    private static void requireNotCondemned(Path directory) throws IOException {
        Path wrong = directory.resolve(WRONG);
        if (Files.exists(wrong)) {
            throw DamagedDataException.withRemedy(
                    Files.readString(wrong).strip() + "; to use the data all the same, delete " + wrong);
        }
    }

    /** Creates a file for data from a client. If it is not deleted, the next start removes it. */
    public static Path createUpload(Path directory) throws IOException {
        return Files.createTempFile(directory, UPLOAD, TEMPORARY);
    }

    /** Returns a new name for a file that is about to be deleted. If it is not, the next start removes it. */
    static String deletedName() {
        return DELETED + Long.toUnsignedString(RANDOM.nextLong()) + TEMPORARY;
    }

    /** Makes the creation, renaming and deletion of the files in a directory durable. Does nothing on Windows. */
    public static void sync(Path directory) throws IOException {
        new FileDisk(directory).fsyncDirectory();
    }

    /** Returns whether a file could not be written because its disk is full. */
    public static boolean isFull(IOException failure) {
        return failure instanceof DiskFullException || DiskSpace.indicatesFull(failure);
    }

    /** Returns a sentence about the failure that has halted the node of a directory, and what to do. */
    public static String halted(Path directory, IOException failure) {
        return StorageErrors.halted(directory, failure);
    }

    /** Returns whether this is a temporary file of a process that was killed. */
    static boolean isLeftover(String name) {
        return (LEFTOVER.matcher(name).matches() && !name.equals(ProgramFiles.LAST_RUN))
                || name.equals(ProgramFiles.TEMPORARY)
                || name.equals(IDENTITY_TEMPORARY)
                || name.equals(OutdatedFile.TEMPORARY)
                || name.equals(DiskBench.FILE);
    }

    private static void release(@Nullable DirectoryLock lock) {
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException _) {
            // The lock ends with the process at the latest.
        }
    }

    static void createDirectories(Path directory) throws IOException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new StorageException("it is not a directory; correct --data");
        }
        if (!Files.isDirectory(directory)) {
            OwnerOnlyFiles.createDirectory(directory);
        }
    }

    /**
     * Makes a new directory durable, with all parents that may have been created for it. If a parent cannot be opened,
     * because the user may only search it, that is left to the file system.
     *
     * @param all false if only the name of the directory itself is new
     */
    private static void fsyncParents(Path directory, boolean all) throws IOException {
        for (Path parent = directory.toAbsolutePath().getParent(); parent != null; parent = parent.getParent()) {
            try {
                sync(parent);
            } catch (IOException closed) {
                if (closed instanceof DiskFullException.NoDescriptor
                        || DiskSpace.indicatesFull(closed)
                        || DiskSpace.indicatesBroken(closed)) {
                    throw closed;
                }
                logger.debug("[DISK] {} cannot be fsynced: {}", parent, closed.toString());
            }
            if (!all) {
                return;
            }
        }
    }

    /**
     * Creates a directory; the remains of an interrupted creation are removed first. The name of the identity is durable after
     * the recovery of the log, which has an fsync of the directory anyway.
     */
    static IdentityFile create(Disk disk, Birth birth, long segmentBytes) throws IOException {
        for (String unfinished : requireUnused(disk)) {
            disk.delete(unfinished);
        }
        // An operator may have deleted only the identity and the log.
        disk.delete(OutdatedFile.NAME);
        for (String name : disk.list()) {
            if (name.equals(ProgramFiles.LAST_RUN)
                    || name.equals(OutdatedFile.RECOVERY)
                    || name.equals(OutdatedFile.BINDING)) {
                disk.delete(name);
            }
        }
        long incarnation = RANDOM.nextLong(1, Member.NO_DISK);
        LogRecovery.create(disk, EntryId.requireInRange("incarnation", incarnation), segmentBytes);
        IdentityFile identity = new IdentityFile(birth, incarnation);
        replace(disk, identity);
        return identity;
    }

    /**
     * Returns the segments that an interrupted creation has left.
     *
     * @throws StorageException if a node has already used this directory, which has no identity
     */
    static List<String> requireUnused(Disk disk) throws IOException {
        List<String> segments =
                disk.list().stream().filter(SegmentHeader::isFileName).toList();
        boolean wasUsed =
                segments.size() > 1 || !SnapshotFiles.lastEntryIds(disk).isEmpty();
        for (String segment : segments) {
            wasUsed = wasUsed || holdsRecords(disk, segment);
        }
        if (wasUsed) {
            throw new DamagedDataException("it has log files but no file 'identity', so its node has run and voted");
        }
        return segments;
    }

    /** Writes the identity atomically: after a crash it is either the old or the new one. */
    static void write(Disk disk, IdentityFile identity) throws IOException {
        replace(disk, identity);
        disk.fsyncDirectory();
    }

    private static void replace(Disk disk, IdentityFile identity) throws IOException {
        replace(disk, IDENTITY_TEMPORARY, IdentityFile.NAME, identity.encode());
    }

    /** Replaces a small file atomically; its name is durable after the next fsync of the directory. */
    static void replace(Disk disk, String temporary, String name, String content) throws IOException {
        replace(disk, temporary, name, ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
    }

    static void replace(Disk disk, String temporary, String name, ByteBuffer content) throws IOException {
        try (Disk.File file = disk.reserve(temporary, content.remaining())) {
            file.write(0, content);
            file.fsync();
        }
        disk.rename(temporary, name);
    }

    /** Returns whether there are records after the header; the first segment is created full of zeroes. */
    private static boolean holdsRecords(Disk disk, String segment) throws IOException {
        try (Disk.File file = disk.open(segment)) {
            if (file.sizeBytes() <= SegmentHeader.BYTES) {
                return false;
            }
            ByteBuffer bytes = file.read(SegmentHeader.BYTES, file.sizeBytes() - SegmentHeader.BYTES);
            return bytes.mismatch(ByteBuffer.allocate(bytes.capacity())) >= 0;
        }
    }

    static IdentityFile read(Disk disk) throws IOException {
        try (Disk.File file = disk.open(IdentityFile.NAME)) {
            ByteBuffer bytes = file.read(0, file.sizeBytes());
            return IdentityFile.decode(StandardCharsets.UTF_8.decode(bytes).toString());
        }
    }

    private static void requireSame(Birth wanted, IdentityFile identity) throws StorageException {
        Birth found = identity.birth();
        if (!wanted.self().equals(found.self())) {
            throw new StorageException("it holds the data of node " + found.self() + ", not of " + wanted.self()
                    + "; correct --data, --id, --port or --advertise");
        }
        // After a recovery, the node is still started with the original flags, which name the first cluster id.
        if (!wanted.cluster().equals(found.cluster()) && !wanted.cluster().equals(identity.cluster())) {
            // The new members of a longer list are empty, and may be a majority of it.
            String stopNewNodes =
                    found.initial().voters().containsAll(wanted.initial().voters())
                            ? ""
                            : "first stop all new nodes with this list, which may have founded an empty cluster. Then ";
            throw new StorageException("it belongs to cluster " + found.cluster() + " ('" + found.clusterName()
                    + "' of " + found.initial().voters() + "), not to " + wanted.cluster() + " ('"
                    + wanted.clusterName() + "' of " + wanted.initial().voters()
                    + "); " + stopNewNodes
                    + "correct --peers or --cluster, or name the directory of this cluster with --data");
        }
    }

    /** Returns the result of {@link #birth()}, or nothing if the directory was never used. */
    public static Optional<Birth> birth(Path directory) throws StorageException {
        try {
            return Files.exists(directory.resolve(IdentityFile.NAME))
                    ? Optional.of(read(new FileDisk(directory)).current())
                    : Optional.empty();
        } catch (IOException failure) {
            throw StorageErrors.unusable(directory, failure);
        }
    }

    /** Returns whether a used directory was recovered from a lost quorum. */
    public static boolean isRecovered(Path directory) throws StorageException {
        try {
            return read(new FileDisk(directory)).recovery().isPresent();
        } catch (IOException failure) {
            throw StorageErrors.unusable(directory, failure);
        }
    }

    /** Returns the identity of this directory; after a recovery from a lost quorum, with the new cluster id. */
    public Birth birth() {
        return identity.current();
    }

    /** Returns whether the cluster was recovered from a lost quorum, so that its first election needs every survivor. */
    public boolean needsAllVotes() {
        return identity.recovery().filter(QuorumRecovery::needsAllVotes).isPresent();
    }

    /** Keeps a new replica from using the indexes that the lost members of a recovery may have given to other commands. */
    public void skipLostEntries(Replica replica) {
        if (needsAllVotes()) {
            replica.recovered(LOST_ENTRIES);
        } else {
            replica.skip(log.lostIndex());
        }
    }

    /** Returns the middle of the jump that follows the last recovery; 0 without one. The survivors' logs differ by far less. */
    long recoveryIndex() {
        return identity.recovery()
                .filter(QuorumRecovery::needsAllVotes)
                .map(recovery -> recovery.lost().index() + LOST_ENTRIES / 2)
                .orElse(0L);
    }

    IdentityFile identity() {
        return identity;
    }

    /** Writes another identity, which counts when the directory is opened next, and returns it. */
    Birth replace(IdentityFile next) throws IOException {
        write(new FileDisk(directory, diskFailure::complete), next);
        return next.current();
    }

    /** See {@link DirectoryRecovery#markBinding}. The log does not depend on that, so it counts at once. */
    void markBinding() throws IOException {
        IdentityFile next = identity.asBinding();
        if (!next.equals(identity)) {
            var _ = replace(next);
            identity = next;
        }
    }

    /** Returns the random number that was chosen when this directory was created. */
    public long incarnation() {
        return identity.incarnation();
    }

    /** Returns whether this start has created the directory. */
    public boolean isNew() {
        return isNew;
    }

    /** Returns the log, opened and recovered. */
    public WriteAheadLog log() {
        return log;
    }

    /** Completes with the first failed fsync of any file of the node. */
    CompletableFuture<IOException> diskFailure() {
        return diskFailure;
    }

    /** Returns the space that this directory takes now; reads its list of files. */
    public DiskUsage usage() {
        return DiskUsage.of(directory, log.trashBytes());
    }

    /** Returns whether the disk has no space for what the log or a snapshot must write next. */
    public boolean lacksRoom() {
        return log.isFull() || log.snapshots().lacksSpace(DiskSpace.bytes(directory));
    }

    /** Closes the log, and releases the directory. */
    @Override
    public void close() throws IOException {
        log.close();
        release.close();
    }
}
