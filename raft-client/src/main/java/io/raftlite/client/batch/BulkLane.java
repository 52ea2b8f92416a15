package io.raftlite.client.batch;

import io.raftlite.protocol.CommandFrames;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The transactions of a {@link Destination} that travel side by side, as HTTP requests. Only a stream lets batches overlap in order. Without
 * one, each round trip would carry one large value, or eight transactions that read, and all other commands would wait for those.
 *
 * <p>Without a fault, each key keeps its order: a transaction enters only if no earlier command conflicts with it, and a later command that conflicts
 * waits for it. The exception is a backlog of small transactions that read and write: a hot key would else limit them again. Guarded by the
 * {@link NodeQueue}.
 */
final class BulkLane {
    /** A shorter burst loses little by keeping its order. */
    private static final int MIN_BACKLOG = 2 * CommandFrames.MAX_READING_WRITES;

    private final BulkWindow window;
    private final AttemptQueue waiting = new AttemptQueue();
    private final List<Flight> inFlight = new ArrayList<>();

    /** The keys of the commands that were compared, because each is compared with many. */
    private final IdentityHashMap<Attempt, TouchedKeys> keys = new IdentityHashMap<>(0);

    BulkLane(BulkWindow window) {
        this.window = window;
    }

    /**
     * @param hasStream whether a stream would keep its batch in order
     * @param backlog the commands that wait outside this lane
     */
    boolean isFor(Attempt attempt, boolean hasStream, int backlog) {
        return attempt.weightBytes() >= (hasStream ? BatchStream.MAX_BYTES + 1 : Attempt.READING_WRITE_BYTES)
                && attempt.request().isWrite()
                && attempt.request().isStoreFrame()
                && (!attempt.isSmallReadingWrite() || backlog >= MIN_BACKLOG || !isIdle());
    }

    AttemptQueue waiting() {
        return waiting;
    }

    boolean isIdle() {
        return waiting.isEmpty() && inFlight.isEmpty();
    }

    /**
     * Takes a transaction, and returns true, unless it conflicts with an earlier command.
     *
     * @param ordered the earlier commands that are not in this lane
     */
    boolean offer(Attempt attempt, Stream<Attempt> ordered) {
        if (holdsBack(attempt) || ordered.anyMatch(earlier -> conflict(earlier, attempt))) {
            return false;
        }
        waiting.add(attempt);
        return true;
    }

    /** Returns whether a later command must wait for a transaction of this lane. */
    boolean holdsBack(Attempt later) {
        return !isIdle() && waiting.after(inFlight).anyMatch(earlier -> conflict(earlier, later));
    }

    private boolean conflict(Attempt one, Attempt other) {
        return !(one.isSmallReadingWrite() && other.isSmallReadingWrite())
                && keysOf(one).conflictsWith(keysOf(other));
    }

    private TouchedKeys keysOf(Attempt attempt) {
        return keys.computeIfAbsent(attempt, same -> TouchedKeys.of(attempt.request()));
    }

    /** Forgets commands of either kind that have left the destination. */
    void forget(List<Attempt> ended) {
        if (!keys.isEmpty()) {
            ended.forEach(keys::remove);
        }
    }

    /** Returns whether a request may leave now. One always may, because only the end of an own request resumes this lane. */
    boolean isDue() {
        return !waiting.isEmpty()
                && (inFlight.isEmpty()
                        || window.fits(waiting.first().weightBytes(), waiting.bytes() >= BatchStream.MAX_BYTES));
    }

    Flight take() {
        AttemptQueue.Batch batch = waiting.take(BatchStream.MAX_BYTES, next -> true);
        Flight flight = Flight.ofBulk(batch, window.fits(batch.bytes(), true), window.open(batch.bytes()));
        inFlight.add(flight);
        return flight;
    }

    void ended(Flight flight, SentBatch batch) {
        inFlight.remove(flight);
        window.close(flight, batch);
        for (int i = 0; i < flight.attempts().size(); i++) {
            if (batch.isCrowdedOut(i)) {
                waiting.add(flight.attempts().get(i));
            }
        }
    }
}
