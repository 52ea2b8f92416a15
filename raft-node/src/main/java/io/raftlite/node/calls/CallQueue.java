package io.raftlite.node.calls;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.common.Pacing;
import io.raftlite.replica.Applied;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to the leader, wherever it is, and retries each one until it has a result or times out.
 *
 * <p>While this node leads and nothing waits, a call is executed at once. Otherwise calls wait in order: for a leader, for a
 * session to number them, or for the {@link RequestWindow}. A call that is retried returns to its position. So an
 * ordered queue keeps the order of each thread's calls as long as the leader stays. Every queue
 * keeps the order of the calls in one batch. Thread-safe.
 */
final class CallQueue implements AutoCloseable {
    static final int MAX_WAITING = 4_096;

    private static final Duration BACKOFF = Duration.ofMillis(50);
    /** Calls whose deadlines are this close together expire in one run of the timer. */
    private static final long TIMER_GRANULARITY_NANOS = 1_000_000;
    /** The most steps that a caller's thread runs for the queue before a background thread takes over. */
    private static final int MAX_STEPS = 4;

    /**
     * The timeout of a call.
     *
     * @param isTotal whether the limit includes the time in which the leader works on the call. If not, it limits only the
     *     search for a leader, and restarts once if a leader was lost while it had the call
     */
    record Timeout(Duration limit, boolean isTotal) {}

    /** Who led when an attempt began, and whether the attempt was made at this node. */
    private record Attempt(NodeId leader, boolean isLocal) {}

    private final QueueKind kind;
    private final CallContext context;
    private final Timeout timeout;
    private final FutureCompleter completer;
    private final Supplier<CompletableFuture<Applied>> register;

    // All of these are guarded by this object. Nothing is sent, and no future is completed, while the lock is held.
    private final Set<PendingCall> open = new LinkedHashSet<>();
    private final TreeMap<Long, PendingCall> waiting = new TreeMap<>();
    private final QueueSession session;
    private final RequestWindow window;
    private long last;
    private @Nullable NodeId failed;
    private boolean isPacing;
    private boolean isExecutingLocally;
    private boolean isAwaitingLeader;
    /** Lets most calls skip the start of the timer; written under the lock. */
    private volatile boolean isTimed;

    private boolean isClosed;

    /** Lets a completed call skip the search for waiting calls; written under the lock. */
    private volatile boolean hasWaiting;

    /**
     * @param timeout how long a call may take
     * @param completer completes the futures of the callers
     * @param register opens a session
     */
    CallQueue(
            QueueKind kind,
            CallContext context,
            Timeout timeout,
            FutureCompleter completer,
            Supplier<CompletableFuture<Applied>> register) {
        this.kind = kind;
        this.context = context;
        this.timeout = timeout;
        this.completer = completer;
        this.register = register;
        this.session = new QueueSession(context);
        this.window = new RequestWindow(kind);
    }

    /** @param isOnce whether this queue numbers the command, so that it is applied once */
    CompletableFuture<Applied> call(Call call, boolean isOnce, Consumer<PendingCall> onOpen) {
        PendingCall pending;
        boolean isDirect;
        synchronized (this) {
            Optional<RaftException> refusal = refusal(call);
            if (refusal.isPresent()) {
                return CompletableFuture.failedFuture(refusal.get());
            }
            pending = open(call, isOnce, PendingCall.AFTER_NONE, completer.newFuture());
            onOpen.accept(pending);
            Status status = context.status();
            isDirect = waiting.isEmpty()
                    && !isExecutingLocally
                    && kind.isLocal(status)
                    && !awaitsTransfer(pending, status)
                    && session.isReady(pending);
            if (!isDirect) {
                enqueue(pending);
            }
        }
        startTimer();
        if (isDirect) {
            execute(pending);
        } else {
            resume();
        }
        return pending.result();
    }

