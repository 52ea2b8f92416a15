package io.raftlite.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SuccessorsTest {
    private static final NodeId A = NodeId.of("A");
    private static final NodeId B = NodeId.of("B");
    private static final NodeId C = NodeId.of("C");
    private static final long TIMEOUT_NANOS = 1_000;

    private static Status.Peer peer(NodeId id, long appliedIndex, long silenceNanos) {
        return new Status.Peer(id, 100, 101, false, silenceNanos, OptionalLong.of(appliedIndex));
    }

    private static Status leader(Status.Peer... peers) {
        Configuration voters = Configuration.ofVoters(List.of(A, B, C));
        return Values.of(
                Status.class,
                A,
                Status.RoleName.LEADER,
                1,
                A,
                A,
                100,
                100,
                100,
                100,
                voters,
                0,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of(peers));
    }

    @Test
    void a_voter_that_lags_in_applying_is_passed_over() {
        Status status = leader(peer(B, 20, 0), peer(C, 100, 0));

        assertThat(Successors.mostAdvanced(status, TIMEOUT_NANOS, peer -> true)).containsExactly(C);
    }

    @Test
    void equal_voters_share_the_groups() {
        Status status = leader(peer(B, 100, 0), peer(C, 100, 0));

        assertThat(Successors.mostAdvanced(status, TIMEOUT_NANOS, peer -> true)).containsExactly(B, C);
    }

    @Test
    void a_voter_that_is_silent_or_takes_no_leadership_is_passed_over_although_it_is_ahead() {
        Status silent = leader(peer(B, 99, 0), peer(C, 100, TIMEOUT_NANOS));
        Status unwilling = leader(peer(B, 99, 0), peer(C, 100, 0));

        assertThat(Successors.mostAdvanced(silent, TIMEOUT_NANOS, peer -> true)).containsExactly(B);
        assertThat(Successors.mostAdvanced(
                        unwilling, TIMEOUT_NANOS, peer -> peer.id().equals(B)))
                .containsExactly(B);
    }
}
