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
 * <p>So two no-ops precede such a write. The idempotency key of the first follows from the whole request, and that of the second only from
 * the request's key. A repeated no-op returns its first index, which shows whose write the store has applied:
 *
 * <pre>
 *                       own  any  write
 *   the first request     7    8      9
 *   its retry             7    8      9
 *   another request      12    8      9   any &lt; write &lt; own: refused
 * </pre>
 *
 * <p>A node of release 2.0 sends no no-ops. Then both follow the write, and prove nothing, so its retry is not refused.
 *
 * @param client owns the idempotency key
 */
record ReusedKeyDetector(Calls calls, StoreMachine store, String client, Origin.Keyed key) {
    static final String REFUSAL =
            "this idempotency key was used for another command before; nothing was done. Use a new one";

    /** The indexes of the two no-ops. */
    private record Marks(long own, long any) {
        static final Marks NONE = new Marks(0, 0);

        boolean showOtherRequestAt(long index) {
            return any < index && index < own;
        }
    }

    /** @param command stands for the request, and is the same in each of its attempts */
    CompletableFuture<Applied> run(ByteBuffer command, Supplier<CompletableFuture<Applied>> write) {
        Optional<ByteBuffer> whole = EquivalentCommands.ofSingleWrite(command);
        if (whole.isPresent() && store.version5Index() == StoreMachine.NOT_RISEN) {
            return mark(whole.get()).thenCompose(marks -> write.get().thenApply(first -> check(command, first, marks)));
        }
        return write.get().thenCompose(first -> {
            boolean mayPrecedeRise = whole.isPresent() && first.replayed() && first.index() <= store.version5Index();
            return (mayPrecedeRise ? mark(whole.get()) : completedFuture(Marks.NONE))
                    .thenApply(marks -> check(command, first, marks));
        });
    }

    /** A text command has no conditions, and needs no no-ops: its result differs from that of a transaction. */
    private static Applied check(ByteBuffer command, Applied first, Marks marks) {
        if (first.replayed()
                && (CommandKind.isTransaction(command) != StoreTransactionResult.isTransactionResult(first.result())
                        || marks.showOtherRequestAt(first.index()))) {
            throw new Rejected(REFUSAL);
        }
        return first;
    }

    /** The no-ops go one after the other, so that the second is never in the log without the first. */
    private CompletableFuture<Marks> mark(ByteBuffer whole) {
        return noOp("own-"
                        + ByteString.of(whole).sha256().substring(0, Long.BYTES).hex())
                .thenCompose(own -> noOp("any").thenApply(any -> new Marks(own.index(), any.index())))
                // A restore refuses the keys from before it. The write gets its own refusal, if it was applied.
                .exceptionallyCompose(failure -> Calls.reason(failure) instanceof Rejected
                        ? completedFuture(Marks.NONE)
                        : failedFuture(failure));
    }

    private CompletableFuture<Applied> noOp(String purpose) {
        return calls.execute(client, LeaseCommand.renew(List.of()), StoreWrites.next(purpose, key));
    }
}
