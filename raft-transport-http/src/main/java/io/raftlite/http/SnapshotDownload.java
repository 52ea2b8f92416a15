package io.raftlite.http;

import io.raftlite.Envelope;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.socket.PeerRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One download of a {@link SnapshotPuller}, with as many requests as it takes. */
final class SnapshotDownload {
    /** The maximum number of requests in a row that bring no byte. An outage after the first byte does not count. */
    static final int MAX_FAILED_ATTEMPTS = 6;

    /** How long a download with bytes waits for its peer. */
    private static final long MAX_OUTAGE_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** How often the snapshot may change at the source, which restarts the download. */
    static final int MAX_RESTARTS = 3;

    private static final Logger logger = LoggerFactory.getLogger(SnapshotPuller.class);
    private static final long FIRST_PAUSE_NANOS = 100_000_000;
    private static final long MAX_POLL_PAUSE_NANOS = 1_000_000_000;
    private static final int CHUNK_BYTES = 64 << 10;

    /** Ends a download for good; its message says why. */
    private static final class GiveUpException extends Exception {
        GiveUpException(String reason) {
            super(reason);
        }
    }

    private final OkHttpClient client;
    private final Identity identity;
    private final SnapshotPuller.Target target;
    private final SnapshotSink sink;
    private final SnapshotPuller.Listener listener;
    private final CountDownLatch canceled = new CountDownLatch(1);
    private volatile @Nullable Call call;
    private @Nullable SnapshotDownload before;
    private @Nullable String etag;
    private long totalBytes = -1;
    private long arrivedBytes;
    private int restarts;
    private boolean hasBegun;
    private int failedAttempts;
    private long pauseNanos = FIRST_PAUSE_NANOS;

    /** Whether the peer has said in the last attempt that it is still copying its state. */
    private boolean isPreparing;

    /** Whether the last attempt has ended before the peer said anything about the snapshot. */
    private boolean isOutage;

    private int outageAttempts;
    private long outageStartNanos;

    /** @param before the previous download, which has ended when this one runs */
    SnapshotDownload(
            OkHttpClient client,
            Identity identity,
            SnapshotPuller.Target target,
            SnapshotSink sink,
            SnapshotPuller.Listener listener,
            @Nullable SnapshotDownload before) {
        this.client = client;
        this.identity = identity;
        this.target = target;
        this.sink = sink;
        this.listener = listener;
        this.before = before;
    }

    void cancel() {
        canceled.countDown();
        Call inFlight = call;
        if (inFlight != null) {
            inFlight.cancel();
        }
    }

    boolean isCanceled() {
        return canceled.getCount() == 0;
    }

    /**
     * Makes requests until the download ends, or must pause before its first byte or in an outage. It needs no thread for such
     * a pause, which may recur for minutes.
     *
     * @return the pause after which this must be called again; empty if the listener has got the result
     */
    OptionalLong run() {
        try {
            if (!hasBegun) {
                hasBegun = true;
                continueFormer();
            }
            OptionalLong pause = pull();
            if (pause.isPresent()) {
                return pause;
            }
        } catch (GiveUpException e) {
            listener.failed("cannot pull the snapshot of " + target.last() + " from " + target.from() + " at "
                    + target.address() + ": " + (isCanceled() ? "canceled" : e.getMessage()));
            return OptionalLong.empty();
        } catch (InterruptedException e) {
            listener.failed("interrupted");
            Thread.currentThread().interrupt();
            return OptionalLong.empty();
        } catch (Throwable unexpected) {
            // Only the listener can free what the sink holds, and have the download repeated.
            logger.error("pull failed last={}", target.last(), unexpected);
            listener.failed("cannot pull the snapshot of " + target.last() + ": " + unexpected);
            return OptionalLong.empty();
        }
        listener.done();
        return OptionalLong.empty();
    }

    /** Ends a download that does not run, and reports that to its listener. */
    void abort() {
        cancel();
        var _ = run();
    }

    @SuppressWarnings("ReferenceEquality")
    private void continueFormer() throws GiveUpException {
        SnapshotDownload former = before;
        before = null;
        if (former != null && former.sink == sink && former.target.last().equals(target.last())) {
            etag = former.etag;
            totalBytes = former.totalBytes;
        }
        if (etag == null && sink.receivedBytes() > 0) {
            restartSink();
        }
    }

    private OptionalLong pull() throws GiveUpException, InterruptedException {
        while (!isCanceled()) {
            long arrivedBefore = arrivedBytes;
            boolean wasPreparing = isPreparing;
            String reason = attempt();
            if (sink.receivedBytes() == totalBytes) {
                return OptionalLong.empty();
            }
            if (arrivedBytes > arrivedBefore || isPreparing != wasPreparing) {
                pauseNanos = FIRST_PAUSE_NANOS;
            }
            if (arrivedBytes > arrivedBefore || isPreparing) {
                failedAttempts = 0;
                outageAttempts = 0;
                pauseNanos = Math.min(pauseNanos, MAX_POLL_PAUSE_NANOS);
            } else if (isOutage && sink.receivedBytes() > 0) {
                countOutage(reason);
                pauseNanos = Math.min(pauseNanos, MAX_POLL_PAUSE_NANOS);
            } else if (++failedAttempts == MAX_FAILED_ATTEMPTS) {
                throw new GiveUpException(reason + "; " + failedAttempts + " attempts in a row brought no byte");
            }
            logger.debug(
                    "pull interrupted last={} received={} reason=\"{}\"", target.last(), sink.receivedBytes(), reason);
            long jittered = pauseNanos / 2 + ThreadLocalRandom.current().nextLong(pauseNanos / 2);
            pauseNanos *= 2;
            // A download that has bytes keeps its thread at first: behind the others, its peer might delete the copy.
            if ((isPreparing || sink.receivedBytes() == 0 || outageAttempts >= MAX_FAILED_ATTEMPTS) && !isCanceled()) {
                return OptionalLong.of(jittered);
            }
            var _ = canceled.await(jittered, TimeUnit.NANOSECONDS);
        }
        throw new GiveUpException("canceled");
    }

