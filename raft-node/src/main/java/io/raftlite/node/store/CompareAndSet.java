package io.raftlite.node.store;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.kv.Query;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransaction.Test;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Replaces the expected value of a key, which keeps its TTL or lease.
 *
 * <p>Below version 5, no command can do that, so the command raises the store. It cannot while a member is down, or under a leader of
 * release 2.0. The key is then read first: one that expires is refused, and any other is set only if it is still as it was read.
 *
 * @param set the key and its new value
 */
record CompareAndSet(Calls calls, Content expected, Step set) implements StoreWrites.Execution {
    private static final int MAX_ATTEMPTS = 100;

    @Override
    public ByteBuffer command() {
        Step change = new Step(Action.CHANGE, set.key(), set.value(), 0, 0);
        return new StoreTransaction(List.of(hasValue()), List.of(change)).encoded();
    }

    @Override
    public CompletableFuture<Applied> run(
            Origin origin, BiFunction<ByteBuffer, Origin, CompletableFuture<Applied>> submit) {
        return attempt(origin, submit, 1);
    }

    private CompletableFuture<Applied> attempt(
            Origin origin, BiFunction<ByteBuffer, Origin, CompletableFuture<Applied>> submit, int number) {
        if (number > MAX_ATTEMPTS) {
            return failedFuture(needsUpgrade("the key '" + set.key() + "' is set to the same value again and again"));
        }
        return submit.apply(command(), origin)
                .exceptionallyCompose(failure -> isBelowVersion(failure)
                        ? calls.read(Query.scan(Scan.of(set.key())))
                                .thenCompose(read -> setIfUnchanged(read, command -> submit.apply(command, origin)))
                        : failedFuture(failure))
                .thenCompose(applied -> wasRewritten(applied)
                        ? attempt(StoreWrites.next("again", origin), submit, number + 1)
                        : completedFuture(applied));
    }

    /** The expected and the new value may exceed the limit for a command together. */
    private Condition hasValue() {
        return Condition.ofValue(set.key(), expected).shortened();
    }

    private static boolean isBelowVersion(Throwable failure) {
        return Calls.reason(failure) instanceof Rejected rejected && rejected.reason() == Rejected.Reason.CONFLICT;
    }

    /** A key that must not be set gets a command too, which fails: this may be the retry of a request that has set it. */
    private CompletableFuture<Applied> setIfUnchanged(
            Applied read, Function<ByteBuffer, CompletableFuture<Applied>> submit) {
        Optional<Page.Item> found = Page.decode(read.result()).items().stream()
                .filter(item -> item.value().equals(expected))
                .findFirst();
        boolean expires =
                found.filter(item -> item.stored().ttlMillis().isPresent()).isPresent();
        List<Long> versions =
                found.filter(_ -> !expires).map(Page.Item::version).stream().toList();
        Condition isUnchanged = new Condition(set.key(), Test.VERSION, Content.EMPTY, versions);
        return submit.apply(new StoreTransaction(List.of(hasValue(), isUnchanged), List.of(set)).encoded())
                .thenCompose(applied -> expires && !applied.replayed()
                        ? failedFuture(needsUpgrade("the key '" + set.key() + "' would lose its TTL or lease"))
                        : completedFuture(applied));
    }

    /** Returns whether the key had the expected value, but from a write that followed the read. */
    private boolean wasRewritten(Applied applied) {
        if (!StoreTransactionResult.isTransactionResult(applied.result())) {
            return false;
        }
        StoreTransactionResult result = StoreTransactionResult.decode(applied.result());
        return result.outcome() == StoreTransactionResult.Outcome.COMPARE_FAILED
                && result.items().getFirst().value().filter(expected::equals).isPresent();
    }

    private static RaftException needsUpgrade(String reason) {
        return new Rejected(
                Rejected.Reason.CONFLICT,
                "this compare-and-set needs version " + StoreTransaction.TTL_KEEPING_VERSION + " of the store: "
                        + reason
                        + "; nothing was done. Start every member, and raise the store: raft-client members upgrade");
    }
}
