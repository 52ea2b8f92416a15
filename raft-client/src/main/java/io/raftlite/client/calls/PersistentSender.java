package io.raftlite.client.calls;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends one numbered write of a session again until its outcome is known, beyond the client's timeout. Its number stays in use meanwhile,
 * so the cluster keeps its result. Attempts run one after the other, so no lock is needed.
 */
final class PersistentSender implements BoundedSendQueue.Sender {
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** A cluster that responds serves other writes. After so many refusals, attempts are rare, and end if this number holds those up. */
    private static final int MANY_REFUSALS = 50;

    private static final Duration LONG_PAUSE = Duration.ofSeconds(1);

    /** After these, the write has no effect any more. */
    private static final Set<String> VOID = Set.of(ErrorCodes.CLUSTER_REPLACED, ErrorCodes.LEASE_EXPIRED);

    private final LeaderCaller leader;
    private final BooleanSupplier isBacklogged;
    private final Predicate<RaftClientException> keepsTrying;
    private @Nullable RaftClientException unknown;
    private int refusals;

    PersistentSender(LeaderCaller leader, BooleanSupplier isBacklogged, Predicate<RaftClientException> keepsTrying) {
        this.leader = leader;
        this.isBacklogged = isBacklogged;
        this.keepsTrying = keepsTrying;
    }

    @Override
    public CompletableFuture<NodeResponse> send(ClientRequest request, Deadline deadline) {
        CompletableFuture<NodeResponse> result = new CompletableFuture<>();
        attempt(request, deadline, result);
        return result;
    }

    private void attempt(ClientRequest request, Deadline deadline, CompletableFuture<NodeResponse> result) {
        CompletableFuture<NodeResponse> sent = leader.send(request, deadline);
        var unused = sent.whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
                return;
            }
            RaftClientException reason = ClientFutures.toClientException(failure);
            count(reason);
            RaftClientException first = unknown;
            if (first == null) {
                result.completeExceptionally(reason);
            } else if (mayRetry(reason) && keepsTrying.test(first)) {
                Duration pause = refusals > MANY_REFUSALS ? LONG_PAUSE : PAUSE;
                leader.caller().later(pause.toNanos(), () -> attempt(request, leader.deadline(), result));
            } else {
                // A release after the client's close needs the result, so that is then fetched once more.
                finish(leader.orAfterClose(sent, request), first, result);
            }
        });
    }

    private void count(RaftClientException reason) {
        if (reason instanceof RaftClientException.OutcomeUnknown) {
            unknown = unknown == null ? reason : unknown;
        } else if (!(reason instanceof RaftClientException.Unavailable)) {
            refusals++;
        }
    }

    private boolean mayRetry(RaftClientException reason) {
        return !ClientCodes.LOST_RESULT.contains(reason.code())
                && !VOID.contains(reason.code())
                && !(refusals > MANY_REFUSALS && isBacklogged.getAsBoolean())
                && !leader.caller().isClosed();
    }

    private static void finish(
            CompletableFuture<NodeResponse> last, RaftClientException first, CompletableFuture<NodeResponse> result) {
        var unused = last.whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
            } else {
                result.completeExceptionally(new RaftClientException.OutcomeUnknown(
                        String.valueOf(first.getMessage()),
                        ClientFutures.toClientException(failure).code(),
                        first.hint()));
            }
        });
    }
}
