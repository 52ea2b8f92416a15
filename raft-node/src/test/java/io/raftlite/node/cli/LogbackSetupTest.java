package io.raftlite.node.cli;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Tag("jvm")
class LogbackSetupTest {
    private static final int MORE_THAN_THE_QUEUE_HOLDS = 10_000;

    private final PrintStream output = System.out;
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    @AfterEach
    void restore() throws JoranException {
        resumed.complete(null);
        LogbackSetup.flush();
        System.setOut(output);
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        new ContextInitializer(context).autoConfig();
        context.start();
    }

    @Test
    void neither_a_warning_nor_the_exit_waits_for_an_output_that_nobody_reads() {
        OutputStream paused = new OutputStream() {
            @Override
            public void write(int one) {
                resumed.join();
            }
        };
        System.setOut(new PrintStream(paused, false, StandardCharsets.UTF_8));
        var _ = LogbackSetup.apply("info", "text");
        Logger logger = LoggerFactory.getLogger(LogbackSetupTest.class);

        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
            for (int i = 0; i < MORE_THAN_THE_QUEUE_HOLDS; i++) {
                logger.warn("line {}", i);
            }
            LogbackSetup.flush();
        });
    }
}
