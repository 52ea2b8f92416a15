package io.raftlite.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AsyncLogAppenderTest {
    private final BlockingQueue<String> written = new LinkedBlockingQueue<>();

    /** Closed while the test simulates an output that nobody reads. */
    private final CountDownLatch gate = new CountDownLatch(1);

    private final AsyncLogAppender writer = new AsyncLogAppender(new AppenderBase<>() {
        {
            start();
        }

        @Override
        protected void append(ILoggingEvent line) {
            try {
                gate.await();
            } catch (InterruptedException end) {
                Thread.currentThread().interrupt();
            }
            written.add(line.getFormattedMessage());
        }
    });

    private void log(Level level, String text) {
        Logger logger = (Logger) LoggerFactory.getLogger(AsyncLogAppenderTest.class);
        writer.doAppend(new LoggingEvent("", logger, level, text, null, null));
    }

    private String next() throws InterruptedException {
        return written.poll(1, TimeUnit.MINUTES);
    }

    @Test
    void lines_are_written_in_order_whether_they_come_together_or_after_a_while() throws Exception {
        gate.countDown();
        writer.start();

        for (String text : List.of("first", "second", "third")) {
            log(Level.INFO, text);
            assertThat(next()).isEqualTo(text);
        }
        log(Level.INFO, "fourth");
        log(Level.INFO, "fifth");
        writer.stop();

        assertThat(written).containsExactly("fourth", "fifth");
    }

    @Test
    void nobody_waits_for_lines_that_are_not_read_and_warnings_are_kept_longest() throws Exception {
        writer.start();

        for (int i = 0; i <= AsyncLogAppender.MAX_LINES; i++) {
            log(Level.INFO, "usual");
        }
        log(Level.WARN, "warning");
        gate.countDown();
        writer.stop();

        assertThat(written).hasSizeLessThan(AsyncLogAppender.MAX_LINES).endsWith("warning");
    }

    /** Logback's appenders stop under the lock with which they write. */
    @Test
    void the_process_can_end_while_nobody_reads_its_output() throws Exception {
        CountDownLatch isWriting = new CountDownLatch(1);
        AsyncLogAppender blocked = new AsyncLogAppender(new AppenderBase<>() {
            {
                start();
            }

            @Override
            protected void append(ILoggingEvent line) {
                isWriting.countDown();
                try {
                    gate.await();
                } catch (InterruptedException end) {
                    Thread.currentThread().interrupt();
                }
            }

            @Override
            public synchronized void stop() {
                super.stop();
            }
        });
        blocked.start();
        blocked.doAppend(
                new LoggingEvent("", (Logger) LoggerFactory.getLogger("test"), Level.INFO, "line", null, null));
        isWriting.await();

        assertThat(CompletableFuture.runAsync(blocked::stop)).succeedsWithin(1, TimeUnit.MINUTES);
        gate.countDown();
    }
}
