package io.raftlite.client;

import io.raftlite.protocol.StreamFrames;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of all groups of a node on one {@link BatchSocket}, and matches the responses. A batch costs a fraction of
 * an HTTP request there. One that the node declines is repeated as a request, and gets its refusal that way.
 *
 * <p>A stream that is <em>retired</em> takes no more batches, and closes when none is in flight. Thread-safe.
 */
final class BatchStream {

    /** With its framing, a batch stays below the node's limit of 256 KiB. */
    static final int MAX_BYTES = 192 << 10;

    /** A destination that has commands, and no batch in flight. */
    interface Source {
        /** Takes its next batch; null if no command is left. */
        @Nullable
        SentBatch take(int maxBytes);

        /** Sends its commands on another stream, or over HTTP. */
        void resume();
    }

    private record InFlight(SentBatch batch, int bytes) {}

    private final BatchStreams streams;
    private final HttpCaller caller;
    private final BatchSocket socket;

    private final ArrayDeque<Source> ready = new ArrayDeque<>();
    private final Map<Integer, InFlight> inFlight = new HashMap<>();
    private long inFlightBytes;
    private int lastNumber;

    /** Whether a thread takes and writes batches. */
    private boolean isWriting;

    private @Nullable Deadline timer;
    private volatile boolean isRetired;

    BatchStream(BatchStreams streams, HttpCaller caller, BatchSocket socket) {
        this.streams = streams;
        this.caller = caller;
        this.socket = socket;
    }

    boolean isRetired() {
        return isRetired;
    }

    /** Sends the next batch of a source, unless this stream is retired. Never blocks. */
    boolean add(Source source) {
        synchronized (this) {
            if (isRetired) {
                return false;
            }
            ready.add(source);
        }
        if (!streams.flushesLater()) {
            flush();
        }
        return true;
    }

    /** Writes the batches that are ready. Waking a thread takes longer than that, so the caller writes unless it may block. */
    void flush() {
        List<Source> sources;
        synchronized (this) {
            if (isWriting || ready.isEmpty()) {
                return;
            }
            isWriting = true;
            sources = takeReady();
        }
        boolean mayBlock = false;
        for (Source source : sources) {
            SentBatch batch = source.take(MAX_BYTES);
            mayBlock |= batch != null && append(batch) > socket.bufferedBytes();
        }
        if (mayBlock) {
            caller.execute(this::write);
        } else {
            write();
        }
    }

    private List<Source> takeReady() {
        List<Source> sources = new ArrayList<>(ready);
        ready.clear();
        return sources;
    }

    /** Adds a batch to the next write, and returns how many bytes the node may not have read then. */
    private long append(SentBatch batch) {
        if (!socket.isAuthorizedLike(batch)) {
            retire();
        }
        synchronized (this) {
            if (!isRetired
                    && batch.request().length() <= MAX_BYTES
                    && !batch.route().caller().isClosed()) {
                int bytes = socket.append(batch.frame(++lastNumber));
                inFlight.put(lastNumber, new InFlight(batch, bytes));
                inFlightBytes += bytes;
                setTimer(batch.deadline());
                return inFlightBytes;
            }
        }
        batch.sendOverHttp();
        return 0;
    }

    private void write() {
        socket.write();
        synchronized (this) {
            isWriting = false;
            if (ready.isEmpty()) {
                return;
            }
        }
        // This thread may be the application's, which must not keep writing for others.
        caller.execute(this::flush);
    }

    private void setTimer(Deadline deadline) {
        if (timer == null || deadline.atNanos() - timer.atNanos() < 0) {
            timer = deadline;
            caller.later(deadline.left().toNanos(), () -> expire(deadline));
        }
    }

    /** Fails the batches that have timed out. Their node may be gone without a reset, so later ones use a new connection. */
    private void expire(Deadline fired) {
        List<SentBatch> late = new ArrayList<>();
        synchronized (this) {
            if (!fired.equals(timer)) {
                return;
            }
            timer = null;
            inFlight.values().removeIf(sent -> sent.batch.deadline().isOver() && late.add(sent.batch));
            isRetired |= !late.isEmpty();
            inFlight.values().stream()
                    .map(sent -> sent.batch.deadline())
                    .min((one, other) -> Long.signum(one.atNanos() - other.atNanos()))
                    .ifPresent(this::setTimer);
        }
        if (!late.isEmpty()) {
            retire();
            fail(late, new InterruptedIOException("timeout"));
        }
    }

    void retire() {
        List<Source> sources;
        boolean isIdle;
        synchronized (this) {
            isRetired = true;
            sources = takeReady();
            isIdle = inFlight.isEmpty();
        }
        sources.forEach(Source::resume);
        if (isIdle) {
            cancel();
        }
    }

    /** Closes the connection; the reading thread then fails the batches in flight. */
    void cancel() {
        socket.cancel();
    }

    /** Reads and delivers responses until the connection ends, or until a slow callback passes this task to another thread. */
    void read() {
        List<SentBatch> ended = new ArrayList<>();
        try {
            while (true) {
                awaitResponse();
                do {
                    take(socket.read(), ended);
                } while (socket.hasResponse());
                if (isRetired) {
                    retire();
                }
                List<SentBatch> results = List.copyOf(ended);
                ended.clear();
                if (!results.isEmpty() && !streams.deliver(results, this::read)) {
                    return;
                }
            }
        } catch (IOException | RuntimeException | Error broken) {
            end(ended, broken instanceof IOException known ? known : new IOException(broken));
        }
    }

    private void awaitResponse() throws IOException {
        while (true) {
            try {
                socket.await();
                return;
            } catch (SocketTimeoutException idle) {
                // The node would close it soon, perhaps just when a batch is sent.
                retire();
            }
        }
    }

    private void take(StreamFrames.Response frame, List<SentBatch> ended) throws ProtocolException {
        InFlight sent;
        synchronized (this) {
            sent = inFlight.remove(frame.number());
            if (sent == null && isRetired) {
                // The batch has timed out already.
                return;
            }
            if (sent == null) {
                throw new ProtocolException("it did not respond to each batch once");
            }
            inFlightBytes -= sent.bytes;
        }
        if (frame.status() == StreamFrames.DECLINED) {
            sent.batch.sendOverHttp();
            return;
        }
        try {
            ended.add(sent.batch.end(sent.batch.read(frame), null));
        } catch (ProtocolException unreadable) {
            ended.add(sent.batch.end(null, new HttpFailure(unreadable, true)));
        }
    }

    private void end(List<SentBatch> ended, IOException cause) {
        List<SentBatch> lost;
        synchronized (this) {
            isRetired = true;
            lost = inFlight.values().stream().map(InFlight::batch).toList();
            inFlight.clear();
        }
        retire();
        socket.close();
        streams.ended(this);
        if (!ended.isEmpty()) {
            caller.execute(() -> streams.deliver(ended, () -> {}));
        }
        fail(lost, cause);
    }

    private void fail(List<SentBatch> batches, IOException cause) {
        HttpFailure failure = new HttpFailure(cause, true);
        batches.forEach(batch -> batch.end(null, failure));
        if (!batches.isEmpty()) {
            streams.deliver(batches, () -> {});
        }
    }
}
