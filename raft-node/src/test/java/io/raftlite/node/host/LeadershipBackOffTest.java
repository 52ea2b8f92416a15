package io.raftlite.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeadershipBackOffTest {
    private final LeadershipBackOff backOff = new LeadershipBackOff();
    private long now = -Duration.ofDays(1).toNanos();

    /** Returns for how many seconds the node takes no leadership after it has lost some. */
    private long secondsAfterLosing(int lost, int kept) {
        for (int i = 0; i < lost; i++) {
            backOff.deposed(now);
        }
        long seconds = 0;
        while (!backOff.isOver(now)) {
            seconds++;
            now += Duration.ofSeconds(1).toNanos();
            var _ = backOff.settle(kept, now);
        }
        return seconds;
    }

    @Test
    void the_wait_begins_with_the_second_pause_and_doubles_up_to_an_hour() {
        long[] waits = new long[11];
        for (int i = 0; i < waits.length; i++) {
            waits[i] = secondsAfterLosing(300, 0) - 2;
        }

        assertThat(waits).containsExactly(0, 30, 60, 120, 240, 480, 960, 1920, 3840, 3840, 3840);
    }

    @Test
    void single_elections_among_many_groups_are_no_pause() {
        for (int i = 0; i < 5; i++) {
            assertThat(secondsAfterLosing(1, 10)).isEqualTo(2);
        }
    }

    @Test
    void a_pause_is_forgotten_after_a_quiet_time() {
        assertThat(secondsAfterLosing(2, 0)).isEqualTo(2);
        now += Duration.ofMinutes(6).toNanos();

        assertThat(secondsAfterLosing(2, 0)).isEqualTo(2);
    }
}
