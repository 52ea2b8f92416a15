package io.raftlite.node.api;

import io.raftlite.RaftException;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.calls.ResultReceiver;
import io.raftlite.replica.Applied;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * Waits for the results of one batch, and limits the memory that they use until all have arrived. Large results beyond the
 * limit are dropped as they arrive.
 */
public final class BatchResults implements AutoCloseable {
    /**
     * When the results have reached this size, later queries are refused: the size of a value is not known in advance.
     */
    public static final int MAX_RESULT_BYTES = 8 << 20;

    public static final String TOO_LARGE = "the results of this batch are too large together; send this query again";

    /** Refuses the result of a query, which can be repeated. */
    public static final UnaryOperator<Applied> REFUSE_QUERY = result -> {
        throw new RaftException.Overloaded(TOO_LARGE);
    };

    /** A write's result is usually not longer. Results up to this size are not charged to the budget. */
    private static final int SHORT_BYTES = 64;

    private final ByteBudget.Share share;
    /** The results that have not arrived, and one more until {@link #all} is called. */
    private final AtomicInteger missing = new AtomicInteger(1);

    private final CompletableFuture<Void> all = new CompletableFuture<>();
    private long bytes;

    public BatchResults(ByteBudget.Share share) {
        this.share = share;
    }

    /**
     * Returns the receiver for the result of one command, which completes {@code result}.
     *
     * @param onNoMemory returns a replacement for a result without memory, or throws a {@link RaftException}
     */
    public ResultReceiver expect(CompletableFuture<Applied> result, UnaryOperator<Applied> onNoMemory) {
        missing.incrementAndGet();
        return new ResultReceiver() {
            @Override
            public void onResult(Applied applied) {
                int size = applied.result().remaining();
                try {
                    count(result.complete(size <= SHORT_BYTES || take(size) ? applied : onNoMemory.apply(applied)));
                } catch (RaftException refusal) {
                    onFailure(refusal);
                }
            }

            @Override
            public void onFailure(Throwable failure) {
                count(result.completeExceptionally(failure));
            }
        };
    }

    private void count(boolean isNew) {
        if (isNew && missing.decrementAndGet() == 0) {
            all.complete(null);
        }
    }

    /** Completes when every result has arrived or failed. Call it once, after the last {@link #expect}. */
    public CompletableFuture<Void> all() {
        count(true);
        return all;
    }

    private synchronized boolean take(long more) {
        // The first result may exceed the limit of a batch, so that a client that retries the others makes progress.
        boolean isTaken = (bytes == 0 || bytes + more <= Math.min(MAX_RESULT_BYTES, share.maxBytes()))
                && (more <= ByteBudget.SMALL_BYTES ? share.takeSmall(more) : share.take(more));
        if (isTaken) {
            bytes += more;
        }
        return isTaken;
    }

    @Override
    public synchronized void close() {
        share.close();
    }
}
