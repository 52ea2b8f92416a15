package io.raftlite.sim;

import io.raftlite.RaftException;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.sim.Operation.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one simulated client to random servers, with timeouts and retries. The workload chooses the
 * commands.
 *
 * <p>In a closed loop the client has one request in flight, and pauses before the next; in an open loop it starts
 * requests at fixed times, whether or not earlier ones have completed. It either has a session, and retries at any
 * server until the outcome is known, or writes anonymously, or uses a new idempotency key for each write. Without a
 * session or key it tries once.
 */
final class ClientDriver {
    private static final long TIMEOUT_NANOS = Duration.ofMillis(700).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();
    private static final int MAX_TRIES = 12;
    private static final int MAX_OPEN_LOOP_TRIES = 3;

    private enum Style {
        SESSION,
        KEYED,
        ANONYMOUS
    }

    /** When a client starts its next request. */
    enum Loop {
        /** The next request starts after the previous one has completed. */
        CLOSED,
        /** Requests start at fixed times, even if earlier ones are in flight. */
        OPEN
    }

    /** Receives the outcome of a request; there is a result only for {@link Outcome#OK}. */
    interface OutcomeCallback {
        void accept(@Nullable Applied applied, Outcome outcome);
    }

    /** Receives the outcome of one attempt. */
    private interface AttemptCallback {
        void accept(@Nullable Applied applied, @Nullable Throwable failure);
    }

    /** One try of a request: forwards its first result or failure, and nothing after the client has stopped. */
    private final class Attempt {
        private final AttemptCallback callback;
        private boolean isDone;

        Attempt(AttemptCallback callback) {
            this.callback = callback;
        }

        void complete(@Nullable Applied applied, @Nullable Throwable failure) {
            if (!isDone && !stopped) {
                isDone = true;
                callback.accept(applied, failure);
            }
        }
    }

    private final Simulation world;
    private final Lots random;
    private final int number;
    private final Supplier<RequestRate> rate;
    private final Runnable begin;
    private final Style style;
    private final Loop loop;
    private long session;
    private long sequence;
    private long reorderedResults;
    private boolean stopped;

    /** The sequence numbers of the session's commands that are in flight. */
    private TreeSet<Long> inFlight = new TreeSet<>();

    /**
     * @param rate the current request rate of the client, which may change
     * @param begin runs when the next request is due; must call {@link #write} or {@link #read}
     */
    ClientDriver(Simulation world, Lots random, int number, Supplier<RequestRate> rate, Runnable begin) {
        this.world = world;
        this.random = random;
        this.number = number;
        this.rate = rate;
        this.begin = begin;
        List<Style> styles = List.of(Style.SESSION, Style.SESSION, Style.KEYED, Style.ANONYMOUS);
        this.style = random.oneOf(styles);
        this.loop = random.oneOf(List.of(Loop.CLOSED, Loop.CLOSED, Loop.CLOSED, Loop.OPEN));
    }

    Loop loop() {
        return loop;
    }

    void start() {
        if (style == Style.SESSION) {
            after(think(), this::register);
        } else if (loop == Loop.CLOSED) {
            after(think(), this::begin);
        }
        if (loop == Loop.OPEN) {
            after(think(), this::tick);
        }
    }

    /** Starts the next request of an open loop, unless the client is waiting for a session. */
    private void tick() {
        after(2 * think(), this::tick);
        if (style != Style.SESSION || session > 0) {
            begin();
        }
    }

    private void after(long nanos, Runnable action) {
        world.eventQueue().in(nanos, () -> {
            if (rate.get() != RequestRate.STOPPED) {
                action.run();
            }
        });
    }

    private long think() {
        return random.between(0, rate.get().maxThinkNanos());
    }

    private void register() {
        awaitResult(choose().register(), (applied, failure) -> {
            if (applied == null) {
                after(PAUSE_NANOS, this::register);
                return;
            }
            session = applied.index();
            sequence = 0;
            inFlight = new TreeSet<>();
            if (loop == Loop.CLOSED) {
                begin();
            }
        });
    }

    /**
     * Calls back with the result of a request, or with an unknown outcome after the timeout; a later result is ignored.
     */
    private void awaitResult(CompletableFuture<Applied> result, AttemptCallback callback) {
        Attempt pending = new Attempt(callback);
        var _ = result.whenComplete(
                (applied, failure) -> world.failures().checkInCallback(() -> pending.complete(applied, failure)));
        world.eventQueue()
                .in(
                        TIMEOUT_NANOS,
                        () -> pending.complete(null, new RaftException.OutcomeUnknown("the client has lost patience")));
    }

