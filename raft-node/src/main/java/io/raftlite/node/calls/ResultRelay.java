package io.raftlite.node.calls;

import io.raftlite.replica.Applied;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes a result to a receiver, once, where a future is required. It keeps no reference to the result, and so it never becomes
 * done. The replica keeps the futures of all commands that are applied together until the last one has its result, so large
 * results in them could use up the memory.
 */
public final class ResultRelay extends CompletableFuture<Applied> {
    private final AtomicReference<@Nullable ResultReceiver> waiting;

    public ResultRelay(ResultReceiver receiver) {
        this.waiting = new AtomicReference<>(receiver);
    }

    public ResultRelay(CompletableFuture<Applied> future) {
        this(ResultReceiver.completing(future));
    }

    @Override
    public boolean complete(Applied applied) {
        ResultReceiver receiver = waiting.getAndSet(null);
        if (receiver != null) {
            receiver.onResult(applied);
        }
        return receiver != null;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        ResultReceiver receiver = waiting.getAndSet(null);
        if (receiver != null) {
            receiver.onFailure(failure);
        }
        return receiver != null;
    }
}
