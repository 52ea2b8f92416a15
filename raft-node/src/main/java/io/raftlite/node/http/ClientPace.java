package io.raftlite.node.http;

import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/**
 * Closes the connection of a client that reads its answer, or sends its body, so slowly that it would hold memory or a
 * thread forever. Undertow's own time-outs do not apply while the other side does not read.
 */
public final class ClientPace {
    /** Slower than any usual connection. */
    static final ClientPace USUAL = new ClientPace(Duration.ofSeconds(30), 64 << 10);

    private final Duration period;
    private final long leastBytes;

    /** @param leastBytes how many bytes must move in each {@code period}, except for the rest */
    ClientPace(Duration period, long leastBytes) {
        this.period = period;
        this.leastBytes = leastBytes;
    }

    /** Watches an answer that could not be written at once, which is rare. */
    void watchAnswer(HttpServerExchange exchange) {
        if (!exchange.isResponseComplete()) {
            watch(exchange, exchange::isResponseComplete, exchange::getResponseBytesSent);
        }
    }

    /** Watches the progress of {@code movedBytes} until {@code isOver}, or until the exchange ends. */
    void watch(HttpServerExchange exchange, BooleanSupplier isOver, LongSupplier movedBytes) {
        Watch watch = new Watch(exchange, isOver, movedBytes);
        try {
            exchange.addExchangeCompleteListener((ended, next) -> {
                watch.end();
                next.proceed();
            });
            watch.goOn();
        } catch (IllegalStateException complete) {
            watch.end();
        }
    }

    private final class Watch {
        private final HttpServerExchange exchange;
        private final BooleanSupplier isOver;
        private final LongSupplier movedBytes;
        private long bytesBefore;
        private boolean hasEnded;
        private XnioExecutor.Key next = () -> false;

        private Watch(HttpServerExchange exchange, BooleanSupplier isOver, LongSupplier movedBytes) {
            this.exchange = exchange;
            this.isOver = isOver;
            this.movedBytes = movedBytes;
        }

        private synchronized void goOn() {
            if (hasEnded) {
                return;
            }
            try {
                next = exchange.getIoThread().executeAfter(this::look, period.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException serverStops) {
                IoUtils.safeClose(exchange.getConnection());
            }
        }

        private void look() {
            long bytes = movedBytes.getAsLong();
            if (isOver.getAsBoolean()) {
                return;
            }
            if (bytes - bytesBefore < leastBytes) {
                IoUtils.safeClose(exchange.getConnection());
                return;
            }
            bytesBefore = bytes;
            goOn();
        }

        /** Otherwise the timer would keep the exchange and its answer in memory. */
        private synchronized void end() {
            hasEnded = true;
            next.remove();
        }
    }
}
