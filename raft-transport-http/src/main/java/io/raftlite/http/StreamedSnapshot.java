package io.raftlite.http;

import io.raftlite.driver.SnapshotStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Both ends of a snapshot that is a plain stream. An interrupted download cannot continue; the protocol asks for it again. */
final class StreamedSnapshot implements SnapshotSource.Content {

    private final SnapshotStream bytes;

    /** Equal to no other, so the bytes are always read from the first one on. */
    private final String etag = UUID.randomUUID().toString();

    private long readBytes;

    StreamedSnapshot(SnapshotStream bytes) {
        this.bytes = bytes;
    }

    @Override
    public long sizeBytes() {
        return bytes.sizeBytes();
    }

    @Override
    public String etag() {
        return etag;
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        if (position != readBytes) {
            throw new IOException("a stream has no ranges");
        }
        byte[] next = bytes.readNBytes(into.remaining());
        readBytes += next.length;
        into.put(next);
        return next.length == 0 ? -1 : next.length;
    }

    @Override
    public void close() {
        try {
            bytes.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Blocks until the puller has written all bytes, or has failed. */
    static void download(SnapshotPuller puller, SnapshotPuller.Target target, OutputStream to) throws IOException {
        Download download = new Download(to);
        puller.pull(target, download, download);
        try {
            download.ended.join();
        } catch (CompletionException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private static final class Download implements SnapshotSink, SnapshotPuller.Listener {

        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final OutputStream to;
        private long receivedBytes;

        Download(OutputStream to) {
            this.to = to;
        }

        @Override
        public long receivedBytes() {
            return receivedBytes;
        }

        @Override
        public void restart() throws IOException {
            if (receivedBytes > 0) {
                throw new IOException("the download was interrupted");
            }
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            byte[] next = new byte[bytes.remaining()];
            bytes.get(next);
            to.write(next);
            receivedBytes += next.length;
        }

        @Override
        public void progress(long received, long totalBytes) {}

        /** Waiting for the peer would only hold back the download from the next leader. */
        @Override
        public boolean isNeeded() {
            return false;
        }

        @Override
        public void done() {
            ended.complete(null);
        }

        @Override
        public void failed(String reason) {
            ended.completeExceptionally(new IOException(reason));
        }
    }
}
