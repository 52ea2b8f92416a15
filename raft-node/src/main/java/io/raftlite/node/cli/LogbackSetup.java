package io.raftlite.node.cli;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.raftlite.node.api.ProcessLog;
import org.slf4j.LoggerFactory;

/** Writes each event to standard output: as a line with {@code HH:mm:ss.SSS} and the text, or as a JSON object. */
final class LogbackSetup {
    /** The parent of all loggers of this program. */
    static final String PROGRAM_LOGGER = "io.raftlite";

    private static final int MAX_WAITING_LINES = 8_192;

    private LogbackSetup() {}

    /** Configures logback, and returns the buffer of recent log lines. */
    static ProcessLog apply(String level, String format) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setEncoder(encoder(context, format));
        console.start();
        // If nobody reads the output, as when a terminal is paused, lines are lost: the protocol never waits for one.
        AsyncAppender lines = new AsyncAppender();
        lines.setNeverBlock(true);
        lines.setQueueSize(MAX_WAITING_LINES);
        lines.setContext(context);
        lines.addAppender(console);
        lines.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(lines);
        RecentLogLines recent = new RecentLogLines();
        recent.setContext(context);
        recent.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(recent);
        level(PROGRAM_LOGGER, level);
        return recent;
    }

    static void level(String logger, String level) {
        ((Logger) LoggerFactory.getLogger(logger)).setLevel(Level.toLevel(level));
    }

    private static Encoder<ILoggingEvent> encoder(LoggerContext context, String format) {
        if (format.equals("json")) {
            JsonEncoder json = new JsonEncoder();
            json.setContext(context);
            json.setWithFormattedMessage(true);
            json.setWithMessage(false);
            json.setWithArguments(false);
            json.setWithContext(false);
            json.start();
            return json;
        }
        PatternLayoutEncoder text = new PatternLayoutEncoder();
        text.setContext(context);
        text.setCharset(NodeProgram.charset());
        text.setPattern("%d{HH:mm:ss.SSS} %msg%n");
        text.start();
        return text;
    }

    /** Writes the remaining lines. */
    static void flush() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }
}
