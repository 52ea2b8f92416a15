package io.raftlite.node.store;

import io.raftlite.common.Timer;
import io.raftlite.node.Leadership;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Advances the log time while nobody sends commands, so that leases expire on time. Only the leader does it.
 *
 * <p>It logs an empty renewal when a lease expires, and periodically before that: a new leader continues from the time
 * of the last entry, so every TTL would be extended by the time since then.
 */
final class LeaseExpiry {
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final ByteBuffer ADVANCE_TIME = LeaseCommand.renew(List.of()).asReadOnlyBuffer();

    /** The longest time without a command while there are leases. */
    private static final long MAX_IDLE_MILLIS = 5_000;

    private final LongSupplier nanoTime;
    private volatile boolean hasLeases;
    private volatile long dueNanos;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    /** The last empty renewal. It may fail, if the node is overloaded, its disk is full, or it no longer leads. */
    private CompletableFuture<Applied> last = CompletableFuture.completedFuture(null);

    LeaseExpiry(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Called by the state machine's thread after each command.
     *
     * @param nowMillis the log time of the command
     * @param nextEndMillis the log time when the next lease expires, or {@link Long#MAX_VALUE}
     */
    void applied(long nowMillis, long nextEndMillis) {
        if (nextEndMillis != Long.MAX_VALUE) {
            long pauseMillis = Math.min(nextEndMillis - nowMillis, MAX_IDLE_MILLIS);
            dueNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
            hasLeases = true;
        } else if (hasLeases) {
            hasLeases = false;
        }
    }

    /** Returns whether the log time must be advanced now, by this node's clock. */
    boolean isDue() {
        return hasLeases && nanoTime.getAsLong() - dueNanos >= 0;
    }

    boolean needsStart() {
        return hasLeases && !isRunning.get();
    }

    /**
     * Starts to check ten times a second, as long as there are leases and this node leads. Does not block. One call a
     * second suffices, because that is the shortest TTL.
     */
    void start(Leadership leadership) {
        if (!isRunning.getAndSet(true)) {
            check(leadership);
        }
    }

    private void check(Leadership leadership) {
        boolean isPlanned = false;
        try {
            if (!leadership.isOver() && hasLeases) {
                if (isDue() && last.isDone()) {
                    last = leadership.submit(ADVANCE_TIME);
                }
                var unused = Timer.OF_NODES.schedule(Timer.aligned(PAUSE), () -> check(leadership));
                isPlanned = true;
            }
        } finally {
            if (!isPlanned) {
                isRunning.set(false);
            }
        }
    }
}
