package io.raftlite.node.store;

import io.raftlite.common.SerialExecutor;
import io.raftlite.common.Timer;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.http.ServerSentEventStream;
import io.raftlite.node.kv.Query;
import io.raftlite.protocol.Content;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the changes of keys to the clients that watch them, from this node's history.
 *
 * <p>One task at a time follows the history while somebody watches, and the state machine's thread wakes it for watched
 * keys. It sends each event at once to all live watchers, those that keep up. A new or slow client reads the history at
 * its own pace until it has caught up. If the changes that it needs were evicted, its stream ends. So no unbounded
 * queue exists for slow clients.
 */
final class Watches implements ChangeHistory.Listener {
    private static final Logger logger = LoggerFactory.getLogger(Watches.class);

    private static final long PROGRESS_MILLIS = 3_000;
    /** A read that took longer than this is too stale to be reported to watchers as progress. */
    private static final long MAX_PROGRESS_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The range of bytes that may be queued for one client, before it must read the history at its own pace. */
    private static final int MIN_QUEUE_BYTES = 4 << 10;

    private static final int MAX_QUEUE_BYTES = 256 << 10;

    private final Supplier<CompletableFuture<Applied>> readBarrier;
    private final ChangeHistory history;
    private final WatchBudget.Share budget;
    private final long progressMillis;
    private final Executor thread;
    private final WatchTopics topics = new WatchTopics();
    private final Set<WatchTopic> changed = new LinkedHashSet<>();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    /** How many messages are being written. */
    private final AtomicInteger writing = new AtomicInteger();

    private final AtomicInteger watchers = new AtomicInteger();

    /** All changes up to this index were sent to the live watchers. */
    private long publishedIndex;

    /** The bytes that were sent since the queued bytes were last counted. */
    private long uncountedBytes;

    private @Nullable Future<?> progress;
    private boolean isAsking;
    private boolean isClosed;

    Watches(ServedNode node, ChangeHistory history, WatchBudget budget) {
        this(node, history, () -> node.calls().read(Query.load()), budget, PROGRESS_MILLIS);
    }

    /**
     * @param readBarrier completes when this node has applied everything that was acknowledged before
     * @param budget limits the bytes queued for clients that do not read
     * @param progressMillis how often clients get a progress event while nothing changes
     */
    Watches(
            ServedNode node,
            ChangeHistory history,
            Supplier<CompletableFuture<Applied>> readBarrier,
            WatchBudget budget,
            long progressMillis) {
        this.readBarrier = readBarrier;
        this.history = history;
        this.budget = budget.new Share();
        this.progressMillis = progressMillis;
        this.thread = new SerialExecutor(node.background());

        history.follow(this);
        node.onceServed(this::close);
    }

    /** Returns how many clients watch. */
    int count() {
        return watchers.get();
    }

    @Override
    public void applied(long index, boolean isOnNewPage) {
        if (!topics.isEmpty() && (isOnNewPage || isWatched(index))) {
            wake();
        }
    }

    /** Returns whether a command has changed a key that somebody watches. */
    private boolean isWatched(long index) {
        AtomicBoolean isFound = new AtomicBoolean();
        long unused = history.read(index - 1, index, topics::haveAny, (at, key, value) -> isFound.set(true));
        return isFound.get();
    }

    @Override
    public void replaced() {
        if (!topics.isEmpty()) {
            wake();
        }
    }

    private void wake() {
        if (!isWoken.getAndSet(true)) {
            run(this::publishSoon);
        }
    }

