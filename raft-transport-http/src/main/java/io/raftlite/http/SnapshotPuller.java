package io.raftlite.http;

import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.http.link.Timeouts;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Downloads snapshots from peers, one at a time, in bounded memory. The groups of a port download two at a time;
 * the others wait. A download that pauses before its first byte, because the peer is not ready, does not count.
 *
 * <p>An interrupted download continues after a pause where it stopped, as long as the peer still has the same bytes;
 * otherwise it starts again. Once it has bytes, it outlasts an outage of ten minutes. It fails if several other attempts
 * in a row bring nothing, if the peer refuses, or if the sink fails.
 *
 * <p>Thread-safe; no method waits for the network.
 */
public final class SnapshotPuller implements AutoCloseable {
    /**
     * What to download.
     *
     * @param address the address of {@code from}, {@code http://HOST:PORT}
     * @param session the session of the offer
     * @param last the last entry that the snapshot replaces
     */
    public record Target(NodeId from, URI address, long session, EntryId last) {}

    /** Receives the progress of a download, on the thread that writes to the sink. */
    public interface Listener {
        /** Called after bytes were written to the sink. */
        void progress(long receivedBytes, long totalBytes);

        /** Returns whether the download should still wait for a peer that cannot be reached. */
        default boolean isNeeded() {
            return true;
        }

        /** Called when the sink has every byte; the last call. */
        void done();

        /** Called with the reason when the download has failed or was canceled; the last call. */
        void failed(String reason);
    }

    private static final long CLOSE_SECONDS = 2;

    private final Identity identity;
    private final OkHttpClient client;
    private final HttpNetwork network;
    private final boolean ownsNetwork;

    // Guarded by this object.
    /** The downloads that have not begun, or pause; all but the last are canceled. */
    private final Deque<SnapshotDownload> waiting = new ArrayDeque<>();

    private boolean isScheduled;
    private @Nullable Thread running;
    private @Nullable SnapshotDownload latest;
    private boolean isClosed;

    /** @param timeout the connect timeout, and the read timeout */
    public SnapshotPuller(Identity identity, Duration timeout) {
        this(identity, timeout, Security.NONE);
    }

    /**
     * Prepares to pull.
     *
     * @param timeout how long a connection may take to open, or be idle, before it is closed
     * @param security how peers are called
     */
    public SnapshotPuller(Identity identity, Duration timeout, Security security) {
        this(identity, timeout, new HttpNetwork(identity.name(), new Timeouts(Duration.ofSeconds(1)), security), true);
    }

    SnapshotPuller(Identity identity, Duration timeout, HttpNetwork network, boolean ownsNetwork) {
        this.identity = identity;
        this.network = network;
        this.ownsNetwork = ownsNetwork;
        this.client = network.http()
                .newBuilder()
                .connectTimeout(timeout)
                .readTimeout(timeout)
                .writeTimeout(timeout)
                .build();
    }

    /**
     * Starts a download, after ending the previous one. If {@code sink} is the same as before and the bytes have not
     * changed, it continues where the previous one stopped; otherwise the content of the sink is discarded.
     */
    public void pull(Target target, SnapshotSink sink, Listener listener) {
        SnapshotDownload pull;
        synchronized (this) {
            SnapshotDownload before = latest;
            pull = new SnapshotDownload(client, identity, target, sink, listener, before);
            if (before != null) {
                before.cancel();
            }
            if (!isClosed && schedule()) {
                latest = pull;
                waiting.add(pull);
                return;
            }
        }
        pull.abort();
    }

    /** Returns whether a thread will run the waiting downloads; none does once the transport is closed. */
    private boolean schedule() {
        try {
            if (!isScheduled) {
                network.downloads().execute(this::runWaiting);
                isScheduled = true;
            }
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    private void runWaiting() {
        for (SnapshotDownload next = next(); next != null; next = next()) {
            try {
                OptionalLong pauseNanos = next.run();
                if (pauseNanos.isPresent() && pause(next, pauseNanos.getAsLong())) {
                    return;
                }
            } catch (Throwable failure) {
                // Reported like the end of a thread, but the later downloads still run.
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
            }
        }
    }

    /** Puts a download back, and returns whether this thread is free. A canceled one only has to report that, so it does not pause. */
    private synchronized boolean pause(SnapshotDownload download, long nanos) {
        waiting.addFirst(download);
        if (download.isCanceled()) {
            return false;
        }
        isScheduled = false;
        running = null;
        notifyAll();
        network.after(nanos, this::resume);
        return true;
    }

    private synchronized void resume() {
        if (!waiting.isEmpty()) {
            var _ = schedule();
        }
    }

    private synchronized @Nullable SnapshotDownload next() {
        SnapshotDownload next = waiting.poll();
        isScheduled = next != null;
        running = next == null ? null : Thread.currentThread();
        notifyAll();
        return next;
    }

    /** Ends the current download, if any; it is reported as failed. */
    public synchronized void cancel() {
        if (latest != null) {
            latest.cancel();
            resume();
        }
    }

    /**
     * Ends the current download, and refuses later ones. Waits briefly until the sink is no longer in use, so a
     * listener must not call this.
     */
    @Override
    public void close() {
        List<SnapshotDownload> idle = List.of();
        synchronized (this) {
            isClosed = true;
            if (latest != null) {
                latest.cancel();
            }
            awaitEnd();
            if (running != null) {
                running.interrupt();
            } else {
                idle = List.copyOf(waiting);
                waiting.clear();
            }
        }
        // These downloads only report their cancellation, which must not wait for the downloads of other groups.
        idle.forEach(SnapshotDownload::abort);
        if (ownsNetwork) {
            network.close();
        }
    }

    private synchronized void awaitEnd() {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS);
        try {
            while (running != null && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
