package io.raftlite.node.routing;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.common.ConditionWait;
import io.raftlite.common.SharedPoll;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.api.StateWaiters;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.calls.FutureCompleter;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import okio.ByteString;

/** The calls of the embedding program to one group, wherever it runs. Thread-safe; nothing blocks. */
public final class RoutedGroup implements AutoCloseable {
    private static final Duration BACKOFF = Duration.ofMillis(250);

    private final RoutingHost host;
    private final RoutingContext context;
    private final Calls calls;
    private final FutureCompleter completer;
    private final ByteBudget waiters;
    private final Requests requests = new Requests();
    private final SharedPoll<Applied> sharedPoll = new SharedPoll<>(requests);

    public RoutedGroup(RoutingHost host, String group) {
        this.host = host;
        this.context = new RoutingContext(host, group);
        this.calls = Calls.ofProgram(context, host.timeout(), new FutureCompleter(Runnable::run), false);
        this.completer = new FutureCompleter(host.callbacks());
        this.waiters = host.waiters().part();
    }

    public CompletableFuture<Applied> submit(ByteBuffer command) {
        return relay(calls.submit(command));
    }

    /** The key is hashed, so that any text fits into a header, and no client uses the same key by chance. */
    public CompletableFuture<Applied> submit(ByteBuffer command, Origin.Keyed key) {
        Origin.Keyed hashed = new Origin.Keyed(
                "typed:" + ByteString.encodeUtf8(key.key()).sha256().base64Url());
        return Calls.tooLarge(command)
                .map(CompletableFuture::<Applied>failedFuture)
                .orElseGet(() -> relay(context.inOneGroup(hashed, () -> calls.submit(command, hashed))));
    }

    public CompletableFuture<Applied> read(ByteBuffer query) {
        return relay(calls.read(query));
    }

    /** Waits until the result of a query meets a condition. The query must not change; the future may be canceled. */
    public CompletableFuture<Applied> await(ByteBuffer query, Predicate<Applied> condition, Duration timeout) {
        ByteBudget.Share memory;
        try {
            memory = StateWaiters.reserve(waiters.open(), query.remaining());
        } catch (RaftException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
        CompletableFuture<Applied> wait = ConditionWait.begin(new RoutedSource(query), condition, timeout);
        var _ = wait.whenComplete((found, failure) -> memory.close());
        return ConditionWait.canceling(wait, relay(wait));
    }

    public CompletableFuture<Integer> commonVersion() {
        return relay(
                retry(Target::commonVersion, System.nanoTime() + host.timeout().toNanos()));
    }

    public CompletableFuture<Void> raiseVersion(int version) {
        return relay(retry(
                target -> target.raiseVersion(version),
                System.nanoTime() + host.timeout().toNanos()));
    }

    private <T> CompletableFuture<T> retry(Function<Target, CompletableFuture<T>> call, long deadlineNanos) {
        return context.attempt(call).exceptionallyCompose(failure -> {
            boolean isOver = Calls.reason(failure) instanceof RaftException.Rejected
                    || host.isClosed().getAsBoolean()
                    || System.nanoTime() - deadlineNanos >= 0;
            return isOver
                    ? CompletableFuture.failedFuture(failure)
                    : context.awaitLeaderOtherThan(NodeId.NONE, BACKOFF).thenCompose(_ -> retry(call, deadlineNanos));
        });
    }

    /** Returns the future for the program. It fails with a plain exception, which does not name the pretended leader. */
    private <T> CompletableFuture<T> relay(CompletableFuture<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ = call.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                RaftException reason = Calls.reason(failure);
                result.completeExceptionally(
                        reason instanceof RaftException.NotLeader ? new RaftException.NotLeader(NodeId.NONE) : reason);
            }
        });
        return completer.relay(result);
    }

    /** Fails the open calls. */
    @Override
    public void close() {
        calls.close();
    }

    /** A wait at the local member costs nothing, so only those at other nodes share their poll. */
    private final class RoutedSource implements ConditionWait.Source<Applied> {

        private final ByteBuffer query;
        private final ConditionWait.Source<Applied> shared;

        private RoutedSource(ByteBuffer query) {
            this.query = query;
            this.shared = sharedPoll.source(query);
        }

        private boolean isLocal() {
            return context.targets().stream().limit(1).anyMatch(LocalTarget.class::isInstance);
        }

        @Override
        public CompletableFuture<Applied> read() {
            return isLocal() ? requests.read(query) : completer.relay(shared.read());
        }

        @Override
        public CompletableFuture<Applied> poll(Applied last, Duration wait) {
            CompletableFuture<Applied> poll = isLocal() ? requests.poll(query, last, wait) : shared.poll(last, wait);
            return ConditionWait.canceling(poll, completer.relay(poll));
        }

        @Override
        public long index(Applied result) {
            return result.index();
        }

        @Override
        public void later(Duration pause, Runnable task) {
            context.later(pause, task);
        }
    }

    private final class Requests implements SharedPoll.Group<Applied> {

        @Override
        public CompletableFuture<Applied> read(ByteBuffer query) {
            return RoutedGroup.this.read(query);
        }

        @Override
        public CompletableFuture<Applied> poll(ByteBuffer query, Applied last, Duration wait) {
            List<Target> targets = context.targets();
            if (targets.isEmpty()) {
                return CompletableFuture.failedFuture(new NotServedException(false));
            }
            CompletableFuture<Applied> poll = targets.get(0).poll(query, last.index(), wait);
            var _ = poll.whenComplete((found, failure) -> {
                // The wait itself cancels its poll when it ends, which says nothing about the member.
                if (!poll.isCancelled()) {
                    context.avoid(targets.get(0), failure);
                }
            });
            return poll;
        }

        @Override
        public long index(Applied result) {
            return result.index();
        }

        @Override
        public boolean isOutage(Throwable failure) {
            return failure instanceof RaftException.NotLeader;
        }

        @Override
        public void later(Duration pause, Runnable task) {
            context.later(pause, task);
        }
    }
}
