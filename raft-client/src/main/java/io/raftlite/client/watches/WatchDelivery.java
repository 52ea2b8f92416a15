package io.raftlite.client.watches;

import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.Watch;
import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.common.FutureCopies;
import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state behind one {@link Watch}: the updates that its listener has not received yet, and the position that the listener has reached.
 * {@code Watch} documents the public methods. Thread-safe.
 */
public final class WatchDelivery {
    private static final Logger logger = LoggerFactory.getLogger(WatchDelivery.class);
    private static final int MAX_PENDING = 10_000;
    private static final long MERGE_BYTES = 16 << 20;

    /** The memory of a pending change, without its key and value. */
    private static final int CHANGE_BYTES = 150;

    /**
     * One event of a node's stream.
     *
     * @param changes all changes since the position before
     * @param position nothing else has changed up to here
     * @param confirmedNanos when a node last confirmed that it had sent all changes
     * @param bytes about how much memory the changes need
     */
    record Update(List<KeyChange> changes, WatchPosition position, long confirmedNanos, long bytes) {
        Update(List<KeyChange> changes, WatchPosition position, long confirmedNanos) {
            this(
                    changes,
                    position,
                    confirmedNanos,
                    CHANGE_BYTES + changes.stream().mapToLong(Update::bytesOf).sum());
        }

        private static long bytesOf(KeyChange change) {
            // A binary value is kept in base64.
            long value = change.isBinary()
                    ? change.bytes().map(all -> all.length * 4L / 3).orElse(0L)
                    : change.value().orElse("").length();
            return CHANGE_BYTES + change.key().length() + value;
        }
    }

    /** Where the updates come from. */
    interface Feed {
        Callbacks callbacks();

        void remove(WatchDelivery watch);
    }

    private final Feed feed;
    private final long maxMergedBytes;
    private final Consumer<KeyChange> listener;
    private final CompletableFuture<WatchDelivery> begun = new CompletableFuture<>();

    private final CompletableFuture<RaftClientException> failure = new CompletableFuture<>();
    private final FutureCopies<RaftClientException> failureCopies =
            new FutureCopies<>(failure, (done, copy) -> feed().callbacks().execute(() -> copy.complete(done.join())));

    // Guarded by this object.
    private final ArrayDeque<Update> pending = new ArrayDeque<>();
    private int pendingChanges;
    private int limit = MAX_PENDING;
    private long pendingBytes;
    private long limitBytes;
    private boolean isOverfull;
    private boolean isDelivering;
    private boolean isClosed;

    /** Whether the close has kept a change from the listener. A program that resumes from the position must still get that change. */
    private boolean hasSkipped;

    private OptionalLong initialCallNanos = OptionalLong.empty();
    private WatchPosition position = new WatchPosition(0, new KnownIncarnation());
    private long confirmedNanos = System.nanoTime();

    WatchDelivery(Feed feed, Consumer<KeyChange> listener) {
        this(feed, listener, Runtime.getRuntime().maxMemory() / 4);
    }

    /** @param maxMergedBytes the watch fails if even the last pending changes of the keys need more */
    WatchDelivery(Feed feed, Consumer<KeyChange> listener, long maxMergedBytes) {
        this.maxMergedBytes = maxMergedBytes;
        this.limitBytes = mergeBytes();
        this.feed = feed;
        this.listener = listener;
    }

    /** Completes when the listener has received all changes up to the start position. */
    CompletableFuture<WatchDelivery> begun() {
        return begun;
    }

    /** Returns whether one call of the listener has kept this watch from beginning for at least this time. */
    synchronized boolean isBlockedFor(Duration time) {
        return initialCallNanos.isPresent() && System.nanoTime() - initialCallNanos.getAsLong() >= time.toNanos();
    }

    Feed feed() {
        return feed;
    }

    void fail(RaftClientException reason) {
        begun.completeExceptionally(reason);
        failure.complete(reason);
    }

    public CompletableFuture<RaftClientException> failure() {
        return failureCopies.copy();
    }

    public synchronized long index() {
        return position.index();
    }

    public synchronized String position() {
        return position.toString();
    }

