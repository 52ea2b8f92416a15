package io.raftlite.replica;

import io.raftlite.Clock;
import io.raftlite.EntryId;
import io.raftlite.Raft;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.SnapshotMeta;
import io.raftlite.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Decides when a replica takes a snapshot, and controls the steps: the applier's thread captures the state, the storage
 * writes it, and the core then truncates the log. One at a time.
 *
 * <p>After a failure, the next attempt waits for a whole {@link SnapshotInterval} again.
 */
final class SnapshotTaker {
    private static final Logger logger = LoggerFactory.getLogger(Replica.class);
    private static final Marker MARKER = MarkerFactory.getMarker("SNAPSHOT");
    private static final long JUMP_RETRY_NANOS = 1_000_000_000;

    private final RaftConfig config;
    private final Raft raft;
    private final Clock clock;
    private final Storage storage;
    private final CompletionBatch completions;
    private final LogLimit lines;
    private final List<CompletableFuture<Applied>> queued = new ArrayList<>();
    private final List<CompletableFuture<Applied>> inFlight = new ArrayList<>();
    private final SnapshotInterval interval;
    private final Applier applier;
    private final Executor applierThread;

    private @Nullable Snapshot content;
    private boolean isUrgent;
    private boolean isDeferred;
    private boolean isDueAfterRise;
    private boolean hasRise;
    private boolean emptiesCache;
    private long cacheBytes;

    /** Whether the storage's copy of the latest snapshot is damaged, so that even the same index is saved again. */
    private boolean isLatestDamaged;

    private Optional<String> failure = Optional.empty();
    private boolean taking;

    /** The snapshot with which a restart begins until that of a jump is installed, although it is no longer the latest file. */
    private @Nullable SnapshotMeta beforeJump;

    private long jumpRetryNanos;

    SnapshotTaker(
            RaftConfig config,
            Raft raft,
            Clock clock,
            Storage storage,
            CompletionBatch completions,
            LogLimit lines,
            Applier applier,
            Executor applierThread) {
        this.applier = applier;
        this.applierThread = applierThread;
        this.lines = lines;
        this.config = config;
        this.interval = new SnapshotInterval(config);
        this.cacheBytes = config.logCacheBytes();
        this.raft = raft;
        this.clock = clock;
        this.storage = storage;
        this.completions = completions;
    }

    SnapshotInterval interval() {
        return interval;
    }

    /** Makes a snapshot due, whatever the size of the log. */
    void makeDue() {
        isUrgent = true;
    }

    /** Makes a snapshot due, so that neither a restart nor a new member needs the rules from before a rise. */
    void makeDueAfterRise() {
        isDueAfterRise = true;
        hasRise = true;
    }

    /** See {@link Replica#limitCache}. */
    void limitCache(long bytes) {
        raft.limitCache(emptiesCache ? 0 : bytes);
        cacheBytes = bytes;
    }

    /** Sets whether snapshots that are due only to a rise or to the size of the log are deferred. */
    void defer(boolean isDeferred) {
        this.isDeferred = isDeferred;
    }

    /** Adds a request for a snapshot, which completes with the next one. */
    void request(CompletableFuture<Applied> future) {
        queued.add(future);
    }

    void markLatestDamaged() {
        isLatestDamaged = true;
    }

    /** Returns why the last snapshot has failed; empty if it has not. */
    Optional<String> failure() {
        return failure;
    }

    /** Returns the number of requests for a snapshot. */
    int waiting() {
        return queued.size() + inFlight.size();
    }

    /** Records that a snapshot of the leader replaces everything applied so far. */
    void installing() {
        interval.restart();
        SnapshotMeta kept = beforeJump;
        beforeJump = null;
        if (kept != null && kept.index() > 0) {
            storage.pin(kept, false);
        }
    }

    boolean isDue() {
        return !taking && (isUrgent || !queued.isEmpty() || (!isDeferred && (isDueAfterRise || interval.isOver())));
    }

