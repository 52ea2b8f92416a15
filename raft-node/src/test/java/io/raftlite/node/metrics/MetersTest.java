package io.raftlite.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.Status.RoleName;
import io.raftlite.http.Inbox;
import io.raftlite.junit.Values;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetersTest {
    private static final NodeId A = NodeId.of("A");
    private static final NodeId B = NodeId.of("B");

    private final Meters meters =
            new Meters(A, new SlowCommandMonitor("A", Duration.ofSeconds(1), NodeId::value, () -> 0), false);
    private final Inbox inbox = meters.metered(new Inbox() {
        @Override
        public void receive(Message message) {}

        @Override
        public void disconnected(NodeId peer) {}
    });

    private static Status status(RoleName role, NodeId leader, long last, long commit, long applied) {
        return Values.of(
                Status.class,
                A,
                role,
                1,
                NodeId.NONE,
                leader,
                commit,
                applied,
                last,
                last,
                Configuration.EMPTY,
                0,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of());
    }

    private void afterStep(RoleName role, NodeId leader) {
        meters.afterStep(status(role, leader, 0, 0, 0), System.nanoTime());
    }

    private static long count(Histogram histogram) {
        return histogram.read().count();
    }

    @Test
    void a_leader_measures_commits_and_every_node_measures_what_it_applies() {
        meters.afterStep(status(RoleName.FOLLOWER, B, 3, 0, 0), 0);
        meters.afterStep(status(RoleName.FOLLOWER, B, 3, 3, 0), 1);
        meters.afterStep(status(RoleName.FOLLOWER, B, 3, 3, 3), 2);
        meters.afterStep(status(RoleName.LEADER, A, 5, 3, 3), 3);
        meters.afterStep(status(RoleName.LEADER, A, 5, 5, 3), 4);

        assertThat(count(meters.commits())).isEqualTo(2);
        assertThat(count(meters.applies())).isEqualTo(3);
    }

    @Test
    void an_election_has_the_reason_that_came_before_it() {
        afterStep(RoleName.FOLLOWER, B);
        afterStep(RoleName.PRE_CANDIDATE, NodeId.NONE);
        afterStep(RoleName.CANDIDATE, NodeId.NONE);
        afterStep(RoleName.FOLLOWER, B);
        inbox.disconnected(B);
        afterStep(RoleName.PRE_CANDIDATE, NodeId.NONE);
        afterStep(RoleName.FOLLOWER, B);
        inbox.receive(new Message.TimeoutNow(envelope(B, A, 1), 1));
        afterStep(RoleName.CANDIDATE, NodeId.NONE);
        afterStep(RoleName.LEADER, A);

        Map<String, Long> started = new HashMap<>();
        meters.elections().started().forEach(started::put);
        assertThat(started).isEqualTo(Map.of("timeout", 1L, "disconnected", 1L, "transfer", 1L));
        assertThat(meters.elections().leaderChanges()).isEqualTo(2);
    }

    @Test
    void an_append_is_measured_once_and_only_with_its_own_response() {
        Message.AppendResponse response = response(7);

        meters.metered(message -> {})
                .send(new Message.AppendRequest(envelope(A, B, 7), 1, EntryId.ZERO, List.of(), 0, 0));
        inbox.receive(response(8));
        inbox.receive(response);
        inbox.receive(response);

        assertThat(meters.roundTrips().byPeer()).containsOnlyKeys(B);
        assertThat(count(meters.roundTrips().byPeer().get(B))).isEqualTo(1);
    }

    private static Message.AppendResponse response(long nonce) {
        return new Message.AppendResponse(envelope(B, A, nonce), 1, true, 0, EntryId.ZERO, 0);
    }

    private static Envelope envelope(NodeId from, NodeId to, long nonce) {
        return new Envelope("cluster", from, to, 1, 1, nonce);
    }

    @Test
    void one_slow_fsync_does_not_make_the_disk_slow() {
        meters.fsyncFinished(1_500);
        assertThat(meters.fsyncTimes().fastestNanos()).isEqualTo(1_500);

        meters.fsyncFinished(3);
        meters.fsyncFinished(1_500);

        assertThat(meters.fsyncTimes().fastestNanos()).isEqualTo(3);
    }

    @Test
    void disk_that_hangs_is_slow_before_its_fsync_has_ended() {
        meters.fsyncFinished(3);
        long minute = Duration.ofMinutes(1).toNanos();

        meters.fsyncStarted(System.nanoTime() - minute);

        assertThat(meters.fsyncTimes().fastestNanos()).isGreaterThanOrEqualTo(minute);
        assertThat(meters.pendingFsyncNanos()).isGreaterThanOrEqualTo(minute);
        meters.fsyncFinished(minute);
        assertThat(meters.fsyncTimes().fastestNanos()).isEqualTo(3);
        assertThat(meters.pendingFsyncNanos()).isZero();
    }
}