    /** Queues a batch of calls, which are sent in this order and in as few requests as possible. */
    void call(List<CallRequest> together) {
        List<Runnable> refused = new ArrayList<>();
        synchronized (this) {
            long before = last;
            for (CallRequest one : together) {
                Optional<RaftException> refusal = refusal(one.call());
                if (refusal.isPresent()) {
                    refused.add(() -> one.result().onFailure(refusal.get()));
                } else {
                    long after = last > before ? last : PendingCall.AFTER_NONE;
                    enqueue(open(one.call(), false, after, new ResultRelay(one.result())));
                }
            }
        }
        refused.forEach(Runnable::run);
        startTimer();
        // Wait until all ready HTTP requests are read; otherwise the first of many would be forwarded alone.
        context.afterReading(this::resume);
    }

    /** Takes over a call that has failed at this node while {@code leader} led, and retries it if that is safe. */
    void resume(CallRequest request, NodeId leader, Throwable failure) {
        ResultRelay result = new ResultRelay(request.result());
        PendingCall pending;
        synchronized (this) {
            pending = refusal(request.call()).isPresent()
                    ? null
                    : open(request.call(), false, PendingCall.AFTER_ALL, result);
        }
        if (pending == null) {
            completer.complete(result, null, failure);
        } else {
            ended(pending, null, failure, new Attempt(leader, true)).run();
            startTimer();
            resume();
        }
    }

    private PendingCall open(Call call, boolean isOnce, long after, CompletableFuture<Applied> result) {
        PendingCall pending = new PendingCall(
                ++last, context.threadId(), call, isOnce, after, context.nanoTime() + timeout.limit.toNanos(), result);
        open.add(pending);
        return pending;
    }

    /** Returns why a call is refused. Otherwise its memory is reserved, and it must be opened. */
    private Optional<RaftException> refusal(Call call) {
        if (isClosed) {
            return Optional.of(context.stopped());
        }
        if (!timeout.isTotal() && !context.expectsLeader()) {
            // A client needs the rest of its timeout to ask the other nodes.
            return Optional.of(explained(new RaftException.NotLeader(NodeId.NONE)));
        }
        if (waiting.size() >= kind.capacityFactor() * MAX_WAITING) {
            return Optional.of(new RaftException.Overloaded(
                    open.size() + " calls of this node are waiting for results already; nothing was done"));
        }
        return context.reserve(call.sizeBytes())
                ? Optional.empty()
                : Optional.of(new RaftException.Overloaded(
                        "the calls of this node that are waiting for results take all their memory; nothing was done"));
    }

    private RaftException explained(RaftException reason) {
        return reason instanceof RaftException.NotLeader && context.status().removed()
                ? RaftException.NotLeader.removed()
                : reason;
    }

    private void enqueue(PendingCall pending) {
        waiting.put(pending.position(), pending);
        hasWaiting = true;
    }

    private boolean dequeue(PendingCall pending) {
        boolean isWaiting = waiting.remove(pending.position()) != null;
        hasWaiting = !waiting.isEmpty();
        return isWaiting;
    }

    /** Ends a call, and returns whether it was waiting rather than in flight. */
    private boolean end(PendingCall pending) {
        open.remove(pending);
        context.release(pending.call().sizeBytes());
        pending.end();
        session.onEnd(pending);
        return hasWaiting && dequeue(pending);
    }

    /**
     * Returns whether a call is a command that this node would refuse, because it transfers leadership. If the transfer then
     * failed, the next command could be accepted before this one is retried.
     */
    private static boolean awaitsTransfer(PendingCall pending, Status status) {
        return pending.call() instanceof Call.Submit && !status.transferTarget().isNone();
    }

    /** Sends or executes the waiting calls that are ready. */
    private void resume() {
        for (int i = 0; i < MAX_STEPS; i++) {
            Runnable step = next();
            if (step == null) {
                return;
            }
            step.run();
        }
        context.later(Duration.ZERO, this::resume);
    }

