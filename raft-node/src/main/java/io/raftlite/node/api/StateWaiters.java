package io.raftlite.node.api;

import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.common.ConditionWait;
import io.raftlite.common.Timer;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.threads.SerialTask;
import io.raftlite.replica.Applied;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The callers that wait at this member for its state to change. The applier wakes them, so they need no thread and no message,
 * and their group can quiesce. Thread-safe.
 *
 * <p>A member that is cut off or removed applies nothing, and its waiters would take that for a quiet cluster. So while it has no
 * leader, it tries one read for all of them, and releases them if that fails. An ordinary election releases nobody. A stalled
 * member applies nothing either, and releases them as soon as another one does better.
 */
public final class StateWaiters {
    /** The heap of a waiter without its query: futures, callbacks and a timer. */
    private static final int WAITER_BYTES = 1 << 10;

    /** After each round of wakeups, the next one waits this long for each waiter. So a member runs 2,000 waiting queries a second at most. */
    private static final Duration PAUSE_PER_WAITER = Duration.ofNanos(500_000);

    private final ServedNode node;
    private final ByteBudget memory;
    private final LongSupplier changedIndex;
    private final Supplier<CompletableFuture<Applied>> readBarrier;
    private final SerialTask release;
    private final AtomicBoolean isProbing = new AtomicBoolean();
    private volatile boolean isPausing;

    /** The index after which each waiter expects a change. */
    @SuppressWarnings("UndefinedEquals") // A future is equal only to itself.
    private final Map<CompletableFuture<Boolean>, Long> waiting = Collections.synchronizedMap(new LinkedHashMap<>());

    /**
     * @param changedIndex returns the index of the last command or snapshot that the state machine got
     * @param readBarrier begins a linearizable read
     * @param isOvertaken returns whether this member stalls while another one serves
     */
    public StateWaiters(
            ServedNode node,
            ByteBudget memory,
            LongSupplier changedIndex,
            Supplier<CompletableFuture<Applied>> readBarrier,
            BooleanSupplier isOvertaken) {
        this.node = node;
        this.memory = memory;
        this.changedIndex = changedIndex;
        this.readBarrier = readBarrier;
        this.release = new SerialTask("the release of waiters", node.background(), this::releaseDue);
        node.everySecond(
                "the check of waiters",
                () -> !waiting.isEmpty() && (mayBeCutOff() || isOvertaken.getAsBoolean()),
                this::probe);
        node.onceServed(release::wake);
    }

    /**
     * Takes the memory of one waiter, until the returned share is closed.
     *
     * @throws RaftException if the query is too large, or the node, the group or the client has too many waiters
     */
    public ByteBudget.Share reserve(String client, int queryBytes) {
        if (queryBytes > ConditionWait.MAX_QUERY_BYTES) {
            throw new RaftException.Rejected(
                    RaftException.Rejected.Reason.TOO_LARGE, ConditionWait.tooLarge(queryBytes));
        }
        ByteBudget.Share share = memory.open(client);
        if (!share.take((long) WAITER_BYTES + queryBytes)) {
            throw new RaftException.Overloaded(
                    "too many queries wait at this node; try another node, or give this one a larger heap");
        }
        return share;
    }

    /**
     * Completes with true once the state may have changed after an index. Completes with false after {@code wait}, or if this member
     * stops or is cut off: only a linearizable read can then show that nothing has changed. Never fails, and may be canceled.
     */
    @SuppressWarnings("CollectionUndefinedEquality") // The map compares its futures by identity.
    public CompletableFuture<Boolean> changeAfter(long index, Duration wait) {
        CompletableFuture<Boolean> change = new CompletableFuture<>();
        waiting.put(change, index);
        var _ = change.whenComplete((hasChanged, canceled) -> waiting.remove(change));
        // The waiter is added first, so a concurrent change is seen either here or by onChange.
        if (changedIndex.getAsLong() > index || node.isStopping()) {
            release.wake();
        }
        return Timer.OF_NODES.completeAfter(wait, change, () -> false, node.background());
    }

    /** Returns up to which index the state is known to be that of {@code index}: entries such as a new leader's change nothing. */
    long unchangedUpTo(long index) {
        long applied = node.status().appliedIndex();
        return changedIndex.getAsLong() > index ? index : Math.max(index, applied);
    }

    /** Releases a waiter unless this member merely lags: an index of a replaced cluster may never be reached. */
    public void releaseIfBeyondLog(CompletableFuture<Boolean> change, long index) {
        var _ = readBarrier.get().whenComplete((now, failure) -> {
            if (failure != null || now.index() < index) {
                change.complete(false);
            }
        });
    }

    /** Wakes the waiters on another thread. The applier calls it after it has raised the changed index. */
    public void onChange() {
        if (!isPausing && !waiting.isEmpty()) {
            release.wake();
        }
    }

    /** Returns the number of waiters. */
    public int count() {
        return waiting.size();
    }

    private void releaseDue() {
        if (node.isStopping()) {
            releaseBelow(Long.MAX_VALUE, false);
        } else if (!isPausing) {
            pause(releaseBelow(changedIndex.getAsLong(), true));
        }
    }

    private void pause(int woken) {
        if (woken > 0) {
            isPausing = true;
            Timer.OF_NODES.after(PAUSE_PER_WAITER.multipliedBy(woken).toNanos(), () -> {
                isPausing = false;
                release.wake();
            });
        }
    }

    private int releaseBelow(long index, boolean hasChanged) {
        List<CompletableFuture<Boolean>> due = new ArrayList<>();
        waiting.forEach((change, after) -> {
            if (after < index) {
                due.add(change);
            }
        });
        due.forEach(change -> change.complete(hasChanged));
        return due.size();
    }

    private boolean mayBeCutOff() {
        Status status = node.status();
        return status.leader().isNone()
                || status.configuration().member(status.self()).isEmpty();
    }

    private void probe() {
        if (isProbing.getAndSet(true)) {
            return;
        }
        var _ = readBarrier
                .get()
                .whenCompleteAsync(
                        (confirmed, failure) -> {
                            isProbing.set(false);
                            if (failure != null) {
                                releaseBelow(Long.MAX_VALUE, false);
                            }
                        },
                        node.background());
    }
}
