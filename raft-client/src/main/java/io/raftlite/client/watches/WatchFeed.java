package io.raftlite.client.watches;

import com.google.gson.JsonObject;
import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.http.RetryPolicy;
import io.raftlite.client.http.RetryPolicy.Step;
import io.raftlite.client.http.SseReader.Event;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.protocol.ErrorCodes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a range of keys for all watches of it, on one {@link WatchStream} at a time.
 *
 * <p>It knows which keys there are, and when each was last changed. It reads them after the first stream has begun, and
 * again whenever the cluster no longer has all changes since the last event: the differences are then reported as changes.
 * Changes that such a read has already seen come once more in the stream, and are left out.
 *
 * <pre>
 *   stream from 17 breaks ... 410: history begins at 90 ... new stream, id 120 ... read the keys ... events after 120
 * </pre>
 *
 * <p>If there are too many keys to remember, it only forwards the events, and ends where it would have to read them again. So does a feed
 * from a saved position that has not caught up with its first read.
 *
 * <p>Its stream must not wait while it reads the keys, so events and failures wait in an inbox. If that is full, the feed leaves the stream, and
 * later resumes from the history. One thread at a time takes from the inbox, so the other fields need no lock.
 */
final class WatchFeed implements WatchDelivery.Feed {
    private static final Logger logger = LoggerFactory.getLogger(WatchFeed.class);

    private static final int MAX_INBOX_CHARACTERS = 1 << 20;
    private static final int EVENT_BYTES = 120;
    private static final long SLOW_NANOS = 500_000;

    /**
     * The changes up to an index; without any, it reports progress.
     *
     * @param disks the cluster incarnation, or empty
     */
    record Event(long index, List<JsonObject> changes, String disks, int characters) {}

    static final long NOW = -1;

    private final KeyRange range;
    private final boolean isShared;
    private final WatchedKeys keys;
    private final CompletableFuture<Boolean> responded = new CompletableFuture<>();
    private final ClientContext cluster;
    private final List<WatchDelivery> watches = new CopyOnWriteArrayList<>();

    private volatile boolean isClosed;
    private final WatchStreams streams;

    /** Each task returns whether its thread must take the next one. Guarded by itself, like the next two fields. */
    private final Deque<BooleanSupplier> inbox = new ArrayDeque<>(2);

    private long inboxCharacters;
    private boolean isDraining;

    private volatile @Nullable WatchStream stream;
    private volatile WatchDelivery.@Nullable Update latest;
    private volatile RaftClientException reason =
            new Unavailable("no node has responded", ClientCodes.UNREACHABLE, Advice.SEE_STATUS);

    /** Whether the keys must be read when the next stream begins. */
    private volatile boolean mustRead;

    /** Whether the last event took so long that the next must not run on the thread of the stream. */
    private volatile boolean isSlow;

    private long position;

    /** The cluster incarnation that the position belongs to. */
    private KnownIncarnation incarnation;

    /** Whether the next event is the first of a stream, which only repeats the position that was requested. */
    private boolean isFirstEvent;

    /** When a node last confirmed that it had sent all changes. A change alone is no proof: a lagging node sends those, too. */
    private long confirmedNanos = System.nanoTime();

    private int failures;

    /** Whether the present stream is at the leader, because another node lacks the history. */
    private boolean asksLeader;

    /** Whether a refusal was logged since the last event. */
    private boolean hasWarned;

    /**
     * @param start the position after which the watches begin; index 0 to report all keys first, -1 for now
     * @param maxKnownBytes the memory for remembered keys; with 0, no key is read
     */
    WatchFeed(KeyRange range, WatchPosition start, ClientContext cluster, WatchStreams streams, long maxKnownBytes) {
        long after = start.index();
        this.range = range;
        this.incarnation = start.incarnation();
        this.position = after == 0 ? NOW : after;

        this.isShared = after == NOW;
        this.keys = new WatchedKeys(range, cluster.leader(), after, maxKnownBytes);
        this.mustRead = !keys.hasTooMany();
        this.cluster = cluster;
        this.streams = streams;
    }

