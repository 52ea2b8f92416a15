package io.raftlite.client.batch;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.protocol.CommandFrames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Commands that wait for a batch, in order. Guarded by the {@link NodeQueue}. */
final class AttemptQueue {
    /**
     * The commands for one batch.
     *
     * @param disks the cluster incarnation that they are bound to; empty for any
     */
    record Batch(List<Attempt> attempts, String disks, long bytes) {}

    private final ArrayDeque<Attempt> waiting = new ArrayDeque<>();
    private long bytes;

    void add(Attempt attempt) {
        waiting.add(attempt);
        bytes += attempt.weightBytes();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    int size() {
        return waiting.size();
    }

    long bytes() {
        return bytes;
    }

    Attempt first() {
        return waiting.element();
    }

    Stream<Attempt> stream() {
        return waiting.stream();
    }

    /** Returns the commands of some batches, and then those that wait. */
    Stream<Attempt> after(Collection<Flight> sent) {
        return Stream.concat(sent.stream().flatMap(flight -> flight.attempts().stream()), waiting.stream());
    }

    List<Attempt> remove(Predicate<Attempt> condition) {
        List<Attempt> removed = new ArrayList<>();
        waiting.removeIf(attempt -> condition.test(attempt) && removed.add(attempt));
        removed.forEach(attempt -> bytes -= attempt.weightBytes());
        return removed;
    }

    /** Removes the commands for the next batch, which are for one cluster incarnation. The first one may exceed the size. */
    Batch take(int maxBytes, Predicate<Attempt> mayJoin) {
        List<Attempt> batch = new ArrayList<>();
        int batchBytes = 0;
        int readingWrites = 0;
        String disks = null;
        while (!waiting.isEmpty() && batch.size() < CommandFrames.MAX_COMMANDS) {
            Attempt attempt = waiting.element();
            ClientRequest next = attempt.request();
            readingWrites += next.content().orElseThrow().isReadingWrite() ? 1 : 0;
            String own =
                    next.incarnation().isPresent() ? next.incarnation().get().disks() : disks;
            boolean isForAnother = disks != null && !disks.equals(own);
            boolean fits =
                    batchBytes + attempt.weightBytes() <= maxBytes && readingWrites <= CommandFrames.MAX_READING_WRITES;
            if (!batch.isEmpty() && (!mayJoin.test(attempt) || !fits || isForAnother)) {
                break;
            }
            batchBytes += attempt.weightBytes();
            disks = own;
            batch.add(waiting.remove());
        }
        bytes -= batchBytes;
        return new Batch(batch, disks == null ? "" : disks, batchBytes);
    }
}
