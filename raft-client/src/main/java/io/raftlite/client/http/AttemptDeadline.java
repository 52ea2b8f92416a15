package io.raftlite.client.http;

import io.raftlite.protocol.StatusResponse;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a request at one node times out. That of a query moves on while the node works on it: another node would take as long, and its
 * state machine would be blocked too. Thread-safe.
 *
 * <p>In the last third of each period, the node is asked for its status. Only a query that has begun after this request was sent can be
 * this one. A node that is silent, stalled, or of a release before 1.5 reports none, and is left at the usual time.
 */
public final class AttemptDeadline {
    private final HttpCaller caller;
    private final URI node;
    private final long periodNanos;
    private final long limitNanos;
    private final long sentNanos = System.nanoTime();

    private long dueNanos;
    private boolean hasAsked;

    /** @param limit the deadline of the whole request if it is a query, else the same as {@code attempt} */
    public AttemptDeadline(HttpCaller caller, URI node, Deadline attempt, Deadline limit) {
        this.caller = caller;
        this.node = node;
        this.periodNanos = attempt.timeout().toNanos();
        this.dueNanos = attempt.atNanos();
        this.limitNanos = limit.atNanos();
    }

    private boolean mayAsk() {
        return !hasAsked && limitNanos - dueNanos > 0;
    }

    /** Returns when {@link #check} must be called next. */
    public synchronized long nextNanos() {
        return mayAsk() ? dueNanos - periodNanos / 3 : dueNanos;
    }

    /** Returns whether the request has timed out, and asks the node if that is due. Does not block. */
    public synchronized boolean check() {
        long now = System.nanoTime();
        if (now - dueNanos >= 0) {
            return true;
        }
        if (mayAsk() && now - nextNanos() >= 0) {
            hasAsked = true;
            var unused = StreamingCall.status(caller.get(node, StatusResponse.PATH, Duration.ofNanos(dueNanos - now)))
                    .thenAccept(this::take);
        }
        return false;
    }

    private synchronized void take(StatusResponse status) {
        long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos);
        if (status.queryMillis().orElse(Long.MAX_VALUE) <= waitedMillis) {
            dueNanos += Math.min(periodNanos, limitNanos - dueNanos);
            hasAsked = false;
        }
    }

    Duration leftAtMost() {
        return Duration.ofNanos(Math.max(0, limitNanos - System.nanoTime()));
    }

    synchronized boolean mayMove() {
        return limitNanos - dueNanos > 0;
    }
}
