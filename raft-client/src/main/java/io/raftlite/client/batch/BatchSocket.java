package io.raftlite.client.batch;

import io.raftlite.client.http.HttpCaller;
import io.raftlite.common.DirectMemory;
import io.raftlite.common.HttpUpgrade;
import io.raftlite.protocol.StreamFrames;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An upgraded connection to a node, which carries {@link StreamFrames}. One thread at a time writes, and one reads.
 *
 * <p>It uses the socket's own streams, because those of OkHttp fail on a thread that is interrupted.
 */
final class BatchSocket {
    /** A node closes a connection that is idle for 75 seconds. */
    private static final int IDLE_MILLIS = 60_000;

    private static final int BUFFER_BYTES = 64 << 10;

    private static final class Input extends BufferedInputStream {
        private Input(InputStream in) {
            super(in, BUFFER_BYTES);
        }

        private boolean hasFrame() {
            int rest = count - pos - Integer.BYTES;
            return rest >= 0 && rest >= ByteBuffer.wrap(buf).getInt(pos);
        }

        private void await() throws IOException {
            if (read() < 0) {
                throw new EOFException("the node has closed the connection");
            }
            pos--;
        }
    }

    private final Socket socket;
    private final HttpUpgrade upgrade;
    private final Optional<String> authorization;
    private final Input input;
    private final DataInputStream in;
    private final int bufferedBytes;
    private ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);

    BatchSocket(HttpCaller.Upgraded connection) throws IOException {
        this.socket = connection.socket();
        this.upgrade = connection.upgrade();
        this.authorization = connection.authorization();
        this.input = new Input(socket.getInputStream());
        this.in = new DataInputStream(input);
        // The kernel counts its own overhead against that size.
        this.bufferedBytes = socket.getSendBufferSize() / 4;
        socket.setSoTimeout(IDLE_MILLIS);
    }

    /** Returns how many bytes can be written without blocking, although the node reads none. */
    int bufferedBytes() {
        return bufferedBytes;
    }

    /** Returns false if the token has changed since the connection was opened. */
    boolean wasOpenedWith(Optional<String> header) {
        return authorization.equals(header);
    }

    /** Adds a request to the next write, and returns its size. */
    int append(StreamFrames.Request request) {
        int before = out.position();
        out = request.appendTo(out);
        return out.position() - before;
    }

    /** Writes the added requests. A failure closes the connection, so the reading thread reports it. */
    void write() {
        try {
            DirectMemory.write(socket.getOutputStream(), out.array(), 0, out.position());
        } catch (IOException broken) {
            cancel();
        }
        out = out.capacity() > 4 * BUFFER_BYTES ? ByteBuffer.allocate(BUFFER_BYTES) : out.clear();
    }

    /**
     * Waits for the beginning of a response.
     *
     * @throws java.net.SocketTimeoutException if the connection is idle for long; it can still be used
     */
    void await() throws IOException {
        input.await();
    }

    /** Returns whether {@link #read} would not block. */
    boolean hasResponse() {
        return input.hasFrame();
    }

    StreamFrames.Response read() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > HttpCaller.MAX_BODY_BYTES) {
            throw new ProtocolException("a frame of its responses has " + length + " bytes");
        }
        ByteBuffer frame = ByteBuffer.allocate(length);
        in.readFully(frame.array());
        return StreamFrames.Response.read(frame);
    }

    /** Aborts reads and writes at once; closing a TLS socket would wait for a blocked write. Thread-safe. */
    void cancel() {
        upgrade.cancel();
    }

    /** Returns the connection to OkHttp's bookkeeping. */
    void close() {
        cancel();
        upgrade.close();
    }
}
