package io.raftlite.client.watches;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.http.SseReader;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One stream of events from one node, for some {@linkplain WatchFeed feeds}. It never reconnects: when it ends, each feed decides how to
 * continue. A subscription carries any number of feeds, which further requests add and cancel.
 *
 * <p>One thread at a time reads the events, and runs the feeds with their listeners. If one blocks, {@code Callbacks} lets another thread
 * take over. Thread-safe.
 */
final class WatchStream {
    /** Nodes send an event every three seconds while they are in contact with the leader. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** Keeps the body of a request below what the smallest node takes, with keys as long as a URL allows. */
    private static final int MAX_REQUEST_CHARACTERS = 32 << 10;

    private static final int MAX_PER_REQUEST = 1_000;
    private static final long MIN_JITTER_MILLIS = 100;
    private static final long MAX_JITTER_MILLIS = 30_000;

    private final WatchStreams streams;
    private final HttpCaller caller;

    /** The time over which the clients of this node spread their next requests if it fails. The node knows how many they are. */
    private volatile long jitterMillis = MIN_JITTER_MILLIS;

    // Guarded by this object.
    private final Map<Long, WatchFeed> feeds = new LinkedHashMap<>();
    private final Map<WatchFeed, Long> numbers = new HashMap<>();

    /** The feeds whose first event has not come. The progress of the whole stream says nothing about them. */
    private final Set<Long> unconfirmed = new HashSet<>();

    /** The numbers that were added or removed since the last request. */
    private final Set<Long> unsent = new LinkedHashSet<>();

    private long lastNumber;
    private boolean isChanging;
    private boolean hasEnded;
    private @Nullable Connection connection;
    private String id = "";

    /** Where to send changes: the address of the stream, and if a load balancer is there, the one that the node has named. */
    private final Deque<URI> targets = new ArrayDeque<>();

    private record Connection(URI node, SseReader reader, KnownIncarnation incarnation) {}

    WatchStream(WatchStreams streams) {
        this.streams = streams;
        this.caller = streams.leader().caller();
    }

    /** Returns false if this stream has ended. */
    synchronized boolean add(WatchFeed feed) {
        if (hasEnded) {
            return false;
        }
        feeds.put(++lastNumber, feed);
        numbers.put(feed, lastNumber);
        unconfirmed.add(lastNumber);
        unsent.add(lastNumber);
        changeSoon();
        return true;
    }

    /** Removes a feed, which then gets nothing more. The stream ends with its last feed. */
    synchronized void remove(WatchFeed feed) {
        Long number = numbers.remove(feed);
        if (number == null) {
            return;
        }
        feeds.remove(number);
        unconfirmed.remove(number);
        if (!unsent.remove(number)) {
            unsent.add(number);
        }
        if (feeds.isEmpty()) {
            handOver();
        }
        changeSoon();
    }

    /** Ends this stream, whose feeds subscribe again. */
    void handOver() {
        end(WatchFeed::subscribe);
    }

