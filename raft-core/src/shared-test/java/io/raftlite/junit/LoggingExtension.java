package io.raftlite.junit;

import org.junit.jupiter.api.extension.Extension;
import org.slf4j.LoggerFactory;

/**
 * Starts SLF4J before the first test of each module. While one thread starts it, the others get substitute loggers, which a test cannot
 * cast to Logback's. JUnit creates this extension before it runs classes side by side.
 */
public final class LoggingExtension implements Extension {
    public LoggingExtension() {
        LoggerFactory.getILoggerFactory();
    }
}
