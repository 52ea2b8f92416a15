package io.raftlite.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.raftlite.node.api.ProcessLog;
import io.raftlite.node.route.AccessDeniedLog;
import io.raftlite.node.route.AdminLog;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.MarkerFactory;

@Tag("jvm")
class RecentLogLinesTest {
    private final LoggerContext context = new LoggerContext();
    private final Logger logger = context.getLogger("io.raftlite.Any");
    private final RecentLogLines lines = new RecentLogLines(0);

    RecentLogLinesTest() {
        lines.setContext(context);
        lines.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(lines);
    }

    @Test
    void the_latest_lines_are_kept_with_time_and_level() {
        for (int i = 1; i <= 501; i++) {
            logger.info("{} [STATE] event {}", "A", i);
        }

        assertThat(lines.after(0).lines()).hasSize(500);
        assertThat(lines.after(0).lines().get(0)).matches("\\S+Z INFO A \\[STATE] event 2");
        assertThat(lines.after(0).lines().get(499)).endsWith("event 501");
    }

    @Test
    void the_command_of_a_halt_or_of_a_slow_apply_is_not_kept() {
        logger.error("the node halts: / by zero; it was applying SET secret=1");
        logger.warn("commands are slow; it is applying index=5 SET secret=1");

        assertThat(lines.after(0).lines()).hasSize(2).noneMatch(line -> line.contains("secret"));
    }

    @Test
    void nothing_that_a_client_has_sent_is_kept() {
        logger.info(MarkerFactory.getMarker("COMMIT"), "A t1 LEADER [COMMIT] index=1 term=1 {}", "SET secret=1");
        logger.debug("secret");
        logger.warn("an answer was interrupted path={}", "/api/v1/kv/secret", new IOException("secret"));
        logger.warn("an answer was interrupted path={}", "/api/v1/kv?prefix=secret");
        context.getLogger("io.undertow.request").error("GET /api/v1/kv/secret failed");

        assertThat(lines.after(0).lines()).hasSize(3).noneMatch(line -> line.contains("secret"));
        assertThat(lines.after(0).lines().get(0))
                .contains("path=/api/v1/kv/…", "java.io.IOException", "RecentLogLinesTest");
        assertThat(lines.after(0).lines().get(2)).endsWith("ERROR a line of io.undertow.request");
    }

    @Test
    void a_new_level_does_not_switch_off_the_audit_lines() {
        Logger program = (Logger) LoggerFactory.getLogger(LogbackSetup.PROGRAM_LOGGER);
        Logger admin = (Logger) LoggerFactory.getLogger(AdminLog.LOGGER);
        Logger denied = (Logger) LoggerFactory.getLogger(AccessDeniedLog.LOGGER);
        Level before = program.getLevel();
        try {
            lines.level("error");

            assertThat(program.isWarnEnabled()).isFalse();
            assertThat(admin.isInfoEnabled()).isTrue();
            assertThat(denied.isWarnEnabled()).isTrue();
        } finally {
            program.setLevel(before);
            admin.setLevel(null);
            denied.setLevel(null);
        }
    }

    @Test
    void bodies_of_administrators_are_left_out() {
        logger.info("{} [ADMIN] {}", "A", "ann at 10.0.0.1: POST /api/v1/members {\"a\": \"secret\"}: 400 malformed");
        logger.info("{} [ADMIN] {}", "A", "ann at 10.0.0.1: GET /api/v1/diagnosis: 200");

        assertThat(lines.after(0).lines().get(0)).endsWith("ann at 10.0.0.1: POST /api/v1/members …: 400 malformed");
        assertThat(lines.after(0).lines().get(1)).endsWith("GET /api/v1/diagnosis: 200");
    }

    @Test
    void a_reader_gets_each_line_once_and_all_after_a_restart() {
        logger.info("one");
        logger.info("two");

        assertThat(lines.after(1).lines()).singleElement().asString().endsWith("two");
        assertThat(lines.after(2)).isEqualTo(new ProcessLog.Lines(2, List.of()));
        assertThat(lines.after(3).lines()).hasSize(2);
    }

    @Test
    void a_long_line_is_cut() {
        logger.info("x".repeat(10_000));

        assertThat(lines.after(0).lines().get(0)).hasSizeLessThan(1_100).endsWith("…");
    }
}