    private void run(Runnable task) {
        thread.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException failure) {
                logger.warn("could not send changes to the clients that watch keys", failure);
                endAll();
            }
        });
    }

    /**
     * Streams changes to a client, until it disconnects or the node stops.
     *
     * @param from the last index that the client knows, which this node has applied
     * @param takesBinary if false, the stream ends before a binary value
     */
    void add(ServerSentEventStream client, WatchScope scope, long from, boolean takesBinary) {
        addToCount(1);
        client.whenOver(() -> {
            addToCount(-1);
            run(() -> leave(client, scope));
        });
        run(() -> begin(client, scope, from, takesBinary));
    }

    private void begin(ServerSentEventStream client, WatchScope scope, long from, boolean takesBinary) {
        if (isClosed) {
            client.end();
        }
        if (client.isOver()) {
            return;
        }
        publish();
        WatchTopic topic = topics.open(scope);
        topic.watchers().add(client);
        if (!takesBinary) {
            topic.textOnly().add(client);
        }
        if (progress == null) {
            budget.watched(true);
            progress = Timer.OF_NODES.every(Duration.ofMillis(progressMillis), () -> run(this::confirm));
        }
        client.send(WatchEventEncoder.progress(from));
        catchUp(client, topic, from);
    }

    private void leave(ServerSentEventStream client, WatchScope scope) {
        WatchTopic topic = topics.open(scope);
        topic.watchers().remove(client);
        topic.live().remove(client);
        topic.textOnly().remove(client);
        topics.closeUnused(scope);
        if (topics.isEmpty() && progress != null) {
            progress.cancel(false);
            progress = null;
            budget.watched(false);
        }
    }

    /**
     * Sends a client the changes that it has missed after an index: one page now, and the next once that is written.
     */
    private void catchUp(ServerSentEventStream client, WatchTopic topic, long after) {
        if (client.isOver()) {
            return;
        }
        publish();
        // Indexes without a command, such as a new leader's first, are not in the history.
        publishedIndex = Math.max(publishedIndex, after);
        WatchEventEncoder missed = new WatchEventEncoder();
        long next = history.read(after, publishedIndex, topic.scope()::covers, missed);
        if (next == ChangeHistory.FORGOTTEN) {
            client.end();
            return;
        }
        if (missed.hasBinary() && topic.textOnly().contains(client)) {
            sends(missed.length());
            client.send(missed.takeUntilBinary());
            client.end();
            return;
        }
        if (missed.length() > 0) {
            sends(missed.length());
            client.send(missed.take());
        }
        if (next == publishedIndex) {
            topic.live().add(client);
        } else {
            catchUpSoon(client, topic, next);
        }
    }

    private void catchUpSoon(ServerSentEventStream client, WatchTopic topic, long after) {
        client.whenWritten(() -> run(() -> catchUp(client, topic, after)));
    }

    /**
     * Completes once a key was deleted after an index, and also if the history can no longer tell: so check the key
     * again. Cancel the future to stop waiting.
     *
     * @param after an index that this node has applied
     */
    CompletableFuture<Void> whenDeleted(String key, long after) {
        return await(new WatchScope(key, false), new WatchTopic.Waiter(after, true, new CompletableFuture<>()));
    }

    /** Like {@link #whenDeleted}, for any change in a scope. The caller counts as a watcher meanwhile. */
    CompletableFuture<Void> whenChanged(WatchScope scope, long after) {
        addToCount(1);
        CompletableFuture<Void> done = await(scope, new WatchTopic.Waiter(after, false, new CompletableFuture<>()));
        var unused = done.whenComplete((nothing, cancelled) -> addToCount(-1));
        return done;
    }

    private void addToCount(int delta) {
        watchers.addAndGet(delta);
    }

    private CompletableFuture<Void> await(WatchScope scope, WatchTopic.Waiter waiter) {
        run(() -> register(scope, waiter));
        return waiter.done();
    }

    private void register(WatchScope scope, WatchTopic.Waiter waiter) {
        publish();
        WatchTopic topic = topics.open(scope);
        topic.waiters().add(waiter);
        publish();
        if (isClosed || wasMet(scope, waiter)) {
            waiter.done().complete(null);
        }
        Runnable leave = () -> {
            topic.waiters().remove(waiter);
            topics.closeUnused(scope);
        };
        var unused = waiter.done().whenComplete((nothing, cancelled) -> run(leave));
    }

    private boolean wasMet(WatchScope scope, WatchTopic.Waiter waiter) {
        AtomicBoolean isMet = new AtomicBoolean();
        long next = waiter.after();
        while (next != ChangeHistory.FORGOTTEN && next < publishedIndex && !isMet.get()) {
            next = history.read(next, publishedIndex, scope::covers, (index, unused, value) -> {
                if (waiter.isMetBy(index, value)) {
                    isMet.set(true);
                }
            });
        }
        return next == ChangeHistory.FORGOTTEN || isMet.get();
    }

    /**
     * Sends everything new, as soon as the last messages are written. So with many clients, several events go in one
     * message, and the threads of the connections have time for heartbeats between two of them.
     */
    private void publishSoon() {
        if (writing.get() == 0) {
            publish();
        }
    }

    /** Sends all new changes to the live watchers. */
    private void publish() {
        isWoken.set(false);
        long last = history.lastIndex();
        if (topics.isEmpty()) {
            publishedIndex = Math.max(publishedIndex, last);
            return;
        }
        while (publishedIndex < last) {
            long before = publishedIndex;
            long next = history.read(before, last, topics::haveAny, this::note);
            if (next == ChangeHistory.FORGOTTEN) {
                endAll();
                return;
            }
            publishedIndex = next;
            long share = budget.reservedBytes() / (1 + count());
            int queueBytes = (int) Math.max(MIN_QUEUE_BYTES, Math.min(MAX_QUEUE_BYTES, share));
            for (WatchTopic topic : changed) {
                sends(topic.newsLength());
                topic.send(queueBytes, this::send).forEach(slow -> catchUpSoon(slow, topic, before));
            }
            changed.clear();
        }
    }

    /**
     * Called before a message is sent. Messages stay in memory while a client does not read, so this periodically
     * counts the queued bytes, and disconnects such clients if they exceed the budget.
     */
    private void sends(int length) {
        uncountedBytes += length;
        if (uncountedBytes >= budget.reservedBytes() / 4) {
            limitWaiting();
        }
    }

    private void limitWaiting() {
        uncountedBytes = 0;
        long waitingBytes =
                topics.all().stream().mapToLong(WatchTopic::waitingBytes).sum();
        budget.count(waitingBytes);
        if (budget.isExceeded()) {
            logger.warn("disconnects clients that watch keys, but do not read bytes={}", waitingBytes);
            watchers().filter(client -> client.waitingBytes() > MIN_QUEUE_BYTES).forEach(ServerSentEventStream::close);
        }
    }

    private Stream<ServerSentEventStream> watchers() {
        return topics.all().stream().flatMap(topic -> topic.watchers().stream());
    }

    private void send(Collection<ServerSentEventStream> clients, ByteBuffer message) {
        CompletableFuture<Void> written = ServerSentEventStream.send(clients, message);
        writing.incrementAndGet();
        var unused = written.whenComplete((done, failure) -> {
            if (writing.decrementAndGet() == 0 && isWoken.get()) {
                run(this::publishSoon);
            }
        });
    }

    private void note(long index, String key, @Nullable Content value) {
        topics.forEachOf(key, topic -> {
            topic.changed(index, key, value);
            changed.add(topic);
        });
    }

    /**
     * Sends watchers a progress event, after a linearizable read has shown that this node is current. It may hear from
     * its leader and still miss entries, for example because its disk is full. Clients that get no event switch to
     * another node.
     */
    private void confirm() {
        long now = System.nanoTime();
        watchers().forEach(ServerSentEventStream::endIfOld);
        // Other stores may need the budget by now, although this one has sent nothing.
        limitWaiting();
        if (isAsking) {
            return;
        }
        isAsking = true;
        var unused = readBarrier
                .get()
                .whenComplete((response, failure) -> run(() -> {
                    isAsking = false;
                    if (failure == null && System.nanoTime() - now < MAX_PROGRESS_AGE_NANOS) {
                        publishProgress();
                    }
                }));
    }

    private void publishProgress() {
        publish();
        List<ServerSentEventStream> idle = topics.all().stream()
                .flatMap(topic -> topic.live().stream())
                .filter(client -> client.waitingBytes() <= MIN_QUEUE_BYTES)
                .toList();
        send(idle, WatchEventEncoder.progress(publishedIndex));
    }

    /** Ends all streams. Clients then reconnect, and learn whether the history still has the changes that they need. */
    private void endAll() {
        publishedIndex = history.lastIndex();
        changed.clear();
        topics.all().forEach(WatchTopic::end);
    }

    private void close() {
        run(() -> {
            isClosed = true;
            if (progress != null) {
                progress.cancel(false);
            }
            endAll();
            budget.watched(false);
        });
    }
}
