package io.raftlite.sim;

import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The client of a test with a {@link DriverCluster}. It calls whichever member leads, and retries through crashes and partitions. Each
 * command has an idempotency key, so it is applied once. Not thread-safe.
 *
 * <pre>{@code
 * cluster.injectFaults(Duration.ofSeconds(15));
 * long total = cluster.await(cluster.client().submit(new Sum(), 5L));
 * }</pre>
 *
 * <p>A {@link RaftException.Rejected rejection} is not retried. After a simulated minute without a result, a
 * future fails with {@link RaftException.OutcomeUnknown}. Requests that are open together may take effect in any order.
 *
 * @param <M> the state machine
 */
public final class DriverClient<M extends StateMachine> {
    /** A member remembers a key for two minutes, so no retry comes too late. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final DriverCluster<M, ?> cluster;
    private final DriverWorld world;
    private long commands;
    private long openCalls;

    DriverClient(DriverCluster<M, ?> cluster, DriverWorld world) {
        this.cluster = cluster;
        this.world = world;
    }

    /** Submits a command, whose bytes must not change until it is complete. */
    public CompletableFuture<Applied> submit(ByteBuffer command) {
        ByteBuffer bytes = command.duplicate();
        Origin key = new Origin.Keyed(nextKey());
        return call(leader -> cluster.driver(leader).submit(bytes.duplicate(), key));
    }

    /** Submits a typed command; {@code codecs} is any machine of the members' type. */
    public <C, R> CompletableFuture<R> submit(TypedMachine<C, R, ?> codecs, C command) {
        String key = nextKey();
        return call(leader -> cluster.driver(leader).submit(codecs, command, key));
    }

    /** Queries the state machine, linearizably. */
    public CompletableFuture<Applied> read(ByteBuffer query) {
        ByteBuffer bytes = query.duplicate();
        return call(leader -> cluster.driver(leader).read(bytes.duplicate()));
    }

    /** Reads the fields of the leader's state machine, linearizably. {@code query} must change nothing, and may run several times. */
    public <T> CompletableFuture<T> read(Function<? super M, T> query) {
        return call(leader -> {
            M machine = cluster.machine(leader);
            return cluster.driver(leader).read(() -> query.apply(machine));
        });
    }

    boolean isIdle() {
        return openCalls == 0;
    }

    private String nextKey() {
        commands++;
        return "DriverClient " + commands;
    }

    private <T> CompletableFuture<T> call(Function<String, CompletableFuture<T>> request) {
        Call<T> call = new Call<>(request);
        call.poll();
        openCalls++;
        var _ = call.result.whenComplete((value, failure) -> openCalls--);
        return call.result;
    }

    /** A request with all its attempts. The first result of any of them counts. */
    private final class Call<T> {
        private final Function<String, CompletableFuture<T>> request;
        private final CompletableFuture<T> result = new Result<>();
        private final long deadlineNanos = world.events.now() + TIMEOUT.toNanos();

        /** The member that has the latest attempt, while that is open. A crash leaves it open, but brings another leader. */
        private @Nullable ReplicaDriver asked;

        private String lastFailure = "no leader has responded";

        Call(Function<String, CompletableFuture<T>> request) {
            this.request = request;
        }

        void poll() {
            if (result.isDone()) {
                return;
            }
            if (world.events.now() >= deadlineNanos) {
                result.completeExceptionally(
                        new RaftException.OutcomeUnknown("the client gives up after a minute: " + lastFailure));
                return;
            }
            cluster.leader()
                    .filter(leader -> !cluster.driver(leader).equals(asked))
                    .ifPresent(this::attempt);
            world.events.in(RETRY_PAUSE.toNanos(), this::poll);
        }

        private void attempt(String leader) {
            ReplicaDriver member = cluster.driver(leader);
            asked = member;
            var _ = request.apply(leader).whenComplete((value, failure) -> {
                if (member.equals(asked)) {
                    asked = null;
                }
                if (failure == null) {
                    result.complete(value);
                } else {
                    failed(
                            failure instanceof CompletionException
                                    ? Objects.requireNonNull(failure.getCause())
                                    : failure);
                }
            });
        }

        private void failed(Throwable failure) {
            if (failure instanceof RaftException && !(failure instanceof RaftException.Rejected)) {
                lastFailure = String.valueOf(failure.getMessage());
            } else {
                result.completeExceptionally(failure);
            }
        }
    }

    /** Fails the run instead of a wait, which would never end in the one thread of a simulation. */
    private final class Result<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Result<>();
        }

        @Override
        public T join() {
            requireDone();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            requireDone();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            requireDone();
            return super.get(timeout, unit);
        }

        private void requireDone() {
            if (!isDone()) {
                throw world.failWait("the client");
            }
        }
    }
}
