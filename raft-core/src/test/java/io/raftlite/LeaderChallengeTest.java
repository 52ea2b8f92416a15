package io.raftlite;

import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static io.raftlite.TestServer.D;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message.Heartbeat;
import io.raftlite.Message.PreVoteRequest;
import io.raftlite.Message.PreVoteResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A, one of five voters, gets the heartbeats of B, but cannot connect to it. */
class LeaderChallengeTest {
    private final TestServer follower = TestServer.of(5, 1, NodeId.NONE, 1);

    @Test
    void a_majority_in_one_round_starts_an_election() {
        challenge(List.of(C, D));

        assertThat(follower.status().role()).isEqualTo(Status.RoleName.CANDIDATE);
    }

    @Test
    void pre_votes_of_two_rounds_do_not_add_up() {
        challenge(List.of(C));
        challenge(List.of(D));

        assertThat(follower.status().leader()).isEqualTo(B);
    }

    private void challenge(List<NodeId> granting) {
        follower.receive(new Heartbeat(follower.from(B), 1, 0, 0));
        follower.raft.unreachable(B);
        for (PreVoteRequest request : follower.sent(PreVoteRequest.class)) {
            boolean grants = granting.contains(request.envelope().to());
            follower.receive(new PreVoteResponse(follower.replyTo(request), 1, grants));
        }
    }
}
