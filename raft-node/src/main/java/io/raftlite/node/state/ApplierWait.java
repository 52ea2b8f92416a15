package io.raftlite.node.state;

import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Waits for a long task of the applier. It polls, because an applier that is stopped by force drops its tasks. */
public final class ApplierWait {
    private ApplierWait() {}

    /** Returns the result of a task; empty if the node stops first. */
    public static <T> Optional<T> await(CompletableFuture<T> result, BooleanSupplier isStopping)
            throws InterruptedIOException, ExecutionException {
        while (!isStopping.getAsBoolean()) {
            try {
                return Optional.of(result.get(1, TimeUnit.SECONDS));
            } catch (TimeoutException notYet) {
                // A large state takes minutes.
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the thread was interrupted");
            }
        }
        return Optional.empty();
    }
}
