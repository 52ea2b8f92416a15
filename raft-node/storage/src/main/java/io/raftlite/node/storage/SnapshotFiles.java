package io.raftlite.node.storage;

import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot files of a directory. Each is written with a temporary name, fsynced, and then renamed. The latest one
 * is kept, and those that peers are downloading.
 *
 * <p>Thread-safe: one thread saves, another receives, others send.
 */
public final class SnapshotFiles {
    static final String TEMPORARY = ".snap.tmp";

    /** Limits the rate of a writer, so that the disk stays available for others; may wait. */
    @FunctionalInterface
    public interface Throttle {
        /**
         * Called after {@code bytes} were written.
         *
         * @throws InterruptedIOException if the writer must stop
         */
        void written(long bytes) throws InterruptedIOException;
    }

    /** Free space that does not count as enough for a snapshot, because other writers free and use that much all the time. */
    private static final long MARGIN_BYTES = 1 << 20;

    private static final String SAVING = "saving" + TEMPORARY;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Disk disk;
    private final Map<EntryId, Integer> pins = new ConcurrentHashMap<>();
    private final Set<EntryId> unopened = ConcurrentHashMap.newKeySet();
    private final SnapshotCheck check;
    private volatile EntryId latest;
    private EntryId lastSent = EntryId.ZERO;
    private long received;
    private volatile long latestBytes;
    private volatile long longLogBytes;
    private volatile SnapshotFormat.@Nullable Writer saving;
    private volatile Throttle throttle = bytes -> {};
    private volatile DiskBudget budget = DiskBudget.UNLIMITED;
    /** The free space below which a snapshot would fail again as the last one did; 0 if that did not find the disk full. */
    private volatile long neededBytes;

    /**
     * @param latest the snapshot at the base of the log; {@link EntryId#ZERO} for none. It is kept until the state machine
     *     has opened it, even if a leader's snapshot replaces it first
     */
    SnapshotFiles(Disk disk, EntryId latest) {
        this.disk = disk;
        this.latest = latest;
        this.unopened.add(latest);
        this.check = new SnapshotCheck(disk, () -> this.latest);
    }

    public SnapshotCheck check() {
        return check;
    }

    /** Sets the rate limit for own snapshots; by default there is none. */
    public void throttle(Throttle by) {
        throttle = by;
    }

    /** Sets the budget from which own snapshots reserve their space; by default there is none. */
    public void reserveFrom(DiskBudget ofNode) {
        budget = ofNode;
    }

    /** Writes a snapshot of the node's own state, and returns the size of its file once it is durable. */
    long save(SnapshotMeta snapshot, Snapshot content) throws IOException {
        long size;
        DiskReservation space =
                budget.open(DiskBudget.Work.SNAPSHOT, () -> savingBytes().orElse(0));
        try (space;
                Disk.File file = disk.create(SAVING)) {
            SnapshotFormat.Writer writer = new SnapshotFormat.Writer(
                    file, SnapshotFormat.header(snapshot, RANDOM.nextLong(), RANDOM.nextLong()), throttle);
            saving = writer;
            space.write(content, writer);
            size = writer.end();
            file.fsync();
        } catch (Throwable failure) {
            recordIfFull(failure, savingBytes().orElse(0));
            if (space.refusedBytes() > 0) {
                neededBytes = space.refusedBytes() + budget.leftBytes(space.work(), space.refusedBytes());
            }
            deleteIfThere(SAVING);
            throw failure;
        } finally {
            saving = null;
        }
        disk.rename(SAVING, SnapshotFormat.fileName(snapshot.last()));
        disk.fsyncDirectory();
        try {
            becameLatest(snapshot.last());
        } catch (DiskFullException later) {
            // The snapshot is the latest all the same, so its caller must learn that. The next one deletes the older
            // ones.
        }
        neededBytes = 0;
        latestBytes = size;
        return size;
    }

    /** Returns the size of the last snapshot that was saved, installed, or found at the start; 0 if there is none. */
    long latestBytes() {
        return latestBytes;
    }

    /** Sets how far the log may grow beyond its usual size before the next snapshot; by default 0. */
    void expectLongLog(long bytes) {
        longLogBytes = bytes;
    }

    /** Returns the size to which the log may grow until the next snapshot is written, unless that is very small. */
    long expectedLogBytes() {
        return latestBytes + longLogBytes;
    }

    private void recordIfFull(Throwable failure, long writtenBytes) {
        if (failure instanceof DiskFullException) {
            neededBytes = writtenBytes + MARGIN_BYTES;
        }
    }

    /** Returns whether the last snapshot found no space, and would find none now either. Thread-safe. */
    boolean lacksSpace(long freeBytes) {
        return freeBytes < neededBytes;
    }

    /** Returns the bytes written so far of the snapshot that is being saved, if any. */
    public OptionalLong savingBytes() {
        SnapshotFormat.Writer writer = saving;
        return writer == null ? OptionalLong.empty() : OptionalLong.of(writer.writtenBytes());
    }

