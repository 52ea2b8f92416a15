package io.raftlite.replica;

import io.raftlite.Clock;
import io.raftlite.Entry;
import io.raftlite.Raft;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The work of a replica's state machine, in the order of the log: committed entries, snapshots that replace them, and
 * in between queries and the capture of own snapshots.
 *
 * <p>Used on the loop's thread. The {@link Applier} does the work on its own thread, and its results return to the
 * loop.
 */
final class ApplyQueue {
    private static final int APPENDS_IN_A_LOAD = 4;
    private static final long MAX_LOAD_BYTES = 1 << 20;

    private final long loadBytes;
    private final Raft raft;
    private final Clock clock;
    private final Storage storage;
    private final Applier applier;
    private final SnapshotTaker snapshots;
    private final Replica.Workers workers;
    private final CommitLogger commits;
    private final ProposalBatcher proposals;
    private final IdempotencyKeyFilter keys;
    private final TimerProposer timers;
    private final VersionGate versions;
    private final Requests requests;
    private final CompletionBatch completions;
    private final Consumer<Throwable> halt;

    private final WaitingCommands commands = new WaitingCommands();
    private final WaitingReads reads = new WaitingReads();
    private final RunningQueries queries = new RunningQueries();
    private long givenToApplier;

    /** The index to which the log jumps from the state that the applier has; 0 if there is no jump. */
    private long jumpIndex;

    /** The index that reads show for the applier's state. The core forgets a jump before its snapshot is installed here. */
    private long shownIndex;

    private long loadingTo;
    private long loads;
    private long appliedIndex;
    private Sessions.Usage usage = new Sessions.Usage(0, 0, 0);
    private int restores;
    private Optional<Ready.Apply> deferred = Optional.empty();

    /** @param halt receives the reason why this replica must halt; on the loop's thread */
    ApplyQueue(
            RaftConfig config,
            Raft raft,
            Clock clock,
            Storage storage,
            Applier applier,
            SnapshotTaker snapshots,
            Replica.Workers workers,
            CommitLogger commits,
            ProposalBatcher proposals,
            IdempotencyKeyFilter keys,
            TimerProposer timers,
            VersionGate versions,
            Requests requests,
            CompletionBatch completions,
            Consumer<Throwable> halt) {
        this.loadBytes = Math.min(MAX_LOAD_BYTES, (long) APPENDS_IN_A_LOAD * config.maxAppendBytes());
        this.raft = raft;
        this.clock = clock;
        this.storage = storage;
        this.applier = applier;
        this.snapshots = snapshots;
        this.workers = workers;
        this.commits = commits;
        this.proposals = proposals;
        this.keys = keys;
        this.timers = timers;
        this.versions = versions;
        this.requests = requests;
        this.completions = completions;
        this.halt = halt;
    }

    boolean isRestoring() {
        return restores > 0;
    }

    /** Records which requests wait for the results of later entries. */
    void committed(Ready.Committed committed) {
        commands.add(committed);
    }

    /** Queues a read until the state machine has applied {@code index}. */
    void read(long index, Requests.Open read) {
        reads.add(index, read);
    }

    /** Removes a read that nobody waits for any more. */
    void forgetRead(long id) {
        reads.remove(id);
    }

    /**
     * Passes a committed range to the state machine; entries that are no longer in memory are loaded first. At the start,
     * the first range waits until the state machine has read its snapshot: only then are all keys known that came before.
     */
    void apply(Ready.Apply range) {
        if (restores > 0) {
            deferred = Optional.of(range);
        } else if (range.entries().isEmpty()) {
            loadingTo = range.last();
            load(range.first());
        } else {
            apply(range.first(), range.entries());
        }
    }

    /**
     * Loads the next part of a range that is no longer in memory; these loads have negative ids, unlike those for
     * peers.
     */
    private void load(long first) {
        loads++;
        storage.load(new Ready.Load(-loads, first, loadBytes));
    }

    /**
     * Cancels the loads, because a snapshot of the leader, which includes those entries, is being made the base of the
     * log. The storage removes the entries with that record, even before it is durable. A range that still waits until
     * the initial snapshot is restored is dropped too.
     */
    void cancelLoads() {
        loadingTo = 0;
        deferred = Optional.empty();
    }

    /**
     * Returns whether the entries of a load are still needed: only those of the latest load are, unless it was
     * canceled.
     */
    boolean awaits(long id) {
        return -id == loads && loadingTo > 0;
    }

    /** Applies the entries that the storage has loaded, unless the load is outdated. */
    void loaded(long id, List<Entry> entries) {
        if (!awaits(id)) {
            return;
        }
        List<Entry> wanted =
                entries.stream().filter(entry -> entry.index() <= loadingTo).toList();
        if (wanted.isEmpty() || wanted.get(0).index() != givenToApplier + 1) {
            halt.accept(new IllegalStateException(
                    "the storage does not hold the committed entry at index " + (givenToApplier + 1)));
            return;
        }
        apply(givenToApplier + 1, wanted);
    }

