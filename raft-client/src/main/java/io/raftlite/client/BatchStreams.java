package io.raftlite.client;

import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.StreamFrames;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link BatchStream} to each node, which the clients of all its groups share. A node offers one in its response to a batch,
 * and the next batch opens it. Until then batches are HTTP requests, as they always are through a proxy, or to a node of release
 * 1.1. Thread-safe.
 */
final class BatchStreams {
    private static final Logger logger = LoggerFactory.getLogger(RaftClient.class);

    /** How long a node that has refused a stream is not asked again. */
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The stream to one node's port, and whether one may be opened. */
    final class Port {
        private final String url;
        private final AtomicBoolean isOpening = new AtomicBoolean();
        private volatile @Nullable BatchStream stream;
        private volatile boolean isOffered;
        private volatile long refusedNanos = System.nanoTime() - BACKOFF_NANOS;

        private Port(String url) {
            this.url = url;
        }

        /** Returns the open stream; null if there is none yet. */
        @Nullable
        BatchStream stream(HttpCaller caller, URI node) {
            BatchStream open = stream;
            if (open != null && !open.isRetired()) {
                return open;
            }
            if (isOffered && System.nanoTime() - refusedNanos >= BACKOFF_NANOS && !isOpening.getAndSet(true)) {
                caller.execute(() -> open(caller, node));
            }
            return null;
        }

        private void open(HttpCaller caller, URI node) {
            BatchStream opened;
            try {
                opened = new BatchStream(BatchStreams.this, caller, caller.upgrade(node, url + StreamFrames.PATH));
                connected.add(opened);
                stream = opened;
            } catch (IOException refused) {
                logger.debug("sends batches as requests node={} reason=\"{}\"", url, refused.getMessage());
                refusedNanos = System.nanoTime();
                return;
            } finally {
                isOffered = false;
                isOpening.set(false);
            }
            if (isClosed) {
                opened.cancel();
            }
            opened.read();
        }

        void offered() {
            isOffered = true;
        }

        /** Sends no more batches on the stream, because the node is about to stop. */
        void retire() {
            isOffered = false;
            BatchStream open = stream;
            if (open != null) {
                open.retire();
            }
        }
    }

    private final Map<String, Port> ports = new ConcurrentHashMap<>();

    /** Includes the streams that their ports have replaced, which may still have batches in flight. */
    private final Set<BatchStream> connected = ConcurrentHashMap.newKeySet();

    /** Set while this thread delivers results, and will flush all streams afterwards. */
    private final ThreadLocal<AtomicBoolean> isDelivering = ThreadLocal.withInitial(AtomicBoolean::new);

    private volatile boolean isClosed;

    /** Returns the port of a node, or of one of its groups. */
    Port of(URI node) {
        String url = node.toString().replaceFirst("/+$", "");
        return ports.computeIfAbsent(
                url.substring(0, url.length() - Endpoint.groupPath(node).length()), Port::new);
    }

    /** Returns whether this thread need not flush a stream. */
    boolean flushesLater() {
        return isDelivering.get().get();
    }

    /**
     * Delivers results like {@link SentBatch#deliver}. The commands that the callbacks submit then leave with one write for
     * each node.
     */
    boolean deliver(List<SentBatch> ended, Runnable continuation) {
        AtomicBoolean delivers = new AtomicBoolean(true);
        isDelivering.set(delivers);
        Runnable send = () -> {
            ended.forEach(SentBatch::resume);
            delivers.set(false);
            connected.forEach(BatchStream::flush);
        };
        boolean keepsContinuation = SentBatch.deliver(ended, () -> {
            send.run();
            continuation.run();
        });
        if (keepsContinuation) {
            send.run();
        }
        return keepsContinuation;
    }

    /** Fails the batches in flight. */
    void close() {
        isClosed = true;
        connected.forEach(BatchStream::cancel);
    }

    void ended(BatchStream stream) {
        connected.remove(stream);
    }
}
