package io.raftlite.node.storage;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a node with several groups: a {@link DataDirectory} for each group, and the {@link SharedLog}.
 *
 * <p>While a group is open, and after a crash, its directory is not complete without the shared log. An empty marker file
 * in it says so, with the id of that log in its name. The lock of the shared log then protects the group too.
 *
 * <p>Thread-safe.
 */
public final class GroupsDirectory implements AutoCloseable {
    /** The file in which a copy records that the catalog has listed it. A copy in the trash has none, so that it can be brought back. */
    public static final String LISTING = "listing";

    /**
     * The sizes of the logs; a simulation takes small ones.
     *
     * @param firstSegmentBytes small, because a node may have many groups, most of them short
     * @param checkpointBytes the size of the shared log at which a checkpoint begins
     * @param heapBytes the part of the heap for writes that wait for a checkpoint
     * @param checkpointInterval the longest time between two checkpoints, after which idle logs also mark their end
     */
    record Sizes(
            long sharedSegmentBytes,
            long firstSegmentBytes,
            long segmentBytes,
            long checkpointBytes,
            long heapBytes,
            Duration checkpointInterval) {
        static Sizes defaults(long heapBytes, Duration checkpointInterval) {
            long checkpointBytes = Math.min(8 << 20, heapBytes / 2);
            return new Sizes(
                    DataDirectory.SEGMENT_BYTES, 32 << 10, 4 << 20, checkpointBytes, heapBytes, checkpointInterval);
        }
    }

    private record LogDisk(long logId, Disk disk) {}

    private static final Logger logger = LoggerFactory.getLogger(DataDirectory.class);
    private static final String GROUPS = "groups";
    private static final String SHARED = SharedLog.NAME;
    private static final String MARKER = "needs-shared-log-";
    /** Begins the name of a file that records dropped writes of a log, whose directory was gone. */
    private static final String LOST = "lost-";
    /** What an interrupted deletion of release 1.2 has left. No group can have this name. */
    private static final String DELETED = ".deleted";

    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(10);
    private static final long TAIL_BYTES = 64 << 10;

    /** How many groups write a snapshot at a time. Each uses one thread at most, so a slow one does not block the others. */
    static final int SAVERS = 8;

    private static final int RESERVERS = 4;

    private final Path data;
    private final Sizes sizes;
    private final DataDirectory shared;
    private final SharedLog log;
    private final Trash trash;
    /** Runs all checkpoints: an interrupt of an application's thread would close the files that all groups need. */
    private final ScheduledExecutorService checkpointer;

    private final ExecutorService fsyncExecutor;
    private final Executor savers;
    private final Executor reservers;
    private final Map<GroupContext, WriteAheadLog> logs = new ConcurrentHashMap<>();
    private final AtomicLong begunRounds = new AtomicLong();
    private final AtomicLong fullDiskFsyncs = new AtomicLong();
    private final Set<String> open = ConcurrentHashMap.newKeySet();

    /**
     * The disk of each group from its opening until its last checkpoint. That disk knows the group's files, so a checkpoint refuses a
     * copy of them: the original would lack the writes when it is put back.
     */
    private final Map<String, LogDisk> disks = new ConcurrentHashMap<>();

    /** Whether the directory of all groups is known to be durable, with its parents. */
    private volatile boolean isGroupsDurable;

    /** The last checkpoint round that has ended, and its failures by group. Only the checkpointer uses them. */
    private long endedRound;

    private Map<String, IOException> checkpointFailures = Map.of();