    /** Adds a watch, which sees all changes from now on. Returns false if this stream has ended. */
    boolean add(WatchDelivery watch) {
        synchronized (watches) {
            if (isClosed) {
                return false;
            }
            watches.add(watch);
        }
        WatchDelivery.Update begun = latest;
        if (begun != null) {
            watch.take(new WatchDelivery.Update(List.of(), begun.position(), begun.confirmedNanos()));
            callbacks().execute(watch::deliver);
        }
        return true;
    }

    @Override
    public Callbacks callbacks() {
        return cluster.callbacks();
    }

    @Override
    public void remove(WatchDelivery watch) {
        synchronized (watches) {
            watches.remove(watch);
            if (watches.isEmpty()) {
                close();
            }
        }
    }

    private void close() {
        isClosed = true;
        leaveStream();
    }

    private void leaveStream() {
        WatchStream open = stream;
        if (open != null) {
            open.remove(this);
        }
    }

    /** Ends all watches. */
    private void end(RaftClientException failure) {
        reason = failure;
        synchronized (watches) {
            close();
        }
        watches.forEach(watch -> watch.fail(failure));
        responded.complete(true);
    }

    /** Completes with the first event of a node, or with the end of this stream. */
    CompletableFuture<Boolean> responded() {
        return responded;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns why the watches have not begun yet. */
    RaftClientException reason() {
        return reason;
    }

    boolean hasBegun() {
        return latest != null;
    }

    KeyRange range() {
        return range;
    }

    /** Returns where a stream must begin. It does not change between subscribing and the first event. */
    WatchPosition position() {
        return new WatchPosition(position, incarnation);
    }

    /** Queues an event for {@link #drain}; returns false if the inbox is full. */
    boolean offer(Event event) {
        synchronized (inbox) {
            if (inboxCharacters > MAX_INBOX_CHARACTERS) {
                return false;
            }
            inboxCharacters += EVENT_BYTES + event.characters;
            inbox.add(() -> take(event));
            return true;
        }
    }

    /** Runs a task after the events in the inbox, on another thread. */
    void post(Consumer<WatchFeed> task) {
        synchronized (inbox) {
            inbox.add(() -> {
                task.accept(this);
                return true;
            });
        }
        callbacks().execute(this::drain);
    }

    /** Empties the inbox, unless another thread does. It may call the listeners. */
    void drain() {
        synchronized (inbox) {
            if (isDraining) {
                return;
            }
            isDraining = true;
        }
        if (mustRead || isSlow) {
            cluster.connections().execute(this::work);
        } else {
            work();
        }
    }

    private void work() {
        BooleanSupplier task = nextTask();
        while (task != null && step(task)) {
            task = nextTask();
        }
    }

    private @Nullable BooleanSupplier nextTask() {
        synchronized (inbox) {
            isDraining = !inbox.isEmpty();
            return inbox.poll();
        }
    }

    private boolean step(BooleanSupplier task) {
        Thread.interrupted();
        if (cluster.isClosed()) {
            end(ClientFutures.closed());
        }
        try {
            return isClosed || task.getAsBoolean();
        } catch (Exception | OutOfMemoryError failure) {
            // Whatever the failure is, the watches must not end silently.
            leaveStream();
            synchronized (inbox) {
                inbox.clear();
                inboxCharacters = 0;
            }
            subscribeAfter(onFailure("", failure));
            return true;
        }
    }

    /** This and the next three methods are tasks for {@link #post}. */
    void subscribe() {
        subscribe(Duration.ZERO);
    }

    /** The next stream pauses in place of its feeds, so that one request has them all. */
    void onBroken(URI node, Throwable failure, Duration jitter) {
        subscribe(onFailure(node + ": ", failure).plus(jitter));
    }

    private void subscribe(Duration pause) {
        asksLeader = false;
        join(() -> streams.subscribe(this, pause));
    }

    void onRefusal(NodeResponse response) {
        if (response.code().equals(ErrorCodes.HISTORY_GONE) && !canResync() && !asksLeader) {
            // The history of a follower begins at its last restart, so the leader may still have the position.
            join(() -> streams.subscribeAtLeader(this));
            asksLeader = true;
            return;
        }
        subscribeAfter(refused(response));
    }

    private void subscribeAfter(Duration pause) {
        cluster.connections().later(pause.toNanos(), () -> post(WatchFeed::subscribe));
    }

    private void join(Supplier<WatchStream> next) {
        isFirstEvent = true;
        stream = isClosed ? null : next.get();
        if (isClosed) {
            leaveStream();
        }
    }

    /** Ends this feed, or returns the pause before its next attempt. */
    private Duration onFailure(String source, Throwable failure) {
        // Each page of the first read has had the whole timeout.
        if (failure instanceof OutOfMemoryError || (latest == null && responded.isDone())) {
            keys.release();
            end(ClientFutures.toClientException(failure));
        }
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof Refused ofRead && policy().afterRefusal(ofRead.code()) == Step.WARN_AND_RETRY) {
            warn(ofRead.code(), message, new Advice(ofRead.hint(), ofRead.hintForShell()));
        } else if (failure instanceof IOException cause
                && policy().after(new HttpFailure(cause, false)) == Step.WARN_AND_RETRY) {
            warn(ClientCodes.UNREACHABLE, source + message, Advice.TRUST);
        }
        return pause(message);
    }

