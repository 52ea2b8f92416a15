package io.raftlite.client;

import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.common.Durations;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Adds waiters to lock queues. Through a proxy, each waiter has a thread and a connection, so their number is limited. */
final class LockQueues {
    private static final int MAX_WAITING = 1_000;
    private static final Duration MAX_WAIT = Duration.ofDays(365);

    /** The key of a waiter is the name of the queue, a slash, and a number of 20 digits. */
    private static final Pattern NUMBER = Pattern.compile("\\d{20}");

    private static final String BEFORE_ALL = "/" + "0".repeat(20);

    private final ClientContext cluster;
    private final AtomicInteger waiting = new AtomicInteger();

    LockQueues(ClientContext cluster) {
        this.cluster = cluster;
    }

    /** Takes a place for the program. */
    Place take(String queue, String text, Lease lease, Duration atMost) {
        long begunNanos = System.nanoTime();
        try {
            return begin(queue, text, lease, atMost, Place.Use.PROGRAM);
        } catch (RaftClientException refusal) {
            cluster.calls().measureAcquisition(begunNanos, refusal);
            throw refusal;
        }
    }

    Place begin(String queue, String text, Lease lease, Duration atMost, Place.Use use) {
        StoreRequests.requireKey(queue);
        StoreRequests.requireText("text", text);
        Objects.requireNonNull(lease, "lease");
        if (atMost.isNegative()) {
            throw new IllegalArgumentException("the time " + atMost + " is negative");
        }
        cluster.requireOpen();
        if (lease.user().isOwnerClosing() && lease.isAlive()) {
            // The grace at exit waits only for the locks that were held when it began.
            throw ClientFutures.closed();
        }
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            throw new Refused(
                    MAX_WAITING + " places of this client are waiting already; nothing was done",
                    ErrorCodes.OVERLOADED,
                    "wait for fewer locks at the same time, or use several clients");
        }
        Place place = new Place(cluster, queue, text, lease, Durations.min(atMost, MAX_WAIT), use);
        place.begin(waiting::decrementAndGet);
        return place;
    }

    /** Returns the request for the first waiter. */
    static ClientRequest first(String queue) {
        String name = StoreRequests.encode(StoreRequests.requireKey(queue));
        return ClientRequest.get(
                ApiRoute.KEYS,
                "?leased=true&binary=true&limit=100&prefix=" + name + "%2F&after=" + name
                        + StoreRequests.encode(BEFORE_ALL));
    }

    /** Returns the text of the lock's holder. Other queues may have names that begin like this one. */
    static Optional<String> holder(String queue, NodeResponse found) {
        return StoreRequests.page(found.json()).items().stream()
                .filter(item ->
                        NUMBER.matcher(item.key().substring(queue.length() + 1)).matches())
                .map(KeyPage.Item::value)
                .findFirst();
    }
}
