package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Clusters.bytes;
import static io.raftlite.client.isolation.Clusters.unique;
import static io.raftlite.client.isolation.Waits.NEVER;
import static io.raftlite.client.isolation.Waits.await;
import static io.raftlite.client.isolation.Waits.retry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.TypedClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tries one row at one outcome, with a client of its own behind a proxy.
 *
 * <p>The proxy is paused while the callbacks are attached, so that no future is complete before. Three callbacks of the row then
 * block at the same time: whichever the client runs first, the others must not wait for it.
 */
final class Trial implements AutoCloseable {
    private static final Duration SHORT = Duration.ofSeconds(2);

    final Clusters clusters;
    final PausingProxy proxy;
    final Duration timeout;
    final Duration ttl;
    final RaftClient store;
    final RaftClient counter;

    // Each call of a listener of the builder takes one callback from its queue.
    final Queue<Callback> onCall = new ConcurrentLinkedQueue<>();
    final Queue<Callback> onExecute = new ConcurrentLinkedQueue<>();
    final Queue<Callback> onSessionExpired = new ConcurrentLinkedQueue<>();

    private final Row row;
    private final Outcome outcome;
    private final boolean isClosing;
    private final RaftClient client;
    private final List<Callback> blocked = new ArrayList<>();
    private final List<Map.Entry<String, Callback>> others = new ArrayList<>();

    Trial(Clusters clusters, Row row, Outcome outcome) throws IOException {
        this.clusters = clusters;
        this.row = row;
        this.outcome = outcome;
        isClosing = outcome == Outcome.CLOSE || outcome == Outcome.GROUP_CLOSE;
        timeout = outcome == Outcome.TIMEOUT ? SHORT : NEVER;
        ttl = isClosing ? NEVER : SHORT;
        boolean hasGroups = row.needsCounter || outcome == Outcome.GROUP_CLOSE;
        proxy = new PausingProxy(hasGroups ? clusters.groups : clusters.store);
        RaftClient.Builder builder = Clusters.client(proxy.url())
                .timeout(timeout)
                .attemptTimeout(timeout)
                .onCall((took, code) -> runNext(onCall))
                .onSessionExpired(session -> runNext(onSessionExpired));
        if (row.method.startsWith("Builder.executor")) {
            builder.executor(task -> {
                runNext(onExecute);
                task.run();
            });
        }
        client = builder.build();
        store = hasGroups ? client.group("store") : client;
        counter = row.needsCounter ? client.group("counter") : store;
    }

    private static void runNext(Queue<Callback> callbacks) {
        Optional.ofNullable(callbacks.poll()).ifPresent(Callback::run);
    }

    /** Returns false if a callback was attached too late to block the client. */
    boolean run() throws Exception {
        await("the first write", store.set(unique(), "v"));
        List<Consumer<Callback>> calls = Stream.generate(() -> row.prepare.apply(this))
                .limit(row.isOnce ? 1 : 3)
                .toList();
        proxy.pause();
        for (Consumer<Callback> call : calls) {
            Callback callback = new Callback();
            blocked.add(callback);
            call.accept(callback);
        }
        // A listener of the builder could block any of those calls in place of the row's own.
        if (!row.method.startsWith("Builder.")) {
            beginOtherCalls();
        }

        CompletableFuture<?> caused = Waits.start(this::causeOutcome);
        if (outcome == Outcome.GROUP_CLOSE) {
            // The parent keeps its connections, so a request that was sent may still end with its response.
            var unused = caused.thenRun(proxy::resume);
            blocked.forEach(callback -> callback.onEntry(proxy::resume));
        }
        for (Callback callback : blocked) {
            if (!callback.awaitEntry("callback " + (blocked.indexOf(callback) + 1) + " of " + blocked.size())) {
                return false;
            }
            if (outcome == Outcome.SUCCESS) {
                assertThat(callback.failure()).isEmpty();
            }
        }

        others.forEach(other -> other.getValue().awaitEntry("the end of " + other.getKey()));
        proxy.resume();
        CompletableFuture<?> otherClient = Waits.start(() -> assertContinues(clusters.other));
        if (!isClosing) {
            retry("a later call of the same kind", this::callAgain);
            assertContinues(store);
        } else if (outcome == Outcome.GROUP_CLOSE) {
            assertContinues(client.group("store"));
        }
        await("another client", otherClient);
        blocked.forEach(Callback::close);
        await("the return of close()", caused);
        return true;
    }

    private void beginOtherCalls() {
        mustEnd("set", store.set(unique(), "v"));
        mustEnd("get", store.get(unique()));
        mustEnd(
                "a transaction",
                store.transaction().get(unique()).delete(unique()).submit());
        Lease lease = store.lease(NEVER);
        mustEnd("Lease.opened", lease.opened());
        mustEnd("Place.first", store.takePlace(unique(), "me", lease, timeout).first());
        if (row.needsCounter) {
            mustEnd("awaitState", counter.awaitState(bytes(0), answer -> true, timeout));
        }
    }

    /** Requires that a future ends while the row's callbacks block. */
    void mustEnd(String name, CompletableFuture<?> future) {
        Callback observer = observer();
        observer.attachTo(future);
        others.add(Map.entry(name, observer));
    }

    private static Callback observer() {
        Callback callback = new Callback();
        callback.close();
        return callback;
    }

    /** Runs on a thread of its own, because a close may run the callbacks of the futures that it fails. */
    private void causeOutcome() {
        switch (outcome) {
            case SUCCESS -> proxy.resume();
            case TIMEOUT -> {}
            case CLOSE -> client.close();
            case GROUP_CLOSE -> {
                if (row.needsCounter) {
                    Waits.daemon(store::close).start();
                }
                counter.close();
            }
        }
    }

    private boolean callAgain() {
        if (row.isOnce) {
            return true;
        }
        Callback later = observer();
        row.prepare.apply(this).accept(later);
        later.awaitEntry("a later callback of the same kind");
        return later.failure().isEmpty();
    }

    private static void assertContinues(RaftClient client) throws Exception {
        retry("later calls", () -> {
            String key = unique();
            await("a later set", client.set(key, "v"));
            await(
                    "a later transaction",
                    client.transaction().get(key).set(key, "w").submit());
            return await("a later get", client.get(key)).isPresent();
        });
        retry("a renewal", () -> renews(client, SHORT));
    }

    /** Waits for the next renewal of a shared lease: only a renewal ends one user for a missing key, and leaves the other alive. */
    static boolean renews(RaftClient client, Duration ttl) {
        try (Lease kept = client.sharedLease(ttl);
                Lease probe = client.sharedLease(ttl)) {
            await("a later lease", probe.opened());
            Callback lost = observer();
            probe.onLost(lost);
            probe.requireKey(unique());
            lost.awaitEntry("a renewal");
            return kept.isAlive();
        }
    }

    TypedClient<Long, Long> typed() {
        return counter.typed(Clusters::bytes, ByteBuffer::getLong);
    }

    Lease openLease(Duration leaseTtl) {
        return await("a lease", store.lease(leaseTtl).opened());
    }

    /** Returns a place that is in its queue. */
    Place enqueue(String queue) {
        Place place = store.takePlace(queue, "me", openLease(NEVER), timeout);
        await("a place", place.taken());
        return place;
    }

    @Override
    public void close() throws IOException {
        blocked.forEach(Callback::close);
        client.close();
        proxy.close();
    }
}
