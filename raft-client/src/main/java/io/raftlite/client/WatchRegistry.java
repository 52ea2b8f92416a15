package io.raftlite.client;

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
import java.util.function.Consumer;

/** Begins watches. All watches of one range that begin now share a stream. */
final class WatchRegistry {
    /** Each stream has a thread and a connection. */
    private static final int MAX_STREAMS = 500;

    private final ClientContext cluster;
    private final Runnable findGroup;
    private final long maxKnownBytes;

    // Guarded by this object.
    private final List<WatchStream> feeds = new ArrayList<>();
    private final Map<KeyRange, WatchStream> shared = new HashMap<>();

    /** @param maxKnownBytes the memory in which each stream remembers its keys; with 0, no key is read */
    WatchRegistry(ClientContext cluster, Runnable findGroup, long maxKnownBytes) {
        this.findGroup = findGroup;
        this.maxKnownBytes = maxKnownBytes;
        this.cluster = cluster;
    }

    Watch begin(KeyRange range, long after, Consumer<KeyChange> listener) {
        if (after < WatchStream.NOW) {
            throw new IllegalArgumentException("the index " + after + " is negative");
        }
        return begin(
                range,
                new WatchPosition(after, after > 0 ? cluster.caller().incarnation() : new KnownIncarnation()),
                listener);
    }

    Watch begin(KeyRange range, String position, Consumer<KeyChange> listener) {
        WatchPosition after = WatchPosition.parse(position);
        return after.incarnation().isKnown() ? begin(range, after, listener) : begin(range, after.index(), listener);
    }

    private Watch begin(KeyRange range, WatchPosition after, Consumer<KeyChange> listener) {
        Objects.requireNonNull(listener, "listener");
        cluster.requireOpen();
        findGroup.run();
        Watch watch = add(range, after, listener);
        try {
            if (!ClientFutures.await(
                    Timer.OF_CLIENTS.within(cluster.timeout(), watch.feed().responded(), false))) {
                throw watch.feed().reason();
            }
            // The initial read takes as long as the keys and the listener need. Each request has its own timeout.
            return ClientFutures.await(watch.begun());
        } catch (RaftClientException notBegun) {
            watch.close();
            throw notBegun;
        }
    }

    private synchronized Watch add(KeyRange range, WatchPosition after, Consumer<KeyChange> listener) {
        WatchStream known = after.index() == WatchStream.NOW ? shared.get(range) : null;
        if (known != null) {
            Watch watch = new Watch(known, listener);
            if (known.add(watch)) {
                return watch;
            }
        }
        feeds.removeIf(WatchStream::isClosed);
        shared.values().removeIf(WatchStream::isClosed);
        if (feeds.size() >= MAX_STREAMS) {
            throw new Refused(
                    "this client already watches " + MAX_STREAMS + " keys and prefixes; nothing was done",
                    ErrorCodes.OVERLOADED,
                    "watch a prefix instead of many keys: RaftClient.watchPrefix()");
        }
        WatchStream feed = new WatchStream(range, after, cluster, maxKnownBytes);
        feeds.add(feed);
        if (after.index() == WatchStream.NOW) {
            shared.put(range, feed);
        }
        Watch watch = new Watch(feed, listener);
        feed.add(watch);
        cluster.caller().execute(feed::run);
        return watch;
    }
}
