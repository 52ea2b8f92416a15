package io.raftlite.driver;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What completes one future of a member, and so runs its callbacks. It runs once, on the first thread that calls it. Thread-safe. */
final class Completion implements Runnable {

    /** The callback on whose behalf the current thread works. It is shared, because a callback may wait for another member. */
    private static final ThreadLocal<@Nullable Completion> CALLER = new ThreadLocal<>();

    private final @Nullable CompletableFuture<?> future;
    private @Nullable Completion caller;
    private @Nullable Runnable action;
    private volatile boolean isRunning;

    /**
     * @param future null for other code of the program, such as a listener
     * @param caller what {@link #caller()} returned when the request was made
     */
    Completion(@Nullable CompletableFuture<?> future, @Nullable Completion caller, Runnable action) {
        this.future = future;
        this.caller = caller;
        this.action = action;
    }

    /** Returns the callback that is making a request on this thread; null outside of callbacks. */
    static @Nullable Completion caller() {
        return CALLER.get();
    }

    @Override
    public void run() {
        Runnable own;
        Completion onBehalfOf;
        synchronized (this) {
            own = action;
            onBehalfOf = isAwaited() ? caller : this;
            // A loop of callbacks must not keep all its earlier rounds.
            action = null;
            caller = null;
        }
        if (own == null) {
            return;
        }
        Completion outer = CALLER.get();
        CALLER.set(outer == null ? onBehalfOf : outer);
        isRunning = true;
        try {
            own.run();
        } finally {
            isRunning = false;
            CALLER.set(outer);
        }
    }

    /** Returns whether the callback that has made the request is still running, and so probably waits for it. */
    synchronized boolean isAwaited() {
        return caller != null && caller.isRunning;
    }

    synchronized boolean hasBegun() {
        return action == null;
    }

    boolean hasNoCallbacks() {
        return future != null && future.getNumberOfDependents() == 0;
    }
}