    private synchronized void end(Consumer<WatchFeed> next) {
        hasEnded = true;
        if (connection != null) {
            connection.reader.cancel();
        }
        feeds.values().forEach(feed -> feed.post(next));
        feeds.clear();
        numbers.clear();
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    /** Opens the stream, and reads it. */
    void run(URI node) {
        Connection open = prepare(node);
        if (open == null) {
            return;
        }
        try {
            Optional<NodeResponse> refusal = open.reader.open();
            if (refusal.isPresent()) {
                onRefusal(refusal.get());
                return;
            }
        } catch (Exception failure) {
            onFailure(open, failure);
            return;
        }
        streams.onBegun(this, node);
        read(open);
    }

    private synchronized @Nullable Connection prepare(URI node) {
        if (hasEnded) {
            return null;
        }
        KnownIncarnation incarnation = new KnownIncarnation();
        ClientRequest request = ClientRequest.post(
                ApiRoute.SUBSCRIPTIONS,
                feeds.values().stream().anyMatch(WatchFeed::hasBegun) ? "?resume=true" : "",
                takeUnsent(new ArrayList<>()));
        SseReader reader = new SseReader(
                caller,
                node,
                request,
                incarnation,
                READ_TIMEOUT,
                streams.leader().order().mustForwardWatch(node));
        connection = new Connection(node, reader, incarnation);
        return connection;
    }

    private void onRefusal(NodeResponse response) {
        streams.onRefused(response.from());
        end(feed -> feed.onRefusal(response));
    }

    private void onFailure(Connection open, Throwable failure) {
        open.reader.close();
        if (!hasEnded()) {
            streams.onBroken(open.node);
            Duration jitter = Duration.ofMillis(ThreadLocalRandom.current().nextLong(jitterMillis));
            end(feed -> feed.onBroken(open.node, failure, feed.hasBegun() ? jitter : Duration.ZERO));
        }
    }

    private void read(Connection open) {
        try {
            List<Runnable> due;
            do {
                // A listener may have passed this thread on to code that interrupts it later. Only closing ends a
                // watch.
                Thread.interrupted();
                due = take(open, open.reader.next());
            } while (caller.connections().callbacks().run(due, () -> read(open)));
        } catch (Exception | OutOfMemoryError failure) {
            onFailure(open, failure);
        }
    }

    /** Passes an event to its feeds, and returns the work of those. */
    private List<Runnable> take(Connection open, SseReader.Event event) throws IOException {
        // One command can delete any number of keys, so only the size of an event is limited.
        JsonObject json = event.data().isEmpty()
                ? new JsonObject()
                : Json.object(event.data(), Integer.MAX_VALUE)
                        .orElseThrow(() -> new IOException("an event is not readable"));
        OptionalLong number = Json.optionalNumber(json, "watch");
        long index = Json.optionalNumber(json, "index").orElse(-1);
        Json.optionalNumber(json, "jitterMillis")
                .ifPresent(millis -> jitterMillis = Math.max(MIN_JITTER_MILLIS, Math.min(millis, MAX_JITTER_MILLIS)));
        if (json.has("subscription")) {
            onNamed(open.node, json);
        } else if (json.has("error")) {
            JsonObject problem = Json.object(json, "error");
            onError(
                    number.orElse(0),
                    new NodeResponse(open.node, (int) Json.number(problem, "status"), "", problem.toString()));
        } else if (index >= 0) {
            List<JsonObject> changes = Json.objects(json, "changes");
            if (changes.isEmpty() && number.isEmpty()) {
                streams.onProgress(this, open.node, jitterMillis);
            }
            return offer(
                    number,
                    new WatchFeed.Event(
                            index,
                            changes,
                            open.incarnation.disks(),
                            event.data().length()));
        }
        return List.of();
    }

    private synchronized void onNamed(URI node, JsonObject json) {
        id = Json.string(json, "subscription");
        targets.add(node);
        Endpoint.member(Json.string(json, "node"))
                .filter(named -> !named.equals(node))
                .ifPresent(targets::add);
        changeSoon();
    }

    private void onError(long number, NodeResponse refusal) {
        if (refusal.code().equals(ErrorCodes.OVERLOADED)) {
            streams.onNotAdded(this, refusal.from(), /* keepsOthers= */ true);
        }
        dismiss(number, feed -> feed.onRefusal(refusal));
    }

    private synchronized void dismiss(long number, Consumer<WatchFeed> next) {
        WatchFeed feed = feeds.get(number);
        if (feed != null) {
            remove(feed);
            feed.post(next);
        }
    }

    private synchronized List<Runnable> offer(OptionalLong only, WatchFeed.Event event) {
        only.ifPresent(unconfirmed::remove);
        List<Runnable> due = new ArrayList<>(1);
        for (long number : only.isPresent() ? List.of(only.getAsLong()) : List.copyOf(feeds.keySet())) {
            WatchFeed feed = feeds.get(number);
            if (feed == null || unconfirmed.contains(number)) {
                continue;
            }
            if (feed.offer(event)) {
                due.add(feed::drain);
            } else {
                dismiss(number, WatchFeed::subscribe);
            }
        }
        if (only.isEmpty() && feeds.isEmpty()) {
            handOver();
        } else if (only.isEmpty()) {
            changeSoon();
        }
        return due;
    }

    /** Sends one change at a time, so that a cancellation follows its addition. The caller holds the lock. */
    private void changeSoon() {
        if (!isChanging && !hasEnded && !id.isEmpty() && !unsent.isEmpty()) {
            isChanging = true;
            List<Long> changed = new ArrayList<>();
            ClientRequest request =
                    ClientRequest.post(ApiRoute.SUBSCRIPTION, StoreRequests.encode(id), takeUnsent(changed));
            caller.connections().execute(() -> change(request, changed));
        }
    }

    private JsonObject takeUnsent(List<Long> taken) {
        JsonArray watches = new JsonArray();
        int characters = 0;
        for (Iterator<Long> next = unsent.iterator();
                next.hasNext() && taken.size() < MAX_PER_REQUEST && characters < MAX_REQUEST_CHARACTERS;
                next.remove()) {
            long number = next.next();
            WatchFeed feed = feeds.get(number);
            taken.add(number);
            watches.add(feed == null ? cancellation(number) : feed.range().watch(number, feed.position()));
            characters += feed == null ? 0 : feed.range().text().length();
        }
        JsonObject body = new JsonObject();
        body.add("watches", watches);
        return body;
    }

    private static JsonObject cancellation(long number) {
        JsonObject json = new JsonObject();
        json.addProperty("watch", number);
        json.addProperty("cancel", true);
        return json;
    }

    private void change(ClientRequest request, List<Long> changed) {
        URI target = target();
        var _ = streams.leader().poll(target, request, Duration.ZERO).whenComplete((response, failure) -> {
            if (failure == null && response.isSuccess()) {
                onChanged();
            } else if (failure == null && response.status() == HttpURLConnection.HTTP_NOT_FOUND && dropTarget()) {
                change(request, changed);
            } else {
                if (lacksAny(changed)) {
                    streams.onNotAdded(this, target, /* keepsOthers= */ false);
                }
                onNotChanged(changed);
            }
        });
    }

    private synchronized URI target() {
        return targets.element();
    }

    private synchronized boolean dropTarget() {
        return targets.size() > 1 && targets.remove(target());
    }

    private synchronized void onChanged() {
        isChanging = false;
        changeSoon();
    }

    private synchronized boolean lacksAny(List<Long> changed) {
        return Stream.concat(changed.stream(), unsent.stream()).anyMatch(unconfirmed::contains);
    }

    /** The additions go to a new stream, whose response says what is wrong. The next progress event repeats the cancellations. */
    private synchronized void onNotChanged(List<Long> changed) {
        Stream.concat(changed.stream(), unsent.stream())
                .filter(unconfirmed::contains)
                .toList()
                .forEach(number -> dismiss(number, WatchFeed::subscribe));
        changed.stream().filter(number -> !feeds.containsKey(number)).forEach(unsent::add);
        isChanging = false;
    }
}
