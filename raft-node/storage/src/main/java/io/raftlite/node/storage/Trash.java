package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the directories of groups that a node has given up, so that a mistake can be undone. A copy is removed after a
 * day; earlier, and oldest first, if the disk is short or there are too many.
 *
 * <p>A copy stays beside the live groups, as {@code .trash-NAME.TIME}. So one rename within one directory makes it, also on a
 * full disk, and that name is all that a restart needs. Every release ignores names that begin with a dot.
 *
 * <p>The wall clock may jump, so a running node counts the day on the monotonic clock. Only a start reads the time in the
 * name, and then keeps each copy for an hour at least, and a day at most.
 *
 * <p>Thread-safe.
 */
public final class Trash implements FileDisk.Reclaimer {
    private record Name(String file, String group, Instant time) {
        static Name of(String group, Instant time) {
            return new Name(PREFIX + group + "." + TIME.format(time), group, time);
        }

        static Optional<Name> parse(String file) {
            Matcher parts = NAME.matcher(file);
            try {
                return parts.matches()
                        ? Optional.of(new Name(file, parts.group(1), TIME.parse(parts.group(2), Instant::from)))
                        : Optional.empty();
            } catch (DateTimeParseException notOurs) {
                return Optional.empty();
            }
        }
    }

    private record Copy(Name name, long bytes, long deadlineNanos) {}

    static final Duration RETENTION = Duration.ofDays(1);
    static final Duration RETENTION_AFTER_START = Duration.ofHours(1);

    /** Twice the number of groups that a node may have. */
    static final int MAX_COPIES = 4_000;

