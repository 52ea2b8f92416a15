package io.raftlite.client;

import com.google.gson.JsonObject;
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
import io.raftlite.client.http.SseReader;
import io.raftlite.client.http.SseReader.Event;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ErrorCodes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a range of keys for all watches of it, with one stream from one node at a time.
 *
 * <p>It knows which keys there are, and when each was last changed. It reads them after the first stream has begun, and
 * again whenever the cluster no longer has all changes since the last event: the differences are then reported as changes.
 * Changes that such a read has already seen come once more in the stream, and are left out.
 *
 * <pre>
 *   stream from 17 breaks ... 410: history begins at 90 ... new stream, id 120 ... read the keys ... events after 120
 * </pre>
 *
 * <p>If there are too many keys to remember, it only forwards the events, and ends where it would have to read them again.
 *
 * <p>One thread at a time reads the stream and calls the listeners. If a listener blocks it, {@link Callbacks} lets
 * another one take over. So the fields of the stream need no lock.
 */
final class WatchStream {
    private static final Logger logger = LoggerFactory.getLogger(WatchStream.class);

    /** Nodes send an event every three seconds while they are in contact with the leader. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    static final long NOW = -1;

    /** The memory that {@link #known} needs for a key, without its characters. */
    private static final int ENTRY_BYTES = 120;

    private final KeyRange range;
    private final boolean isShared;
    private final long maxKnownBytes;
    private final CompletableFuture<Boolean> responded = new CompletableFuture<>();
    private final ClientContext cluster;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    private volatile boolean isClosed;
    private volatile @Nullable SseReader stream;
    private volatile Watch.@Nullable Update latest;
    private volatile RaftClientException reason =
            new Unavailable("no node has responded", ClientCodes.UNREACHABLE, Advice.SEE_STATUS);

    /**
     * What is known of a key that has a value.
     *
     * @param version the index of its last change
     * @param hash shows whether a read found another value: a restore gives keys new versions and leaves most values
     */
    private record Known(long version, long hash) {
        private static final long FACTOR = 0x100000001b3L;

        private static Known of(KeyChange change) {
            // FNV-1a with 64 bits: those of String.hashCode are too few to distinguish all values.
            long hash = 0xcbf29ce484222325L;
            for (byte next : change.bytes().orElseThrow()) {
                hash = (hash ^ Byte.toUnsignedInt(next)) * FACTOR;
            }
            return new Known(change.index(), hash);
        }
    }

    private Map<String, Known> known = new HashMap<>();
    private long knownBytes;
    /** Whether {@link #known} has only keys whose change a read has seen before the stream. */
    private boolean hasTooMany;

    /** Whether {@link #known} has all keys; else the deletion of any other key is reported, too. */
    private boolean knowsAll;

    /** Whether the keys must be read when the next stream begins. */
    private boolean mustRead;

    /** Whether the differences that a read of all keys finds are reported to the listeners. */
    private boolean reportsDifferences;

    private long position;

    /** The cluster incarnation that the position belongs to. */
    private KnownIncarnation incarnation;

    /** The node that sends the stream, or was asked last. */
    private URI node;

    /** Whether the next event only repeats the position with which the stream was requested. */
    private boolean isRepeated;

    /** When a node last confirmed that it had sent all changes. A change alone is no proof: a lagging node sends those, too. */
    private long confirmedNanos = System.nanoTime();

    private int failures;

    /** Whether a refusal was logged since the last event. */
    private boolean hasWarned;

    /**
     * @param start the position after which the watches begin; index 0 to report all keys first, -1 for now
     * @param maxKnownBytes the memory for remembered keys; with 0, no key is read
     */
    WatchStream(KeyRange range, WatchPosition start, ClientContext cluster, long maxKnownBytes) {
        long after = start.index();
        this.range = range;
        this.incarnation = start.incarnation();
        this.position = after == 0 ? NOW : after;
        this.reportsDifferences = after == 0;
        this.isShared = after == NOW;
        this.maxKnownBytes = maxKnownBytes;
        this.hasTooMany = maxKnownBytes == 0;
        this.mustRead = !hasTooMany;
        this.knowsAll = after <= 0 && !hasTooMany;
        this.cluster = cluster;
        this.node = cluster.endpoints().all().get(0);
    }

    /** Adds a watch, which sees all changes from now on. Returns false if this stream has ended. */
    boolean add(Watch watch) {
        synchronized (watches) {
            if (isClosed) {
                return false;
            }
            watches.add(watch);
        }
        Watch.Update begun = latest;
        if (begun != null) {
            watch.take(new Watch.Update(List.of(), begun.position(), begun.confirmedNanos()));
            callbacks().execute(watch::deliver);
        }
        return true;
    }

    Callbacks callbacks() {
        return cluster.callbacks();
    }

    void remove(Watch watch) {
        synchronized (watches) {
            watches.remove(watch);
            if (watches.isEmpty()) {
                close();
            }
        }
    }

