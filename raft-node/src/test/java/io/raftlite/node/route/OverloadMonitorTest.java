package io.raftlite.node.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.RaftException;
import io.raftlite.node.calls.OutOfResourceErrors;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OverloadMonitorTest {
    private long millis;
    private final OverloadMonitor monitor = new OverloadMonitor("A", () -> TimeUnit.MILLISECONDS.toNanos(millis));

    /** Returns how often the monitor would log. */
    private int refuse(Limit limit, int count, long pauseMillis) {
        int lines = 0;
        for (int i = 0; i < count; i++) {
            millis += pauseMillis;
            lines += monitor.count(limit) ? 1 : 0;
        }
        return lines;
    }

    @Test
    void short_or_rare_refusals_are_only_counted() {
        assertThat(refuse(Limit.QUEUES, 1_900, 1)).isZero();
        assertThat(refuse(Limit.MEMORY, 50, 6_000)).isZero();
        assertThat(refuse(Limit.MEMORY, 10, 1_000)).isZero();

        assertThat(monitor.recent()).isEmpty();
        assertThat(monitor.totals()).containsAllEntriesOf(Map.of(Limit.MEMORY, 60L, Limit.QUEUES, 1_900L));
    }

    @Test
    void every_limit_is_counted_from_zero() {
        assertThat(monitor.totals())
                .containsOnlyKeys(Limit.values())
                .allSatisfy((limit, count) -> assertThat(count).isZero());
    }

    @Test
    void each_overload_is_logged_once_and_reported_for_a_minute() {
        assertThat(refuse(Limit.ADMISSION, 2_000, 100) + refuse(Limit.MEMORY, 1, 0))
                .isOne();

        millis += 59_999;
        assertThat(monitor.recent()).contains("it has refused callers (limit: admission, memory)");
        millis++;
        assertThat(monitor.recent()).isEmpty();
        assertThat(refuse(Limit.ADMISSION, 30, 100)).isOne();
    }

    @Test
    void responses_count_for_their_limit_and_a_full_disk_for_none() {
        FixedContext context = new FixedContext();

        Problem.response(new RaftException.Overloaded("full"), context);
        Problem.response(OutOfResourceErrors.DISK, context);
        Problem.ofInvalid(new ProblemException(Limit.WAITERS, "full"), context);

        assertThat(context.overload().totals().entrySet())
                .filteredOn(total -> total.getValue() > 0)
                .containsOnly(Map.entry(Limit.WAITERS, 1L), Map.entry(Limit.QUEUES, 1L));
    }
}
