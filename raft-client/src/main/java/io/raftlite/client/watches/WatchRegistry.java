package io.raftlite.client.watches;

import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.common.Timer;
import io.raftlite.protocol.ErrorCodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Begins watches. All watches of one range that begin now share a feed. */
public final class WatchRegistry {
    private static final Logger logger = LoggerFactory.getLogger(WatchRegistry.class);

    /** Bounds what one client can make its node keep and compare. */
    private static final int MAX_FEEDS = 500;

    private record Added(WatchFeed feed, WatchDelivery watch) {}

    private final ClientContext cluster;
    private final WatchStreams streams;
    private final Runnable findGroup;
    private final long maxKnownBytes;

    // Guarded by this object.
    private final List<WatchFeed> feeds = new ArrayList<>();
    private final Map<KeyRange, WatchFeed> shared = new HashMap<>();

    /** @param maxKnownBytes the memory in which each feed remembers its keys; with 0, no key is read */
    public WatchRegistry(ClientContext cluster, WatchStreams streams, Runnable findGroup, long maxKnownBytes) {
        this.streams = streams;
        this.findGroup = findGroup;
        this.maxKnownBytes = maxKnownBytes;
        this.cluster = cluster;
    }

    /** Begins a watch from now on. Like the other two forms, it blocks until the watch has begun. */
    public WatchDelivery begin(KeyRange range, Consumer<KeyChange> listener) {
        return begin(range, WatchFeed.NOW, listener);
    }

    public WatchDelivery begin(KeyRange range, long after, Consumer<KeyChange> listener) {
        if (after < WatchFeed.NOW) {
            throw new IllegalArgumentException("the index " + after + " is negative");
        }
        return begin(
                range,
                new WatchPosition(after, after > 0 ? cluster.leader().incarnation() : new KnownIncarnation()),
                listener);
    }

    public WatchDelivery begin(KeyRange range, String position, Consumer<KeyChange> listener) {
        WatchPosition after = WatchPosition.parse(position);
        return after.incarnation().isKnown() ? begin(range, after, listener) : begin(range, after.index(), listener);
    }

    private WatchDelivery begin(KeyRange range, WatchPosition after, Consumer<KeyChange> listener) {
        Objects.requireNonNull(listener, "listener");
        cluster.requireOpen();
        findGroup.run();
        Added added = add(range, after, listener);
        WatchDelivery watch = added.watch;
        try {
            if (!ClientFutures.await(Timer.OF_CLIENTS.within(cluster.timeout(), added.feed.responded(), false))) {
                throw added.feed.reason();
            }
            // The initial read takes as long as the keys and the listener need. Each request has its own timeout.
            warnIfBlocked(watch);
            return ClientFutures.await(watch.begun());
        } catch (RaftClientException notBegun) {
            watch.close();
            throw notBegun;
        }
    }

    /** Returns when the watch has begun, or after the warning. */
    private void warnIfBlocked(WatchDelivery watch) {
        CompletableFuture<Boolean> begun = watch.begun().thenApply(done -> true);
        while (!ClientFutures.await(Timer.OF_CLIENTS.within(cluster.timeout(), begun, false))) {
            if (watch.isBlockedFor(cluster.timeout().dividedBy(2))) {
                logger.warn(
                        "a watch cannot begin, because its listener does not return. The listener gets the existing keys on another thread, while"
                                + " this thread waits. The listener deadlocks if it needs this thread's monitor or class, as when the watch begins in a"
                                + " synchronized method or in a static field. Begin the watch elsewhere, or use CachedKeys thread={}",
                        Thread.currentThread().getName());
                return;
            }
        }
    }

    private synchronized Added add(KeyRange range, WatchPosition after, Consumer<KeyChange> listener) {
        WatchFeed known = after.index() == WatchFeed.NOW ? shared.get(range) : null;
        if (known != null) {
            WatchDelivery watch = new WatchDelivery(known, listener);
            if (known.add(watch)) {
                return new Added(known, watch);
            }
        }
        feeds.removeIf(WatchFeed::isClosed);
        shared.values().removeIf(WatchFeed::isClosed);
        if (feeds.size() >= MAX_FEEDS) {
            throw new Refused(
                    "this client already watches " + MAX_FEEDS + " keys and prefixes; nothing was done",
                    ErrorCodes.OVERLOADED,
                    "watch a prefix instead of many keys: RaftClient.watchPrefix()");
        }
        WatchFeed feed = new WatchFeed(range, after, cluster, streams, maxKnownBytes);
        feeds.add(feed);
        if (after.index() == WatchFeed.NOW) {
            shared.put(range, feed);
        }
        WatchDelivery watch = new WatchDelivery(feed, listener);
        feed.add(watch);
        feed.post(WatchFeed::subscribe);
        return new Added(feed, watch);
    }
}
