package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PacingTest {
    private final Pacing pacing = new Pacing();
    private long nowNanos;

    private long spacingAfter(int rounds, long micros) {
        for (int i = 0; i < rounds; i++) {
            pacing.onRound(nowNanos, nowNanos + micros * 1_000);
            nowNanos += micros * 1_000;
        }
        return pacing.spacingNanos();
    }

    @Test
    void batches_overlap_at_a_distance() {
        assertThat(spacingAfter(1, 64_000)).isEqualTo(2_000_000);
    }

    @Test
    void batches_do_not_overlap_nearby_even_if_load_makes_the_rounds_long() {
        assertThat(spacingAfter(20, 700)).isEqualTo(Pacing.NEVER);
        assertThat(spacingAfter(100, 64_000)).isEqualTo(Pacing.NEVER);
    }

    @Test
    void a_route_that_stays_longer_counts_as_distance() {
        spacingAfter(20, 700);

        assertThat(spacingAfter(400, 64_000)).isBetween(1_900_000L, 2_000_000L);
    }

    @Test
    void one_pause_does_not_end_the_overlapping() {
        spacingAfter(20, 40_000);

        assertThat(spacingAfter(1, 2_000_000)).isLessThan(10_000_000);
    }

    @Test
    void many_queues_overlap_their_batches_at_a_distance_but_not_at_a_busy_node() {
        spacingAfter(1, 40_000);
        assertThat(pacing.spacingNanos(25)).isEqualTo(1_250_000);

        long busy = spacingAfter(20, 70_000);
        assertThat(pacing.spacingNanos(2)).isEqualTo(busy).isLessThan(35_000_000);
        assertThat(pacing.spacingNanos(25)).isEqualTo(Pacing.NEVER);
    }

    @Test
    void a_few_queues_still_overlap_their_batches_if_the_rounds_vary() {
        spacingAfter(1, 40_000);

        long spacing = spacingAfter(20, 60_000);

        assertThat(pacing.spacingNanos(12)).isEqualTo(spacing).isLessThan(20_000_000);
    }
}