    public synchronized void await(long least, Duration atMost) {
        Deadline deadline = Deadline.in(atMost);
        while (index() < least) {
            long leftMillis = deadline.left().toMillis();
            if (leftMillis <= 0) {
                throw new Unavailable(
                        "the watch has seen the changes up to index " + index() + ", not up to " + least,
                        ClientCodes.BEHIND,
                        "");
            }
            try {
                wait(leftMillis);
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                throw new Unavailable("the thread was interrupted while it waited", ClientCodes.INTERRUPTED, "");
            }
        }
    }

    public synchronized Duration age() {
        return Duration.ofNanos(System.nanoTime() - confirmedNanos);
    }

    public void close() {
        synchronized (this) {
            isClosed = true;
            pending.clear();
        }
        feed.remove(this);
    }

    /** Queues an update, without calling the listener. */
    synchronized void take(Update update) {
        if (isClosed) {
            return;
        }
        pending.add(update);
        pendingChanges += update.changes.size();
        pendingBytes += update.bytes;
        // One large update does not show that the listener is slow.
        if (pendingChanges > limit || (pendingBytes > limitBytes && pending.size() > 1)) {
            merge();
        }
    }

    /** Keeps only the last change of each key, in the order of these changes. */
    private void merge() {
        Map<String, KeyChange> last = new LinkedHashMap<>();
        for (Update update : pending) {
            for (KeyChange change : update.changes) {
                last.remove(change.key());
                last.put(change.key(), change);
            }
        }
        boolean isBehind = pending.size() > 1;
        Update newest = pending.getLast();
        pending.clear();
        pending.add(new Update(new ArrayList<>(last.values()), newest.position, newest.confirmedNanos));
        pendingChanges = last.size();
        limit = Math.max(MAX_PENDING, 2 * pendingChanges);
        pendingBytes = pending.getLast().bytes;
        limitBytes = pendingBytes + mergeBytes();
        if (isBehind && pendingBytes > maxMergedBytes) {
            isOverfull = true;
            isClosed = true;
            pending.clear();
        }
    }

    private long mergeBytes() {
        return Math.min(MERGE_BYTES, maxMergedBytes / 4);
    }

    /** Delivers all pending updates to the listener, unless another thread does. */
    void deliver() {
        if (isOverfull()) {
            logger.error("a watch ends: its listener is too far behind after={}", index());
            feed.remove(this);
            fail(new Refused(
                    "the listener is so far behind that the changes do not fit into memory",
                    ErrorCodes.HISTORY_GONE,
                    "begin again with all keys, and with a faster listener, a longer prefix or a larger heap"));
            return;
        }
        synchronized (this) {
            if (isDelivering) {
                return;
            }
            isDelivering = true;
        }
        Update update = next(null);
        while (update != null) {
            update.changes.forEach(this::deliver);
            update = next(update);
        }
    }

    private synchronized boolean isOverfull() {
        return isOverfull;
    }

    /** Records the position of a delivered update, and returns the next one. */
    private @Nullable Update next(@Nullable Update delivered) {
        Update next;
        synchronized (this) {
            if (delivered != null && !hasSkipped) {
                position = delivered.position;
                notifyAll();
                confirmedNanos = delivered.confirmedNanos;
            }
            next = pending.poll();
            if (next == null) {
                isDelivering = false;
                limitBytes = mergeBytes();
            } else {
                pendingChanges -= next.changes.size();
                pendingBytes -= next.bytes;
            }
        }
        if (delivered != null) {
            begun.complete(this);
        }
        return next;
    }

    /** Calls the listener. Only the first read may call this from outside: nothing is pending then. */
    void deliver(KeyChange change) {
        boolean isInitial = !begun.isDone();
        synchronized (this) {
            if (isClosed) {
                hasSkipped = true;
                return;
            }
            if (isInitial) {
                initialCallNanos = OptionalLong.of(System.nanoTime());
            }
        }
        try {
            listener.accept(change);
        } catch (Throwable failure) {
            logger.warn("the listener of a watch failed index={}", change.index(), failure);
        }
        if (isInitial) {
            synchronized (this) {
                initialCallNanos = OptionalLong.empty();
            }
        }
        // A flag that the listener has left set would fail the next listener, and every read of the stream.
        Thread.interrupted();
    }
}