    private GroupsDirectory(Path data, String name, DataDirectory shared, Sizes sizes) throws IOException {
        this.data = data;
        this.sizes = sizes;
        this.shared = shared;
        Path groups = data.resolve(GROUPS);
        this.trash =
                new Trash(name, groups, new FileDisk(groups, shared.diskFailure()::complete), DiskMachine.of(groups));
        // The groups that are about to be opened may need its space.
        trash.check();
        this.checkpointer = Executors.newSingleThreadScheduledExecutor(WriteAheadLog.daemons("raft-settle-" + name));
        this.fsyncExecutor = Executors.newSingleThreadExecutor(WriteAheadLog.daemons("raft-disk-" + name));
        this.savers = WriteAheadLog.threads(SAVERS, "raft-snapshot-" + name);
        this.reservers = WriteAheadLog.threads(RESERVERS, "raft-reserve-" + name);
        this.log = new SharedLog(
                name,
                shared.log().recovery(),
                new Directories(),
                fsyncExecutor,
                sizes.checkpointBytes,
                sizes.heapBytes,
                () -> checkpointer.execute(this::checkpoint));
        var _ = shared.diskFailure().thenAccept(cause -> logs.values().forEach(group -> group.halt(cause)));
        // Starts the fsync thread now, because the system may refuse a new thread later.
        fsyncExecutor.execute(() -> {});
        var _ = checkpointer.scheduleWithFixedDelay(
                this::checkpointPeriodically, 0, sizes.checkpointInterval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Opens the directory of a node, or creates it.
     *
     * @param name the node's name in log lines
     * @throws StorageException if it is in use, damaged, or cannot be written; the message says what to do
     */
    public static GroupsDirectory open(Path data, String name, long heapBytes) throws StorageException {
        return open(data, name, Sizes.defaults(heapBytes, CHECKPOINT_INTERVAL));
    }

    static GroupsDirectory open(Path data, String name, Sizes sizes) throws StorageException {
        requireNotPlain(data);
        DataDirectory shared =
                DataDirectory.open(data.resolve(SHARED), SharedLog.BIRTH, name, 1, sizes.sharedSegmentBytes, null);
        try {
            try {
                return new GroupsDirectory(data, name, shared, sizes);
            } catch (IOException failure) {
                shared.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw StorageErrors.unusable(data, failure);
        }
    }

    /** Checks whether {@link #open} would accept the directory of a node, as {@link DataDirectory#check} does. */
    public static void check(Path data) throws StorageException {
        requireNotPlain(data);
        var _ = DataDirectory.check(data.resolve(SHARED), SharedLog.BIRTH);
    }

    /**
     * Refuses the directory of a plain node, beside whose data the groups would start empty. Release 1.1 allowed that, so a
     * directory with both kinds of data is accepted.
     */
    private static void requireNotPlain(Path data) throws StorageException {
        if (Files.exists(data.resolve(IdentityFile.NAME)) && !hasGroups(data)) {
            throw StorageErrors.unusable(
                    data,
                    new StorageException(
                            "it belongs to a node without groups; start that without --groups (as a RaftNode), or correct --data."
                                    + " To turn its cluster into a group, restore its backup into one"));
        }
    }

    /** Returns whether this is the directory of a node with groups, and not that of a plain node or of one group. */
    public static boolean isOfGroups(Path data) {
        return hasGroups(data) && !Files.exists(data.resolve(IdentityFile.NAME));
    }

    private static boolean hasGroups(Path data) {
        return Files.isDirectory(data.resolve(GROUPS)) || Files.isDirectory(data.resolve(SHARED));
    }

    /** Refuses the directory of a node with groups, in which a plain node would start empty. */
    static void requireNoGroups(Path data) throws StorageException {
        if (isOfGroups(data)) {
            throw new StorageException(
                    "it belongs to a node with groups; start that with --groups (as RaftGroups), or correct --data");
        }
    }

    /** Returns the names of the groups that have a directory in that of a node, sorted. */
    public static List<String> names(Path data) throws IOException {
        return Files.isDirectory(data.resolve(GROUPS))
                ? new FileDisk(data.resolve(GROUPS))
                        .list().stream()
                                .filter(name -> !name.startsWith("."))
                                .map(Platform::groupOf)
                                .sorted()
                                .toList()
                : List.of();
    }

    /** Returns the directory of a group in that of its node. */
    public static Path of(Path data, String group) {
        return data.resolve(GROUPS).resolve(Platform.fileName(group));
    }

    /**
     * Opens the directory of a group, or creates it, like {@link DataDirectory#open}. The caller closes it before this.
     *
     * @param writer runs the work of the group's log, one task after the other; few of them block
     */
    public DataDirectory open(String group, Birth birth, String name, Executor writer) throws StorageException {
        requireWorkingDisk();
        // An open group holds no directory lock, so only this set keeps a second log away from its files.
        if (!open.add(group)) {
            throw StorageErrors.unusable(of(data, group), new StorageException("it is open already; restart the node"));
        }
        try {
            return DataDirectory.open(
                    of(data, group), birth, name, TAIL_BYTES, sizes.segmentBytes, new GroupContext(group, writer));
        } catch (Exception refused) {
            open.remove(group);
            throw refused;
        }
    }

    /** Moves the directory of a group that is not open, if there is one, to the {@link Trash}. After a crash, it is whole in one place. */
    public synchronized void delete(String group) throws StorageException {
        Path directory = of(data, group);
        try {
            FileTree.delete(of(data, DELETED));
            Path trashed = null;
            if (Files.exists(directory)) {
                // Closed at once, because an open file cannot be moved on every system.
                DirectoryLock.acquireForInspection(directory).close();
                makeComplete(group);
                trashed = trash.add(group, directory);
            }
            disks.remove(group);
            // Also without a directory: the fsync of an earlier attempt may have failed.
            if (Files.isDirectory(data.resolve(GROUPS))) {
                disk(data.resolve(GROUPS)).fsyncDirectory();
            }
            // Only now: after a crash, a copy without this file might serve again.
            if (trashed != null) {
                Files.deleteIfExists(trashed.resolve(LISTING));
            }
        } catch (IOException failure) {
            throw StorageErrors.unusable(directory, failure);
        }
    }

    /**
     * Makes a directory independent of the shared log, which drops the writes of a group that is gone. A failure prevents no
     * deletion, which may be the remedy for it: the marker then stays, so the copy is refused if it lacks writes.
     */
    private void makeComplete(String group) {
        Disk disk = disk(of(data, group));
        try {
            Optional<String> marker = marker(disk);
            if (marker.isPresent()) {
                if (!marker.get().equals(MARKER + shared.incarnation())) {
                    throw new StorageException("it needs another shared log");
                }
                checkpoint(group);
                requireNothingLost(
                        data.resolve(SHARED), DataDirectory.read(disk).incarnation());
                disk.delete(marker.get());
            }
            // A close removes the marker without an fsync.
            disk.fsyncDirectory();
        } catch (IOException failure) {
            logger.warn("[DISK] the copy of {} in the trash may lack its last writes: {}", group, failure.getMessage());
        }
    }

    /** Removes the copies of a group from the trash now, and returns their number. */
    public int purge(String group) throws StorageException {
        try {
            return trash.purge(group);
        } catch (IOException failure) {
            throw StorageErrors.unusable(data.resolve(GROUPS), failure);
        }
    }

    public Trash trash() {
        return trash;
    }

    private Disk disk(Path directory) {
        return new FileDisk(directory, shared.diskFailure()::complete, fullDiskFsyncs, trash);
    }

    private void requireWorkingDisk() throws StorageException {
        if (shared.diskFailure().isDone()) {
            IOException cause = shared.diskFailure().join();
            throw new StorageException("the node has halted: " + StorageErrors.halted(data, cause), cause);
        }
    }

    private void checkpointPeriodically() {
        try {
            checkpoint();
            logs.values().forEach(WriteAheadLog::markEndIfIdle);
        } catch (Exception | OutOfMemoryError failure) {
            // An exception would cancel all later rounds.
            logger.warn("[DISK] the shared log of the groups could not be shortened", failure);
        }
    }

    private void checkpoint() {
        long round = begunRounds.incrementAndGet();
        checkpointFailures = log.checkpoint();
        endedRound = round;
    }

    /** Waits until the pending writes of a group are durable in its own directory. Groups that wait share a checkpoint. */
    private void checkpoint(String group) throws IOException {
        if (!log.hasPendingWrites(group)) {
            // A round would checkpoint all running groups, for each one that starts or stops.
            requireWorkingDisk();
            return;
        }
        long begun = begunRounds.get();
        try {
            Optional<IOException> failure = CompletableFuture.supplyAsync(
                            () -> {
                                if (endedRound <= begun) {
                                    checkpoint();
                                }
                                return Optional.ofNullable(checkpointFailures.get(group));
                            },
                            checkpointer)
                    .join();
            requireWorkingDisk();
            if (failure.isPresent()) {
                throw failure.get();
            }
        } catch (CompletionException | RejectedExecutionException failure) {
            throw new IOException("the last writes of the group cannot be fsynced: " + failure.getMessage(), failure);
        }
    }

    /** Returns the file that says which shared log a directory needs, if it needs one. */
    private static Optional<String> marker(Disk disk) throws IOException {
        return disk.list().stream().filter(name -> name.startsWith(MARKER)).findFirst();
    }

    private static StorageException lacksSharedLog() {
        return new DamagedDataException(
                "its node did not close this group, so its last writes may be only in the directory '"
                        + SHARED + "' of that node; put both back, as DATA/" + GROUPS + "/NAME and DATA/" + SHARED
                        + ", and start the group there, unless that directory is lost");
    }

    private static void requireNothingLost(Path sharedLog, long logId) throws StorageException {
        Path lost = sharedLog.resolve(LOST + logId);
        if (Files.exists(lost)) {
            throw new DamagedDataException(
                    "its node ran without it, and dropped the copies of its last writes, as " + lost + " records");
        }
    }

    /** Refuses a directory that is not complete by itself. */
    static void requireComplete(Disk disk) throws IOException {
        if (marker(disk).isPresent()) {
            throw lacksSharedLog();
        }
    }

    /**
     * Returns the shared log that a directory needs, for an inspection; empty if it needs none.
     *
     * @param opened that log, if the caller has it open already
     */
    static Optional<OfflineData> sharedLog(Path directory, Disk disk, long logId, Optional<OfflineData> opened)
            throws IOException {
        Optional<String> marker = marker(disk);
        if (marker.isEmpty()) {
            return Optional.empty();
        }
        Path log =
                directory.toAbsolutePath().resolve(Path.of("..", "..", SHARED)).normalize();
        if (!Files.exists(log.resolve(IdentityFile.NAME))) {
            throw lacksSharedLog();
        }
        requireNothingLost(log, logId);
        OfflineData shared = opened.isPresent() ? opened.get() : OfflineData.open(log);
        if (!marker.get().equals(MARKER + shared.incarnation())) {
            if (opened.isEmpty()) {
                shared.close();
            }
            throw lacksSharedLog();
        }
        return Optional.of(shared);
    }

    /** Releases the directory. The groups are closed already. */
    @Override
    public void close() throws IOException {
        CompletableFuture.runAsync(checkpointer::shutdownNow, checkpointer).join();
        fsyncExecutor.shutdown();
        shared.close();
    }

    /** Reads the log of a group. */
    interface Recoverer {
        WriteAheadLog recover() throws IOException;
    }

    private final class Directories implements SharedLog.Groups {
        @Override
        public Disk directory(String group) throws IOException {
            StaleCopy.requireUnmarked(of(data, group));
            LogDisk known = disks.get(group);
            return known == null ? disk(of(data, group)) : known.disk();
        }

        @Override
        public CompletableFuture<IOException> failure() {
            return shared.diskFailure();
        }

        @Override
        public void lost(SegmentWrite.SegmentId segmentId) throws IOException {
            Disk disk = disk(data.resolve(SHARED));
            disk.create(LOST + segmentId.logId()).close();
            disk.fsyncDirectory();
        }
    }

    /** What one group uses of its node: the shared log, the threads and the disk. */
    final class GroupContext {
        private final String group;
        private final Executor writer;
        private final String marker = MARKER + shared.incarnation();

        private GroupContext(String group, Executor writer) {
            this.group = group;
            this.writer = writer;
        }

        Executor writer() {
            return writer;
        }

        Disk disk() {
            return GroupsDirectory.this.disk(of(data, group));
        }

        long trashBytes() {
            return trash.bytes();
        }

        Executor saver() {
            return savers;
        }

        Executor reserver() {
            return reservers;
        }

        long firstSegmentBytes() {
            return sizes.firstSegmentBytes;
        }

        boolean hasDurableParent() {
            return isGroupsDurable;
        }

        /** Records that the group's directory was created, with an fsync of each parent. */
        void created() {
            isGroupsDurable = true;
        }

        CompletableFuture<IOException> diskFailure() {
            return shared.diskFailure();
        }

        /** Checkpoints and recovers the log {@code logId}, and creates its marker file, which the recovery makes durable. */
        WriteAheadLog open(Disk disk, long logId, Recoverer recoverer) throws IOException {
            Optional<String> found = marker(disk);
            disks.computeIfPresent(group, (same, earlier) -> earlier.logId() == logId ? earlier : null);
            // Also without a marker, which a copy of the directory may lack.
            checkpoint(group);
            if (found.isEmpty()) {
                // No marker means a clean close, so the directory has the writes that the shared log has dropped.
                Files.deleteIfExists(data.resolve(SHARED).resolve(LOST + logId));
                disk.create(marker).close();
            } else if (found.get().equals(marker)) {
                requireNothingLost(data.resolve(SHARED), logId);
            } else {
                throw lacksSharedLog();
            }
            try {
                WriteAheadLog opened = recoverer.recover();
                opened.recovery().writer().releaseDescriptors();
                disks.put(group, new LogDisk(logId, disk));
                logs.put(this, opened);
                if (diskFailure().isDone()) {
                    opened.halt(diskFailure().join());
                }
                return opened;
            } catch (IOException refused) {
                if (found.isEmpty()) {
                    disk.delete(marker);
                }
                throw refused;
            }
        }

        LogWriter.SharedLogHandle sharedLogHandle() {
            return log.of(group);
        }

        /** Checkpoints a group that writes no more, and removes its marker file. */
        void end(Disk disk, long logId) throws IOException {
            logs.remove(this);
            open.remove(group);
            checkpoint(group);
            disks.remove(group, new LogDisk(logId, disk));
            requireNothingLost(data.resolve(SHARED), logId);
            disk.delete(marker);
        }
    }
}
