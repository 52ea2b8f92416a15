package io.raftlite.node.group;

import io.raftlite.RaftException;
import io.raftlite.common.ConditionWait;
import io.raftlite.common.Timer;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.api.StateWaiters;
import io.raftlite.node.backup.NodeStateMachine;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.calls.FutureCompleter;
import io.raftlite.node.calls.TypedMachineCalls;
import io.raftlite.node.threads.Lazy;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The reads of the embedding program that run its own code on the state, or wait for a condition. Thread-safe. */
public final class StateReads {
    /** A result, and the last index that it reflects. */
    private record Found<T>(T value, long index) {}

    private final ServedNode node;
    private final NodeStateMachine machine;
    private final Calls calls;
    private final FutureCompleter completer;

    /** Created for the first waiter, which most groups never have. */
    private final Supplier<StateWaiters> waiters;

    StateReads(
            ServedNode node,
            NodeStateMachine machine,
            Calls calls,
            FutureCompleter completer,
            ByteBudget memory,
            BooleanSupplier isOvertaken) {
        this.node = node;
        this.machine = machine;
        this.calls = calls;
        this.completer = completer;
        this.waiters = new Lazy<>(() -> {
            StateWaiters created = new StateWaiters(
                    node,
                    memory,
                    machine::changedIndex,
                    () -> node.calls().read(NodeStateMachine.BARRIER),
                    isOvertaken);
            machine.onChange(created::onChange);
            return created;
        });
    }

    StateWaiters waiters() {
        return waiters.get();
    }

    public <T> CompletableFuture<T> read(LongFunction<T> query, Consistency consistency) {
        return TypedMachineCalls.of(run(query, consistency), Found::value);
    }

    @SuppressWarnings("NullAway") // The value is null only if the query of the program returns null.
    private <T> CompletableFuture<Found<T>> run(LongFunction<T> query, Consistency consistency) {
        AtomicReference<T> value = new AtomicReference<>();
        ByteBuffer queryId = machine.timedTaskQuery(timeMillis -> value.set(query.apply(timeMillis)));
        CompletableFuture<Applied> result = calls.read(queryId.duplicate(), consistency, 0);
        var _ = result.whenComplete((applied, failure) -> machine.removeTask(queryId));
        return TypedMachineCalls.of(result, applied -> new Found<>(value.get(), applied.index()));
    }

    public <T> CompletableFuture<T> await(Supplier<T> query, Predicate<T> condition, Duration timeout) {
        return await(
                new LocalSource<T>(consistency -> run(timeMillis -> query.get(), consistency)), 0, condition, timeout);
    }

    public CompletableFuture<Applied> await(ByteBuffer query, Predicate<Applied> condition, Duration timeout) {
        ByteBuffer copy =
                ByteBuffer.allocate(query.remaining()).put(query.duplicate()).flip();
        LocalSource<Applied> source = new LocalSource<>(consistency -> calls.read(copy.duplicate(), consistency, 0)
                .thenApply(applied -> new Found<>(applied, applied.index())));
        // The condition may consume its buffer.
        Predicate<Applied> onDuplicate =
                applied -> condition.test(new Applied(applied.result().duplicate(), applied.index(), applied.term()));
        return await(source, copy.remaining(), onDuplicate, timeout);
    }

    private <T> CompletableFuture<T> await(
            LocalSource<T> source, int queryBytes, Predicate<T> condition, Duration timeout) {
        Objects.requireNonNull(timeout, "timeout");
        ByteBudget.Share memory;
        try {
            memory = waiters().reserve("", queryBytes);
        } catch (RaftException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
        CompletableFuture<Found<T>> wait = ConditionWait.begin(source, found -> test(condition, found.value), timeout);
        var _ = wait.whenComplete((found, failure) -> memory.close());
        return ConditionWait.canceling(wait, completer.relay(TypedMachineCalls.of(wait, Found::value)));
    }

    /** Tests a condition of the program, whose failure is reported like that of a query. */
    private static <T> boolean test(Predicate<T> condition, T value) {
        try {
            return condition.test(value);
        } catch (Exception failure) {
            throw new RaftException.Rejected("the condition failed: " + failure);
        }
    }

    private final class LocalSource<T> implements ConditionWait.Source<Found<T>> {
        private final Function<Consistency, CompletableFuture<Found<T>>> query;

        private LocalSource(Function<Consistency, CompletableFuture<Found<T>>> query) {
            this.query = query;
        }

        @Override
        public CompletableFuture<Found<T>> read() {
            return query.apply(Consistency.LINEARIZABLE);
        }

        /**
         * After a change, the leader need not be asked. The state is committed, and newer than the first read, so it was current at
         * some moment of the wait.
         */
        @Override
        public CompletableFuture<Found<T>> poll(Found<T> last, Duration wait) {
            CompletableFuture<Boolean> change = waiters().changeAfter(last.index, wait);
            return ConditionWait.canceling(
                    change,
                    change.thenCompose(hasChanged ->
                            hasChanged ? query.apply(Consistency.STALE).exceptionallyCompose(_ -> read()) : read()));
        }

        @Override
        public boolean isNews(Found<T> last, Found<T> found) {
            return found.index > last.index;
        }

        @Override
        public void later(Duration pause, Runnable task) {
            Timer.OF_NODES.after(pause, node.background(), task);
        }

        @Override
        public RuntimeException unmet(String message) {
            return RaftException.Rejected.conditionUnmet(message);
        }
    }
}