    private synchronized @Nullable Runnable next() {
        if (waiting.isEmpty() || isAwaitingLeader || isExecutingLocally) {
            return null;
        }
        Status status = context.status();
        NodeId leader = status.leader();
        NodeId avoided = failed == null && awaitsTransfer(waiting.firstEntry().getValue(), status) ? leader : failed;
        if (avoided != null || leader.isNone()) {
            failed = null;
            isAwaitingLeader = true;
            return avoided == null
                    ? () -> awaitOtherLeader(leader, timeout.limit())
                    : () -> awaitOtherLeader(avoided, BACKOFF);
        }
        boolean isLocal = kind.isLocal(status);
        boolean overtakes = !isLocal && !window.isEmpty();
        if (overtakes && !waiting.firstEntry().getValue().mayOvertake(List.of())) {
            return null;
        }
        long waitNanos = overtakes ? window.waitNanos(waiting.values(), context.nanoTime()) : 0;
        if (waitNanos > 0) {
            if (isPacing || waitNanos == Pacing.NEVER) {
                return null;
            }
            isPacing = true;
            return () -> context.later(Duration.ofNanos(waitNanos), this::endPacing);
        }
        List<PendingCall> batch = take(isLocal ? CallReader.MAX_CALLS : kind.maxCalls(), overtakes);
        if (batch.isEmpty()) {
            return session.beginOpening() ? this::openSession : null;
        }
        if (isLocal) {
            isExecutingLocally = true;
            return () -> executeLocally(batch);
        }
        RequestWindow.Request request = window.begin(batch, context.nanoTime());
        return () -> send(leader, request);
    }

    private void endPacing() {
        synchronized (this) {
            isPacing = false;
        }
        resume();
    }

