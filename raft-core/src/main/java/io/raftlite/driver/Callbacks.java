package io.raftlite.driver;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the futures of a member on its scheduler. Their callbacks may block, so they get two threads at most, and the protocol
 * keeps the others. One thread takes the completions in their order; the second joins it only if the first is stuck.
 *
 * <p>If both are stuck, the callbacks <em>stall</em>. A future without callbacks is then completed by the timer that has noticed it,
 * and one with callbacks by a thread that waits for it; see {@link MemberFuture}. Thread-safe.
 */
final class Callbacks implements Executor {

    /** What completes one future. It runs once, on the first thread that calls it. */
    static final class Completion implements Runnable {
        private final @Nullable CompletableFuture<?> future;
        private @Nullable Runnable action;

        Completion(@Nullable CompletableFuture<?> future, Runnable action) {
            this.future = future;
            this.action = action;
        }

        @Override
        public void run() {
            Runnable own = claim();
            if (own != null) {
                own.run();
            }
        }

        private synchronized @Nullable Runnable claim() {
            Runnable own = action;
            action = null;
            return own;
        }

        private synchronized boolean isClaimed() {
            return action == null;
        }

        private boolean hasNoCallbacks() {
            return future != null && future.getNumberOfDependents() == 0;
        }
    }

    private static final Logger logger = LoggerFactory.getLogger(Callbacks.class);

    private static final int MAX_THREADS = 2;
    private static final int MAX_WAITING = 2 * ReplicaLoop.MAX_REQUESTS;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int CHECKS_BEFORE_WARNING = 100;

    private final String name;
    private final ScheduledLoop loop;
    private final Deque<Completion> waiting = new ArrayDeque<>();

    /** The threads that take completions, or are scheduled to. */
    private int threads;

    private int inCallback;
    private long taken;
    private boolean isChecking;
    private int stalledChecks;
    private boolean hasStalled;
    private volatile boolean isDrained;
    private CompletableFuture<Void> nextStall = new CompletableFuture<>();

    Callbacks(String name, ScheduledLoop loop) {
        this.name = name;
        this.loop = loop;
    }

    /** Runs code of the program that completes no future of this member. */
    @Override
    public void execute(Runnable task) {
        add(new Completion(null, task));
    }

    void add(Completion completion) {
        if (isDrained && completion.hasNoCallbacks()) {
            run(completion);
            return;
        }
        boolean needsThread;
        synchronized (this) {
            waiting.add(completion);
            needsThread = threads == 0;
            threads = Math.max(threads, 1);
        }
        if (needsThread) {
            loop.soon(this::runAll);
        } else {
            checkLater();
        }
    }

    /** Returns whether so many futures wait for their callbacks that no request should be added. */
    synchronized boolean isFull() {
        return waiting.size() >= MAX_WAITING;
    }

    /** Gives the thread back after the completions that waited at its start, because other members may share it. */
    private void runAll() {
        int left = size();
        while (left > 0 && runOldest()) {
            left--;
        }
        synchronized (this) {
            if (waiting.isEmpty()) {
                threads--;
                return;
            }
        }
        loop.soon(this::runAll);
    }

    private synchronized int size() {
        return waiting.size();
    }

    private boolean runOldest() {
        Completion next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                return false;
            }
            taken++;
            inCallback++;
        }
        checkLater();
        try {
            run(next);
        } finally {
            synchronized (this) {
                inCallback--;
            }
        }
        return true;
    }

    /** Runs a completion on a thread that waits anyway, and returns whether there was one. That thread probably waits for a late one. */
    boolean runNewest() {
        Completion next;
        synchronized (this) {
            next = waiting.pollLast();
        }
        if (next != null) {
            run(next);
        }
        return next != null;
    }

    private void run(Completion completion) {
        try {
            completion.run();
        } catch (RuntimeException | Error failure) {
            logger.warn("{} [STATE] a callback has failed", name, failure);
        }
    }

    /** Sets the timer, if a callback that blocks would delay another one. */
    private void checkLater() {
        long seen;
        synchronized (this) {
            if (isChecking || inCallback == 0 || waiting.isEmpty()) {
                return;
            }
            isChecking = true;
            seen = taken;
        }
        var unused = loop.trySchedule(() -> check(seen), CHECK_NANOS);
    }

    private void check(long seen) {
        boolean isStuck;
        boolean addsThread;
        synchronized (this) {
            isChecking = false;
            isStuck = taken == seen && inCallback >= threads && !waiting.isEmpty();
            addsThread = isStuck && threads < MAX_THREADS;
            threads += addsThread ? 1 : 0;
            stalledChecks = isStuck ? stalledChecks + 1 : 0;
        }
        if (addsThread) {
            loop.soon(this::runAll);
        } else if (isStuck) {
            stall();
        }
        checkLater();
    }

    private void stall() {
        CompletableFuture<Void> signal;
        boolean warns;
        synchronized (this) {
            signal = nextStall;
            nextStall = new CompletableFuture<>();
            hasStalled = true;
            warns = stalledChecks == CHECKS_BEFORE_WARNING;
        }
        if (warns) {
            logger.warn(
                    "{} [STATE] two callbacks block, so the others wait; give work that blocks to an executor of your"
                            + " own, as with thenApplyAsync(work, executor)",
                    name);
        }
        completeWithoutCallbacks();
        signal.complete(null);
    }

    private void completeWithoutCallbacks() {
        List<Completion> all;
        synchronized (this) {
            all = List.copyOf(waiting);
        }
        all.stream().filter(Completion::hasNoCallbacks).forEach(this::run);
        synchronized (this) {
            waiting.removeIf(Completion::isClaimed);
        }
    }

    /** See {@link Scheduler#beforeWait}. */
    void beforeWait() {
        loop.beforeWait();
    }

    /** Completes when the callbacks are next found to stall. */
    synchronized CompletableFuture<Void> nextStall() {
        return nextStall;
    }

    /** Runs what waits on this thread, because the scheduler may end with the member. Callbacks that are known to block stay with it. */
    void drain() {
        isDrained = true;
        completeWithoutCallbacks();
        boolean mayBlock;
        synchronized (this) {
            mayBlock = hasStalled;
        }
        for (boolean hasMore = !mayBlock; hasMore; ) {
            hasMore = runOldest();
        }
    }
}
