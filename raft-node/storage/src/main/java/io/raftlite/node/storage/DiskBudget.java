package io.raftlite.node.storage;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Divides the free space of a node's disk. Work that can be refused makes a {@link DiskReservation} before it writes. The logs and
 * the databases cannot wait, so they reserve nothing, and the headroom is left to them:
 *
 * <pre>
 *   |   used   | trash |   available   | reserved, not yet written | headroom |
 *                      |&lt;----------------------- free ----------------------&gt;|
 * </pre>
 *
 * An own snapshot frees the log behind it, so it may use a part of the headroom. But it never fills the disk, because that would halt
 * the databases of other groups.
 *
 * <p>The {@link Trash} counts as available, and is emptied when its space is reserved. A disk that does not report its size refuses
 * nothing. Thread-safe.
 */
public final class DiskBudget {
    /** The work that reserves space. */
    public enum Work {
        COPY("a copy of the database for another member"),
        DOWNLOAD("the download of a snapshot"),
        BACKUP("a backup"),
        RESTORE("a restore"),
        SNAPSHOT("a snapshot");

        private final String description;

        Work(String description) {
            this.description = description;
        }

        /** Returns the code in the status. */
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Work that was refused lately, and would be refused now too. */
    public record Shortage(Work work, long missingBytes) {}

    /** The budget at one moment. */
    public record Report(
            long freeBytes, long headroomBytes, long reservedBytes, long availableBytes, List<Shortage> shortages) {}

    /** The last refusal of one kind of work, with the free space at which that work would have fitted. */
    private record Refusal(long workBytes, long requiredBytes, long nanos) {}

    /** The size of the data directory at one moment. */
    private record Measurement(long bytes, long nanos) {}

    /** The budget of a node without a disk. */
    public static final DiskBudget UNLIMITED =
            new DiskBudget(Path.of(""), 0, Optional.empty(), new DiskMachine(() -> 0, () -> 0, () -> 0, () -> 0));

    /** Work up to this size may use the headroom: it endangers nothing, and a member may need it to catch up. */
    public static final long SMALL_BYTES = 1 << 20;

    /** With less free space, the next write of a log or a database is likely to fail. */
    static final long EXHAUSTED_BYTES = 8 << 20;

    /** Longer than the pause after which a download or a scheduled backup is tried again. */
    static final Duration REPORTED_FOR = Duration.ofMinutes(5);

    private static final int MAX_CAUSES = 16;

    /** A restore and a copy for another member together need seven times the data of a group. */
    private static final int AMPLE_FACTOR = 8;

    private static final Duration MEASURED_FOR = Duration.ofSeconds(5);

    private final Path directory;
    private final long growthBytes;
    private final Optional<Trash> trash;
    private final DiskMachine machine;
    private final Set<DiskReservation> reservations = ConcurrentHashMap.newKeySet();
    private final Map<Work, Refusal> refusals = new EnumMap<>(Work.class);
    private volatile @Nullable Measurement used;

    DiskBudget(Path directory, long growthBytes, Optional<Trash> trash, DiskMachine machine) {
        this.directory = directory;
        this.growthBytes = growthBytes;
        this.trash = trash;
        this.machine = machine;
    }

    /**
     * Creates the budget of the disk with a data directory.
     *
     * @param snapshotBytes the size of the log after which a snapshot is due
     */
    public static DiskBudget of(Path data, long snapshotBytes, Optional<Trash> trash) {
        // A leader retains this much log for a member that downloads. Its database may grow by as much meanwhile.
        long retainedBytes = 4 * Math.min(snapshotBytes, 1L << 50) + (128 << 20);
        return new DiskBudget(data.toAbsolutePath(), 2 * retainedBytes, trash, DiskMachine.of(data));
    }

