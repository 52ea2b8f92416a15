package io.raftlite.client.callbacks;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A future that a public method returns. It completes through {@link Callbacks}, and then on the program's executor.
 *
 * <p>Recipes, imports and the administrator's calls use the public methods too, and block on their futures, perhaps on the only thread of
 * that executor. They mark such a future as {@link #internal}.
 */
public final class ProgramFuture<T> extends CompletableFuture<T> {
    private final Callbacks exit;
    private final Executor executor;
    private final Executor ifInternal;

    /** Set once the outcome is known, and taken by the thread that completes this future. */
    private final AtomicReference<@Nullable Runnable> completion = new AtomicReference<>();

    private volatile boolean isInternal;

    /** @param ifInternal completes an internal future, in place of both others */
    public ProgramFuture(Callbacks exit, Executor executor, Executor ifInternal) {
        this.exit = exit;
        this.executor = executor;
        this.ifInternal = ifInternal;
    }

    /** Marks a future that the program never gets, so that it completes without the program's executor. Returns that future. */
    public static <T> CompletableFuture<T> internal(CompletableFuture<T> future) {
        if (future instanceof ProgramFuture<T> own) {
            own.isInternal = true;
            // The completion may wait in the executor's queue already.
            own.finish();
        }
        return future;
    }

    /** Passes the outcome of one of the client's futures to code that completes this one. Call it before the program gets this future. */
    public <A> void completeAfter(CompletableFuture<A> own, BiConsumer<A, @Nullable Throwable> complete) {
        // A call that is refused at once has failed when it returns. It has no callback yet.
        boolean isImmediate = own.isDone();
        var _ = own.whenComplete((value, failure) -> {
            completion.set(() -> complete.accept(value, failure));
            if (isImmediate) {
                finishOnExecutor();
            } else if (isInternal) {
                ifInternal.execute(this::finish);
            } else {
                exit.execute(this::finishOnExecutor);
            }
        });
    }

    private void finishOnExecutor() {
        try {
            executor.execute(this::finish);
        } catch (Throwable rejected) {
            finish();
        }
    }

    private void finish() {
        Runnable taken = completion.getAndSet(null);
        if (taken != null) {
            taken.run();
        }
    }
}
