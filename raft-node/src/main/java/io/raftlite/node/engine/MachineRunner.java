package io.raftlite.node.engine;

import io.raftlite.common.SerialExecutor;
import io.raftlite.node.backup.NodeStateMachine;
import io.raftlite.node.calls.Call;
import io.raftlite.node.state.DatabaseQueries;
import io.raftlite.node.state.NodeDatabase;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Replica;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Runs the state machine of one group, its queries and the callbacks of its futures, and closes its database. Thread-safe. */
public final class MachineRunner {
    private static final long SLOW_QUERY_MILLIS = 100;

    private final NodeStateMachine machine;
    private final Optional<NodeDatabase> database;
    private final Optional<DatabaseQueries> queries;
    private final SerialExecutor applier;

    /** Completes the futures that the applier does not. */
    private final SerialExecutor completer;

    private volatile boolean isQuerying;

    MachineRunner(EngineHost host, NodeStateMachine machine, Optional<NodeDatabase> database) {
        this.machine = machine;
        this.database = database;
        this.queries = database.map(own -> new DatabaseQueries(own, host.background()));
        this.applier = database.map(NodeDatabase::applier).orElseGet(() -> new SerialExecutor(host.workers()));
        this.completer = new SerialExecutor(host.workers());
    }

    /** Returns the executor of the state machine; its tasks run between two commands. */
    public Executor applier() {
        return applier;
    }

    /** Returns the thread of the state machine, which also completes futures; null while it has no work. */
    @Nullable
    public Thread thread() {
        return applier.thread();
    }

    /** Completes futures on the thread that applied the commands, because switching threads would cost more. */
    void complete(Runnable completions) {
        if (Thread.currentThread() == thread()) {
            completions.run();
        } else {
            completer.execute(completions);
        }
    }

    /** Begins a query, on the loop. For a database the replica only confirms the read, and the query runs beside the commands. */
    void read(Replica replica, Call.Read read, CompletableFuture<Applied> result) {
        if (queries.isEmpty() || machine.isInternal(read.query())) {
            read.execute(replica, result);
            return;
        }
        long nowMillis = replica.presentLogTimeMillis();
        CompletableFuture<Applied> confirmed = new CompletableFuture<>();
        var _ = confirmed.whenComplete((applied, failure) -> {
            if (failure == null) {
                queries.get().run(read.query(), nowMillis, applied, result);
            } else {
                result.completeExceptionally(failure);
            }
        });
        replica.read(NodeStateMachine.BARRIER, read.consistency(), read.minIndex(), confirmed);
    }

    /** Takes the state of the replica after a step, on the loop. */
    void follow(Replica replica) {
        isQuerying = replica.isQuerying();
    }

    /** Returns how long the current command, query or snapshot has occupied the state machine. */
    public long busyNanos() {
        return applier.busyNanos();
    }

    /** Returns for how long the latest slow query has run; empty if none runs. */
    public OptionalLong slowQueryMillis() {
        return queries.map(DatabaseQueries::runningNanos)
                .orElseGet(() -> LongStream.of(isQuerying ? applier.busyNanos() : 0))
                .map(TimeUnit.NANOSECONDS::toMillis)
                .filter(millis -> millis >= SLOW_QUERY_MILLIS)
                .min();
    }

    /** Returns the index of the database; 0 if there is none. */
    public CompletableFuture<Long> databaseIndex() {
        return database.map(NodeDatabase::index).orElseGet(() -> CompletableFuture.completedFuture(0L));
    }

    /** Returns whether the state machine has a database that it has not closed. */
    public boolean holdsDatabase() {
        return database.filter(own -> !own.isClosed()).isPresent();
    }

    /** Has the database closed, after the loop has stopped; {@link #awaitMachine} waits for that. */
    public void closeDatabase() {
        database.ifPresent(NodeDatabase::close);
    }

    /** Waits for the state machine after the loop has stopped, unless it calls this; interrupts it after {@code limit}. */
    public void awaitMachine(Duration limit) throws InterruptedException {
        applier.close(limit);
    }

    /** Like {@link #awaitMachine}, for the callbacks of the last futures. */
    public void awaitCallbacks(Duration limit) throws InterruptedException {
        completer.close(limit);
    }
}
