package io.raftlite.common;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets all waits for one group share one long poll, so that threads and connections do not grow with the waits. Thread-safe.
 *
 * <pre>
 *   wait 1 ─┐                                    ┌─ the poll's result, if the query is the same
 *   wait 2 ─┼─ one poll, with the query of one ──┤
 *   wait 3 ─┘                                    └─ else a read; a few at a time, and one for equal queries
 * </pre>
 *
 * @param <A> a result with its index; several waits may get the same one
 */
public final class SharedPoll<A> {

    /** Leaves most of the connections to a node for the commands that the waits are waiting for. */
    private static final int MAX_READS = 8;

    /** A poll that is younger than this may just be about to report what a read has shown. */
    private static final long RESPONSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** The requests to a group. No method blocks; see {@link ConditionWait.Source}. */
    public interface Group<A> {

        CompletableFuture<A> read(ByteBuffer query);

        CompletableFuture<A> poll(ByteBuffer query, A last, Duration wait);

        long index(A result);

        /** Returns whether a read has failed because no node has served the group for a whole timeout. */
        boolean isOutage(Throwable failure);

        void later(Duration pause, Runnable task);
    }

    private final class Waiter {

        private final ByteBuffer query;
        private final A last;
        private final long deadlineNanos;
        private final CompletableFuture<A> result = new CompletableFuture<>();

        Waiter(ByteBuffer query, A last, Duration wait) {
            this.query = query;
            this.last = last;
            this.deadlineNanos =
                    System.nanoTime() + Durations.min(wait, Duration.ofDays(1)).toNanos();
        }

        long index() {
            return group.index(last);
        }
    }

    /** The poll in flight. */
    private static final class Poll {

        private final long index;
        private final long sentNanos = System.nanoTime();
        private final long endNanos;

        /** Completes to cancel the request. */
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Poll(long index, long endNanos) {
            this.index = index;
            this.endNanos = endNanos;
        }
    }

    /** @param number tells which reads have begun before this one was queued */
    private record Read<A>(ByteBuffer query, long number, CompletableFuture<A> result) {}

    private final Group<A> group;
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private @Nullable Poll poll;

    /** When the one timer fires, which ends the waits that end before the poll. */
    private OptionalLong timerNanos = OptionalLong.empty();

    /** The reads that have not begun. One that has begun is not shared any more: it may miss a later write. */
    private final Map<ByteBuffer, Read<A>> queued = new LinkedHashMap<>();

    private int reads;
    private boolean isStartingReads;

    /** Counts the reads that were queued or have succeeded. */
    private long events;

    private long lastSuccess;

    public SharedPoll(Group<A> group) {
        this.group = group;
    }

    /** Returns the source for one wait. The query must not change. */
    public ConditionWait.Source<A> source(ByteBuffer query) {
        return new ConditionWait.Source<>() {
            @Override
            public CompletableFuture<A> read() {
                return SharedPoll.this.read(query);
            }

            @Override
            public CompletableFuture<A> poll(A last, Duration wait) {
                return await(new Waiter(query, last, wait));
            }

            @Override
            public long index(A result) {
                return group.index(result);
            }

            @Override
            public void later(Duration pause, Runnable task) {
                group.later(pause, task);
            }
        };
    }

    private CompletableFuture<A> await(Waiter waiter) {
        Poll open;
        synchronized (this) {
            open = poll;
            if (open == null || waiter.index() >= open.index) {
                waiters.add(waiter);
            }
        }
        if (open != null && waiter.index() < open.index) {
            // The poll in flight would not report a change before its own index.
            return read(waiter.query);
        }
        var _ = waiter.result.whenComplete((found, failure) -> leave(waiter));
        if (open == null) {
            pollIfNone();
        } else if (waiter.index() > open.index && System.nanoTime() - open.sentNanos > RESPONSE_NANOS) {
            // The node of the poll may be frozen, as after a failover.
            ended(open, waiter.query, waiter.last, null);
        } else {
            setTimer(waiter.deadlineNanos);
        }
        return waiter.result;
    }

    /** Cancels the poll with the last wait, so that the node gets its connection back. */
    private void leave(Waiter waiter) {
        Poll needless = null;
        synchronized (this) {
            if (waiters.remove(waiter) && waiters.isEmpty()) {
                needless = poll;
                poll = null;
            }
        }
        if (needless != null) {
            needless.ended.complete(null);
        }
    }

