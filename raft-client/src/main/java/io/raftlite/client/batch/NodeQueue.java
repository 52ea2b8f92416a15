package io.raftlite.client.batch;

import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.HttpFailure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that wait for one node, of all its groups. A command is sent at once if its {@link Destination} has no batch in
 * flight. Later commands wait for the results of that batch, and are then sent together:
 *
 * <pre>
 *            add              flush
 *   idle ---------&gt; ready ---------&gt; in flight
 *    ^                ^                  |
 *    +----------------+------------------+  resume: ready again if commands have arrived meanwhile
 * </pre>
 *
 * <p>A flush sends a batch for each ready destination: with one write on the {@link BatchStream} of the node, or else as HTTP
 * requests. Waking a thread takes longer than a write, so the thread that adds a command, or delivers results, also flushes.
 * One timer expires the commands that wait here, and the batches on the streams. Thread-safe; no method blocks.
 */
final class NodeQueue {
    private static final int MAX_HTTP_BYTES = 1 << 20;

    private record Taken(Destination destination, List<Attempt> attempts) {}

    private final HttpCaller caller;
    private final ResultDelivery delivery;
    private final Runnable flush = this::flush;
    private final BatchStreams streams;

    // All fields below are guarded by this object.
    /** The destinations that are ready or in flight. Idle ones are left out, so that unused clients of groups can be freed. */
    private final Set<Destination> busy = new HashSet<>();

    private final ArrayDeque<Destination> ready = new ArrayDeque<>();

    /** The stream to which a thread is writing. */
    private @Nullable BatchStream writing;

    private boolean isTimed;
    private long timerNanos;

    /** @param url the address of the node, without a group */
    NodeQueue(String url, HttpCaller caller, ResultDelivery delivery) {
        this.caller = caller;
        this.delivery = delivery;
        this.streams = new BatchStreams(url, socket -> new BatchStream(socket, caller, delivery, flush));
    }

    BatchStreams streams() {
        return streams;
    }

    void add(Destination destination, Attempt attempt) {
        synchronized (this) {
            destination.add(attempt);
            setTimer(attempt.sendByNanos());
            if (!busy.add(destination)) {
                return;
            }
            ready.add(destination);
        }
        send(destination);
    }

    /** Lets a destination send its next batch, after the results of its last one were delivered. */
    private void resume(Destination destination) {
        synchronized (this) {
            if (destination.isEmpty()) {
                busy.remove(destination);
                return;
            }
            ready.add(destination);
        }
        send(destination);
    }

    private void send(Destination destination) {
        if (streams.current() == null) {
            streams.openIfOffered(destination.caller(), destination.node());
            flush();
        } else if (!delivery.defer(flush)) {
            flush();
        }
    }

    private void flush() {
        BatchStream stream;
        List<Taken> taken;
        List<Attempt> late = new ArrayList<>();
        synchronized (this) {
            stream = streams.current();
            if (ready.isEmpty() || (stream != null && stream == writing)) {
                return;
            }
            writing = stream;
            taken = takeReady(stream == null ? MAX_HTTP_BYTES : BatchStream.MAX_BYTES, late);
        }
        failUnsent(late);
        List<SentBatch> batches = new ArrayList<>(taken.size());
        for (Taken one : taken) {
            batches.add(new SentBatch(one.destination, one.attempts, () -> resume(one.destination)));
        }
        if (stream == null) {
            batches.forEach(batch -> batch.sendOverHttp(delivery::deliver));
        } else {
            write(stream, batches);
        }
    }

    /** Removes a batch from each ready destination. The caller must hold the lock. */
    private List<Taken> takeReady(int maxBytes, List<Attempt> late) {
        List<Taken> taken = new ArrayList<>(ready.size());
        long now = System.nanoTime();
        while (!ready.isEmpty()) {
            Destination destination = ready.remove();
            // A batch has the time of its most urgent command, so late commands must not join it.
            destination.takeLate(now, late);
            if (destination.isEmpty()) {
                busy.remove(destination);
            } else {
                taken.add(new Taken(destination, destination.take(maxBytes)));
            }
        }
        return taken;
    }

    private void write(BatchStream stream, List<SentBatch> batches) {
        boolean mayBlock = false;
        for (SentBatch batch : batches) {
            mayBlock |= stream.append(batch);
        }
        synchronized (this) {
            batches.forEach(batch -> setTimer(batch.deadline().nextNanos()));
        }
        if (mayBlock) {
            caller.execute(() -> finishWrite(stream));
        } else {
            finishWrite(stream);
        }
    }

    private void finishWrite(BatchStream stream) {
        stream.write();
        synchronized (this) {
            writing = writing == stream ? null : writing;
            if (ready.isEmpty()) {
                return;
            }
        }
        // This thread may be the application's, which must not keep writing for others.
        caller.execute(flush);
    }

    /** Sets the timer, unless it is due earlier. The caller must hold the lock. */
    private void setTimer(long atNanos) {
        if (!isTimed || atNanos - timerNanos < 0) {
            isTimed = true;
            timerNanos = atNanos;
            caller.later(atNanos - System.nanoTime(), () -> expire(atNanos));
        }
    }

    private void expire(long firedNanos) {
        streams.all().forEach(BatchStream::expire);
        List<Attempt> late = new ArrayList<>();
        synchronized (this) {
            if (!isTimed || timerNanos != firedNanos) {
                return;
            }
            isTimed = false;
            long now = System.nanoTime();
            busy.forEach(destination -> destination.takeLate(now, late));
            LongStream.concat(
                            busy.stream().flatMapToLong(Destination::sendByNanos),
                            streams.all().stream().flatMapToLong(BatchStream::deadlinesNanos))
                    .map(atNanos -> atNanos - now)
                    .min()
                    .ifPresent(leftNanos -> setTimer(now + leftNanos));
        }
        failUnsent(late);
    }

    /** Fails commands on another thread, because their callbacks may block, and this thread holds the batches of others. */
    private void failUnsent(List<Attempt> late) {
        if (!late.isEmpty()) {
            HttpFailure notSent = new HttpFailure(
                    new IOException("earlier commands had no response in time, and this one was not sent"), false);
            caller.execute(() -> late.forEach(attempt -> attempt.reply().take(null, notSent)));
        }
    }
}