    private RetryPolicy policy() {
        return latest == null ? RetryPolicy.NEW_WATCH : RetryPolicy.RUNNING_WATCH;
    }

    private void warn(String code, String message, Advice hint) {
        if (!hasWarned) {
            logger.warn(
                    "a watch gets no changes, and keeps trying after={} code={} reason={}", position, code, message);
        }
        hasWarned = true;
        cluster.endpoints()
                .onRefusal(new NodeResponse.Problem(code, message, hint, "not-applied", false, Optional.empty()));
    }

    private void resync() {
        position = NOW;
        mustRead = true;
        keys.onGap();
    }

    private void endAtGap() {
        logger.error("a watch ends: it has missed changes, and has too many keys to compare after={}", position);
        end(new Refused(
                "the watch has missed changes, and has too many keys to find out which",
                ErrorCodes.HISTORY_GONE,
                "begin again with all keys; with a longer prefix or a larger heap, the watch would have resumed"));
    }

    private void endAtEarlyGap() {
        logger.error("a watch ends: it has missed changes before it had caught up after={}", position);
        end(new Refused(
                "the watch has missed changes before it had caught up from its saved position",
                ErrorCodes.HISTORY_GONE,
                "begin with 0, which reports all keys"));
    }

    /** Like {@link #onFailure}. */
    private Duration refused(NodeResponse response) {
        String code = response.code();
        boolean hasBegun = hasBegun();
        boolean canResync = canResync();
        boolean isGap = code.equals(ErrorCodes.CLUSTER_REPLACED) || code.equals(ErrorCodes.HISTORY_GONE);
        if (isGap && !canResync && hasBegun) {
            if (keys.hasTooMany()) {
                endAtGap();
            } else {
                endAtEarlyGap();
            }
            return Duration.ZERO;
        }
        if (code.equals(ErrorCodes.CLUSTER_REPLACED) && !canResync) {
            incarnation.markReplaced();
            end(new Refused(
                    "another cluster has replaced the one with this position",
                    ErrorCodes.HISTORY_GONE,
                    "begin with 0, which reports all keys"));
            return Duration.ZERO;
        }
        if (code.equals(ErrorCodes.CLUSTER_REPLACED)) {
            logger.warn("the cluster was replaced, reads the keys again after={} node={}", position, response.from());
            incarnation = new KnownIncarnation();
            resync();
            return Duration.ZERO;
        }
        if (code.equals(ErrorCodes.HISTORY_GONE) && canResync) {
            logger.debug("history gone, reads the keys again after={}", position);
            resync();
            return Duration.ZERO;
        }
        String message = response.from() + ": " + response.reason();
        Advice hint = response.problem().map(NodeResponse.Problem::hint).orElse(Advice.NONE);
        Step step = policy().after(response, cluster.endpoints().hasEncrypted(), true);
        if (step == Step.FAIL || (step == Step.ASK_OTHERS && hasAskedAll())) {
            end(new Refused(message, code, hint));
            return Duration.ZERO;
        }
        if (step == Step.WARN_AND_RETRY || (hasBegun && code.equals(ErrorCodes.OVERLOADED) && hasAskedAll())) {
            warn(code, message, hint);
        }
        Duration pause = pause(message);
        if (code.equals(ErrorCodes.OVERLOADED) && !isClosed) {
            reason = new Unavailable(String.valueOf(reason.getMessage()), code, Advice.EXAMINE);
        }
        return pause;
    }

