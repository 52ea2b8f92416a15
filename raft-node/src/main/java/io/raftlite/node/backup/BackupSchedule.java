package io.raftlite.node.backup;

import io.raftlite.Status;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.backup.BackupDirectory.Item;
import io.raftlite.protocol.BackupHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes backups at intervals of the monotonic clock, checks each of them, and deletes the oldest of the same log. An
 * unusable directory does not stop the node: it may be mounted from a machine that starts later.
 */
public final class BackupSchedule {
    private static final Logger logger = LoggerFactory.getLogger(BackupSchedule.class);

    /** How long a node leaves the directory alone after it could not write there. */
    public static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);

    /** A new log gets its identity soon, and a backup without it would never be pruned. */
    private static final Duration WAIT_FOR_LOG_ID = Duration.ofSeconds(10);

    /** Longer than any interval, and far from an overflow. */
    private static final Duration NEVER = ChronoUnit.MILLENNIA.getDuration().multipliedBy(1_000_000);

    /** Where backups are made, how often, and how many of them are kept. */
    public record Settings(Path directory, Duration every, int keep) {}

    /** Writes a backup to a new file. */
    public interface BackupWriter {
        long write(Path file) throws IOException;
    }

    private final String node;
    private final Path directory;
    private final Duration every;
    private final int keep;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private volatile Instant last = Instant.EPOCH;
    private volatile Optional<String> failure = Optional.empty();
    private volatile OptionalLong writingSinceNanos = OptionalLong.empty();

    /** Held by the thread that uses the fields below. */
    private final AtomicBoolean isRunning = new AtomicBoolean();

    private OptionalLong failedNanos = OptionalLong.empty();

    /** The log for which the fields below hold; empty until the directory was first listed. */
    private OptionalLong logId = OptionalLong.empty();

    /** The age of the last backup of this log at {@code agedNanos}. */
    private Duration age = NEVER;

    private long agedNanos;
    private boolean hasOnlyOtherLogs;

    public BackupSchedule(String node, Path directory, Duration every, int keep, LongSupplier nanoTime) {
        this.node = node;
        this.directory = directory.toAbsolutePath();
        this.every = every;
        this.keep = keep;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Returns when the last good backup was made; 1970 if there is none. */
    public Instant last() {
        return last;
    }

    /** Returns why the latest backup has failed, or that the current one hangs. */
    public Optional<String> failure() {
        boolean hangs =
                writingSinceNanos.stream().anyMatch(nanos -> since(nanos).compareTo(every) > 0);
        return hangs ? Optional.of("a backup into " + directory + " takes longer than its interval") : failure;
    }

    /** Makes a backup if one is due, unless another thread does; blocks. It is cheap while none is due. */
    public void run(ServedNode source, String cluster, BackupWriter writer) {
        if (!isRunning.compareAndSet(false, true)) {
            return;
        }
        try {
            if (failedNanos.isPresent() && since(failedNanos.getAsLong()).compareTo(PAUSE_AFTER_FAILURE) < 0) {
                return;
            }
            Status status = source.status();
            if (!logId.equals(OptionalLong.of(status.logId()))) {
                resume(files(cluster), status.logId(), Instant.now());
            }
            boolean isLeader =
                    status.isLeader() && status.configuration().voters().size() > 1;
            if (source.obstacle().isEmpty() && isDue(isLeader, () -> isEmpty(source))) {
                boolean isMade = make(files(cluster), writer, Instant.now());
                failedNanos = isMade ? OptionalLong.empty() : OptionalLong.of(nanoTime.getAsLong());
            }
        } finally {
            isRunning.set(false);
        }
    }

    BackupDirectory files(String cluster) {
        return new BackupDirectory(directory, node, cluster);
    }

    private static boolean isEmpty(ServedNode source) {
        return source.report().store().filter(store -> store.size().keys() == 0).isPresent();
    }

    /**
     * Resumes the schedule after the last backup of a log. Only this uses the wall clock, because no monotonic clock
     * outlives a restart. Dates in the future are ignored, so a wrong date delays a backup by one interval at most.
     */
    void resume(BackupDirectory files, long log, Instant now) {
        logId = OptionalLong.of(log);
        List<Item> items = List.of();
        try {
            items = files.items();
        } catch (IOException | UncheckedIOException notYet) {
            logger.warn("{} [SNAPSHOT] cannot read the backups in {}: {}", node, directory, notYet.toString());
        }
        Optional<Instant> newest = items.stream()
                .filter(item -> item.logId() == log && !item.time().isAfter(now))
                .map(Item::time)
                .max(Comparator.naturalOrder());
        hasOnlyOtherLogs = !items.isEmpty() && items.stream().noneMatch(item -> item.logId() == log);
        last = newest.orElse(last);
        age = newest.map(time -> Duration.between(time, now)).orElse(NEVER);
        agedNanos = nanoTime.getAsLong();
    }

    /**
     * Returns whether a backup is due. A leader is busier, so it waits one more interval, in which it may step down. An
     * empty store beside the backups of another log probably awaits its restore, so it waits one interval too.
     */
    boolean isDue(boolean isLeader, BooleanSupplier isEmpty) {
        if (logId.orElse(0) == 0 && since(startNanos).compareTo(WAIT_FOR_LOG_ID) < 0) {
            return false;
        }
        if (hasOnlyOtherLogs && since(agedNanos).compareTo(every) < 0 && isEmpty.getAsBoolean()) {
            return false;
        }
        return age.plus(since(agedNanos)).compareTo(isLeader ? every.multipliedBy(2) : every) >= 0;
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(nanoTime.getAsLong() - nanos);
    }

    /** Writes, verifies and prunes backups, and returns whether that has succeeded; {@code now} only names the file. */
    boolean make(BackupDirectory files, BackupWriter writer, Instant now) {
        long beginNanos = nanoTime.getAsLong();
        writingSinceNanos = OptionalLong.of(beginNanos);
        try {
            Path file = files.next(now);
            long index = writer.write(file);
            BackupHeader header = check(file);
            last = now;
            age = Duration.ZERO;
            agedNanos = beginNanos;
            hasOnlyOtherLogs = false;
            logger.info("{} [SNAPSHOT] made a backup index={} file={}", node, index, file);
            files.prune(file, header.logId(), keep);
            failure = Optional.empty();
            return true;
        } catch (Exception | OutOfMemoryError cause) {
            logger.warn("{} [SNAPSHOT] cannot make a backup in {}: {}", node, directory, cause.toString());
            failure = Optional.of(directory + ": " + cause);
            return false;
        } finally {
            writingSinceNanos = OptionalLong.empty();
        }
    }

    /** Reads the backup again, and deletes it if it is damaged. */
    private static BackupHeader check(Path file) throws IOException {
        try {
            return Backup.verify(file);
        } catch (IOException damaged) {
            Files.deleteIfExists(file);
            throw damaged;
        }
    }
}