    private void setTimer(long deadlineNanos) {
        synchronized (this) {
            if (poll == null
                    || deadlineNanos - poll.endNanos >= 0
                    || deadlineNanos - timerNanos.orElse(deadlineNanos + 1) >= 0) {
                return;
            }
            timerNanos = OptionalLong.of(deadlineNanos);
        }
        group.later(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())), () -> timerFired(deadlineNanos));
    }

    private void timerFired(long dueNanos) {
        List<Waiter> due;
        Optional<Waiter> next;
        synchronized (this) {
            if (!timerNanos.equals(OptionalLong.of(dueNanos))) {
                return;
            }
            timerNanos = OptionalLong.empty();
            due = waiters.stream()
                    .filter(waiter -> waiter.deadlineNanos - dueNanos <= 0)
                    .toList();
            next = waiters.stream()
                    .filter(waiter -> waiter.deadlineNanos - dueNanos > 0)
                    .min(this::byDeadline);
        }
        due.forEach(this::readAgain);
        next.ifPresent(waiter -> setTimer(waiter.deadlineNanos));
    }

    private int byDeadline(Waiter one, Waiter other) {
        return Long.signum(one.deadlineNanos - other.deadlineNanos);
    }

    private void readAgain(Waiter waiter) {
        if (!waiter.result.isDone()) {
            relay(read(waiter.query), waiter.result);
        }
    }

    private static <A> void relay(CompletableFuture<A> from, CompletableFuture<A> to) {
        var _ = from.whenComplete((found, failure) -> {
            var _ = failure == null ? to.complete(found) : to.completeExceptionally(failure);
        });
    }

    /** The poll ends with the last wait at the latest, so a lone wait that times out keeps its connection. */
    private void pollIfNone() {
        Poll own;
        Waiter oldest;
        long firstDeadlineNanos;
        synchronized (this) {
            if (poll != null || waiters.isEmpty()) {
                return;
            }
            oldest = Collections.min(waiters, Comparator.comparingLong(Waiter::index));
            firstDeadlineNanos = Collections.min(waiters, this::byDeadline).deadlineNanos;
            long now = System.nanoTime();
            long leftNanos = Collections.max(waiters, this::byDeadline).deadlineNanos - now;
            own = new Poll(oldest.index(), now + Math.min(leftNanos, ConditionWait.HTTP_POLL.toNanos()));
            poll = own;
        }
        setTimer(firstDeadlineNanos);
        Duration wait = Duration.ofNanos(Math.max(0, own.endNanos - own.sentNanos));
        CompletableFuture<A> request = started(() -> group.poll(oldest.query, oldest.last, wait));
        var _ = request.whenComplete((found, failure) -> ended(own, oldest.query, found, failure));
        var _ = ConditionWait.canceling(request, own.ended);
    }

    private static <A> CompletableFuture<A> started(Supplier<CompletableFuture<A>> request) {
        try {
            return request.get();
        } catch (Exception refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private void ended(Poll own, ByteBuffer query, @Nullable A found, @Nullable Throwable failure) {
        long now = System.nanoTime();
        List<Waiter> woken;
        synchronized (this) {
            if (!own.equals(poll)) {
                return;
            }
            poll = null;
            // A lower index is a change too: the cluster was replaced.
            woken = waiters.stream()
                    .filter(waiter ->
                            found == null || waiter.index() != group.index(found) || waiter.deadlineNanos - now <= 0)
                    .toList();
            woken.forEach(waiters::remove);
        }
        own.ended.complete(null);
        for (Waiter waiter : woken) {
            if (found == null) {
                waiter.result.completeExceptionally(Objects.requireNonNull(failure));
            } else if (waiter.query.equals(query) && waiter.index() <= group.index(found)) {
                waiter.result.complete(found);
            } else {
                readAgain(waiter);
            }
        }
        if (woken.isEmpty() && now - own.sentNanos < ConditionWait.PAUSE.toNanos() && now - own.endNanos < 0) {
            group.later(ConditionWait.PAUSE, this::pollIfNone);
        } else {
            pollIfNone();
        }
    }

    private CompletableFuture<A> read(ByteBuffer query) {
        CompletableFuture<A> result;
        synchronized (this) {
            result = queued.computeIfAbsent(query, first -> new Read<>(query, ++events, new CompletableFuture<>()))
                    .result
                    .copy();
        }
        startReads();
        return result;
    }

    /** One thread at a time starts reads, so those that fail at once cause no recursion. */
    private void startReads() {
        synchronized (this) {
            if (isStartingReads) {
                return;
            }
            isStartingReads = true;
        }
        for (Read<A> next = nextRead(); next != null; next = nextRead()) {
            Read<A> read = next;
            relay(
                    started(() -> group.read(read.query))
                            .whenComplete((found, failure) -> readEnded(read.number, failure)),
                    read.result);
        }
    }

    /** Returns the oldest read with the number of its beginning; null if none may begin. */
    private synchronized @Nullable Read<A> nextRead() {
        if (queued.isEmpty() || reads == MAX_READS) {
            isStartingReads = false;
            return null;
        }
        Iterator<Read<A>> oldest = queued.values().iterator();
        Read<A> next = oldest.next();
        oldest.remove();
        reads++;
        return new Read<>(next.query, events, next.result);
    }

    /** The reads that were queued through a whole outage fail with the read that has seen it. Otherwise their timeouts would add up. */
    private void readEnded(long begun, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        List<Read<A>> hopeless = List.of();
        synchronized (this) {
            reads--;
            if (cause == null) {
                lastSuccess = ++events;
            } else if (group.isOutage(cause) && lastSuccess <= begun) {
                hopeless = queued.values().stream()
                        .filter(read -> read.number <= begun)
                        .toList();
                hopeless.forEach(read -> queued.remove(read.query));
            }
        }
        if (cause != null) {
            hopeless.forEach(read -> read.result.completeExceptionally(cause));
        }
        startReads();
    }
}
