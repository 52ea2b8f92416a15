package io.raftlite.client.recipes;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** The task of a {@link Term} with two callbacks. An interrupt alone could not end it, because the first callback may swallow that. */
final class CallbackTask implements LeaderElection.Task {
    private final LongConsumer granted;
    private final Runnable revoked;
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    CallbackTask(LongConsumer granted, Runnable revoked) {
        this.granted = granted;
        this.revoked = revoked;
    }

    @Override
    public void run(long token) {
        if (isOver()) {
            return;
        }
        try {
            granted.accept(token);
            over.join();
        } finally {
            stop(Thread.currentThread());
            Thread.interrupted();
            revoked.run();
        }
    }

    /** Ends the term, which runs on this thread. Only the first callback is interrupted. */
    synchronized void stop(Thread thread) {
        if (over.complete(null) && thread != Thread.currentThread()) {
            thread.interrupt();
        }
    }

    boolean isOver() {
        return over.isDone();
    }
}
