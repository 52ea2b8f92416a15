package io.raftlite.client.calls;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.protocol.ErrorCodes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Chooses the way of one client's commands and queries: in the session, in a batch without it, or as a request of their own. */
public final class CommandSender {
    /** How long no frames of the store are sent after an older node has refused one, or the token has no session left. */
    private static final long FALLBACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LeaderCaller leader;
    private final Optional<SessionWriter> session;
    private final BoundedSendQueue.Sender sender;
    private volatile long fallbackUntilNanos = System.nanoTime();

    /** @param session may be shared with other clients of the same group */
    CommandSender(LeaderCaller leader, Optional<SessionWriter> session, BooleanSupplier isClosed) {
        this.leader = leader;
        this.session = session;
        this.sender = (request, deadline) -> isClosed.getAsBoolean()
                ? CompletableFuture.failedFuture(ClientFutures.closed())
                : leader.send(request, deadline);
    }

    public CompletableFuture<NodeResponse> send(ClientRequest request) {
        return request.isOnce() && request.isBatchable() && session.isPresent()
                ? session.get().send(sender, request)
                : leader.send(request);
    }

    /**
     * Sends a {@linkplain ClientRequest#isStoreFrame frame of the store}.
     *
     * @param fallback has the same effect at every node, and an idempotency key. It is sent only if the frame was certainly not applied
     */
    public CompletableFuture<NodeResponse> send(ClientRequest frame, Supplier<ClientRequest> fallback) {
        if ((frame.isOnce() && session.isEmpty()) || System.nanoTime() - fallbackUntilNanos < 0) {
            return leader.send(fallback.get());
        }
        return send(frame).exceptionallyCompose(failure -> {
            RaftClientException reason = ClientFutures.toClientException(failure);
            boolean isOlderNode = reason instanceof RaftClientException.InvalidCommand
                    && reason.code().equals(ErrorCodes.MALFORMED);
            if (isOlderNode || reason.code().equals(LeaderRequest.SESSION_QUOTA)) {
                fallbackUntilNanos = System.nanoTime() + FALLBACK_NANOS;
            } else if (!reason.code().equals(SessionWriter.OTHER_INCARNATION)) {
                return CompletableFuture.failedFuture(reason);
            }
            return leader.send(fallback.get());
        });
    }

    public long expiredSessions() {
        return session.map(SessionWriter::expiries).orElse(0L);
    }

    /** Fails the requests of this client that wait. */
    public void close() {
        session.ifPresent(shared -> shared.cancel(sender));
        leader.close();
    }
}
