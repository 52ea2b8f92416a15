package io.raftlite.node.store;

import io.raftlite.node.http.ServerSentEventStream;
import io.raftlite.protocol.Content;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * All watchers of the same key or prefix; each event is encoded once for them. Used by the thread of {@link Watches}.
 */
final class WatchTopic {
    /** A request that waits for the first change after an index, or for the first deletion. */
    record Waiter(long after, boolean needsDeletion, CompletableFuture<Void> done) {
        boolean isMetBy(long index, @Nullable Content value) {
            return index > after && (value == null || !needsDeletion);
        }
    }

    private final WatchScope scope;
    private final Set<ServerSentEventStream> watchers = new LinkedHashSet<>();
    /** The watchers that get each event when it happens. The others read the history at their own pace. */
    private final Set<ServerSentEventStream> live = new LinkedHashSet<>();

    /** The watchers that have not asked for binary values. */
    private final Set<ServerSentEventStream> textOnly = new LinkedHashSet<>();

    private final Set<Waiter> waiters = new LinkedHashSet<>();

    private final WatchEventEncoder news = new WatchEventEncoder();

    WatchTopic(WatchScope scope) {
        this.scope = scope;
    }

    WatchScope scope() {
        return scope;
    }

    Set<ServerSentEventStream> watchers() {
        return watchers;
    }

    Set<ServerSentEventStream> live() {
        return live;
    }

    Set<ServerSentEventStream> textOnly() {
        return textOnly;
    }

    Set<Waiter> waiters() {
        return waiters;
    }

    boolean isUnused() {
        return watchers.isEmpty() && waiters.isEmpty();
    }

    /** Takes a change, which is sent with the next call of {@link #send}. */
    void changed(long index, String key, @Nullable Content value) {
        if (!watchers.isEmpty()) {
            news.changed(index, key, value);
        }
        if (!waiters.isEmpty()) {
            completeWaiters(index, value);
        }
    }

    private void completeWaiters(long index, @Nullable Content value) {
        List<Waiter> over =
                waiters.stream().filter(waiter -> waiter.isMetBy(index, value)).toList();
        over.forEach(waiters::remove);
        over.forEach(waiting -> waiting.done.complete(null));
    }

    /** Ends the streams of all watchers, and wakes all waiters. */
    void end() {
        watchers.forEach(ServerSentEventStream::end);
        completeWaiters(Long.MAX_VALUE, null);
    }

    /** Returns the number of characters that the next call of {@link #send} sends. */
    int newsLength() {
        return news.length();
    }

    /**
     * Returns the approximate memory of the messages that are queued for the watchers. Live watchers share their
     * buffers.
     */
    long waitingBytes() {
        long shared = 0;
        long own = 0;
        for (ServerSentEventStream watcher : watchers) {
            int bytes = watcher.waitingBytes();
            if (live.contains(watcher)) {
                shared = Math.max(shared, bytes);
            } else {
                own += bytes;
            }
        }
        return shared + own;
    }

    /**
     * Sends the pending changes to all live watchers.
     *
     * @param queueBytes how many bytes may be queued for a client before it counts as slow
     * @param sending sends a message to several clients
     * @return the watchers that are slow, or must not get a binary value: they got nothing, and are no longer live
     */
    List<ServerSentEventStream> send(
            int queueBytes, BiConsumer<Collection<ServerSentEventStream>, ByteBuffer> sending) {
        if (news.length() == 0) {
            return List.of();
        }
        List<ServerSentEventStream> slow = live.stream()
                .filter(watcher ->
                        watcher.waitingBytes() > queueBytes || (news.hasBinary() && textOnly.contains(watcher)))
                .toList();
        slow.forEach(live::remove);
        sending.accept(live, news.take());
        return slow;
    }
}
