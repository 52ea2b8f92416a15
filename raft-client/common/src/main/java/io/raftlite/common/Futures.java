package io.raftlite.common;

import java.util.concurrent.CompletionException;

/** What {@link java.util.concurrent.CompletableFuture} lacks. */
public final class Futures {
    private Futures() {}

    /** Returns the cause of a future's failure, without the wrapper that a dependent stage adds. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
