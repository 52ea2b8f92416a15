package io.raftlite.http;

import io.raftlite.NodeId;
import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import okhttp3.Call;

/**
 * Cancels the requests to a former leader that does not respond within a grace period, because it hangs or cannot be
 * reached. A former leader that is alive learns the outcome from the next leader, and responds in that time. Thread-safe.
 *
 * @hidden
 */
public final class LeaderCalls {
    private final Function<NodeId, CompletableFuture<Boolean>> watch;
    private final Duration grace;
    private volatile BiConsumer<Long, Runnable> timer =
            (nanos, task) -> new Timer("raft-http-timer").after(nanos, task);

    /** For each monitored node, its calls in flight and the callbacks that cancel them. Guarded by itself. */
    private final Map<NodeId, Map<Object, Runnable>> open = new HashMap<>();

    /**
     * Creates the monitor.
     *
     * @param watch completes with true when the node has lost its leadership, or with false after a while if it still leads
     * @param grace how long a former leader may take to respond
     */
    public LeaderCalls(Function<NodeId, CompletableFuture<Boolean>> watch, Duration grace) {
        this.watch = watch;
        this.grace = grace;
    }

    /** Registers a call to a leader. */
    public void begin(NodeId leader, Call call) {
        begin(leader, call, call::cancel, timer);
    }

    /**
     * Registers a call. {@code nodeTimer} runs a task after a delay in nanoseconds, and replaces this object's own timer
     * thread.
     */
    void begin(NodeId leader, Object call, Runnable cancel, BiConsumer<Long, Runnable> nodeTimer) {
        timer = nodeTimer;
        synchronized (open) {
            boolean isWatched = open.containsKey(leader);
            open.computeIfAbsent(leader, _ -> new LinkedHashMap<>()).put(call, cancel);
            if (isWatched) {
                return;
            }
        }
        watch(leader);
    }

    /** Removes a call to a leader that has ended. */
    public void end(NodeId leader, Call call) {
        remove(leader, call);
    }

    void remove(NodeId leader, Object call) {
        synchronized (open) {
            Map<Object, Runnable> calls = open.get(leader);
            if (calls != null) {
                calls.remove(call);
            }
        }
    }

    private void watch(NodeId leader) {
        onLeadership(leader, watch.apply(leader));
    }

    /** Monitors a leader as long as calls to it are in flight; all calls to a node share one future. */
    private void onLeadership(NodeId leader, CompletableFuture<Boolean> watched) {
        var _ = watched.thenAccept(isDeposed -> {
            if (isDeposed) {
                timer.accept(grace.toNanos(), () -> cancelCalls(leader));
            } else if (isOpen(leader)) {
                watch(leader);
            }
        });
    }

    /** Returns whether calls to a node are open; if not, it is no longer monitored. */
    private boolean isOpen(NodeId leader) {
        synchronized (open) {
            return open.computeIfPresent(leader, (same, calls) -> calls.isEmpty() ? null : calls) != null;
        }
    }

    private void cancelCalls(NodeId leader) {
        CompletableFuture<Boolean> isStillDeposed = watch.apply(leader);
        if (!isStillDeposed.getNow(false)) {
            onLeadership(leader, isStillDeposed);
            return;
        }
        Map<Object, Runnable> late;
        synchronized (open) {
            late = open.remove(leader);
        }
        if (late != null) {
            late.values().forEach(Runnable::run);
        }
    }
}
