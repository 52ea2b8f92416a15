package io.raftlite.http;

import io.raftlite.Message;
import io.raftlite.http.codec.FrameWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.ssl.SslConnection;

/**
 * Writes the answers to the frames of one stream. While the connection accepts no more bytes, answers are buffered and
 * then sent together.
 *
 * <p>The buffer is bounded: an answer that does not fit is dropped. Thread-safe.
 */
final class AnswerStream implements Answers {
    private static final int MAX_WAITING_BYTES = 1 << 20;

    private final StreamConnection connection;
    private final ConduitStreamSinkChannel channel;
    private final FrameWriter frames;
    private final Runnable flush = this::flush;
    /** Whether {@link #writable} will be called. */
    private boolean isBlocked;

    private boolean isEnded;
    private volatile long heardNanos = System.nanoTime();

    /** @param readable the highest kind of frame that the peer reads */
    AnswerStream(StreamConnection connection, long readable) {
        this.connection = connection;
        this.frames = new FrameWriter(readable);
        this.channel = connection.getSinkChannel();
        channel.setWriteListener(writable -> writable());
    }

    /** Records that the peer sent something. */
    void heard() {
        heardNanos = System.nanoTime();
    }

    @Override
    public long silenceNanos(long now) {
        return now - heardNanos;
    }

    @Override
    public void send(Message answer) {
        write(out -> out.write(answer));
    }

    /** Answers a probe of the peer. */
    void answerProbe() {
        write(FrameWriter::writeProbe);
    }

    /** Sends frames, and returns whether there was room for them. */
    synchronized boolean write(Consumer<FrameWriter> framing) {
        if (isEnded || frames.sizeBytes() > MAX_WAITING_BYTES) {
            return false;
        }
        framing.accept(frames);
        DeferredWrites.run(flush);
        return true;
    }

    private synchronized void flush() {
        if (isBlocked || isEnded) {
            return;
        }
        if (connection instanceof SslConnection && Thread.currentThread() != connection.getIoThread()) {
            // Only one thread at a time may use a TLS connection, and the I/O thread reads from it.
            isBlocked = true;
            onIoThread(this::writable);
        } else {
            write();
        }
    }

    private synchronized void writable() {
        isBlocked = false;
        channel.suspendWrites();
        if (!isEnded) {
            write();
        }
    }

    private void write() {
        ByteBuffer all = ByteBuffer.wrap(frames.array(), 0, frames.sizeBytes());
        try {
            while (all.hasRemaining() && !isBlocked) {
                if (channel.write(all) == 0) {
                    isBlocked = true;
                    channel.resumeWrites();
                }
            }
            frames.consumed(all.position());
            if (!isBlocked && !channel.flush()) {
                // Encrypted bytes are left, which TLS writes only when it is asked again.
                isBlocked = true;
                channel.resumeWrites();
            }
        } catch (IOException broken) {
            end();
        }
    }

    @Override
    public void end() {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
        }
        // The caller may hold locks that the close listeners need.
        onIoThread(() -> IoUtils.safeClose(connection));
    }

    private void onIoThread(Runnable task) {
        try {
            connection.getIoThread().execute(task);
        } catch (RejectedExecutionException serverStopped) {
            IoUtils.safeClose(connection);
        }
    }
}
