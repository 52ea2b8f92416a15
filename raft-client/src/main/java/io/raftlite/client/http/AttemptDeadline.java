package io.raftlite.client.http;

import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.StatusResponse;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * When a request at one node times out. That of a query moves on while the node works on it: another node would take as long, and its
 * state machine would be blocked too. Thread-safe.
 *
 * <p>In the last third of each period, the node is asked for its status. A node that is silent, stalled, or of a release before 1.5 reports none, and is left at the usual time.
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
            Deadline deadline = Deadline.in(Duration.ofNanos(dueNanos - now), now);
            var unused = ask(node, deadline).thenAccept(status -> askOthers(status, deadline));
        }
        return false;
    }

    private CompletableFuture<StatusResponse> ask(URI address, Deadline deadline) {
        return StreamingCall.status(caller.get(address, StatusResponse.PATH, deadline.left()))
                .thenApply(this::take);
    }

    /** Behind a load balancer, another node than the one with the query may have sent this status. */
    private void askOthers(StatusResponse status, Deadline deadline) {
        if (!status.url().equals(node.toString())) {
            status.members().stream()
                    .filter(member -> !member.self())
                    .flatMap(member -> Endpoint.member(member.url()).stream())
                    .forEach(member -> {
                        var unused = ask(member, deadline);
                    });
        }
    }

    private synchronized StatusResponse take(StatusResponse status) {
        if (hasAsked && status.runsQueryWithin(System.nanoTime() - sentNanos)) {
            dueNanos += Math.min(periodNanos, limitNanos - dueNanos);
            hasAsked = false;
        }
        return status;
    }

    Duration leftAtMost() {
        return Duration.ofNanos(Math.max(0, limitNanos - System.nanoTime()));
    }

    synchronized boolean mayMove() {
        return limitNanos - dueNanos > 0;
    }
}