    private synchronized void deleteIfThere(String name) throws IOException {
        if (disk.list().contains(name)) {
            disk.delete(name);
        }
    }

    /** Records that a snapshot is durably the base of the log; earlier ones are no longer needed. */
    synchronized void becameLatest(EntryId last) throws IOException {
        advanceTo(last);
        deleteUnneeded();
    }

    /**
     * Records that a received snapshot is durably the base of the log. It is kept until the state machine has opened
     * it. Must be called before this is reported, because the state machine may then open it at once. Deletes nothing
     * yet.
     */
    synchronized void installed(EntryId last) throws IOException {
        if (last.index() >= latest.index()) {
            latestBytes = sizeBytes(last);
        }
        unopened.add(last);
        advanceTo(last);
    }

    private void advanceTo(EntryId last) {
        if (last.index() > latest.index()) {
            latest = last;
        }
    }

    /** Counts the downloads of a snapshot, without a lock. Unneeded files are deleted later. */
    void pin(EntryId last, boolean pinned) {
        pins.merge(last, pinned ? 1 : -1, Integer::sum);
        pins.remove(last, 0);
    }

    /** Deletes the snapshots before the latest one that nobody downloads or is about to open. */
    synchronized void deleteUnneeded() throws IOException {
        for (EntryId last : lastEntryIds(disk)) {
            // A newer one than the latest was received, and is about to be installed.
            if (last.index() < latest.index() && !pins.containsKey(last) && !unopened.contains(last)) {
                disk.deleteGradually(SnapshotFormat.fileName(last));
            }
        }
    }

    /** Deletes the snapshots beyond an index, durably. */
    void deleteAfter(long index) throws IOException {
        for (EntryId last : lastEntryIds(disk)) {
            if (last.index() > index) {
                disk.delete(SnapshotFormat.fileName(last));
                disk.fsyncDirectory();
            }
        }
    }

    /** Returns the last entries of a directory's snapshots, from the names of the files, the oldest first. */
    static List<EntryId> lastEntryIds(Disk disk) throws IOException {
        List<EntryId> lastEntryIds = new ArrayList<>();
        disk.list().forEach(name -> SnapshotFormat.ofFileName(name).ifPresent(lastEntryIds::add));
        return lastEntryIds;
    }

    /** Opens the content of a snapshot; reading throws an {@link IOException} where it is damaged. */
    InputStream open(SnapshotMeta snapshot) throws IOException {
        InputStream content = open(disk, snapshot.last());
        unopened.remove(snapshot.last());
        return content;
    }

    /** Opens the content of a snapshot for a reader other than the state machine. */
    public InputStream peek(EntryId last) throws IOException {
        return open(disk, last);
    }

    /** Copies the file of a snapshot. */
    public void copy(EntryId last, Path target) throws IOException {
        try (Outgoing from =
                        outgoing(last).orElseThrow(() -> new IOException("a later snapshot has replaced " + last));
                OutputStream to = Files.newOutputStream(target)) {
            ByteBuffer buffer = ByteBuffer.allocate(SnapshotFormat.BLOCK_BYTES);
            for (long position = 0; from.read(position, buffer.clear()) > 0; position += buffer.position()) {
                to.write(buffer.array(), 0, buffer.position());
            }
        }
    }

    static InputStream open(Disk disk, EntryId last) throws IOException {
        String name = SnapshotFormat.fileName(last);
        Disk.File file = disk.open(name);
        try {
            return new SnapshotFormat.Reader(file, name);
        } catch (IOException failure) {
            file.close();
            throw failure;
        }
    }

    /**
     * Reads a whole file, and returns its description; throws a {@link StorageException} with the position of any
     * damage.
     */
    static SnapshotMeta verify(Disk disk, String name) throws IOException {
        try (Disk.File file = disk.open(name)) {
            new SnapshotFormat.Reader(file, name).transferTo(OutputStream.nullOutputStream());
            return SnapshotFormat.readHeader(file, name).snapshot();
        }
    }

    /** Returns whether a snapshot is offered to a peer. Thread-safe. */
    public boolean isPinned(EntryId last) {
        return pins.containsKey(last);
    }

    /** Returns the size of a snapshot's file; 0 if there is none. */
    public long sizeBytes(EntryId last) throws IOException {
        String name = SnapshotFormat.fileName(last);
        if (!disk.list().contains(name)) {
            return 0;
        }
        try (Disk.File file = disk.open(name)) {
            return file.sizeBytes();
        }
    }

    /** Returns when a snapshot was written here, by the clock of this machine; empty if there is none. */
    public Optional<Instant> writtenAt(EntryId last) throws IOException {
        String name = SnapshotFormat.fileName(last);
        return disk.list().contains(name) ? Optional.of(disk.writtenAt(name)) : Optional.empty();
    }