    /** Returns whether reading the keys again can replace missing changes. */
    private boolean canResync() {
        return hasBegun() ? keys.canCompareAt(position) : position <= 0;
    }

    private boolean hasAskedAll() {
        int size = cluster.endpoints().all().size();
        return size == 1 || failures >= size;
    }

    private Duration pause(String failure) {
        if (isClosed) {
            return Duration.ZERO;
        }
        logger.debug("watch interrupted after={} reason={}", position, failure);
        reason = new Unavailable(
                "no node could begin the watch in time: " + failure, ClientCodes.UNREACHABLE, Advice.SEE_STATUS);
        return policy().pause(failures++);
    }

    private boolean take(Event event) {
        synchronized (inbox) {
            inboxCharacters -= EVENT_BYTES + event.characters;
        }
        if (isFirstEvent && !event.disks.isEmpty()) {
            incarnation.update(event.disks);
            cluster.caller().incarnation().update(event.disks);
        }
        responded.complete(true);
        List<KeyChange> changes = new ArrayList<>();
        if (mustRead) {
            read(event.index, changes);
            mustRead = false;
        }
        if (isClosed) {
            return true;
        }
        if (!event.changes.isEmpty()) {
            keys.take(event, changes);
        } else if (!isFirstEvent || position == NOW) {
            confirmedNanos = System.nanoTime();
        }
        isFirstEvent = false;
        failures = 0;
        if (hasWarned) {
            logger.info("a watch gets changes again after={}", position);
            hasWarned = false;
        }

        position = event.index;
        if (!incarnation.isKnown()) {
            // A new cluster has no name until its members have met, and the stream may have begun before.
            incarnation = cluster.leader().incarnation();
        }
        WatchDelivery.Update update =
                new WatchDelivery.Update(changes, new WatchPosition(position, incarnation), confirmedNanos);
        // Set before delivery, so that a watch added now either begins at this update or receives it below.
        latest = update;
        List<WatchDelivery> all = List.copyOf(watches);
        all.forEach(watch -> watch.take(update));
        if (keys.hasTooMany() && !isShared) {
            // The feed waits for the listener, or the last change of every key would pile up here.
            isSlow = true;
            all.forEach(WatchDelivery::deliver);
            return true;
        }
        long begunNanos = System.nanoTime();
        boolean continues = callbacks()
                .run(all.stream().<Runnable>map(watch -> watch::deliver).toList(), this::work);
        if (!changes.isEmpty()) {
            isSlow = System.nanoTime() - begunNanos > SLOW_NANOS;
        }
        return continues;
    }

    /** The first read reports each page at once. */
    private void read(long index, List<KeyChange> changes) {
        boolean fits = keys.readAll(index, position == NOW ? index : position, changes, () -> {
            if (latest == null) {
                watches.forEach(watch -> changes.forEach(watch::deliver));
                changes.clear();
            }
            return !isClosed;
        });
        if (!fits) {
            endAtGap();
        }
    }
}
