package io.raftlite.node.group;

import io.raftlite.common.FutureCopies;
import io.raftlite.common.Timer;
import io.raftlite.node.calls.FutureCompleter;
import io.raftlite.node.engine.Engine;
import io.raftlite.node.engine.GroupLifecycle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Waits until a node knows a leader and has applied everything that was committed by then. Callers share one read at a time. Those
 * that come while it is in flight share the next one, because it may miss what was committed before their call. Thread-safe.
 */
final class ReadinessWaiter {
    private static final Duration PAUSE = Duration.ofMillis(50);
    /** How long to wait for a leader before checking again. */
    private static final Duration RECHECK = Duration.ofSeconds(10);

    private final Engine engine;
    private final GroupLifecycle lifecycle;
    private final Runnable caughtUp;
    private final FutureCompleter completer;

    private boolean isChecking;
    private @Nullable Round next;

    private record Round(CompletableFuture<Void> ready, FutureCopies<Void> copies) {}

    /** @param caughtUp runs before the future completes */
    ReadinessWaiter(Engine engine, GroupLifecycle lifecycle, FutureCompleter completer, Runnable caughtUp) {
        this.caughtUp = caughtUp;
        this.engine = engine;
        this.lifecycle = lifecycle;
        this.completer = completer;
    }

    CompletableFuture<Void> await() {
        if (lifecycle.isStopping()) {
            return CompletableFuture.failedFuture(lifecycle.reason());
        }
        CompletableFuture<Void> copy;
        synchronized (this) {
            if (next == null) {
                CompletableFuture<Void> ready = new CompletableFuture<>();
                next = new Round(ready, new FutureCompleter(engine.background()).copiesOf(ready));
            }
            copy = completer.copy(next.copies);
            if (isChecking) {
                return copy;
            }
            isChecking = true;
        }
        beginNext();
        return copy;
    }

    private void beginNext() {
        Round round;
        synchronized (this) {
            round = next;
            next = null;
            isChecking = round != null;
        }
        if (round != null) {
            var _ = round.ready.whenComplete((done, failure) -> beginNext());
            check(round.ready);
        }
    }

    private void check(CompletableFuture<Void> ready) {
        if (lifecycle.isStopping()) {
            ready.completeExceptionally(lifecycle.reason());
            return;
        }
        var _ = engine.await(status -> !status.leader().isNone() || lifecycle.isStopping(), RECHECK)
                .thenCompose(status -> engine.readNothing())
                .whenCompleteAsync(
                        (applied, failure) -> {
                            if (failure == null) {
                                caughtUp.run();
                                ready.complete(null);
                            } else {
                                Timer.OF_NODES.after(PAUSE, engine.background(), () -> check(ready));
                            }
                        },
                        // Callbacks may block, which the thread of the state machine must not.
                        engine.background());
    }
}
