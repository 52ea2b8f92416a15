package io.raftlite.sim;

import java.time.Duration;

/**
 * Waits until the real clock has advanced since this object was created, so that a repeated check exposes a state
 * machine that reads the clock. This is the only class of the package that reads a real clock.
 */
final class WallClockWaiter {
    private final long firstMillis = System.currentTimeMillis();

    /** Waits until the clock is in a later {@code unit}, such as a second, than when this object was created. */
    void awaitNext(Duration unit) {
        long then = firstMillis / unit.toMillis();
        while (System.currentTimeMillis() / unit.toMillis() == then) {
            // Spin for a second at most; this package may not use Thread.
        }
    }

    /** Returns whether more than this time has passed since this object was created. */
    boolean hasPassed(Duration time) {
        return System.currentTimeMillis() - firstMillis > time.toMillis();
    }
}
