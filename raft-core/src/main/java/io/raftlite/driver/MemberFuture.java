package io.raftlite.driver;

import io.raftlite.Clock;
import io.raftlite.replica.Applied;
import io.raftlite.replica.DeferredCompletion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of a request to a {@link ReplicaDriver}, or one that is derived from it. A thread that waits for it completes the request
 * itself, as soon as the outcome is known. So a callback can wait for another request without a free thread of the {@link Callbacks}.
 */
final class MemberFuture<T> extends CompletableFuture<T> implements DeferredCompletion {

    private record Wait(CompletableFuture<?> event, CompletableFuture<?> end) {}

    private final Callbacks callbacks;
    private final Clock clock;

    /** The completion of the request, once its outcome is known. Derived futures share it. */
    private final CompletableFuture<Runnable> outcome;

    private volatile @Nullable Wait lastWait;

    MemberFuture(Callbacks callbacks, Clock clock) {
        this(callbacks, clock, new CompletableFuture<>());
    }

    private MemberFuture(Callbacks callbacks, Clock clock, CompletableFuture<Runnable> outcome) {
        this.callbacks = callbacks;
        this.clock = clock;
        this.outcome = outcome;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new MemberFuture<>(callbacks, clock, outcome);
    }

    @Override
    public void defer(Runnable action) {
        Callbacks.Completion completion = new Callbacks.Completion(this, action);
        outcome.complete(completion);
        callbacks.add(completion);
    }

    /** Completes this future later, with a value or a failure. */
    void deferResult(T value, @Nullable Throwable failure) {
        defer(() -> end(value, failure));
    }

    private void end(T value, @Nullable Throwable failure) {
        var unused = failure == null ? complete(value) : completeExceptionally(failure);
    }

    /** Returns the future for the replica, whose result this one gets decoded. */
    Source source(Function<Applied, T> decode) {
        Source source = new Source(this);
        var unused = source.thenApply(decode).whenComplete(this::end);
        return source;
    }

    /** Decoding is part of the completion, so that it does not count as a callback. */
    static final class Source extends CompletableFuture<Applied> implements DeferredCompletion {
        private final DeferredCompletion target;

        private Source(DeferredCompletion target) {
            this.target = target;
        }

        @Override
        public void defer(Runnable completion) {
            target.defer(completion);
        }
    }

    @Override
    public T join() {
        for (CompletableFuture<?> event = outcome; !isDone(); event = proceedAfter(event)) {
            doneOr(event).join();
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        for (CompletableFuture<?> event = outcome; !isDone(); event = proceedAfter(event)) {
            doneOr(event).get();
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long startNanos = clock.nanoTime();
        long timeoutNanos = Math.max(0, unit.toNanos(timeout));
        if (!isDone()) {
            doneOr(outcome).get(timeoutNanos, TimeUnit.NANOSECONDS);
            outcome.getNow(() -> {}).run();
        }
        // It runs no callbacks of other requests, because those may block for longer than the timeout.
        return super.get(timeoutNanos - (clock.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
    }

    /** Keeps its result, because each one adds to the futures that it waits for, and a program may poll with a timeout. */
    @SuppressWarnings("ReferenceEquality") // Futures have no other equality.
    private CompletableFuture<?> doneOr(CompletableFuture<?> event) {
        Wait last = lastWait;
        if (last == null || last.event != event) {
            last = new Wait(event, CompletableFuture.anyOf(this, event).handle((value, failure) -> true));
            lastWait = last;
        }
        if (!last.end.isDone()) {
            callbacks.beforeWait();
        }
        return last.end;
    }

    /**
     * Completes the request, and returns what to wait for next. A future that is still open then depends on another one, as after
     * {@code thenCompose}. If the callbacks stall, only the waiting threads can complete that.
     */
    @SuppressWarnings("ReferenceEquality") // Futures have no other equality.
    private CompletableFuture<?> proceedAfter(CompletableFuture<?> event) {
        if (event == outcome) {
            outcome.getNow(() -> {}).run();
        } else {
            for (boolean hasMore = true; hasMore && !isDone(); ) {
                hasMore = callbacks.runNewest();
            }
        }
        return callbacks.nextStall();
    }
}