    private static final Logger logger = LoggerFactory.getLogger(DataDirectory.class);
    private static final String PREFIX = ".trash-";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "([^.]+)\\.(.+)");

    /** Has no colons, which Windows forbids in names. */
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** An operator may move or remove copies at any time. */
    private static final Duration SCAN_INTERVAL = Duration.ofMinutes(1);

    private static final long MIN_HEADROOM_BYTES = 64L << 20;
    private static final long MAX_HEADROOM_BYTES = 4L << 30;

    private final String node;
    private final Path directory;
    private final Disk disk;
    private final DiskMachine machine;

    /** By file name, the oldest first. */
    private final Map<String, Copy> copies = new LinkedHashMap<>();

    private long nextScanNanos;
    private volatile long bytes;
    private volatile boolean needsCheck = true;
    private volatile boolean wasFull;

    /** @param disk the directory of all groups, which need not exist yet */
    Trash(String node, Path directory, Disk disk, DiskMachine machine) {
        this.node = node;
        this.directory = directory;
        this.disk = disk;
        this.machine = machine;
        this.nextScanNanos = machine.clock().nanoTime();
    }

    /** Returns the size of all copies, without blocking. */
    long bytes() {
        return bytes;
    }

    /** Returns whether {@link #check} may have work, without blocking. */
    public boolean needsCheck() {
        return needsCheck;
    }

    /** Renames the directory of a closed group, and returns its new path. The caller fsyncs the directory of all groups. */
    synchronized Path add(String group, Path from) throws IOException {
        Name name =
                Name.of(group, Instant.ofEpochMilli(machine.currentTimeMillis().getAsLong()));
        while (Files.exists(directory.resolve(name.file)) || copies.containsKey(name.file)) {
            name = Name.of(group, name.time.plusMillis(1));
        }
        Files.move(from, directory.resolve(name.file), StandardCopyOption.ATOMIC_MOVE);
        track(name, RETENTION);
        logger.info("{} [DISK] keeps the data of {} for up to a day in {}", node, group, directory.resolve(name.file));
        return directory.resolve(name.file);
    }

    private synchronized void track(Name name, Duration left) {
        long size = FileTree.bytes(directory.resolve(name.file));
        copies.put(name.file, new Copy(name, size, machine.clock().nanoTime() + left.toNanos()));
        bytes += size;
        needsCheck = true;
    }

    private synchronized void forget(Copy copy) {
        copies.remove(copy.name.file);
        bytes -= copy.bytes;
    }

    /** Removes the copies that are due; blocks. Call it every second: a snapshot or a database can fill a disk quickly. */
    public synchronized void check() {
        long now = machine.clock().nanoTime();
        if (now - nextScanNanos >= 0) {
            try {
                scan();
            } catch (IOException failure) {
                logger.debug("{} [DISK] cannot list {}, and tries again: {}", node, directory, failure.toString());
                return;
            }
        }
        if (wasFull) {
            reclaim();
        }
        boolean isShort = isShort();
        for (Copy copy : List.copyOf(copies.values())) {
            if (now - copy.deadlineNanos >= 0) {
                tryRemove(copy, "its day is over");
            } else if (copies.size() > MAX_COPIES) {
                tryRemove(copy, "the trash has more than " + MAX_COPIES + " copies");
            } else if (isShort) {
                tryRemove(copy, "the disk is short of space");
            } else {
                continue;
            }
            isShort = isShort();
        }
    }

    /** Finds the copies of earlier processes and those whose removal has failed, and forgets those that are gone. */
    private void scan() throws IOException {
        List<String> files = Files.isDirectory(directory) ? disk.list() : List.of();
        Map<String, Copy> gone = new LinkedHashMap<>(copies);
        gone.keySet().removeAll(new HashSet<>(files));
        gone.values().forEach(this::forget);
        Instant now = Instant.ofEpochMilli(machine.currentTimeMillis().getAsLong());
        files.stream()
                .filter(file -> !copies.containsKey(file))
                .flatMap(file -> Name.parse(file).stream())
                .sorted(Comparator.comparing(Name::time))
                .forEachOrdered(name -> track(name, left(Duration.between(name.time, now))));
        nextScanNanos = machine.clock().nanoTime() + SCAN_INTERVAL.toNanos();
        needsCheck = !copies.isEmpty();
        wasFull &= needsCheck;
    }

    private static Duration left(Duration age) {
        Duration left = age.isNegative() ? RETENTION : RETENTION.minus(age);
        return left.compareTo(RETENTION_AFTER_START) < 0 ? RETENTION_AFTER_START : left;
    }

    private boolean isShort() {
        return machine.totalBytes().getAsLong() > 0 && machine.freeBytes().getAsLong() < headroomBytes();
    }

    /** Returns the free space that the trash leaves: a tenth of the disk, but no more than it writes in seconds. */
    private long headroomBytes() {
        return Math.max(
                MIN_HEADROOM_BYTES,
                Math.min(MAX_HEADROOM_BYTES, machine.totalBytes().getAsLong() / 10));
    }

    @Override
    public void reclaimSoon() {
        wasFull = needsCheck;
    }

    /** Frees the headroom, whatever the disk reports as free: a quota does not show there. */
    @Override
    public synchronized boolean reclaim() {
        wasFull = false;
        long freed = 0;
        boolean hasRemoved = false;
        for (Copy copy : List.copyOf(copies.values())) {
            if (freed < headroomBytes() && tryRemove(copy, "the disk is full")) {
                freed += copy.bytes;
                hasRemoved = true;
            }
        }
        return hasRemoved;
    }

    /** Removes the oldest copies until the disk has {@code neededBytes} free, or none is left. */
    synchronized void free(long neededBytes) {
        for (Copy copy : List.copyOf(copies.values())) {
            if (machine.freeBytes().getAsLong() >= neededBytes) {
                return;
            }
            tryRemove(copy, "its space is reserved");
        }
    }

    /** Durably removes all copies of a group now, and returns their number. */
    synchronized int purge(String group) throws IOException {
        scan();
        List<Copy> own = new ArrayList<>(copies.values());
        own.removeIf(copy -> !copy.name.group.equals(group));
        for (Copy copy : own) {
            remove(copy, "it is purged");
        }
        if (Files.isDirectory(directory)) {
            disk.fsyncDirectory();
        }
        return own.size();
    }

    private boolean tryRemove(Copy copy, String reason) {
        try {
            remove(copy, reason);
            return true;
        } catch (IOException failure) {
            logger.warn(
                    "{} [DISK] cannot remove {}; delete it yourself: {}",
                    node,
                    directory.resolve(copy.name.file),
                    failure.toString());
            return false;
        }
    }

    private void remove(Copy copy, String reason) throws IOException {
        forget(copy);
        Path tree = directory.resolve(copy.name.file);
        // A log without its last segment only looks shorter. Without the identity, a partly removed copy is refused.
        Files.deleteIfExists(tree.resolve(IdentityFile.NAME));
        FileTree.delete(tree);
        logger.info("{} [DISK] has removed {}: {}", node, tree, reason);
    }
}