    private void countOutage(String reason) throws GiveUpException {
        if (outageAttempts++ == 0) {
            outageStartNanos = System.nanoTime();
        }
        if (!listener.isNeeded()) {
            throw new GiveUpException("this node does not need it any more");
        }
        if (System.nanoTime() - outageStartNanos > MAX_OUTAGE_NANOS) {
            throw new GiveUpException(
                    reason + "; no byte has come for " + TimeUnit.NANOSECONDS.toMinutes(MAX_OUTAGE_NANOS) + " minutes");
        }
    }

    /** Makes one request, and returns why it ended. */
    private String attempt() throws GiveUpException {
        isPreparing = false;
        isOutage = true;
        if (etag == null && sink.receivedBytes() > 0) {
            restart();
        }
        long first = sink.receivedBytes();
        Call next = client.newCall(request(first));
        call = next;
        if (isCanceled()) {
            next.cancel();
        }
        try (Response response = next.execute()) {
            // A proxy responds like this while its server is away, and so does a peer that is busy or stopping.
            isOutage = response.code() > 500;
            return switch (response.code()) {
                case 200, 206 -> {
                    begin(first, response);
                    yield receive(response.body().source());
                }
                case 416 -> {
                    restart();
                    yield "it has fewer bytes than were received";
                }
                default -> refused(response);
            };
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private Envelope envelope() {
        return new Envelope(
                identity.cluster(), identity.self(), target.from(), identity.incarnation(), target.session(), 0);
    }

    private Request request(long first) {
        String path = SnapshotHandler.PATH_PREFIX + target.last().index() + "-"
                + target.last().term();
        Request.Builder request =
                PeerRequests.request(target.address(), path, WireHeaders.of(envelope(), identity.name()));
        String tag = etag;
        if (first > 0 && tag != null) {
            request.header("Range", "bytes=" + first + "-").header("If-Range", tag);
        }
        return request.build();
    }

    /** Handles the headers of the response: the body has either the bytes from {@code first} on, or all of them. */
    private void begin(long first, Response response) throws GiveUpException {
        try {
            WireHeaders.readResponse(envelope(), response::header);
        } catch (MalformedException e) {
            throw new GiveUpException(e.reason());
        }
        String tag = response.header("ETag");
        if (response.code() == 206) {
            String range = "bytes " + first + "-" + (totalBytes - 1) + "/" + totalBytes;
            if (tag == null || !tag.equals(etag) || !range.equals(response.header("Content-Range"))) {
                throw new GiveUpException("it responded with another range than requested");
            }
            return;
        }
        long length = response.body().contentLength();
        if (length < 0) {
            throw new GiveUpException("its response lacks the length of the snapshot");
        }
        if (first > 0) {
            restart();
        }
        etag = tag;
        totalBytes = length;
        try {
            sink.expect(length);
        } catch (IOException e) {
            throw new GiveUpException("it cannot be written on this node: " + e.getMessage());
        }
    }

    private void restart() throws GiveUpException {
        if (++restarts > MAX_RESTARTS) {
            throw new GiveUpException("the snapshot changed " + restarts + " times during the download");
        }
        etag = null;
        totalBytes = -1;
        restartSink();
    }

    private void restartSink() throws GiveUpException {
        try {
            sink.restart();
        } catch (IOException e) {
            throw new GiveUpException("it cannot be written on this node: " + e.getMessage());
        }
    }

    /** Writes the body to the sink, and returns why it ended. */
    private String receive(BufferedSource source) throws GiveUpException, IOException {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        try {
            while (source.read(chunk) >= 0) {
                if (!chunk.hasRemaining()) {
                    write(chunk);
                }
            }
            return "its response has ended";
        } finally {
            // Write the rest even after a failure, because the next request resumes after these bytes.
            if (chunk.position() > 0) {
                write(chunk);
            }
        }
    }

    private void write(ByteBuffer chunk) throws GiveUpException {
        arrivedBytes += chunk.flip().remaining();
        try {
            sink.write(chunk);
        } catch (IOException e) {
            throw new GiveUpException("it cannot be written on this node: " + e.getMessage());
        } finally {
            chunk.clear();
        }
        listener.progress(sink.receivedBytes(), totalBytes);
    }

    /** Returns why a request was refused if a later one may succeed; else ends the download. */
    private String refused(Response response) throws GiveUpException, IOException {
        int status = response.code();
        Refusal refusal = PeerRequests.refusal(response);
        isPreparing = refusal.code().equals(Refusal.NOT_READY);
        String reason = refusal.reason();
        if (status < 500) {
            throw new GiveUpException(reason);
        }
        return reason;
    }
}
