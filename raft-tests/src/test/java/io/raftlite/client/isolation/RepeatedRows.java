package io.raftlite.client.isolation;

import io.raftlite.client.RaftClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Runs the rows of the {@link CallbackTable} on clients that stay open, and closes what each row has opened. */
public final class RepeatedRows implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(6);

    private record Begun(Row row, Program program, Callback callback) {}

    private final Program.Listeners listeners = new Program.Listeners();
    private final Queue<Begun> awaitingRenewal = new ArrayDeque<>();
    private final RaftClient client;
    private final RaftClient store;
    private final RaftClient counter;

    /** @param toStore turns the client of {@code builder} into the client of a store */
    public RepeatedRows(RaftClient.Builder builder, UnaryOperator<RaftClient> toStore, RaftClient counter) {
        this.client = listeners.addTo(builder, /* hasExecutor= */ true).build();
        this.store = toStore.apply(client);
        this.counter = counter;
    }

    /** Returns the methods that {@link #run} takes, by {@link ClientApi#name}. */
    public static List<String> methods() {
        return rows().stream().map(row -> row.method).distinct().toList();
    }

    /** Omits the rows that make no call, and the one that needs a second cluster. */
    private static List<Row> rows() {
        return CallbackTable.rows().stream()
                .filter(row -> row.exemptions.size() < Outcome.values().length)
                .filter(row -> !row.method.startsWith("Builder.onSessionExpired"))
                .toList();
    }

    /** Runs the rows of a method. Those that wait for a renewal end in {@link #awaitRenewals}, so that they share the wait. */
    public void run(String method) throws Exception {
        for (Row row : rows().stream().filter(row -> row.method.equals(method)).toList()) {
            Begun begun = new Begun(row, new Program(store, counter, TTL, listeners, () -> {}), Callback.observer());
            row.prepare.apply(begun.program).accept(begun.callback);
            if (row.needsRenewal) {
                awaitingRenewal.add(begun);
            } else {
                finish(begun);
            }
        }
    }

    public void awaitRenewals() throws Exception {
        while (!awaitingRenewal.isEmpty()) {
            finish(awaitingRenewal.remove());
        }
    }

    private void finish(Begun begun) throws Exception {
        try {
            if (!begun.row.exemptions.containsKey(Outcome.SUCCESS)) {
                tickUntilEntry(begun);
            }
            begun.program.awaitOthers();
            if (begun.callback.failure().isPresent()) {
                throw new IllegalStateException(
                        begun.row.name, begun.callback.failure().get());
            }
        } finally {
            begun.program.closeOwned();
        }
    }

    /** Watches and queries that wait need changes. */
    private void tickUntilEntry(Begun begun) throws InterruptedException {
        CountDownLatch entered = new CountDownLatch(1);
        begun.callback.onEntry(entered::countDown);
        long begunNanos = System.nanoTime();
        while (!entered.await(10, TimeUnit.MILLISECONDS)) {
            if (System.nanoTime() - begunNanos > Waits.WAIT.toNanos()) {
                throw new IllegalStateException("waited in vain for " + begun.row.name);
            }
            if (begun.row.needsCounter) {
                counter.submit(Clusters.bytes(1)).join();
            } else if (!begun.row.needsRenewal) {
                store.increment(Clusters.TICK, 1).join();
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
