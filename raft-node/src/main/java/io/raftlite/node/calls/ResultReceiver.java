package io.raftlite.node.calls;

import io.raftlite.replica.Applied;
import java.util.concurrent.CompletableFuture;

/** Receives how a call has ended. Its methods may run on a thread that the node needs, so they must not block. */
public interface ResultReceiver {
    void onResult(Applied applied);

    void onFailure(Throwable failure);

    /** Returns a receiver that completes a future. */
    static ResultReceiver completing(CompletableFuture<Applied> future) {
        return new ResultReceiver() {
            @Override
            public void onResult(Applied applied) {
                future.complete(applied);
            }

            @Override
            public void onFailure(Throwable failure) {
                future.completeExceptionally(failure);
            }
        };
    }

    /** Passes the outcome of a future to this receiver. */
    default void receiveFrom(CompletableFuture<Applied> future) {
        var _ = future.whenComplete((applied, failure) -> {
            if (failure == null) {
                onResult(applied);
            } else {
                onFailure(failure);
            }
        });
    }
}
