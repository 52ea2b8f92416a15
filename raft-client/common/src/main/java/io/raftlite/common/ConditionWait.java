package io.raftlite.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Repeats a query until its result meets a condition, or the timeout expires. Nodes and clients differ only in their {@link Source}.
 *
 * <pre>
 *   read → test → poll → test → poll → …
 * </pre>
 *
 * One step runs at a time, and the failure of any step ends the wait.
 *
 * @param <A> a result
 */
public final class ConditionWait<A> {
    /** The largest query that may wait. It fits into the budget of a node with the smallest heap. */
    public static final int MAX_QUERY_BYTES = 64 << 10;

    /** Limits the rate of polls that return at once without news. */
    public static final Duration PAUSE = Duration.ofMillis(250);

    /** Where the results come from. No method blocks. */
    public interface Source<A> {
        /** Runs the query as a linearizable read, with retries. */
        CompletableFuture<A> read();

        /** Returns a result that may differ from {@code last}, after {@code wait} at the latest. It retries too, and the future may be canceled. */
        CompletableFuture<A> poll(A last, Duration wait);

        /** Returns whether a poll has ended because of a change. */
        boolean isNews(A last, A found);

        /** Runs a task after a pause. */
        void later(Duration pause, Runnable task);

        /** Returns the failure of a wait whose timeout has expired. */
        RuntimeException unmet(String message);
    }

    private final Source<A> source;
    private final Predicate<A> condition;
    private final long timeoutNanos;
    private final long begunNanos = System.nanoTime();
    private final CompletableFuture<A> result = new CompletableFuture<>();
    private volatile Future<?> openPoll = result;

    private ConditionWait(Source<A> source, Predicate<A> condition, Duration timeout) {
        this.source = source;
        this.condition = condition;
        this.timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    }

    /** Returns the first result that meets the condition, or fails at the timeout. Canceling the future ends the wait. */
    public static <A> CompletableFuture<A> begin(Source<A> source, Predicate<A> condition, Duration timeout) {
        ConditionWait<A> wait = new ConditionWait<>(source, condition, timeout);
        var _ = wait.result.whenComplete((last, failure) -> wait.openPoll.cancel(false));
        wait.step(() -> wait.then(source.read(), found -> wait.test(found, true)));
        return wait.result;
    }

    /** Returns {@code outer}, and cancels {@code inner} when that ends: a future does not cancel the one that it depends on. */
    public static <T> CompletableFuture<T> canceling(Future<?> inner, CompletableFuture<T> outer) {
        var _ = outer.whenComplete((value, failure) -> inner.cancel(false));
        return outer;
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

    private void then(CompletableFuture<A> request, Consumer<A> next) {
        var _ = request.whenComplete((found, failure) -> {
            if (failure == null) {
                step(() -> next.accept(found));
            } else {
                result.completeExceptionally(Futures.unwrap(failure));
            }
        });
    }

    private void test(A found, boolean pollsAtOnce) {
        if (condition.test(found)) {
            result.complete(found);
        } else if (left().isZero()) {
            throw source.unmet("the condition was not met within " + Durations.format(Duration.ofNanos(timeoutNanos)));
        } else if (pollsAtOnce) {
            poll(found);
        } else {
            source.later(Durations.min(PAUSE, left()), () -> step(() -> poll(found)));
        }
    }

    private void poll(A last) {
        long sentNanos = System.nanoTime();
        CompletableFuture<A> poll = source.poll(last, left());
        openPoll = poll;
        if (result.isDone()) {
            poll.cancel(false);
        }
        then(poll, found -> {
            boolean hasWaited = System.nanoTime() - sentNanos >= PAUSE.toNanos();
            test(found, hasWaited || source.isNews(last, found));
        });
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(0, timeoutNanos - (System.nanoTime() - begunNanos)));
    }
}
