package io.raftlite.client.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClientException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Code of a program that blocks the first thread that runs it, until it is closed. It may then throw a checked exception, as Kotlin can. */
final class Callback implements Runnable, AutoCloseable {
    private final Thread creator = Thread.currentThread();
    private final CompletableFuture<Thread> entered = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private volatile boolean hasRunOnTimer;
    private volatile @Nullable Throwable failure;

    /** Returns a callback that does not block. */
    static Callback observer() {
        Callback callback = new Callback();
        callback.close();
        return callback;
    }

    void attachTo(CompletableFuture<?> future) {
        var _ = future.whenComplete((result, reason) -> {
            failure = reason;
            run();
        });
    }

    @Override
    public void run() {
        Thread thread = Thread.currentThread();
        if (thread.getName().contains("timer") || thread.getName().contains("DelayScheduler")) {
            hasRunOnTimer = true;
        }
        // A blocked timer would fail all tests in the JVM, and hide which of them is at fault.
        if (entered.complete(thread) && !hasRunOnTimer && !thread.equals(creator)) {
            if (released.join()) {
                Callback.<RuntimeException>raise(new IOException("planted"));
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> void raise(Exception failure) throws E {
        throw (E) failure;
    }

    /** Ends the block with a checked exception. */
    void fail() {
        released.complete(true);
    }

    /** Ends the wait for this callback with a failure that repeats the attempt, unless it has run. */
    void giveUp(RaftClientException reason) {
        entered.completeExceptionally(reason);
    }

    /** Runs this callback inside a function that returns {@code result}. */
    <T> T returning(T result) {
        run();
        return result;
    }

    /** Waits until this callback runs. Returns false if it was attached too late, so that the test's own thread has run it. */
    boolean awaitEntry(String what) {
        Thread thread = Waits.await(what, entered);
        assertThat(hasRunOnTimer)
                .withFailMessage("%s ran on the thread %s", what, thread.getName())
                .isFalse();
        return !thread.equals(creator);
    }

    void onEntry(Runnable task) {
        var _ = entered.thenRun(task);
    }

    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    @Override
    public void close() {
        released.complete(false);
    }
}
