package io.raftlite.driver;

import io.raftlite.Clock;
import io.raftlite.replica.Replica;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the files of a running member verified, and its snapshot written anew from the state if it is damaged or has failed. One thread
 * at a time calls {@link #step}.
 */
final class FileMonitor {
    private static final Logger logger = LoggerFactory.getLogger(FileMonitor.class);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final String name;
    private final FileChecks files;
    private final ReplicaLoop loop;
    private final Clock clock;

    private Optional<String> loggedDamage = Optional.empty();
    private CompletableFuture<?> repair = CompletableFuture.completedFuture(null);
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long nextRepairNanos;

    FileMonitor(String name, FileChecks files, ReplicaLoop loop, Clock clock) {
        this.name = name;
        this.files = files;
        this.loop = loop;
        this.clock = clock;
        this.nextRepairNanos = clock.nanoTime();
    }

    /** Verifies the next part of the files, and returns about how many bytes that reads. Blocks. */
    long step(boolean hasSnapshotFailed) {
        long bytes = files.verifyLog();
        // The damaged snapshot stays until its repair has ended, and must not cause a second one.
        if (repair.isDone()) {
            bytes += files.verifySnapshot();
            repairSnapshot(hasSnapshotFailed);
        }
        logDamage();
        return bytes;
    }

    private void logDamage() {
        Optional<String> damage = files.logDamage().or(files::snapshotDamage);
        if (damage.isPresent() && !damage.equals(loggedDamage)) {
            String advice = files.logDamage().isPresent()
                    ? "this member would not start again, so repair it"
                    : "it is written anew";
            logger.warn("{} [DISK] {}; {}; check the disk", name, damage.get(), advice);
        }
        loggedDamage = damage;
    }

    /** Backs off, because an attempt may write the whole state before it fails. */
    private void repairSnapshot(boolean hasFailed) {
        boolean isDamaged = files.snapshotDamage().isPresent();
        long now = clock.nanoTime();
        // An urgent pass may be about to find the repaired snapshot whole.
        if (now - nextRepairNanos < 0 || (isDamaged && files.isUrgent())) {
            return;
        }
        if (!isDamaged && !hasFailed) {
            pauseNanos = FIRST_PAUSE_NANOS;
        } else if (!files.lacksSpace()) {
            repair = isDamaged
                    ? loop.request(Replica::replaceSnapshot).thenRun(files::suspectSnapshot)
                    : loop.request(Replica::takeSnapshot);
            nextRepairNanos = now + pauseNanos;
            pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
        }
    }
}
