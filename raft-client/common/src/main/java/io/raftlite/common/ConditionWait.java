package io.raftlite.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a query after each change of the state, until its result meets a condition or the timeout expires. Nodes and clients
 * differ only in their {@link Source}.
 *
 * <pre>
 *   read → test → poll → test → poll → …
 *     ↑             │ fails
 *     └─── pause ───┘
 * </pre>
 *
 * A poll is one attempt at one node. A read finds a node that works, so only its failure ends the wait. One step runs at a time.
 *
 * @param <A> a result with its index
 */
public final class ConditionWait<A> {
    /** The longest poll over HTTP. Proxies close a connection that is silent for some 30 seconds. */
    public static final Duration HTTP_POLL = Duration.ofSeconds(20);

    /** The largest query that may wait. It fits into the budget of a node with the smallest heap. */
    public static final int MAX_QUERY_BYTES = 64 << 10;

    /** Limits the rate of polls that fail. */
    static final Duration PAUSE = Duration.ofMillis(250);

    /** Where the results come from. No method blocks. */
    public interface Source<A> {
        /** Runs the query as a linearizable read, with retries. */
        CompletableFuture<A> read();

        /** Runs the query once the state has changed since {@code last}, or after {@code wait}. The future may be canceled. */
        CompletableFuture<A> poll(A last, Duration wait);

        /** Returns the last index that a result reflects. */
        long index(A result);

        /** Runs a task after a pause. */
        void later(Duration pause, Runnable task);
    }

    private final Source<A> source;
    private final Predicate<A> condition;
    private final long timeoutNanos;
    private final long begunNanos = System.nanoTime();
    private final CompletableFuture<A> result = new CompletableFuture<>();
    private volatile @Nullable Future<?> openPoll;

    private ConditionWait(Source<A> source, Predicate<A> condition, Duration timeout) {
        this.source = source;
        this.condition = condition;
        this.timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    }

    /** Returns the first result that meets the condition, or the latest one at the timeout. Canceling the future ends the wait. */
    public static <A> CompletableFuture<A> begin(Source<A> source, Predicate<A> condition, Duration timeout) {
        ConditionWait<A> wait = new ConditionWait<>(source, condition, timeout);
        var _ = wait.result.whenComplete((last, failure) -> wait.cancelPoll());
        wait.step(wait::read);
        return wait.result;
    }

    /** Returns {@code outer}, and cancels {@code inner} when that ends: a future does not cancel the one that it depends on. */
    public static <T> CompletableFuture<T> canceling(Future<?> inner, CompletableFuture<T> outer) {
        var _ = outer.whenComplete((value, failure) -> inner.cancel(false));
        return outer;
    }

    /** Returns the parameters of a blocking query. The wait is rounded up, so that the last poll does not end before the timeout. */
    public static String parameters(long index, Duration wait) {
        return "?index=" + index + "&wait=" + wait.plusNanos(999_999).toMillis() + "ms";
    }

    /** Returns why a query above {@link #MAX_QUERY_BYTES} is refused. */
    public static String tooLarge(int queryBytes) {
        return "a query that waits may have " + MAX_QUERY_BYTES + " bytes, and this one has " + queryBytes;
    }

    private void step(Runnable step) {
        try {
            if (!result.isDone()) {
                step.run();
            }
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
        }
    }

    private void read() {
        var _ = source.read().whenComplete((found, failure) -> {
            if (failure == null) {
                step(() -> test(found, true));
            } else {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
                result.completeExceptionally(cause == null ? failure : cause);
            }
        });
    }

    private void test(A found, boolean pollsAtOnce) {
        if (condition.test(found) || left().isZero()) {
            result.complete(found);
        } else if (pollsAtOnce) {
            poll(found);
        } else {
            afterPause(() -> poll(found));
        }
    }

    private void poll(A last) {
        long sentNanos = System.nanoTime();
        CompletableFuture<A> poll = source.poll(last, left());
        openPoll = poll;
        if (result.isDone()) {
            cancelPoll();
        }
        var _ = poll.whenComplete((found, failure) -> step(() -> {
            if (failure == null) {
                boolean hasWaited = System.nanoTime() - sentNanos >= PAUSE.toNanos();
                test(found, hasWaited || source.index(found) > source.index(last));
            } else {
                afterPause(this::read);
            }
        }));
    }

    private void cancelPoll() {
        Future<?> poll = openPoll;
        if (poll != null) {
            poll.cancel(false);
        }
    }

    private void afterPause(Runnable next) {
        source.later(Durations.min(PAUSE, left()), () -> step(next));
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(0, timeoutNanos - (System.nanoTime() - begunNanos)));
    }
}
