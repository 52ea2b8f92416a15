package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.client.leases.LeaseUser;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopScheduleTest {
    /** All times are milliseconds after the start of the last renewal. */
    @ParameterizedTest
    @CsvSource({"1000, 700, 900", "15000, 11200, 14200", "25000, 18950, 23950", "3600000, 3593950, 3598950"})
    void both_signals_come_before_the_lease_can_expire(long ttl, long sigterm, long sigkill) {
        try (FakeNode node = new FakeNode().silentFor("/api/v1/leases");
                RaftClient client = FakeNode.connect(node.url())) {
            StopSchedule schedule = StopSchedule.underLease(client, Duration.ofMillis(ttl));
            LeaseUser user = Handles.userOf(client.lease(Duration.ofMillis(ttl)));
            long renewedNanos =
                    (long) assertThat(user).extracting("state.renewedNanos").actual();
            long endNanos = (long) assertThat(user).extracting("state.endNanos").actual();

            long before = System.nanoTime() - renewedNanos;
            long untilKill = schedule.nanosUntilKill().getAsLong();
            long after = System.nanoTime() - renewedNanos;

            assertThat(Duration.ofNanos(endNanos - renewedNanos)).hasMillis(sigterm);
            assertThat(Duration.ofMillis(sigkill).toNanos()).isBetween(before + untilKill, after + untilKill);
            assertThat(schedule.notice()).hasMillis(sigkill - sigterm);
        }
    }

    /** Each term of {@code elect} has a new lease. By the end of an earlier one, its command would be killed without notice. */
    @Test
    void the_schedule_follows_the_lease_that_was_opened_last() {
        try (FakeNode node = new FakeNode().silentFor("/api/v1/leases");
                RaftClient client = FakeNode.connect(node.url())) {
            StopSchedule schedule = StopSchedule.underLease(client, Duration.ofMinutes(1));

            var _ = client.lease(Duration.ofMinutes(1));
            var _ = client.lease(Duration.ofDays(1));

            assertThat(Duration.ofNanos(schedule.nanosUntilKill().getAsLong())).isGreaterThan(Duration.ofHours(1));
        }
    }
}
