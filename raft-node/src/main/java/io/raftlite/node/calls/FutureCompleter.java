package io.raftlite.node.calls;

import io.raftlite.common.FutureCopies;
import io.raftlite.node.threads.SharedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of applications on the executor that they chose, so that slow callbacks do not stop the node.
 */
public final class FutureCompleter {
    private final Executor executor;
    private volatile Supplier<@Nullable Thread> applier = () -> null;

    public FutureCompleter(Executor executor) {
        this.executor = executor;
    }

    /**
     * Sets the supplier of the thread that applies commands. That thread must not wait for these futures, because it
     * produces their results.
     */
    public void setApplier(Supplier<@Nullable Thread> thread) {
        applier = thread;
    }

    public <T> CompletableFuture<T> newFuture() {
        return new NodeFuture<>();
    }

    /** Completes the future with a value or a reason for failure. */
    <T> void complete(CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
        Runnable completion = () -> {
            if (failure == null) {
                future.complete(value);
            } else {
                future.completeExceptionally(failure);
            }
        };
        try {
            executor.execute(completion);
        } catch (Throwable refused) {
            // The executor has stopped or has no more threads; the result must not be lost.
            completion.run();
        }
    }

    /** Returns a future that is completed on the executor with the result of {@code inner}. */
    public <T> CompletableFuture<T> relay(CompletableFuture<T> inner) {
        CompletableFuture<T> future = newFuture();
        relay(inner, future);
        return future;
    }

    private <T> void relay(CompletableFuture<T> inner, CompletableFuture<T> future) {
        var _ = inner.whenComplete((value, failure) -> complete(future, value, failure));
    }

    /** Returns the copies of a future that may stay open for long. They are completed on the executor. */
    public <T> FutureCopies<T> copiesOf(CompletableFuture<T> inner) {
        return new FutureCopies<>(inner, this::relay);
    }

    /** Returns a copy for an application. */
    public <T> CompletableFuture<T> copy(FutureCopies<T> copies) {
        return copies.copy(onCallback -> new NodeFuture<T>() {
            @Override
            public <U> CompletableFuture<U> newIncompleteFuture() {
                onCallback.accept(this);
                return super.newIncompleteFuture();
            }
        });
    }

    /**
     * A future that applications get from their node. The thread of the state machine cannot wait for it, because that
     * thread produces the result. Such a wait would end only with a timeout, so it fails at once.
     */
    private class NodeFuture<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return newFuture();
        }

        /**
         * Returns the node's own threads for {@code thenApplyAsync} and the like, which would otherwise use the common pool of
         * Java. An executor of the application may be one that must not be blocked.
         */
        @Override
        public Executor defaultExecutor() {
            return executor instanceof SharedThreads own ? own : super.defaultExecutor();
        }

        @Override
        public T join() {
            requireOtherThread();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            requireOtherThread();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            requireOtherThread();
            return super.get(timeout, unit);
        }

        private void requireOtherThread() {
            if (!isDone() && Thread.currentThread() == applier.get()) {
                throw new IllegalStateException(
                        "the thread " + Thread.currentThread().getName()
                                + " must not wait for its own node, which needs it to respond: a state machine cannot call"
                                + " its node, and a callback must add another one instead of waiting");
            }
        }
    }
}
