package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A failed seed is debugged with more logging, so the log level must not change its run. */
@Tag("long")
class LogLevelTest {
    private static final int CORE_SEEDS = 25;
    private static final int ENGINE_SEEDS = 3;

    @Test
    void a_seed_of_the_core_has_the_same_trace_at_every_log_level() {
        requireSameAtEveryLevel(() -> LongStream.rangeClosed(1, CORE_SEEDS)
                .mapToObj(seed -> seed + " " + RandomRun.of(seed).traceHash())
                .toList());
    }

    @Test
    void a_seed_of_the_engine_has_the_same_trace_at_every_log_level() {
        EngineSeedRunner engine = new EngineSeedRunner(Map.of());

        requireSameAtEveryLevel(() -> LongStream.rangeClosed(1, ENGINE_SEEDS)
                .mapToObj(seed -> seed + " " + engine.counts(seed).get("hash"))
                .toList());
    }

    private static void requireSameAtEveryLevel(Supplier<List<String>> hashes) {
        List<String> silent = at(Level.OFF, hashes);
        assertThat(silent).noneMatch(hash -> hash.endsWith("null"));
        for (Level level : List.of(Level.INFO, Level.TRACE)) {
            assertThat(at(level, hashes)).as(level.toString()).isEqualTo(silent);
        }
    }

    private static List<String> at(Level level, Supplier<List<String>> hashes) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.raftlite");
        Level before = logger.getLevel();
        logger.setLevel(level);
        // The lines reach no appender.
        logger.setAdditive(false);
        try {
            return hashes.get();
        } finally {
            logger.setLevel(before);
            logger.setAdditive(true);
        }
    }
}
