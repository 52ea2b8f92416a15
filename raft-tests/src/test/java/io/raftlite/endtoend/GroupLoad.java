package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Writes new keys to a changing set of stores, with one write in flight for each, and remembers the acknowledged ones. */
final class GroupLoad implements AutoCloseable {
    private static final long ROUND_MILLIS = 1_000;
    private static final int PAGE_KEYS = 500;

    private static final class Store {
        final RaftClient client;
        final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        CompletableFuture<?> write = CompletableFuture.completedFuture(true);

        Store(RaftClient client) {
            this.client = client;
        }
    }

    private final RaftClient cluster;
    private final Map<String, Store> stores = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private long written;
    private long verified;

    GroupLoad(RaftClient cluster) {
        this.cluster = cluster;
        var _ = timer.scheduleWithFixedDelay(this::write, 0, ROUND_MILLIS, TimeUnit.MILLISECONDS);
    }

    void add(String group) {
        stores.put(group, new Store(cluster.group(group)));
    }

    void remove(String group) {
        stores.remove(group);
    }

    private void write() {
        for (Store store : stores.values()) {
            if (store.write.isDone()) {
                String key = "k" + ++written;
                store.write = store.client.set(key, "1").thenRun(() -> store.acknowledged.add(key));
            }
        }
    }

    /** Asserts that a store has acknowledged writes, and has them all. */
    void verify(String group) {
        Store store = stores.get(group);
        Set<String> expected = Set.copyOf(store.acknowledged);
        Set<String> found = await().pollInSameThread()
                .atMost(RunningProcess.LIMIT)
                .ignoreExceptions()
                .until(() -> keys(store.client), keys -> true);
        assertThat(expected)
                .as("the acknowledged keys of " + group)
                .isNotEmpty()
                .isSubsetOf(found);
        verified += expected.size();
    }

    private static Set<String> keys(RaftClient store) {
        Set<String> keys = new HashSet<>();
        Optional<String> after = Optional.of("");
        while (after.isPresent()) {
            KeyPage page = store.scan("k", after.get(), PAGE_KEYS).join();
            page.items().forEach(item -> keys.add(item.key()));
            after = page.next();
        }
        return keys;
    }

    long verified() {
        return verified;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
