package io.raftlite.node.group;

import io.raftlite.common.Timer;
import io.raftlite.node.calls.FutureCompleter;
import io.raftlite.node.engine.Engine;
import io.raftlite.node.engine.GroupLifecycle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Waits until a node knows a leader and has applied everything that was committed by then. */
final class ReadinessWaiter {
    private static final Duration PAUSE = Duration.ofMillis(50);
    /** How long to wait for a leader before checking whether the future is canceled. */
    private static final Duration RECHECK = Duration.ofSeconds(10);

    private final Engine engine;
    private final GroupLifecycle lifecycle;
    private final Runnable caughtUp;
    private final CompletableFuture<Void> ready;

    /** @param caughtUp runs before the future completes */
    ReadinessWaiter(Engine engine, GroupLifecycle lifecycle, FutureCompleter completer, Runnable caughtUp) {
        this.caughtUp = caughtUp;
        this.engine = engine;
        this.lifecycle = lifecycle;
        this.ready = completer.newFuture();
    }

    CompletableFuture<Void> await() {
        check();
        return ready;
    }

    private void check() {
        if (ready.isDone()) {
            // The caller has canceled the future.
            return;
        }
        if (lifecycle.isStopping()) {
            ready.completeExceptionally(lifecycle.reason());
            return;
        }
        var unused = engine.await(status -> !status.leader().isNone() || lifecycle.isStopping(), RECHECK)
                .thenCompose(status -> engine.readNothing())
                .whenCompleteAsync(
                        (applied, failure) -> {
                            if (failure == null) {
                                caughtUp.run();
                                ready.complete(null);
                            } else {
                                Timer.OF_NODES.after(PAUSE, engine.background(), this::check);
                            }
                        },
                        // Callbacks may block, which the thread of the state machine must not.
                        engine.background());
    }
}
