package io.raftlite.http;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the bytes per second of all callers together, and allows short bursts.
 *
 * <p>Instead of counting tokens it stores the time at which the bucket is empty again: taking bytes moves that time forward,
 * and the caller waits until it has come. That is fair: two callers that alternate get the same rate.
 *
 * @hidden
 */
public final class TokenBucket {
    /** Blocks the calling thread; tests replace it. */
    interface Pause {
        void sleep(long nanos) throws InterruptedException;
    }

    private static final long BURST_NANOS = 100_000_000;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int MIN_CHUNK = 512;
    private static final int MAX_CHUNK = 64 << 10;

    private final long bytesPerSecond;
    private final LongSupplier nanoTime;
    private final Pause pause;
    private long emptyNanos;

    /**
     * Creates a limit of {@code bytesPerSecond}, on the clock of this machine.
     *
     * @throws IllegalArgumentException if that is less than 1
     */
    public TokenBucket(long bytesPerSecond) {
        this(bytesPerSecond, System::nanoTime, TimeUnit.NANOSECONDS::sleep);
    }

    TokenBucket(long bytesPerSecond, LongSupplier nanoTime, Pause pause) {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException("a rate must be 1 byte per second or more, not " + bytesPerSecond);
        }
        this.bytesPerSecond = bytesPerSecond;
        this.nanoTime = nanoTime;
        this.pause = pause;
        this.emptyNanos = nanoTime.getAsLong() - BURST_NANOS;
    }

    /** Returns how many bytes to take at a time, so that a low rate is even too. */
    int chunkBytes() {
        return (int) Math.max(MIN_CHUNK, Math.min(MAX_CHUNK, bytesPerSecond / 50));
    }

    /** Waits until {@code bytes} may pass. */
    public void take(long bytes) throws InterruptedException {
        long nanos = reserve(bytes);
        if (nanos > 0) {
            pause.sleep(nanos);
        }
    }

    private synchronized long reserve(long bytes) {
        long now = nanoTime.getAsLong();
        if (emptyNanos - (now - BURST_NANOS) < 0) {
            emptyNanos = now - BURST_NANOS;
        }
        emptyNanos += (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        return emptyNanos - now;
    }
}
