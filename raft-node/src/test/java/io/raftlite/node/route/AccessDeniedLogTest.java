package io.raftlite.node.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AccessDeniedLogTest {
    private long nanos;
    private final AccessDeniedLog log = new AccessDeniedLog("A", () -> nanos);

    @Test
    void each_sender_gets_a_line_a_minute() {
        assertThat(log.isDue("ci at 10.0.0.9")).isTrue();
        nanos += TimeUnit.SECONDS.toNanos(59);
        assertThat(log.isDue("ci at 10.0.0.9")).isFalse();
        assertThat(log.isDue("ci at 10.0.0.8")).isTrue();

        nanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(log.isDue("ci at 10.0.0.9")).isTrue();
        assertThat(log.isDue("ci at 10.0.0.8")).isFalse();
    }

    @Test
    void many_senders_do_not_fill_the_log() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(log.isDue("a client at " + i)).isTrue();
        }

        assertThat(log.isDue("one more")).isFalse();
    }
}
