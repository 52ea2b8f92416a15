package io.raftlite.node;

import static java.util.Objects.requireNonNull;

import io.raftlite.RaftException;
import io.raftlite.node.backup.RestoreProtocol;
import io.raftlite.node.calls.ReplicaCalls;
import io.raftlite.node.calls.ResultRelay;
import io.raftlite.node.calls.TypedMachineCalls;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.raftlite.typed.TypedMachine;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A period in which this node leads, for tasks that only the leader may run.
 *
 * <p>A leader that was disconnected or paused may continue for a moment after another one has begun. So the effects of
 * a task are fenced twice: commands by {@link #submit(ByteBuffer)}, effects outside of the cluster by {@link #token}.
 *
 * <p>Thread-safe.
 */
public final class Leadership {
    /** What runs while this node leads; see {@code RaftNode.whileLeading}. */
    @FunctionalInterface
    public interface Task {
        /**
         * Works until it is done, or until its thread is interrupted because this node no longer leads or transfers
         * leadership. If the transfer fails, the task runs again in the same term.
         */
        void run(Leadership leadership) throws Exception;
    }

    private final long term;
    private final ReplicaCalls calls;
    private final BooleanSupplier isOver;

    /**
     * For this library only.
     *
     * @hidden
     */
    public Leadership(long term, ReplicaCalls calls, BooleanSupplier isOver) {
        this.isOver = isOver;
        this.term = term;
        this.calls = calls;
    }

    /**
     * Returns the term, which is greater than that of every earlier leader. An external system must refuse a token that
     * is smaller than the greatest one it has seen. A new cluster continues above the tokens of an old one only if it
     * starts from a backup or with a first index; a restore into a running cluster does not raise the term.
     */
    public long token() {
        return term;
    }

    /**
     * Returns whether this period is over: this node no longer leads, has begun to transfer leadership, or is being
     * closed. That is certain and final; if a transfer fails, another period begins. As long as it is false, nothing is
     * certain: another leader may have begun, so fence what the task does. Never blocks.
     */
    public boolean isOver() {
        return isOver.getAsBoolean();
    }

    /**
     * Submits a command that is applied before the next leader begins, or never. It is neither forwarded nor repeated:
     * this node proposes it in this term, or it fails with {@link RaftException.NotLeader}. After {@link
     * RaftException.OutcomeUnknown}, read the state to see whether it was applied.
     */
    public CompletableFuture<Applied> submit(ByteBuffer command) {
        return submitIf(() -> true, command, new Origin.Anonymous());
    }

    /** Submits a command to a machine with types of its own, like {@link #submit(ByteBuffer)}. */
    public <C, R> CompletableFuture<R> submit(TypedMachine<C, R, ?> to, C command) {
        return TypedMachineCalls.of(to, command, this::submit);
    }

    /** Like {@link #submit(TypedMachine, Object)}, with an idempotency key. */
    public <C, R> CompletableFuture<R> submit(TypedMachine<C, R, ?> to, C command, String idempotencyKey) {
        Origin key = new Origin.Keyed(idempotencyKey);
        return TypedMachineCalls.of(to, command, bytes -> submitIf(() -> true, bytes, key));
    }

    /**
     * Submits a command like {@link #submit(ByteBuffer)}, if {@code condition} holds immediately before it enters the log: after
     * everything that {@code validate} has accepted, and before all later commands. If not, nothing is done, and the
     * result is {@link RaftException.Rejected} with the reason {@code CONFLICT}.
     *
     * @param condition runs at most once, on the protocol's thread, so it must neither block nor take long
     */
    public CompletableFuture<Applied> submitIf(BooleanSupplier condition, ByteBuffer command, Origin origin) {
        if (RestoreProtocol.isReserved(command.duplicate())) {
            return CompletableFuture.failedFuture(new RaftException.Rejected(RestoreProtocol.RESERVED));
        }
        ByteBuffer copy = ByteBuffer.allocate(command.remaining())
                .put(command.duplicate())
                .flip();
        requireNonNull(condition, "condition");
        requireNonNull(origin, "origin");
        return calls.make(
                (replica, result) -> replica.submitIf(term, condition, copy, origin, new ResultRelay(result)));
    }
}