    /** Opens a snapshot's file for sending; the bytes stay available even if it is deleted meanwhile. */
    public synchronized Optional<Outgoing> outgoing(EntryId last) throws IOException {
        if (last.equals(lastSent)) {
            // A peer that finds a snapshot damaged only asks for it again.
            check.suspect();
        }
        lastSent = last;
        String name = SnapshotFormat.fileName(last);
        if (!disk.list().contains(name)) {
            return Optional.empty();
        }
        Disk.File file = disk.open(name);
        try {
            return Optional.of(
                    new Outgoing(file, SnapshotFormat.readHeader(file, name).tag(), file.sizeBytes()));
        } catch (IOException failure) {
            file.close();
            throw failure;
        }
    }

    /** Starts to receive the file of {@code snapshot}; an unfinished earlier one is deleted. */
    public synchronized Incoming incoming(SnapshotMeta snapshot) throws IOException {
        for (String name : disk.list()) {
            if (name.endsWith(TEMPORARY) && !name.equals(SAVING)) {
                disk.delete(name);
            }
        }
        received++;
        String name = "incoming-" + received + TEMPORARY;
        try {
            return new Incoming(this, snapshot, name, disk.create(name));
        } catch (DiskFullException full) {
            recordIfFull(full, 0);
            throw full;
        }
    }

    /** A leader of release 1.1 leaves the log id out of its offer, even if the file has one. */
    private static SnapshotMeta withoutLogId(SnapshotMeta meta) {
        return new SnapshotMeta(
                meta.last(),
                meta.timeMillis(),
                meta.configurationIndex(),
                meta.configuration().withLogId(0));
    }

    /** A snapshot's file that is being sent. Used by one thread at a time. */
    public static final class Outgoing implements AutoCloseable {
        private final Disk.File file;
        private final String tag;
        private final long sizeBytes;

        private Outgoing(Disk.File file, String tag, long sizeBytes) {
            this.file = file;
            this.tag = tag;
            this.sizeBytes = sizeBytes;
        }

        /** Identifies the bytes, on every node. */
        public String tag() {
            return tag;
        }

        /** Returns the size of the file. */
        public long sizeBytes() {
            return sizeBytes;
        }

        /** Reads from {@code position} on, and returns the number of bytes; -1 at the end. */
        public int read(long position, ByteBuffer into) throws IOException {
            int count = (int) Math.min(into.remaining(), sizeBytes - position);
            if (count <= 0) {
                return -1;
            }
            file.read(position, into.slice(into.position(), count));
            into.position(into.position() + count);
            return count;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** A snapshot's file that is being received. Used by one thread at a time. */
    public static final class Incoming {
        private final SnapshotFiles files;
        private final SnapshotMeta snapshot;
        private final String name;
        private final Disk.File file;
        private long position;
        private boolean abandoned;

        private Incoming(SnapshotFiles files, SnapshotMeta snapshot, String name, Disk.File file) {
            this.files = files;
            this.snapshot = snapshot;
            this.name = name;
            this.file = file;
        }

        /** Returns the number of bytes received so far. */
        public long receivedBytes() {
            return position;
        }

        /** Discards the received bytes. */
        public void restart() throws IOException {
            file.truncate();
            position = 0;
        }

        /** Writes the next bytes. */
        public void write(ByteBuffer bytes) throws IOException {
            if (abandoned) {
                throw new IOException("this snapshot was abandoned");
            }
            int count = bytes.remaining();
            try {
                file.write(position, bytes);
                if (position / Disk.MAX_UNSYNCED_BYTES < (position + count) / Disk.MAX_UNSYNCED_BYTES) {
                    file.fsync();
                }
            } catch (DiskFullException full) {
                files.recordIfFull(full, position);
                throw full;
            }
            position += count;
        }

        /** Deletes the unfinished file. Idempotent. */
        public void abandon() throws IOException {
            if (!abandoned) {
                abandoned = true;
                file.close();
                files.deleteIfThere(name);
            }
        }

        /**
         * Makes the file durable, with its final name.
         *
         * @throws IOException if it is damaged or another snapshot than announced; it is deleted then
         */
        public void finish() throws IOException {
            try (file) {
                file.fsync();
                if (!SnapshotFormat.isFile(file.read(0, Math.min(position, Long.BYTES)))) {
                    throw new StorageException("the received snapshot is damaged, or its sender runs in memory;"
                            + " a member on disk needs a leader on disk, so transfer the leadership to one");
                }
                SnapshotMeta found = verify(files.disk, name);
                if (!withoutLogId(found).equals(withoutLogId(snapshot))) {
                    throw new StorageException("the received snapshot is of " + found.last() + " and not of "
                            + snapshot.last() + ", or of another configuration");
                }
                files.disk.rename(name, SnapshotFormat.fileName(found.last()));
                files.disk.fsyncDirectory();
                files.neededBytes = 0;
            } catch (IOException failure) {
                files.deleteIfThere(name);
                throw failure;
            }
        }
    }
}