    private void close() {
        isClosed = true;
        SseReader open = stream;
        if (open != null) {
            open.cancel();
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

    /** Reads the stream until it is closed, or another thread takes over. */
    void run() {
        boolean isReader = true;
        while (isReader && !isClosed) {
            if (cluster.caller().isClosed()) {
                end(ClientFutures.closed());
            } else {
                isReader = step();
            }
        }
        if (isReader) {
            closeStream();
        }
    }

    /** Opens a stream or takes an event. Returns whether this thread must do the next step. */
    private boolean step() {
        // A listener may have passed this thread on to code that interrupts it later. Only closing ends a watch.
        Thread.interrupted();
        try {
            SseReader open = stream;
            if (open != null) {
                return take(open.next());
            }
            open();
        } catch (IOException | RuntimeException failure) {
            // Whatever the failure is, the watches must not end silently.
            closeStream();
            if (latest == null && responded.isDone()) {
                // Each page of the first read has had the whole timeout.
                end(ClientFutures.toClientException(failure));
            }
            cluster.endpoints().forget(node);
            onFailure(failure);
        } catch (OutOfMemoryError full) {
            known = new HashMap<>();
            end(ClientFutures.toClientException(full));
        }
        return true;
    }

    private void onFailure(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof Refused ofRead && policy().afterRefusal(ofRead.code()) == Step.WARN_AND_RETRY) {
            warn(ofRead.code(), message, new Advice(ofRead.hint(), ofRead.hintForShell()));
        } else if (failure instanceof IOException cause
                && policy().after(new HttpFailure(cause, false)) == Step.WARN_AND_RETRY) {
            warn(ClientCodes.UNREACHABLE, node + ": " + message, Advice.TRUST);
        }
        pause(message);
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

    private void closeStream() {
        SseReader open = stream;
        if (open != null) {
            open.close();
            stream = null;
        }
    }

    private void open() throws IOException {
        node = nextNode();
        SseReader next = new SseReader(cluster.caller(), node, range.path(position), incarnation, READ_TIMEOUT);
        stream = next;
        isRepeated = position != NOW;
        Optional<NodeResponse> refusal = next.open();
        if (refusal.isPresent()) {
            closeStream();
            refused(refusal.get());
        }
    }

    private void resync() {
        if (hasTooMany) {
            endAtGap();
        }
        position = NOW;
        mustRead = true;
        reportsDifferences = true;
        knowsAll = true;
    }

    private void endAtGap() {
        logger.error("a watch ends: it has missed changes, and has too many keys to compare after={}", position);
        end(new Refused(
                "the watch has missed changes, and has too many keys to find out which",
                ErrorCodes.HISTORY_GONE,
                "begin again with all keys; with a longer prefix or a larger heap, the watch would have resumed"));
    }

    /** Returns the leader at first, because it knows of changes first; after a failure, one node after the other. */
    private URI nextNode() {
        List<URI> all = cluster.endpoints().all();
        URI next = all.get(failures % all.size());
        Optional<URI> leader = cluster.endpoints()
                .leader()
                .filter(known -> !cluster.caller().routes().isSilent(known));
        return failures == 0 ? leader.orElse(next) : next;
    }

    private void refused(NodeResponse response) {
        String code = response.code();
        boolean hasBegun = latest != null;
        boolean canResync = hasBegun || position <= 0;
        if (code.equals(ErrorCodes.CLUSTER_REPLACED) && !canResync) {
            incarnation.markReplaced();
            end(new Refused(
                    "another cluster has replaced the one with this position",
                    ErrorCodes.HISTORY_GONE,
                    "begin with 0, which reports all keys"));
            return;
        }
        if (code.equals(ErrorCodes.CLUSTER_REPLACED)) {
            logger.warn("the cluster was replaced, reads the keys again after={} node={}", position, node);
            incarnation = new KnownIncarnation();
            resync();
            return;
        }
        if (code.equals(ErrorCodes.HISTORY_GONE) && canResync) {
            logger.debug("history gone, reads the keys again after={}", position);
            resync();
            return;
        }
        String message = response.from() + ": " + response.reason();
        Advice hint = response.problem().map(NodeResponse.Problem::hint).orElse(Advice.NONE);
        Step step = policy().after(response, cluster.endpoints().hasEncrypted(), true);
        if (step == Step.FAIL || (step == Step.ASK_OTHERS && hasAskedAll())) {
            end(new Refused(message, code, hint));
            return;
        }
        if (step == Step.WARN_AND_RETRY) {
            warn(code, message, hint);
        }
        pause(message);
    }

    /** The leader is asked first, and once more in the rotation, unless it is the only node. */
    private boolean hasAskedAll() {
        int size = cluster.endpoints().all().size();
        return size == 1 || failures >= size;
    }

    private void pause(String failure) {
        if (isClosed) {
            return;
        }
        logger.debug("watch interrupted after={} reason={}", position, failure);
        reason = new Unavailable(
                "no node could begin the watch in time: " + failure, ClientCodes.UNREACHABLE, Advice.SEE_STATUS);
        LockSupport.parkNanos(policy().pause(failures++).toNanos());
    }

    private boolean take(Event event) throws IOException {
        responded.complete(true);
        List<KeyChange> changes = new ArrayList<>();
        if (mustRead) {
            read(event.id(), changes);
            mustRead = false;
        }
        if (isClosed) {
            return true;
        }
        if (!event.data().isEmpty()) {
            read(event, changes);
        } else if (!isRepeated) {
            confirmedNanos = System.nanoTime();
        }
        isRepeated = false;
        failures = 0;
        if (hasWarned) {
            logger.info("a watch gets changes again after={}", position);
            hasWarned = false;
        }
        // A client that only watches has no other way to learn of new members.
        cluster.leader().onResponseFrom(node);
        position = event.id();
        if (!incarnation.isKnown()) {
            // A new cluster has no name until its members have met, and the stream may have begun before.
            incarnation = cluster.caller().incarnation();
        }
        Watch.Update update = new Watch.Update(changes, new WatchPosition(position, incarnation), confirmedNanos);
        // Set before delivery, so that a watch added now either begins at this update or receives it below.
        latest = update;
        List<Watch> all = List.copyOf(watches);
        all.forEach(watch -> watch.take(update));
        if (hasTooMany && !isShared) {
            // The stream waits for the listener, or the last change of every key would pile up here.
            all.forEach(Watch::deliver);
            return true;
        }
        return callbacks()
                .run(all.stream().<Runnable>map(watch -> watch::deliver).toList(), this::run);
    }

    /** Reads all keys, and adds the differences if they are reported. The first read reports each page at once. */
    private void read(long index, List<KeyChange> changes) {
        long bound = position == NOW ? index : position;
        Map<String, Known> found = new HashMap<>();
        long foundBytes = 0;
        Optional<String> next = Optional.of("");
        while (next.isPresent() && !isClosed) {
            KeyPage page =
                    StoreRequests.page(ClientFutures.await(cluster.leader().send(range.read(next.get())))
                            .json());
            for (KeyPage.Item item : page.items()) {
                // What has changed after the bound comes in the stream.
                if (range.contains(item.key()) && (knowsAll || item.version() <= bound)) {
                    Known last = known.get(item.key());
                    KeyChange change = item.asChange();
                    Known now = Known.of(change);
                    if (!hasTooMany) {
                        found.put(item.key(), now);
                        foundBytes += bytes(item.key());
                    }
                    if (reportsDifferences && (last == null || last.hash != now.hash)) {
                        changes.add(change);
                    }
                }
            }
            if (foundBytes > maxKnownBytes && latest != null) {
                endAtGap();
            } else if (foundBytes > maxKnownBytes && !hasTooMany) {
                forget(found, bound);
            }
            if (latest == null) {
                watches.forEach(watch -> changes.forEach(watch::deliver));
                changes.clear();
            }
            next = range.isPrefix() && (reportsDifferences || !hasTooMany) ? page.next() : Optional.empty();
        }
        if (reportsDifferences) {
            known.keySet().stream()
                    .filter(key -> !found.containsKey(key))
                    .forEach(key -> changes.add(new KeyChange(key, Optional.empty(), index)));
        }
        known = found;
        knownBytes = foundBytes;
    }

    private static int bytes(String key) {
        return ENTRY_BYTES + key.length();
    }

    /** Keeps only the keys whose change after an index was read, because the stream will repeat it. */
    private void forget(Map<String, Known> keys, long index) {
        keys.values().removeIf(key -> key.version <= index);
        hasTooMany = true;
        knowsAll = false;
    }

    /** Adds the changes of an event, except for those that a read has already seen. */
    private void read(Event event, List<KeyChange> changes) throws IOException {
        // One command can delete any number of keys, so only the size of an event is limited.
        JsonObject json = Json.object(event.data(), Integer.MAX_VALUE)
                .orElseThrow(() -> new IOException("the event " + event.id() + " is not readable"));
        Set<String> changed = new HashSet<>();
        for (JsonObject change : Json.objects(json, "changes")) {
            String key = Json.string(change, "key");
            boolean isDeleted = Json.isTrue(change, "deleted");
            Known last = known.get(key);
            boolean wasRead = last == null ? isDeleted && knowsAll : last.version >= event.id();
            // A transaction may change a key several times.
            if (wasRead && !changed.contains(key)) {
                continue;
            }
            changed.add(key);
            KeyChange next = new KeyChange(key, StoreValues.of(change), event.id(), StoreValues.isBinary(change));
            if (!isDeleted && !hasTooMany) {
                knownBytes += known.put(key, Known.of(next)) == null ? bytes(key) : 0;
            } else if (known.remove(key) != null) {
                knownBytes -= bytes(key);
            }
            changes.add(next);
        }
        if (knownBytes > maxKnownBytes && !hasTooMany) {
            forget(known, event.id());
        }
    }
}
