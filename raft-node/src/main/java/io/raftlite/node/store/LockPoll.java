package io.raftlite.node.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlite.common.Timer;
import io.raftlite.node.api.Gateway;
import io.raftlite.node.http.LongPoll;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.node.port.WaitBudget;
import io.raftlite.node.route.ApiRequest;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.Problem;
import io.raftlite.node.route.ProblemException;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.replica.Consistency;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;

/** One request that waits until a waiter holds its lock, for as long as its {@code ?wait=} says. */
final class LockPoll {
    /** Ends a wait whose response is known already. */
    private static final Reply ENDED = new Reply(Reply.Outcome.NOT_FOUND, "", 0);

    private final Gateway gateway;
    private final LockWaits waits;
    private final ApiRequest request;
    private final boolean mayWait;
    private final long deadlineNanos;

    /** Gets the last rank of the waiter. It is canceled at the deadline, when the client has left, and when the node stops. */
    private final CompletableFuture<Reply> decided = new CompletableFuture<>();

    LockPoll(Gateway gateway, LockWaits waits, ApiRequest request) {
        Duration wait = LongPoll.waitOf(request).orElse(Duration.ZERO);
        this.gateway = gateway;
        this.waits = waits;
        this.request = request;
        this.mayWait = wait.isPositive();
        this.deadlineNanos = System.nanoTime() + wait.toNanos();
    }

    /** Returns what the handler must return, so that the wait ends with the response, or with the client's connection. */
    CompletableFuture<ApiResponse> until(CompletableFuture<ApiResponse> response) {
        if (!mayWait) {
            return response;
        }
        // Unlike a cancellation, this costs no stack trace.
        var _ = response.whenComplete((sent, failure) -> decided.complete(ENDED));
        return LongPoll.of(decided, response);
    }

    /**
     * Responds with the rank of a waiter, once that is first or gone, or the time is over.
     *
     * @param query has a lease only if this request has appended the waiter
     */
    CompletableFuture<ApiResponse> await(
            QueueQuery query, Consistency consistency, long minIndex, Function<Reply, ApiResponse> response) {
        if (!mayWait) {
            return rank(Query.queue(query), consistency, minIndex).thenApply(response);
        }
        return rank(waits.open(query, decided), consistency, minIndex).thenCompose(rank -> {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (rank.version() == 0 || leftNanos <= 0) {
                return completedFuture(response.apply(rank));
            }
            try {
                hold(Duration.ofNanos(leftNanos));
            } catch (ProblemException full) {
                // A request that has appended the waiter must return its token. A poll is refused, so that its client
                // pauses.
                return completedFuture(
                        query.lease() == 0 ? Problem.ofInvalid(full, gateway.members()) : response.apply(rank));
            }
            return LongPoll.of(
                    request, gateway.members(), decided, () -> lastRank(query).thenApply(response));
        });
    }

    private void hold(Duration left) {
        WaitBudget.Slot slot =
                WaitBudget.ofProcess().admit(request.sender().rights().client());
        Future<?> timeout =
                Timer.OF_NODES.schedule(left, () -> gateway.node().background().execute(() -> decided.cancel(false)));
        var _ = decided.whenComplete((rank, canceled) -> {
            timeout.cancel(false);
            slot.close();
        });
    }

    private CompletableFuture<Reply> lastRank(QueueQuery query) {
        return decided.isCancelled() ? rank(Query.queue(query), Consistency.STALE, 0) : decided;
    }

    private CompletableFuture<Reply> rank(ByteBuffer query, Consistency consistency, long minIndex) {
        return gateway.node()
                .calls()
                .read(query, consistency, minIndex)
                .thenApply(applied -> Reply.decode(applied.result()));
    }
}
