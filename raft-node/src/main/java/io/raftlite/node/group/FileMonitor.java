package io.raftlite.node.group;

import io.raftlite.node.engine.Engine;
import io.raftlite.node.engine.GroupLifecycle;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.SnapshotCheck;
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
    private final Engine engine;
    private final GroupLifecycle lifecycle;
    private final Optional<DataDirectory> directory;
    private final Optional<SnapshotCheck> snapshots;
    private Optional<String> loggedDamage = Optional.empty();
    private CompletableFuture<?> repair = CompletableFuture.completedFuture(null);
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long nextRepairNanos = System.nanoTime();

    FileMonitor(String name, Engine engine, GroupLifecycle lifecycle, Optional<DataDirectory> directory) {
        this.name = name;
        this.engine = engine;
        this.lifecycle = lifecycle;
        this.directory = directory;
        this.snapshots = directory.map(data -> data.log().snapshots().check());
    }

    Optional<String> snapshotDamage() {
        return snapshots.flatMap(SnapshotCheck::damage);
    }

    boolean isUrgent() {
        return snapshots.filter(SnapshotCheck::isUrgent).isPresent();
    }

    /** Verifies the next part of the files, and returns about how many bytes that reads. Blocks. */
    long step() {
        if (lifecycle.isStopping()) {
            return 0;
        }
        long bytes = directory.map(data -> data.log().checkFiles()).orElse(0L);
        // The damaged snapshot stays until its repair has ended, and must not cause a second one.
        if (repair.isDone()) {
            bytes += snapshots.map(SnapshotCheck::step).orElse(0L);
            repairSnapshot();
        }
        logDamage();
        return bytes;
    }

    private void logDamage() {
        Optional<String> damage = directory.flatMap(data -> data.log().damage()).or(this::snapshotDamage);
        if (damage.isPresent() && !damage.equals(loggedDamage)) {
            logger.warn("{} [DISK] {}; check the disk, and run raft-client doctor", name, damage.get());
        }
        loggedDamage = damage;
    }

    /** Backs off, because an attempt may write the whole state before it fails. */
    private void repairSnapshot() {
        boolean isDamaged = snapshotDamage().isPresent();
        long now = System.nanoTime();
        // An urgent pass may be about to find the repaired snapshot whole.
        if (now - nextRepairNanos < 0 || (isDamaged && isUrgent())) {
            return;
        }
        if (!isDamaged && engine.snapshotFailure().isEmpty()) {
            pauseNanos = FIRST_PAUSE_NANOS;
        } else if (directory.filter(DataDirectory::lacksRoom).isEmpty()) {
            repair = isDamaged
                    ? engine.call(Replica::replaceSnapshot).thenRun(() -> snapshots.ifPresent(SnapshotCheck::suspect))
                    : engine.call(Replica::takeSnapshot);
            nextRepairNanos = now + pauseNanos;
            pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
        }
    }
}