    private void apply(long first, List<Entry> entries) {
        commits.committed(entries);
        keys.applying(entries);
        List<Requests.Open> open = new ArrayList<>();
        List<@Nullable CompletableFuture<Applied>> waiting = new ArrayList<>(entries.size());
        long last = first - 1;
        long bytes = 0;
        for (Entry entry : entries) {
            last++;
            bytes += entry.sizeBytes();
            long id = commands.take(last);
            Requests.Open request = id == WaitingCommands.NONE ? null : requests.get(id);
            waiting.add(request == null ? null : request.future());
            if (request != null) {
                open.add(request);
            }
        }
        snapshots.interval().applying(entries.size(), bytes);
        givenToApplier = last;
        jumpIndex = 0;
        shownIndex = 0;
        Entry lastEntry = entries.get(entries.size() - 1);
        boolean isOwnEntry = raft.leadsIn(lastEntry.term());
        boolean isTimed = snapshots.interval().allowsLongLog();
        onApplier(() -> {
            long startNanos = isTimed ? clock.nanoTime() : 0;
            // The futures are completed before the loop is notified, so that commands which clients send in reaction
            // join the next batch.
            applier.apply(entries, waiting, workers.completer());
            long nanos = isTimed ? clock.nanoTime() - startNanos : 0;
            Sessions.Usage remembered = applier.usage();
            boolean needsSnapshot = applier.needsSnapshot();
            boolean hasRise = applier.takeRise();
            Optional<ScheduledCommand<ByteBuffer>> timer =
                    isOwnEntry ? applier.scheduledCommand(lastEntry.id()) : Optional.empty();
            workers.loop().execute(() -> {
                snapshots.interval().applied(nanos);
                versions.applied(lastEntry.term());
                timers.applied(lastEntry, timer);
                usage = remembered;
                if (needsSnapshot) {
                    snapshots.makeDue();
                }
                if (hasRise) {
                    snapshots.makeDueAfterRise();
                }
                applied(first + entries.size() - 1, open);
            });
        });
    }

    /** Runs work of the state machine; if it fails, this replica halts. */
    private void onApplier(Runnable work) {
        workers.applier().execute(() -> {
            if (applier.isStopped()) {
                return;
            }
            try {
                work.run();
            } catch (Throwable failure) {
                workers.loop().execute(() -> halt.accept(failure));
            }
        });
    }

    /**
     * Ends the requests of applied entries, and only now loads the next part of the range, so that one part at a time
     * is in memory.
     */
    private void applied(long last, List<Requests.Open> completed) {
        for (Requests.Open request : completed) {
            requests.remove(request.id());
            proposals.applied(request.id());
        }
        reportApplied(last);
        if (last == givenToApplier && last < loadingTo) {
            load(last + 1);
        }
    }

    private void reportApplied(long index) {
        appliedIndex = index;
        raft.applied(index);
    }

    /** Installs a snapshot in the state machine, which is now the base of the log. */
    void install(SnapshotMeta snapshot) {
        for (long id : commands.takeUpTo(givenToApplier + 1, snapshot.index())) {
            Requests.Open request = requests.remove(id);
            if (request != null) {
                completions.fail(
                        request.future(),
                        new RaftException.OutcomeUnknown("a snapshot of the leader replaced its entry"));
            }
        }
        snapshots.installing();
        if (snapshot.index() == jumpIndex) {
            jumpTo(snapshot);
        } else {
            commits.installed(snapshot);
            restore(snapshot);
        }
    }

    /** Continues at the target of a jump. The state machine has the state of that snapshot already. */
    private void jumpTo(SnapshotMeta snapshot) {
        givenToApplier = snapshot.index();
        onApplier(() -> {
            try {
                // The storage keeps an installed snapshot until it was opened.
                storage.open(snapshot).close();
            } catch (IOException unreadable) {
                throw new Applier.ApplyFailedException(snapshot.last(), unreadable);
            }
            applier.jumpTo(snapshot.index());
            workers.loop().execute(() -> reportApplied(snapshot.index()));
        });
    }

