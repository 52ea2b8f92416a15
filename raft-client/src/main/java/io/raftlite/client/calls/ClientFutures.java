package io.raftlite.client.calls;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.callbacks.ProgramFuture;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.common.Futures;
import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the futures that the client returns. They fail only with a {@link RaftClientException}, which is not wrapped.
 */
public final class ClientFutures {
    private static final Logger logger = LoggerFactory.getLogger(ClientFutures.class);
    private static final Set<String> UNMEASURED_CODES =
            Set.of(ClientCodes.LOCK_HELD, ClientCodes.PLACE_LEFT, ClientCodes.INTERRUPTED);

    private final Callbacks exit;

    private final Executor executor;
    private final BooleanSupplier isClosed;
    private final BiConsumer<Duration, String> meter;

    /**
     * @param executor completes the futures
     * @param meter receives how long each call took, and how it ended
     */
    public ClientFutures(
            Callbacks exit, Executor executor, BooleanSupplier isClosed, BiConsumer<Duration, String> meter) {
        this.exit = exit;
        this.executor = executor;
        this.isClosed = isClosed;
        this.meter = meter;
    }

    /** Begins a call whose future fails if the state machine rejects the command. */
    public <A, T> CompletableFuture<T> begin(Supplier<CompletableFuture<A>> request, Function<A, T> done) {
        return begin(request, done, no -> {
            throw no;
        });
    }

    /**
     * Begins a call.
     *
     * @param request sends the request; may throw if the request is invalid
     * @param done converts the response to the result
     * @param no converts a rejection by the state machine to the result
     */
    public <A, T> CompletableFuture<T> begin(
            Supplier<CompletableFuture<A>> request, Function<A, T> done, Function<No, T> no) {
        // The meter is code of the program, so an internal future takes the exit too.
        ProgramFuture<T> result = new ProgramFuture<>(exit, executor, exit);
        long begun = System.nanoTime();
        try {
            if (isClosed.getAsBoolean()) {
                throw closed();
            }
            result.completeAfter(request.get(), (response, failure) -> {
                if (failure instanceof CancellationException && result.isDone()) {
                    // The program has ended its own wait, which is no failure to measure.
                    return;
                }
                Supplier<T> value = () -> failure == null ? done.apply(response) : no.apply(requireNo(failure));
                complete(result, value, begun);
            });
        } catch (RaftClientException refusal) {
            measure(begun, refusal.code());
            result.completeExceptionally(refusal);
        }
        return result;
    }

    /** Measures a failed acquisition. A lock that another one holds is no failure of the cluster, nor is a wait that the program has ended. */
    public void measureAcquisition(long begunNanos, RaftClientException failure) {
        if (!UNMEASURED_CODES.contains(failure.code())) {
            measure(begunNanos, failure.code());
        }
    }

    private void measure(long begun, String outcome) {
        try {
            meter.accept(Duration.ofNanos(System.nanoTime() - begun), outcome);
        } catch (Throwable failure) {
            logger.warn("a call could not be measured", failure);
        }
    }

    private <T> void complete(CompletableFuture<T> result, Supplier<T> value, long begun) {
        T converted;
        try {
            converted = value.get();
        } catch (Throwable failure) {
            RaftClientException reason = toClientException(failure);
            measure(begun, reason.code());
            result.completeExceptionally(reason);
            return;
        }
        measure(begun, "done");
        result.complete(converted);
    }

    private static No requireNo(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof No no) {
            return no;
        }
        throw toClientException(cause);
    }

    private static RaftClientException failed(Throwable bug) {
        RaftClientException failure = new OutcomeUnknown(
                "the client itself failed, and it is not known whether the request took effect: " + bug,
                ErrorCodes.INTERNAL,
                "read before you try again, and report this error with its stack trace");
        failure.addSuppressed(bug);
        return failure;
    }

    /**
     * Waits for a future that has its own timeout, and ignores its failure. An interrupt stays set, but does not end the wait,
     * because an interrupted thread must still release its locks and leases.
     */
    public static void awaitQuietly(CompletableFuture<?> work) {
        try {
            ProgramFuture.internal(work).join();
        } catch (CompletionException | CancellationException failure) {
            logger.debug("not ended in time", failure);
        }
    }

    /**
     * Waits for the result of a call.
     *
     * @throws RaftClientException if the call failed, or the thread was interrupted, whose flag stays set
     */
    public static <T> T await(CompletableFuture<T> call) {
        try {
            return ProgramFuture.internal(call).get();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new Unavailable("the thread was interrupted while it waited", ClientCodes.INTERRUPTED, "");
        } catch (ExecutionException failure) {
            throw toClientException(failure.getCause());
        }
    }

    /** Returns the reason of a failed call. */
    public static RaftClientException toClientException(@Nullable Throwable failure) {
        Throwable cause = failure == null ? new IllegalStateException("no cause") : Futures.unwrap(failure);
        return cause instanceof RaftClientException known ? known : failed(cause);
    }

    /** Returns the error for all calls of a closed client. */
    public static Unavailable closed() {
        return new Unavailable("the client is closed; nothing was done", ClientCodes.CLOSED, "create another client");
    }

    /** Returns whether a request was certainly not applied, and another attempt would fail too. */
    public static boolean isFinal(Throwable failure) {
        RaftClientException reason = toClientException(failure);
        return !reason.isRetryable() && !(reason instanceof OutcomeUnknown);
    }
}
