package io.raftlite.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StateThrottleTest {
    private static final NodeId A = NodeId.of("A");

    private final StateThrottle throttle = new StateThrottle(status(1, 0), 0);

    private static Status status(long term, long commitIndex) {
        return Values.of(
                Status.class,
                A,
                Status.RoleName.LEADER,
                term,
                A,
                A,
                commitIndex,
                commitIndex,
                commitIndex,
                commitIndex,
                Configuration.ofVoters(List.of(A)),
                0,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of());
    }

    private boolean isDue(long millis, long term, long commitIndex, boolean isUrgent) {
        return throttle.isDue(status(term, commitIndex), TimeUnit.MILLISECONDS.toNanos(millis), isUrgent);
    }

    @Test
    void node_with_little_to_do_describes_itself_each_time() {
        assertThat(isDue(0, 1, 1, false)).isTrue();
        assertThat(isDue(100, 1, 50, false)).isTrue();
        assertThat(isDue(200, 1, 50, false)).isTrue();
    }

    @Test
    void busy_node_describes_itself_twice_a_second() {
        assertThat(isDue(0, 1, 1_000, false)).isTrue();
        assertThat(isDue(100, 1, 2_000, false)).isFalse();
        assertThat(isDue(400, 1, 3_000, false)).isFalse();
        assertThat(isDue(500, 1, 4_000, false)).isTrue();
    }

    @Test
    void busy_node_publishes_at_once_what_matters() {
        assertThat(isDue(0, 1, 1_000, false)).isTrue();
        assertThat(isDue(100, 2, 2_000, false)).isTrue();
        assertThat(isDue(200, 2, 3_000, true)).isTrue();
        assertThat(isDue(300, 2, 4_000, false)).isFalse();
    }
}
