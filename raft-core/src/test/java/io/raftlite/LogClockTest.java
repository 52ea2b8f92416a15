package io.raftlite;

import static io.raftlite.TestServer.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message.Heartbeat;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log time at a follower of B, whose last entry has the time 0. The election timeout is 500 ms. */
class LogClockTest {
    private final TestServer follower = TestServer.of(3, 1, NodeId.NONE, 1);

    @BeforeEach
    void followForThreeSeconds() {
        // A measurement that begins at the time 0 would hide wrong signs.
        heartbeatsEvery(400, 1);
        heartbeatsEvery(100, 30);
    }

    @Test
    void it_runs_between_heartbeats() {
        follower.advance(Duration.ofMillis(50));

        assertThat(follower.raft.logTimeMillis()).isEqualTo(3_050);
    }

    @Test
    void it_stops_at_the_last_contact_without_a_leader() {
        assertThat(timeAfterTheLossOfTheLeader()).isEqualTo(3_000);
    }

    @Test
    void messages_that_have_waited_through_a_gap_do_not_make_it_count() {
        heartbeatsEvery(10_000, 1);
        heartbeatsEvery(100, 4);

        assertThat(timeAfterTheLossOfTheLeader()).isEqualTo(3_000);
    }

    @Test
    void single_messages_between_gaps_do_not_make_them_count() {
        heartbeatsEvery(10_000, 2);

        assertThat(timeAfterTheLossOfTheLeader()).isEqualTo(3_000);
    }

    @Test
    void a_gap_counts_once_messages_have_arrived_for_an_election_timeout() {
        heartbeatsEvery(10_000, 1);
        heartbeatsEvery(100, 5);

        assertThat(timeAfterTheLossOfTheLeader()).isEqualTo(13_500);
    }

    private void heartbeatsEvery(long millis, int count) {
        for (int i = 0; i < count; i++) {
            follower.advance(Duration.ofMillis(millis));
            follower.receive(new Heartbeat(follower.from(B), 1, 0, 0));
        }
    }

    private long timeAfterTheLossOfTheLeader() {
        follower.advance(Duration.ofSeconds(5));
        return follower.raft.logTimeMillis();
    }
}
