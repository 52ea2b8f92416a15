package io.raftlite.node.state;

import io.raftlite.RaftException;
import io.raftlite.common.Timer;
import io.raftlite.replica.Applied;
import io.raftlite.replica.DurableStateMachine.View;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the queries of a database in read views, concurrently with commands. A query arrives once the replica has confirmed
 * and applied its read index. A view that is opened after that has every command up to that index, so the query is
 * linearizable.
 *
 * <p>One view runs all queries that it is recent enough for. A slow query blocks only its own view. Thread-safe.
 */
public final class DatabaseQueries {
    private static final int MAX_VIEWS = 8;
    private static final int MAX_WAITING = 16_384;

    /** Far longer than the timeout of other requests, because a client would only begin a slow query again. */
    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    private record Query(ByteBuffer bytes, long askedMillis, Applied confirmed, CompletableFuture<Applied> result) {}

    private final NodeDatabase database;
    private final Executor background;

    /** When the running query of each thread has begun. */
    private final Map<Thread, Long> begunNanos = new ConcurrentHashMap<>();

    // Guarded by this object.
    private final Queue<Query> waiting = new ArrayDeque<>();
    private long confirmedIndex;
    private int views;

    public DatabaseQueries(NodeDatabase database, Executor background) {
        this.database = database;
        this.background = background;
    }

    /** Queues a query that arrived at a log time; {@code confirmed} is the result of an empty read with its consistency. */
    public void run(ByteBuffer query, long askedMillis, Applied confirmed, CompletableFuture<Applied> result) {
        Future<?> expiry = Timer.OF_NODES.schedule(
                TIMEOUT,
                () -> background.execute(() -> result.completeExceptionally(
                        new RaftException.OutcomeUnknown("the query took more than " + TIMEOUT.toSeconds() + " s"))));
        var _ = result.whenComplete((applied, failure) -> expiry.cancel(false));
        if (!add(new Query(query, askedMillis, confirmed, result))) {
            result.completeExceptionally(new RaftException.Overloaded(MAX_WAITING + " queries wait for the database"));
        }
        openView();
    }

    private synchronized boolean add(Query query) {
        confirmedIndex = Math.max(confirmedIndex, query.confirmed.index());
        return waiting.size() < MAX_WAITING && waiting.add(query);
    }

    private void openView() {
        synchronized (this) {
            if (waiting.isEmpty() || views == MAX_VIEWS) {
                return;
            }
            views++;
        }
        var _ = database.read(this::begin).whenComplete((done, failure) -> {
            // If no view can be opened, all waiting queries fail, so that a broken database is not tried once for each.
            if (failure != null) {
                for (Query query = next(Long.MAX_VALUE); query != null; query = next(Long.MAX_VALUE)) {
                    fail(query, failure);
                }
            }
            synchronized (this) {
                views--;
            }
            openView();
        });
    }

    private Callable<Boolean> begin() throws Exception {
        long confirmed;
        synchronized (this) {
            if (waiting.isEmpty()) {
                return () -> false;
            }
            confirmed = confirmedIndex;
        }
        // The database has the index of its last command. Entries of other types may follow it.
        long index = Math.max(database.state().commitIndex(), confirmed);
        long appliedMillis = database.state().timeMillis();
        View view = database.machine().view();
        return () -> {
            try {
                for (Query query = next(index); query != null; query = next(index)) {
                    execute(query, view, index, Math.max(appliedMillis, query.askedMillis));
                }
                return true;
            } finally {
                view.close();
            }
        };
    }

    private synchronized @Nullable Query next(long index) {
        return waiting.isEmpty() || waiting.element().confirmed.index() > index ? null : waiting.remove();
    }

    /** Returns for how long each running query has run. */
    public LongStream runningNanos() {
        long now = System.nanoTime();
        return begunNanos.values().stream().mapToLong(begun -> now - begun);
    }

    private void execute(Query query, View view, long index, long timeMillis) {
        if (query.result.isDone()) {
            return;
        }
        begunNanos.put(Thread.currentThread(), System.nanoTime());
        try {
            ByteBuffer found = Objects.requireNonNull(
                    view.query(timeMillis, query.bytes.slice().asReadOnlyBuffer()), "query returned null");
            // The view may reuse its buffer.
            ByteBuffer copy = ByteBuffer.allocate(found.remaining()).put(found.duplicate());
            query.result.complete(new Applied(copy.flip(), index, query.confirmed.term()));
        } catch (Throwable failure) {
            fail(query, failure);
        } finally {
            begunNanos.remove(Thread.currentThread());
        }
    }

    private static void fail(Query query, Throwable cause) {
        query.result.completeExceptionally(
                cause instanceof RaftException
                        ? cause
                        : new RaftException.Rejected(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
    }
}
