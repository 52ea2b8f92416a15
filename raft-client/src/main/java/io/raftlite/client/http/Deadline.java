package io.raftlite.client.http;

import java.time.Duration;

/** When a request times out, and the timeout from which that was computed. */
public record Deadline(Duration timeout, long atNanos) {
    public static Deadline in(Duration timeout) {
        return in(timeout, System.nanoTime());
    }

    public static Deadline in(Duration timeout, long nowNanos) {
        return new Deadline(timeout, nowNanos + timeout.toNanos());
    }

    public Duration left() {
        return left(System.nanoTime());
    }

    public Duration left(long nowNanos) {
        return Duration.ofNanos(Math.max(0, atNanos - nowNanos));
    }

    public Deadline orEarlier(Deadline other) {
        return other.atNanos - atNanos < 0 ? other : this;
    }

    public boolean isOver() {
        return left().isZero();
    }
}
