package io.raftlite.client.recipes;

import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of all keys with a prefix, in the memory of this process, that follows the cluster. Reading it costs nothing,
 * and works while the cluster cannot be reached.
 *
 * <pre>{@code
 * CachedKeys settings = new CachedKeys(client, "config/");
 * int limit = settings.get("config/limit").map(Integer::parseInt).orElse(100);
 * }</pre>
 *
 * <p>It lags slightly: {@link #age()} says how far. After a pause of the process (garbage collection, {@code SIGSTOP},
 * a suspended machine) it is as old as the pause was long, until it has caught up. Use it where stale data is
 * acceptable; otherwise, read with {@link RaftClient#get}, or make your change a {@linkplain RaftClient#transaction
 * transaction} with conditions. Thread-safe.
 */
public final class CachedKeys implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(CachedKeys.class);

    private final ConcurrentSkipListMap<String, KeyChange> values = new ConcurrentSkipListMap<>();
    private final Consumer<KeyChange> listener;
    private final CompletableFuture<Void> initialKeysDelivered = new CompletableFuture<>();
    private final Watch watch;
    private volatile boolean isClosed;

    /** The initial keys, buffered until they are delivered to the listener. Guarded by this object. */
    private @Nullable List<KeyChange> initialKeys = new ArrayList<>();

    /**
     * Reads all keys with a prefix, and follows them from then on.
     *
     * @throws RaftClientException if no node could be reached in time, or the cluster refused it
     */
    public CachedKeys(RaftClient client, String prefix) {
        this(client, prefix, change -> {});
    }

    /**
     * Reads all keys with a prefix, and follows them from then on.
     *
     * @param listener receives each existing key, then each change, after {@link #get} reflects it. It runs on threads
     *     of the client, also after this constructor has returned. It may block, but no later change is seen meanwhile
     * @throws RaftClientException if no node could be reached in time, or the cluster refused it
     */
    public CachedKeys(RaftClient client, String prefix, Consumer<KeyChange> listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
        this.watch = client.watchPrefix(prefix, 0, this::changed);
        Thread notifier = new Thread(this::deliverInitialKeys, "raft-cached-keys");
        notifier.setDaemon(true);
        notifier.start();
    }

    private void changed(KeyChange change) {
        if (change.isBinary() || change.value().isPresent()) {
            values.put(change.key(), change);
        } else {
            values.remove(change.key());
        }
        if (!bufferIfInitial(change)) {
            initialKeysDelivered.join();
            listener.accept(change);
        }
    }

    /** Buffers a change for {@link #deliverInitialKeys}; returns false if that has begun. */
    private synchronized boolean bufferIfInitial(KeyChange change) {
        return initialKeys != null && initialKeys.add(change);
    }

    private synchronized List<KeyChange> takeInitialKeys() {
        List<KeyChange> taken = Objects.requireNonNull(initialKeys);
        initialKeys = null;
        return taken;
    }

    private void deliverInitialKeys() {
        for (KeyChange change : takeInitialKeys()) {
            if (!isClosed) {
                notifyListener(change);
            }
        }
        initialKeysDelivered.complete(null);
    }

    private void notifyListener(KeyChange change) {
        try {
            listener.accept(change);
        } catch (Throwable failure) {
            logger.warn("the listener of cached keys failed index={}", change.index(), failure);
        }
        // A flag that the listener has left set would fail its next call.
        Thread.interrupted();
    }

    /**
     * Returns the value of a key; empty if it has none, or does not begin with the prefix.
     *
     * @throws RaftClientException.Refused with the code {@code not-text} if it is binary
     */
    public Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key)).flatMap(KeyChange::value);
    }

    /** Like {@link #get}, for any bytes. It returns a copy. */
    public Optional<byte[]> getBytes(String key) {
        return Optional.ofNullable(values.get(key)).flatMap(KeyChange::bytes);
    }

    /**
     * Returns a copy of all keys with their values, in order.
     *
     * @throws RaftClientException.Refused with the code {@code not-text} if a value is binary
     */
    public SortedMap<String, String> all() {
        return copy(KeyChange::value);
    }

    /** Like {@link #all}, for any bytes. */
    public SortedMap<String, byte[]> allBytes() {
        return copy(KeyChange::bytes);
    }

    private <T> SortedMap<String, T> copy(Function<KeyChange, Optional<T>> value) {
        SortedMap<String, T> all = new TreeMap<>();
        values.forEach((key, change) -> all.put(key, value.apply(change).orElseThrow()));
        return Collections.unmodifiableSortedMap(all);
    }

    /** Returns the index in the log up to which every change is included. */
    public long index() {
        return watch.index();
    }

    /**
     * Waits until every change up to an index is included, such as that of your own write; see {@link Watch#await}.
     *
     * @throws RaftClientException.Unavailable if it takes longer than {@code atMost}
     */
    public void await(long minIndex, Duration atMost) {
        watch.await(minIndex, atMost);
    }

    /**
     * Returns the time since a node has confirmed that every change was included. It is usually up to three seconds,
     * and grows while no node can be reached, or the one that is asked lags behind.
     */
    public Duration age() {
        return watch.age();
    }

    /** Completes with the reason if this cache stops following the cluster without {@link #close}; see {@link Watch#failure}. */
    public CompletableFuture<RaftClientException> failure() {
        return watch.failure();
    }

    /** Stops following; the keys stay as they are. */
    @Override
    public void close() {
        isClosed = true;
        watch.close();
    }
}