    private void begin() {
        sequence++;
        begin.run();
    }

    /** Returns the sequence number of the latest request, which grows within a session. */
    long sequence() {
        return sequence;
    }

    /** Submits a command, and retries until its outcome is known if the client has a session or key; then pauses. */
    void write(ByteBuffer command, OutcomeCallback callback) {
        Origin origin = origin();
        long own = sequence;
        TreeSet<Long> open = inFlight;
        open.add(own);
        int maxTries = style == Style.ANONYMOUS ? 1 : loop == Loop.OPEN ? MAX_OPEN_LOOP_TRIES : MAX_TRIES;
        OutcomeCallback tracking = (applied, outcome) -> {
            open.remove(own);
            reorderedResults += applied != null && open.lower(own) != null ? 1 : 0;
            callback.accept(applied, outcome);
        };
        attempt(() -> choose().submit(command.duplicate(), origin), maxTries, tracking, false);
    }

    /** Sends a query once, and then pauses; the result must reflect {@code minIndex} at least. */
    void read(ByteBuffer query, Consistency consistency, long minIndex, OutcomeCallback callback) {
        attempt(() -> anyOrChosen().read(query.duplicate(), consistency, minIndex), 1, callback, false);
    }

    /** @param mayBeApplied whether an earlier attempt may have been or may still be applied */
    private void attempt(
            Supplier<CompletableFuture<Applied>> request,
            int triesLeft,
            OutcomeCallback callback,
            boolean mayBeApplied) {
        awaitResult(request.get(), (applied, failure) -> {
            if (applied != null) {
                end(applied, Outcome.OK, callback);
                return;
            }
            // A run has few idempotency keys, so the cluster must still have the result of each.
            SafetyChecker.require(style != Style.KEYED || !isSeen(failure), "the answer to a repeated key is lost");
            boolean rejected = failure instanceof RaftException.Rejected;
            boolean isNotApplied = rejected
                    || failure instanceof RaftException.NotLeader
                    || failure instanceof RaftException.Overloaded;
            boolean mayBeAppliedNow = mayBeApplied || !isNotApplied;
            if (triesLeft > 1 && !rejected) {
                after(random.between(0, PAUSE_NANOS), () -> attempt(request, triesLeft - 1, callback, mayBeAppliedNow));
            } else {
                end(null, mayBeAppliedNow ? Outcome.UNKNOWN : Outcome.FAILED, callback);
            }
        });
    }

    private static boolean isSeen(@Nullable Throwable failure) {
        return failure instanceof RaftException.Rejected rejected
                && rejected.reason() == RaftException.Rejected.Reason.ALREADY_SEEN;
    }

    private Origin origin() {
        return switch (style) {
            case SESSION ->
                new Origin.InSession(session, sequence, (inFlight.isEmpty() ? sequence : inFlight.first()) - 1);
            case KEYED -> new Origin.Keyed("client " + number + " write " + sequence);
            case ANONYMOUS -> new Origin.Anonymous();
        };
    }

    private void end(@Nullable Applied applied, Outcome outcome, OutcomeCallback callback) {
        callback.accept(applied, outcome);
        boolean canContinue = outcome == Outcome.OK || style != Style.SESSION;
        if (loop == Loop.CLOSED) {
            after(think(), canContinue ? this::begin : this::register);
        } else if (!canContinue && session > 0) {
            session = 0;
            after(think(), this::register);
        }
    }

    /** Returns how often a command of a session completed before one that began earlier. */
    long reorderedResults() {
        return style == Style.SESSION ? reorderedResults : 0;
    }

    /** Returns whether the client may still repeat an idempotency key. */
    boolean mayRepeatKey() {
        return style == Style.KEYED && !inFlight.isEmpty() && rate.get() != RequestRate.STOPPED;
    }

    /** Stops the client; the results of requests in flight are ignored. */
    void stop() {
        stopped = true;
    }

    private SimServer any() {
        return random.oneOf(world.servers());
    }

    private SimServer anyOrChosen() {
        return random.happens(0.5) ? any() : choose();
    }

    /** Returns a server for the next attempt; usually the leader, if a server knows one. */
    private SimServer choose() {
        SimServer any = any();
        boolean ignoresLeader = random.happens(world.isHosted() ? 0.6 : 0.2)
                || any.status().leader().isNone();
        return ignoresLeader ? any : world.server(any.status().leader());
    }
}
