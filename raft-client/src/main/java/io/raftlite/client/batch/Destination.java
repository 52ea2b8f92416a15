package io.raftlite.client.batch;

import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.text.Endpoint;
import io.raftlite.common.Pacing;
import io.raftlite.protocol.CommandFrames;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One path of one group at a node, and the commands that wait for it. A batch has the commands of one destination. It is
 * guarded by the {@link NodeQueue} of the node.
 *
 * <p>The frames that travel alone have one destination. It never counts them as in flight, so each leaves at once.
 */
public final class Destination {
    private static final int MAX_HTTP_BYTES = 1 << 20;

    /** A batch of this size saves little by growing further, so it does not wait. */
    private static final int LARGE_BYTES = 48 << 10;

    private final HttpCaller caller;
    private final URI node;
    private final String path;
    private final String target;
    private final boolean hasToken;
    private final AttemptQueue waiting = new AttemptQueue();
    private final ArrayDeque<Flight> inFlight = new ArrayDeque<>();
    private final BulkLane bulk;

    /** Whether the node has responded without offering a stream, as it does through a proxy. */
    private boolean lacksStream;

    /** When the node has last executed a batch; long ago at first. */
    private volatile long respondedNanos = System.nanoTime() - Long.MAX_VALUE / 4;

    /**
     * Whether a command could not follow a batch in flight. All of those must then end first: with two hot keys, each batch would
     * otherwise be cut short by the one before it.
     */
    private boolean isHeld;

    /** Whether the {@link NodeQueue} will send the next batch with its next flush. */
    boolean isReady;

    /** Whether the {@link NodeQueue} has a timer for the next batch. */
    boolean isPaced;

    /**
     * @param caller the caller of the group
     * @param path the path and the query, below {@code node}
     */
    Destination(HttpCaller caller, URI node, String path, BulkWindow window) {
        this.bulk = new BulkLane(window);
        this.caller = caller;
        this.node = node;
        this.path = path;
        this.hasToken = caller.authorization(node).isPresent();
        this.target = Endpoint.groupPath(node) + path;
    }

    HttpCaller caller() {
        return caller;
    }

    boolean hasToken() {
        return hasToken;
    }

    URI node() {
        return node;
    }

    /** Returns the path and the query of a batch, below the address of the node. */
    String path(Flight flight) {
        return flight.isAlone() ? flight.attempts().getFirst().path() : path;
    }

    /** Returns the path below the port of the node, so with the group. */
    String target(Flight flight) {
        return flight.isAlone() ? Endpoint.groupPath(node).concat(path(flight)) : target;
    }

    void add(Attempt attempt) {
        boolean isBulky = !attempt.request().isAlone()
                && bulk.isFor(attempt, !lacksStream && !attempt.forwards(), waiting.size());
        if (!(isBulky && bulk.offer(attempt, waiting.after(inFlight)))) {
            waiting.add(attempt);
        }
    }

    boolean isIdle() {
        return waiting.isEmpty() && inFlight.isEmpty() && bulk.isIdle();
    }

    long respondedNanos() {
        return respondedNanos;
    }

    /** Returns until when each command may wait. */
    LongStream sendByNanos() {
        return Stream.concat(waiting.stream(), bulk.waiting().stream())
                .mapToLong(attempt -> attempt.sendByNanos(respondedNanos));
    }

    /** Removes the commands that have waited too long, or whose client is closed, and adds a task for each that fails it. */
    void takeLate(long nowNanos, List<Runnable> failures) {
        Predicate<Attempt> isLate = attempt -> attempt.sendByNanos(respondedNanos) - nowNanos <= 0
                || attempt.reply().isClosed();
        List<Attempt> late = bulk.waiting().remove(isLate);
        late.addAll(waiting.remove(isLate));
        bulk.forget(late);
        for (Attempt attempt : late) {
            boolean isStalled = attempt.isStalled(respondedNanos, nowNanos)
                    || attempt.reply().isClosed();
            failures.add(() -> attempt.reply().take(null, isStalled ? stalled() : new Attempt.Backlog()));
        }
    }

    private static HttpFailure stalled() {
        return new HttpFailure(
                new IOException("earlier commands had no response in time, and this one was not sent"), false);
    }

    /** Returns how long the next batch must wait; {@link Pacing#NEVER} if there is none, or it needs the results of those in flight. */
    long waitNanos(@Nullable BatchStream stream, SendWindow window) {
        return bulk.isDue() ? 0 : waitNanosInOrder(stream, window);
    }

    private long waitNanosInOrder(@Nullable BatchStream stream, SendWindow window) {
        if (waiting.isEmpty() || bulk.holdsBack(waiting.first())) {
            return Pacing.NEVER;
        }
        if (inFlight.isEmpty()) {
            return 0;
        }
        boolean isLarge = waiting.bytes() >= LARGE_BYTES || waiting.size() >= CommandFrames.MAX_COMMANDS;
        long spacingNanos = isLarge ? 0 : window.spacingNanos();
        if (spacingNanos == Pacing.NEVER || isHeld || !window.fits(Math.min(waiting.bytes(), BatchStream.MAX_BYTES))) {
            return Pacing.NEVER;
        }
        long leftNanos = inFlight.getLast().sentNanos() + spacingNanos - System.nanoTime();
        isHeld = leftNanos <= 0 && !mayFollow(waiting.first(), stream);
        return isHeld ? Pacing.NEVER : leftNanos;
    }

    /** Only one stream keeps batches in order, and only if its node does not forward them. */
    private boolean mayFollow(Attempt next, @Nullable BatchStream stream) {
        for (Flight earlier : inFlight) {
            if (stream == null
                    || !earlier.isOn(stream)
                    || next.forwards()
                    || next.weightBytes() > BatchStream.MAX_BYTES
                    || earlier.conflictsWith(next.request())) {
                return false;
            }
        }
        return true;
    }

    /** Removes the batches that are due. */
    List<Flight> takeDue(@Nullable BatchStream stream, SendWindow window) {
        List<Flight> due = new ArrayList<>(1);
        while (bulk.isDue()) {
            due.add(bulk.take());
        }
        while (!waiting.isEmpty() && waiting.first().request().isAlone()) {
            due.add(Flight.alone(waiting.take(0, next -> false)));
        }
        while (waitNanosInOrder(stream, window) <= 0) {
            AttemptQueue.Batch batch = waiting.take(stream == null ? MAX_HTTP_BYTES : BatchStream.MAX_BYTES, next -> {
                isHeld = !mayFollow(next, stream);
                return !isHeld && !bulk.holdsBack(next);
            });
            inFlight.add(Flight.inOrder(batch, window.open(batch.bytes()), stream));
            due.add(inFlight.getLast());
        }
        return due;
    }

    void ended(Flight flight, SentBatch batch, SendWindow window, boolean isStreamAbsent) {
        bulk.forget(flight.attempts());
        if (flight.isBulk()) {
            bulk.ended(flight, batch);
        } else if (!flight.isAlone()) {
            inFlight.remove(flight);
            isHeld &= !inFlight.isEmpty();
            window.close(flight, batch);
        }
        if (!batch.isExecuted()) {
            return;
        }
        respondedNanos = batch.endedNanos();
        if (lacksStream != isStreamAbsent) {
            lacksStream = isStreamAbsent;
            waiting.remove(any -> true).forEach(this::add);
        }
    }
}