    /** Returns whether the snapshot of a jump may begin. No command is applied until it succeeds, so a failed one is repeated. */
    boolean mayJump() {
        return !taking && (beforeJump == null || clock.nanoTime() - jumpRetryNanos >= 0);
    }

    /** Records that the state is being captured. */
    void begin(boolean isJump) {
        if (isJump) {
            jumpRetryNanos = clock.nanoTime() + JUMP_RETRY_NANOS;
            keepLatest();
        }
        // The core keeps cached entries despite a snapshot, and would send a new member the whole log.
        emptiesCache = hasRise && raft.status().firstIndex() == 1;
        limitCache(cacheBytes);
        taking = true;
        isUrgent = false;
        isDueAfterRise = false;
        interval.restart();
        inFlight.addAll(queued);
        queued.clear();
    }

    private void keepLatest() {
        if (beforeJump == null) {
            SnapshotMeta latest = raft.latestSnapshot();
            beforeJump = latest;
            if (latest.index() > 0) {
                storage.pin(latest, true);
            }
        }
    }

    /** Passes the captured state to the storage, unless there is nothing to write. */
    void captured(Applier.Captured captured) {
        content = captured.content();
        SnapshotMeta latest = raft.latestSnapshot();
        Optional<SnapshotMeta> snapshot = raft.snapshotAt(captured.index(), captured.timeMillis());
        if (snapshot.isEmpty()) {
            refuse("the state is just being replaced by a snapshot of the leader");
        } else if (captured.index() != latest.index()) {
            storage.save(snapshot.get(), captured.content());
        } else if (isLatestDamaged && latest.index() > 0) {
            // Peers compare the file with the description that the core offers.
            storage.save(latest, captured.content());
        } else {
            complete(latest.last());
        }
    }

    void saved(SnapshotMeta snapshot, long sizeBytes) {
        if (logger.isInfoEnabled(MARKER) && lines.takeLine(MARKER.getName())) {
            logger.info(MARKER, prefix() + "took a snapshot last={} bytes={}", snapshot.last(), sizeBytes);
        }
        interval.snapshotHas(sizeBytes);
        isLatestDamaged = false;
        content = null;
        if (applier.hasDatabase()) {
            applierThread.execute(() -> applier.saved(snapshot.index()));
        }
        raft.snapshotTaken(snapshot);
        complete(snapshot.last());
    }

    /** Handles a failure to capture the state, or to save it. */
    void failed(String event, Throwable cause) {
        if (cause instanceof IOException) {
            logger.warn(MARKER, "{}{}: {}", prefix(), event, cause.toString());
        } else {
            // The stack trace is logged, because only it shows which part of the application failed.
            logger.warn(MARKER, "{}{}", prefix(), event, cause);
        }
        failure = Optional.of(event + ": " + cause);
        refuse("no snapshot was taken: " + failure.get());
    }

    private String prefix() {
        Status status = raft.status();
        return config.name() + " t" + status.term() + " " + status.role().name() + " [SNAPSHOT] ";
    }

    private void complete(EntryId last) {
        failure = Optional.empty();
        Applied result = new Applied(ByteBuffer.allocate(0), last.index(), last.term());
        end(future -> completions.complete(future, result));
    }

    private void refuse(String reason) {
        end(future -> completions.fail(future, new RaftException.Overloaded(reason)));
    }

    private void end(Consumer<CompletableFuture<Applied>> outcome) {
        taking = false;
        emptiesCache = false;
        limitCache(cacheBytes);
        if (content != null) {
            // The application's code does not run on the loop.
            applierThread.execute(content::release);
            content = null;
        }
        inFlight.forEach(outcome);
        inFlight.clear();
    }

    List<CompletableFuture<Applied>> removeAll() {
        List<CompletableFuture<Applied>> all = new ArrayList<>(inFlight);
        all.addAll(queued);
        inFlight.clear();
        queued.clear();
        return all;
    }
}