    private List<PendingCall> take(int maxCalls, boolean overtakes) {
        List<PendingCall> batch = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty() && batch.size() < maxCalls) {
            PendingCall first = waiting.firstEntry().getValue();
            bytes += first.call().sizeBytes();
            if ((!batch.isEmpty() && bytes > RequestWindow.MAX_BYTES)
                    || (overtakes && !first.mayOvertake(batch))
                    || !session.isReady(first)) {
                break;
            }
            dequeue(first);
            batch.add(first);
        }
        return batch;
    }

    private void awaitOtherLeader(NodeId known, Duration limit) {
        var _ = context.awaitLeaderOtherThan(known, limit).thenRun(() -> {
            synchronized (this) {
                isAwaitingLeader = false;
            }
            resume();
        });
    }

    private void executeLocally(List<PendingCall> batch) {
        batch.forEach(this::execute);
        synchronized (this) {
            isExecutingLocally = false;
        }
    }

    private void execute(PendingCall pending) {
        NodeId leader = context.status().leader();
        var _ = context.execute(pending.call()).whenComplete((applied, failure) -> {
            ended(pending, applied, failure, new Attempt(leader, true)).run();
            if (hasWaiting) {
                resume();
            }
        });
    }

    private void send(NodeId leader, RequestWindow.Request request) {
        List<PendingCall> batch = request.calls();
        List<Call> calls = batch.stream().map(PendingCall::call).toList();
        Attempt attempt = new Attempt(leader, false);
        var _ = context.send(leader, calls).thenAccept(results -> {
            List<Runnable> completions = new ArrayList<>(batch.size());
            for (int i = 0; i < batch.size(); i++) {
                PendingCall pending = batch.get(i);
                completions.add(results.get(i)
                        .handle((applied, failure) -> ended(pending, applied, failure, attempt))
                        .join());
            }
            boolean isReplicated = results.stream()
                    .anyMatch(result ->
                            !result.isCompletedExceptionally() && !result.join().replayed());
            synchronized (this) {
                window.end(request, isReplicated, context.nanoTime());
            }
            resume();
            completions.forEach(Runnable::run);
        });
    }

    /** Records the result of an attempt, and returns the callback that completes the call; run it after the queue has resumed. */
    private Runnable ended(
            PendingCall pending, @Nullable Applied applied, @Nullable Throwable failure, Attempt attempt) {
        RaftException reason = null;
        synchronized (this) {
            if (pending.isOver()) {
                return () -> {};
            }
            if (applied != null) {
                session.onApplied(pending);
            } else {
                RaftException cause = Calls.reason(failure == null ? new IllegalStateException() : failure);
                session.onFailure(pending, cause);
                reason = pending.failed(cause, attempt.isLocal).orElse(null);
                if (reason == null && !timeout.isTotal()) {
                    long now = context.nanoTime();
                    pending.extend(now + timeout.limit.toNanos());
                    // The client decides whether to retry at an overloaded leader.
                    boolean isOver = cause instanceof RaftException.Overloaded || pending.deadlineNanos() - now <= 0;
                    reason = isOver
                            ? explained(pending.timedOut(true, context.status().leader()))
                            : null;
                }
                if (reason == null) {
                    failed = attempt.leader;
                    enqueue(pending);
                    return () -> {};
                }
            }
            end(pending);
        }
        RaftException finalReason = reason;
        return () -> completer.complete(pending.result(), applied, finalReason);
    }

    private void openSession() {
        var _ = register.get().whenComplete((opened, failure) -> {
            RaftException reason = opened == null && failure != null ? Calls.reason(failure) : null;
            List<PendingCall> refused = List.of();
            synchronized (this) {
                session.endOpening(opened);
                if (opened == null
                        && !(reason instanceof RaftException.NotLeader)
                        && !(reason instanceof RaftException.OutcomeUnknown)) {
                    refused = waiting.values().stream()
                            .filter(PendingCall::needsNumber)
                            .toList();
                    refused.forEach(this::end);
                }
            }
            refused.forEach(pending -> completer.complete(pending.result(), null, reason));
            resume();
        });
    }

    /** Starts the timer, unless it runs. */
    private void startTimer() {
        if (isTimed) {
            return;
        }
        synchronized (this) {
            if (isTimed || open.isEmpty()) {
                return;
            }
            isTimed = true;
        }
        context.later(timeout.limit(), this::expire);
    }

    private void expire() {
        List<Runnable> completions = new ArrayList<>();
        long leftNanos = timeout.limit.toNanos();
        boolean isNeeded;
        synchronized (this) {
            long now = context.nanoTime();
            for (PendingCall pending : List.copyOf(open)) {
                // Unless the timeout is total, only waiting calls expire here: the leader times out those that it works
                // on.
                if (timeout.isTotal() || waiting.containsKey(pending.position())) {
                    long left = pending.deadlineNanos() - now;
                    if (left > 0) {
                        leftNanos = Math.min(leftNanos, left);
                    } else {
                        RaftException reason = explained(
                                pending.timedOut(end(pending), context.status().leader()));
                        completions.add(() -> completer.complete(pending.result(), null, reason));
                    }
                }
            }
            isNeeded = !open.isEmpty();
            isTimed = isNeeded;
        }
        if (isNeeded) {
            context.later(Duration.ofNanos(Math.max(leftNanos, TIMER_GRANULARITY_NANOS)), this::expire);
        }
        completions.forEach(Runnable::run);
        resume();
    }

    /** Refuses new calls. */
    synchronized void refuse() {
        isClosed = true;
    }

    /** Returns whether every call has ended. */
    synchronized boolean isIdle() {
        return open.isEmpty();
    }

    /** Ends all open calls, and refuses new ones. */
    @Override
    public void close() {
        List<PendingCall> left;
        synchronized (this) {
            isClosed = true;
            left = List.copyOf(open);
            left.forEach(this::end);
        }
        left.forEach(pending -> completer.complete(pending.result(), null, context.stopped()));
    }
}