    /** Returns whether a failure, or one of its causes, says that a disk is full. */
    public static boolean isFullDisk(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof DiskFullException || DiskSpace.indicatesFull(cause)) {
                return true;
            }
        }
        return false;
    }

    /** Opens an empty reservation for work that writes to a file, or below a directory. */
    public DiskReservation open(Work work, Path target) {
        return open(work, () -> FileTree.bytes(target));
    }

    /**
     * Opens an empty reservation.
     *
     * @param writtenBytes how much of the reservation the work has used; called by any thread
     */
    public DiskReservation open(Work work, LongSupplier writtenBytes) {
        return new DiskReservation(this, work, writtenBytes);
    }

    /** Returns this budget if a directory is on its disk, and else one that refuses nothing. */
    public DiskBudget at(Path other) throws IOException {
        return isKnown() && device(directory).equals(device(other)) ? this : UNLIMITED;
    }

    /** Two mounts of one file system are different file stores, so Unix is asked for the device. */
    private static Object device(Path path) throws IOException {
        return Platform.IS_WINDOWS ? Files.getFileStore(path) : Files.getAttribute(path, "unix:dev");
    }

    /** Returns whether too little is free even for the logs and the databases. Takes no lock. */
    public boolean isExhausted() {
        return isKnown() && machine.freeBytes().getAsLong() < EXHAUSTED_BYTES;
    }

    /** Describes the budget; empty if the disk does not report its size. */
    public synchronized Optional<Report> report() {
        if (!isKnown()) {
            return Optional.empty();
        }
        long reservedBytes = reservedBytes();
        long freeBytes = freeBytes();
        long now = machine.clock().nanoTime();
        refusals.values().removeIf(old -> old.requiredBytes <= freeBytes || now - old.nanos > REPORTED_FOR.toNanos());
        List<Shortage> shortages = new ArrayList<>();
        refusals.forEach((work, refusal) -> shortages.add(new Shortage(work, refusal.requiredBytes - freeBytes)));
        long availableBytes = Math.max(0, freeBytes - reservedBytes - headroomBytes());
        return Optional.of(
                new Report(freeBytes, headroomBytes(), reservedBytes, availableBytes, List.copyOf(shortages)));
    }

    /** Returns whether the disk has more space than any work on the present data needs. It may list all files of the node. */
    public boolean isAmple() {
        return report().filter(now -> now.shortages.isEmpty() && now.availableBytes >= AMPLE_FACTOR * usedBytes())
                .isPresent();
    }

    private long usedBytes() {
        Measurement last = used;
        long now = machine.clock().nanoTime();
        if (last == null || now - last.nanos >= MEASURED_FOR.toNanos()) {
            last = new Measurement(FileTree.bytes(directory), now);
            used = last;
        }
        return last.bytes;
    }

    boolean isKnown() {
        return machine.totalBytes().getAsLong() > 0;
    }

    private long headroomBytes() {
        long tenth = machine.totalBytes().getAsLong() / 10;
        return Math.max(DataDirectory.SEGMENT_BYTES, Math.min(tenth, growthBytes));
    }

    /** Read this after the reservations: bytes that are written in between then count twice, and not never. */
    private long freeBytes() {
        return machine.freeBytes().getAsLong() + trash.map(Trash::bytes).orElse(0L);
    }

    private long reservedBytes() {
        return reservations.stream().mapToLong(DiskReservation::unwrittenBytes).sum();
    }

    /** Raises a reservation to {@code bytes}, or leaves it unchanged and throws. */
    void grow(DiskReservation reservation, long bytes) throws IOException {
        if (!isKnown()) {
            return;
        }
        long neededBytes;
        synchronized (this) {
            neededBytes = neededBytes(reservation, bytes);
            if (freeBytes() < neededBytes) {
                throw refuse(reservation, bytes);
            }
            Refusal earlier = refusals.get(reservation.work());
            // Much smaller work, such as that of another group, does not show that the refused work fits now.
            if (earlier != null && bytes >= earlier.workBytes / 2) {
                refusals.remove(reservation.work());
            }
            set(reservation, bytes);
        }
        trash.ifPresent(own -> own.free(neededBytes));
    }

    /** Returns the free space that must be there now, so that a reservation can have {@code bytes} in all. */
    private long neededBytes(DiskReservation reservation, long bytes) {
        long unwrittenBytes = Math.max(0, bytes - reservation.writtenBytes());
        if (bytes <= SMALL_BYTES) {
            return unwrittenBytes;
        }
        boolean isSnapshot = reservation.work() == Work.SNAPSHOT;
        long othersBytes = reservations.stream()
                .filter(other -> other != reservation)
                // A restore has reserved the space for its own snapshots.
                .filter(other -> !isSnapshot || other.work() != Work.RESTORE)
                .mapToLong(DiskReservation::unwrittenBytes)
                .sum();
        return unwrittenBytes + othersBytes + leftBytes(reservation.work(), bytes);
    }

    /** Returns what work must leave free. A small snapshot leaves little, so that a nearly full disk can still drop its logs. */
    long leftBytes(Work work, long bytes) {
        return work == Work.SNAPSHOT ? Math.min(bytes, headroomBytes() / 2) : headroomBytes();
    }

    /** Changes a reservation without a check. */
    void set(DiskReservation reservation, long bytes) {
        reservation.resize(bytes);
        reservations.add(reservation);
        // Checked after it is added, because another thread may be closing it.
        if (!reservation.isOpen()) {
            reservations.remove(reservation);
        }
    }

    /** Returns whether the logs and the databases have used half of the headroom. */
    boolean isHeadroomShort() {
        return isKnown() && freeBytes() < headroomBytes() / 2;
    }

    /** Records that work of {@code bytes} does not fit, and returns the exception for it. The work then deletes what it wrote. */
    synchronized IOException refuse(DiskReservation reservation, long bytes) {
        long neededBytes = neededBytes(reservation, bytes);
        // A refused restore also deletes its upload, and needs that space again when it is repeated.
        long uploadedBytes = reservations.stream()
                .filter(other ->
                        other != reservation && other.work() == Work.RESTORE && other.work() == reservation.work())
                .mapToLong(DiskReservation::writtenBytes)
                .sum();
        Refusal refusal = new Refusal(
                bytes,
                neededBytes + reservation.writtenBytes() + uploadedBytes,
                machine.clock().nanoTime());
        refusals.merge(
                reservation.work(),
                refusal,
                (old, next) -> old.workBytes / 2 > next.workBytes && next.nanos - old.nanos < REPORTED_FOR.toNanos()
                        ? old
                        : next);
        return new DiskFullException("the disk of " + directory + " lacks "
                + mebibytes(Math.max(1, neededBytes - freeBytes())) + " MiB for " + reservation.work().description
                + " of " + mebibytes(bytes) + " MiB, beside " + mebibytes(leftBytes(reservation.work(), bytes))
                + " MiB for logs and databases; free space there");
    }

    /** Rounds up, so that freeing the printed amount is enough. */
    public static long mebibytes(long bytes) {
        return (bytes + (1 << 20) - 1) >> 20;
    }
}
