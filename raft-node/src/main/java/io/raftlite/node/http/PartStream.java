package io.raftlite.node.http;

import io.raftlite.http.ByteBudget;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;

/**
 * A response body of a known number of parts, each sent when it is complete. Parts that complete together share one write.
 * Thread-safe; only the connection's own thread writes.
 */
public final class PartStream {
    private static final int MAX_PARTS_OF_A_WRITE = 256;

    private final HttpServerExchange exchange;
    private final ByteBudget.Share memory;
    private final StreamSinkChannel channel;
    private final ArrayDeque<ByteBuffer> waiting = new ArrayDeque<>();
    private int missing;

    /** Whether {@link #write} will run, and take the parts that wait. */
    private boolean isScheduled;

    /** @param memory is charged with the parts until the exchange ends */
    public PartStream(HttpServerExchange exchange, int parts, ByteBudget.Share memory) {
        this.exchange = exchange;
        this.memory = memory;
        this.missing = parts;
        this.channel = exchange.getResponseChannel();
        channel.getWriteSetter().set(writable -> write());
        exchange.addExchangeCompleteListener((ended, next) -> {
            memory.close();
            next.proceed();
        });
        ClientPace.USUAL.watchAnswer(exchange);
    }

    /** Sends a part; the last one ends the exchange. */
    public void send(ByteBuffer part) {
        memory.charge(part.remaining());
        synchronized (this) {
            waiting.add(part);
            missing--;
            if (isScheduled) {
                return;
            }
            isScheduled = true;
        }
        try {
            exchange.getIoThread().execute(this::write);
        } catch (RejectedExecutionException serverStopped) {
            IoUtils.safeClose(exchange.getConnection());
        }
    }

    private synchronized void write() {
        try {
            while (!waiting.isEmpty()) {
                long written = channel.write(
                        waiting.stream().limit(MAX_PARTS_OF_A_WRITE).toArray(ByteBuffer[]::new));
                while (!waiting.isEmpty() && !waiting.element().hasRemaining()) {
                    waiting.remove();
                }
                if (written == 0) {
                    channel.resumeWrites();
                    return;
                }
            }
            if (missing == 0) {
                channel.suspendWrites();
                exchange.endExchange();
            } else if (channel.flush()) {
                channel.suspendWrites();
                isScheduled = false;
            } else {
                channel.resumeWrites();
            }
        } catch (IOException gone) {
            waiting.clear();
            IoUtils.safeClose(exchange.getConnection());
            exchange.endExchange();
        }
    }
}
