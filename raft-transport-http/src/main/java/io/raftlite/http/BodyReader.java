package io.raftlite.http;

import io.raftlite.http.codec.Refusal;
import io.raftlite.http.socket.Responder;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.WorkerUtils;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSourceChannel;

/**
 * Reads the body of a request without blocking, up to a limit and for a limited time.
 *
 * <p>Undertow's own receiver allocates the declared length before it checks any limit, copies byte by byte, and has no
 * timeout, so a stalled client would hold its exchange forever.
 *
 * @hidden
 */
public final class BodyReader {
    /**
     * Receives the result, on the I/O thread of the exchange and within a call of its handler.
     *
     * @hidden
     */
    public interface Sink {
        /** Receives the whole body. */
        void body(byte[] body);

        /** Called if the body is larger than allowed; the rest of it is not read. */
        void tooLarge();

        /** Called if there was no memory for the body; it was read and discarded. */
        void overloaded();
    }

    /** At most this many times the bytes received so far are allocated in advance for a declared length. */
    private static final int PREALLOCATION_FACTOR = 8;

    private static final int MAX_PEER_SECONDS = 10;

    private final HttpServerExchange exchange;
    private final int maxBytes;
    private final ByteBudget.Share share;
    private final Sink sink;
    private byte[] bytes = new byte[0];
    private int size;
    private boolean isDiscarding;
    private long declaredBytes;
    private XnioExecutor.@Nullable Key deadline;

    /** Prepares to read the body of a request; its memory is taken from {@code share}. Nothing is read yet. */
    public BodyReader(HttpServerExchange exchange, int maxBytes, ByteBudget.Share share, Sink sink) {
        this.exchange = exchange;
        this.maxBytes = maxBytes;
        this.share = share;
        this.sink = sink;
    }

    /**
     * Passes the body of a peer's request to {@code next}, or refuses the request. Its memory is released at the end of the
     * exchange at the latest.
     */
    static void readOrRefuse(
            HttpServerExchange exchange, int maxBytes, ByteBudget.Share memory, Consumer<byte[]> next) {
        // This class limits the size and sends an error; Undertow's own limit would close the connection instead.
        exchange.setMaxEntitySize(-1);
        Responder.atEnd(exchange, memory::close);
        Sink sink = new Sink() {
            @Override
            public void body(byte[] body) {
                next.accept(body);
            }

            @Override
            public void tooLarge() {
                Responder.refuse(exchange, Refusal.tooLarge(maxBytes));
            }

            @Override
            public void overloaded() {
                Responder.refuse(exchange, Refusal.noMemory());
            }
        };
        new BodyReader(exchange, maxBytes, memory, sink).read(MAX_PEER_SECONDS);
    }

    /** Starts to read; call it from the exchange's handler. The sink is called once, now or later. */
    public void read(long maxSeconds) {
        StreamSourceChannel channel = exchange.getRequestChannel();
        declaredBytes = declaredLength();
        if (declaredBytes > maxBytes) {
            sink.tooLarge();
            return;
        }
        if (readAvailable(channel)) {
            return;
        }
        deadline = WorkerUtils.executeAfter(
                exchange.getIoThread(),
                () -> IoUtils.safeClose(exchange.getConnection()),
                maxSeconds,
                TimeUnit.SECONDS);
        // The deadline would keep an exchange in memory that has ended without a read.
        exchange.addExchangeCompleteListener((ended, next) -> {
            end();
            next.proceed();
        });
        channel.getReadSetter().set(this::readLater);
        channel.resumeReads();
    }

    /** Returns the declared length. It is only a hint: an invalid one counts as not declared. */
    private long declaredLength() {
        String length = exchange.getRequestHeaders().getFirst(Headers.CONTENT_LENGTH);
        try {
            return length == null ? 0 : Math.max(0, Long.parseLong(length));
        } catch (NumberFormatException unreadable) {
            return 0;
        }
    }

    private void readLater(StreamSourceChannel channel) {
        Connectors.executeRootHandler(
                itself -> {
                    if (!readAvailable(channel)) {
                        channel.resumeReads();
                    }
                },
                exchange);
    }

    /** Reads what has arrived, and returns whether the body is complete. */
    private boolean readAvailable(StreamSourceChannel channel) {
        try (PooledByteBuffer pooled =
                exchange.getConnection().getByteBufferPool().allocate()) {
            ByteBuffer buffer = pooled.getBuffer();
            while (true) {
                buffer.clear();
                int read = channel.read(buffer);
                if (read == 0) {
                    return false;
                }
                if (read < 0) {
                    end();
                    deliver();
                    return true;
                }
                if (size + read > maxBytes) {
                    end();
                    sink.tooLarge();
                    return true;
                }
                append(buffer.flip());
            }
        } catch (IOException | RejectedExecutionException gone) {
            // The sender is gone, or this server has stopped and accepts no timers, so no response can be sent.
            end();
            IoUtils.safeClose(exchange.getConnection());
            return true;
        }
    }

    private void deliver() {
        if (isDiscarding) {
            sink.overloaded();
        } else {
            sink.body(size == bytes.length ? bytes : Arrays.copyOf(bytes, size));
        }
    }

    /**
     * Appends what was read, or discards it if there is no memory: a sender that is still sending would not read the error
     * response.
     */
    private void append(ByteBuffer read) {
        int count = read.remaining();
        int needed = size + count;
        if (needed > bytes.length && !isDiscarding) {
            int capacity = capacity(needed);
            if (reserve(capacity)) {
                bytes = Arrays.copyOf(bytes, capacity);
            } else {
                isDiscarding = true;
                bytes = new byte[0];
                share.close();
            }
        }
        if (!isDiscarding) {
            read.get(bytes, size, count);
        }
        size = needed;
    }

    /** Reserves memory for a larger buffer. Small bodies always get it; otherwise a few large ones could block all senders. */
    private boolean reserve(int capacity) {
        if (capacity <= ByteBudget.SMALL_BYTES) {
            share.charge(capacity - bytes.length);
            return true;
        }
        return share.take(capacity - bytes.length);
    }

    /**
     * Returns the buffer size to allocate. More may come than was declared: over HTTP/2, or if the declared length is
     * invalid.
     */
    private int capacity(int needed) {
        long capacity = needed <= declaredBytes
                ? Math.min(declaredBytes, Math.max(ByteBudget.SMALL_BYTES, (long) PREALLOCATION_FACTOR * needed))
                : Math.max(ByteBudget.SMALL_BYTES, 2L * needed);
        return (int) Math.min(maxBytes, capacity);
    }

    private void end() {
        if (deadline != null) {
            deadline.remove();
        }
    }
}
