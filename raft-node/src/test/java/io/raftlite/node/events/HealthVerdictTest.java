package io.raftlite.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HealthVerdictTest {
    private static final HealthVerdict DEGRADED = new HealthVerdict("degraded", 0, "C is down");
    private static final HealthVerdict UNAVAILABLE = new HealthVerdict("unavailable", 0, "no quorum");

    @Test
    void one_late_status_is_no_lost_quorum() {
        assertThat(HealthVerdict.after(DEGRADED, List.of(UNAVAILABLE, DEGRADED).iterator()::next))
                .isEqualTo(DEGRADED);
        assertThat(HealthVerdict.after(null, List.of(UNAVAILABLE, DEGRADED).iterator()::next))
                .isEqualTo(DEGRADED);
    }

    @Test
    void a_lost_quorum_needs_two_checks_at_first_and_one_afterwards() {
        assertThat(HealthVerdict.after(
                        DEGRADED, List.of(UNAVAILABLE, UNAVAILABLE).iterator()::next))
                .isEqualTo(UNAVAILABLE);
        assertThat(HealthVerdict.after(UNAVAILABLE, List.of(UNAVAILABLE).iterator()::next))
                .isEqualTo(UNAVAILABLE);
    }
}
