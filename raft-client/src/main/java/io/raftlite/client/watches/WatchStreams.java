package io.raftlite.client.watches;

import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.calls.NodeOrder;
import io.raftlite.common.Timer;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all watches of a group on one {@link WatchStream}, whichever handle has begun them. A stream that works is given up only after its
 * successor has begun, because a full node would not admit it again. Thread-safe.
 */
public final class WatchStreams {
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int REVIEW_SLOT_MILLIS = 200;

    private final LeaderCaller leader;
    private final NodeOrder order;
    private final WatchNodes nodes;

    // Guarded by this object. A stream never calls it with its own lock.
    private @Nullable WatchStream current;

    /** A stream that takes no more watches, and gives its own to the next one. */
    private @Nullable WatchStream previous;

    /** A stream whose node had no room for another watch. It is tried again when its successor has ended or was refused. */
    private @Nullable WatchStream full;

    /** The stream that was opened last for positions that another node has refused. */
    private @Nullable WatchStream atLeader;

    /** Ends the pause before the current stream. */
    private CompletableFuture<Boolean> opening = new CompletableFuture<>();

    private long reviewNanos = nextReview();

    /** The reviews in a row that have found the stream at another node than the favourite. */
    private int misplacedReviews;

    public WatchStreams(LeaderCaller leader) {
        this.leader = leader;
        this.order = leader.order();
        this.nodes = new WatchNodes(leader, leader.connections().timeout().dividedBy(3));
    }

    LeaderCaller leader() {
        return leader;
    }

    /** Adds a feed to the stream. If there is none, it is opened after {@code pause}, with all feeds that have come by then. */
    synchronized WatchStream subscribe(WatchFeed feed, Duration pause) {
        if (full != null && current != null && current.hasEnded()) {
            current = full;
            full = null;
        }
        if (current == null || !current.add(feed)) {
            WatchStream next = new WatchStream(this);
            next.add(feed);
            current = next;
            opening = new CompletableFuture<>();
            var _ = Timer.OF_CLIENTS
                    .within(pause, opening, feed.hasBegun())
                    .thenAcceptAsync(isResuming -> next.run(nodes.choose(isResuming)), leader.connections()::execute);
        } else if (!feed.hasBegun() && pause.isZero()) {
            // A caller waits for this feed, and must not wait for the jitter of the others. But a feed that has failed
            // keeps its backoff.
            opening.complete(false);
        }
        return current;
    }

    /** Adds a feed to a stream at the leader. That takes over the other feeds once it has begun, and moves on at a later review. */
    synchronized WatchStream subscribeAtLeader(WatchFeed feed) {
        if (atLeader == null || !atLeader.add(feed)) {
            WatchStream next = new WatchStream(this);
            next.add(feed);
            atLeader = next;
            leader.connections().execute(() -> next.run(nodes.chooseLeader()));
        }
        return atLeader;
    }

    synchronized void onBegun(WatchStream stream, URI node) {
        order.onServed(NodeOrder.Purpose.WATCH, node);
        if (!stream.hasEnded()) {
            Stream.of(current, previous)
                    .filter(old -> old != null && old != stream)
                    .forEach(WatchStream::handOver);
            current = stream;
            previous = null;
        }
    }

    void onRefused(URI node) {
        order.avoid(NodeOrder.Purpose.WATCH, node);
    }

    void onBroken(URI node) {
        order.onFailed(NodeOrder.Purpose.WATCH, node);
    }

    /**
     * Sends further feeds to another node, because that of the stream has not taken one.
     *
     * @param keepsOthers whether the present feeds stay, because no single node may have room for all
     */
    synchronized void onNotAdded(WatchStream stream, URI node, boolean keepsOthers) {
        if (current == stream) {
            order.avoid(NodeOrder.Purpose.WATCH, node);
            current = null;
            previous = keepsOthers ? null : stream;
            full = keepsOthers ? stream : full;
        }
    }

    /** From time to time, moves the stream to a better node. Its positions are recent now, so a restarted node has their history too. */
    synchronized void onProgress(WatchStream stream, URI node, long jitterMillis) {
        // The more streams a node has, the fewer of them take their turn, so that only a few move in each second.
        if (System.nanoTime() - reviewNanos >= 0
                && ThreadLocalRandom.current().nextLong(jitterMillis) < REVIEW_SLOT_MILLIS) {
            reviewNanos = nextReview();
            leader.connections().execute(() -> {
                if (mayMove(stream, nodes.isFavourite(node))) {
                    nodes.betterThan(node).ifPresent(new WatchStream(this)::run);
                }
            });
        }
    }

    /** The first review lets a new leader or a restarted node settle. The favourite may be far away, full or down for good, so it is tried less and less often. */
    private synchronized boolean mayMove(WatchStream stream, boolean isFavourite) {
        misplacedReviews = isFavourite ? 0 : misplacedReviews + 1;
        return stream == current
                && misplacedReviews > 1
                && (Integer.bitCount(misplacedReviews) == 1 || misplacedReviews % 16 == 0);
    }

    private static long nextReview() {
        return System.nanoTime() + ThreadLocalRandom.current().nextLong(REVIEW_NANOS, 2 * REVIEW_NANOS);
    }
}
