package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Waits.NEVER;
import static io.raftlite.client.isolation.Waits.await;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.TypedClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The clients on which a {@link Row} makes its calls, and what those calls have opened. */
final class Program {
    /** The listeners of a client's builder. Each call of one takes a callback from its queue. */
    static final class Listeners {
        final Queue<Callback> onCall = new ConcurrentLinkedQueue<>();
        final Queue<Callback> onExecute = new ConcurrentLinkedQueue<>();
        final Queue<Callback> onSessionExpired = new ConcurrentLinkedQueue<>();

        RaftClient.Builder addTo(RaftClient.Builder builder, boolean hasExecutor) {
            if (hasExecutor) {
                builder.executor(task -> {
                    runNext(onExecute);
                    task.run();
                });
            }
            return builder.onCall((took, code) -> runNext(onCall))
                    .onSessionExpired(session -> runNext(onSessionExpired));
        }

        private static void runNext(Queue<Callback> callbacks) {
            Optional.ofNullable(callbacks.poll()).ifPresent(Callback::run);
        }
    }

    final RaftClient store;
    final RaftClient counter;
    final Duration timeout;
    final Duration ttl;
    final Listeners listeners;
    final Runnable expireSession;

    private final List<Map.Entry<String, Callback>> others = new ArrayList<>();
    private final Deque<AutoCloseable> owned = new ArrayDeque<>();

    Program(RaftClient store, RaftClient counter, Duration ttl, Listeners listeners, Runnable expireSession) {
        this.store = store;
        this.counter = counter;
        this.timeout = store.timeout();
        this.ttl = ttl;
        this.listeners = listeners;
        this.expireSession = expireSession;
    }

    TypedClient<Long, Long> typed() {
        return counter.typed(Clusters::bytes, ByteBuffer::getLong);
    }

    Lease openLease(Duration leaseTtl) {
        return await("a lease", own(store.lease(leaseTtl)).opened());
    }

    /** Returns a place that is in its queue. */
    Place enqueue(String queue) {
        Place place = own(store.takePlace(queue, "me", openLease(NEVER), timeout));
        await("a place", place.taken());
        return place;
    }

    /** Requires that a future ends while the row's callbacks block. */
    void mustEnd(String name, CompletableFuture<?> future) {
        Callback observer = Callback.observer();
        observer.attachTo(future);
        others.add(Map.entry(name, observer));
    }

    void awaitOthers() {
        others.forEach(other -> other.getValue().awaitEntry("the end of " + other.getKey()));
    }

    /** Returns a resource, and records it for {@link #closeOwned}. */
    <T extends AutoCloseable> T own(T resource) {
        owned.push(resource);
        return resource;
    }

    /** Closes what the row has opened, but not the clients. */
    void closeOwned() throws Exception {
        while (!owned.isEmpty()) {
            owned.pop().close();
        }
    }
}
