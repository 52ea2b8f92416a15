package io.raftlite.node.store;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftlite.RaftException.Rejected;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.kv.EquivalentCommands;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import okio.ByteString;

/**
 * Refuses the write of one key if its idempotency key was used with other conditions. Below version 5, the store takes that for a retry,
 * and what it compares cannot change within a version.
 *
 * <p>So a no-op precedes such a write. Its idempotency key follows from the request's key, and its bytes from the whole request. Every
 * version compares these bytes, so the store itself refuses the no-op of another request. The no-op renews a negative lease, which has no
 * effect.
 *
 * <p>A node of release 2.0 sends no no-op. The key then belongs to the first request that reaches a later release.
 *
 * @param client owns the idempotency key
 */
record ReusedKeyDetector(Calls calls, StoreMachine store, String client, Origin.Keyed key) {
    static final String REFUSAL =
            "this idempotency key was used for another command before; nothing was done. Use a new one";

    /** @param command stands for the request, and is the same in each of its attempts */
    CompletableFuture<Applied> run(ByteBuffer command, Supplier<CompletableFuture<Applied>> write) {
        Optional<ByteBuffer> whole = EquivalentCommands.ofSingleWrite(command);
        if (whole.isPresent() && store.version5Index() == StoreMachine.NOT_RISEN) {
            return claim(whole.get()).thenCompose(_ -> write.get()).thenApply(first -> check(command, first));
        }
        return write.get().thenApply(first -> check(command, first)).thenCompose(first -> {
            boolean mayPrecedeRise = whole.isPresent() && first.replayed() && first.index() <= store.version5Index();
            return mayPrecedeRise ? claim(whole.get()).thenApply(_ -> first) : completedFuture(first);
        });
    }

    /** A text command has no conditions, and needs no no-op: its result differs from that of a transaction. */
    private static Applied check(ByteBuffer command, Applied first) {
        if (first.replayed()
                && CommandKind.isTransaction(command) != StoreTransactionResult.isTransactionResult(first.result())) {
            throw new Rejected(REFUSAL);
        }
        return first;
    }

    private CompletableFuture<?> claim(ByteBuffer whole) {
        long lease = ByteString.of(whole).sha256().asByteBuffer().getLong() | Long.MIN_VALUE;
        return calls.execute(client, LeaseCommand.renew(List.of(lease)), StoreWrites.next("claim", key))
                .thenAccept(_ -> {})
                // A restore refuses the keys from before it. The write gets its own refusal, if it was applied.
                .exceptionallyCompose(failure ->
                        Calls.reason(failure) instanceof Rejected refusal && refusal.reason() != Rejected.Reason.INVALID
                                ? completedFuture(null)
                                : failedFuture(failure));
    }
}