    /** Starts the state machine with a snapshot that is durable here. */
    void restore(SnapshotMeta snapshot) {
        givenToApplier = snapshot.index();
        restores++;
        onApplier(() -> {
            CountingInputStream content;
            try {
                content = new CountingInputStream(storage.open(snapshot));
            } catch (IOException unreadable) {
                throw new Applier.ApplyFailedException(snapshot.last(), unreadable);
            }
            RecentKeys recent = applier.restore(snapshot, content);
            Sessions.Usage remembered = applier.usage();
            workers.loop().execute(() -> {
                keys.restored(snapshot, recent);
                usage = remembered;
                snapshots.interval().snapshotHas(content.count());
                reportApplied(snapshot.index());
                restores--;
                if (restores == 0 && deferred.isPresent()) {
                    Ready.Apply range = deferred.get();
                    deferred = Optional.empty();
                    apply(range);
                }
            });
        });
    }

    /** Returns what the sessions take after the entries that were reported as applied. */
    Sessions.Usage usage() {
        return usage;
    }

    /**
     * Serves the reads whose index was passed to the state machine; their queries run on the applier's thread after
     * that index.
     */
    void serveReads() {
        if (isHeld()) {
            return;
        }
        if (queries.isEmpty() && reads.hasUpTo(givenToApplier)) {
            List<Requests.Open> ready = reads.takeUpTo(givenToApplier);
            queries.begin(ready, givenToApplier);
            serve(new ArrayDeque<>(ready));
        }
        raft.querying(isQuerying());
    }

    /** Returns whether work that the applier gets now would see a replay that may still be refused. */
    private boolean isHeld() {
        return givenToApplier < applier.heldUntil();
    }

    boolean isQuerying() {
        return queries.haveBegun(appliedIndex);
    }

    RunningQueries queries() {
        return queries;
    }

    /**
     * Serves reads. When their results become large, the rest waits until the callers have received them. Each served
     * read is removed from the queue at once, so that its result can be released before the last one is served.
     */
    private void serve(Deque<Requests.Open> ready) {
        long term = raft.status().term();
        long given = givenToApplier;
        shownIndex = Math.max(raft.snapshotIndex(given), Math.max(shownIndex, jumpIndex));
        long target = shownIndex;
        // Another server may have jumped already, and a later read must not show a lower index for the same state.
        UnaryOperator<Applied> atTarget = read ->
                target > given && read.index() == given ? new Applied(read.result(), target, read.term()) : read;
        onApplier(() -> {
            CompletionBatch results = new CompletionBatch();
            List<Long> served = new ArrayList<>();
            while (!ready.isEmpty() && !results.areLarge() && !applier.isStopped()) {
                Requests.Open read = ready.remove();
                served.add(read.id());
                runQuery(read, term, atTarget, results);
            }
            boolean hasMore = !ready.isEmpty();
            // Callbacks that block must not keep further reads from being served, if their futures need no completer.
            Executor completer = results.needsCompleter() ? workers.completer() : Runnable::run;
            Runnable complete = results.take();
            workers.loop().execute(() -> {
                if (!hasMore) {
                    queries.end();
                    raft.querying(false);
                }
                served.forEach(requests::remove);
            });
            completer.execute(() -> {
                complete.run();
                if (hasMore) {
                    workers.loop().execute(() -> serve(ready));
                }
            });
        });
    }

    private void runQuery(Requests.Open read, long term, UnaryOperator<Applied> atTarget, CompletionBatch results) {
        Requests.ReadTask task = read.task();
        if (task == null) {
            throw new IllegalStateException("broken invariant: a read has a question");
        }
        if (read.future().isDone()) {
            return;
        }
        try {
            results.complete(read.future(), atTarget.apply(task.run(applier, term)));
        } catch (Applier.ApplyFailedException failed) {
            throw failed;
        } catch (RaftException refusal) {
            results.fail(read.future(), refusal);
        } catch (Throwable invalid) {
            results.fail(read.future(), Applier.rejected(invalid));
        }
    }

    /** Captures the state if a snapshot is due. */
    void takeSnapshot() {
        if (isHeld()) {
            return;
        }
        long index = raft.snapshotIndex(givenToApplier);
        boolean isJump = index > givenToApplier;
        if (isJump ? snapshots.mayJump() : snapshots.isDue()) {
            snapshots.begin(isJump);
            jumpIndex = isJump ? index : 0;
            RecentKeys recent = keys.recent();
            onApplier(() -> {
                try {
                    Applier.Captured captured = applier.capture(recent, index);
                    workers.loop().execute(() -> snapshots.captured(captured));
                } catch (Applier.ApplyFailedException failed) {
                    throw failed;
                } catch (Throwable failure) {
                    Applier.throwIfFatal(failure);
                    workers.loop()
                            .execute(() -> snapshots.failed("the state machine could not capture its state", failure));
                }
            });
        }
    }

    /** Throws {@link IllegalStateException} if an invariant is broken. */
    void check() {
        if (givenToApplier < raft.status().appliedIndex()) {
            throw new IllegalStateException("broken invariant: what is applied was given to the applier");
        }
        commands.check(givenToApplier);
    }
}
