package io.raftlite.client.http;

import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.StatusResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * When a request at one node times out. That of a query moves on while the node works on it: another node would take as long, and its
 * state machine would be blocked too. Thread-safe.
 *
 * <p>In the last third of each period, the node is asked for its status. A node that is silent or stalled reports no query, and is left at the usual time.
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
            var _ = ask(node, deadline).thenAccept(response -> {
                StatusResponse status = response.nodeStatus();
                take(status);
                askAll(others(response, status), deadline);
            });
        }
        return false;
    }

    private void askAll(List<URI> addresses, Deadline deadline) {
        for (URI address : addresses) {
            var _ = ask(address, deadline).thenAccept(response -> take(response.nodeStatus()));
        }
    }

    private CompletableFuture<NodeResponse> ask(URI address, Deadline deadline) {
        return caller.get(address, ApiRoute.STATUS.path(), deadline.left());
    }

    /** Returns who else may have the query: a node without the group forwards it, and a load balancer picks any node. */
    private List<URI> others(NodeResponse response, StatusResponse status) {
        if (status.url().equals(node.toString())) {
            return List.of();
        }
        Stream<URI> members = status.members().stream()
                .filter(member -> !member.self())
                .flatMap(member -> Endpoint.member(member.url()).stream());
        return Stream.concat(members, response.otherNodes().stream()).toList();
    }

    private synchronized void take(StatusResponse status) {
        if (hasAsked && status.runsQueryWithin(System.nanoTime() - sentNanos)) {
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
