package io.raftlite;

import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message.AppendRequest;
import io.raftlite.Message.PreVoteRequest;
import io.raftlite.Message.PreVoteResponse;
import io.raftlite.Message.VoteRequest;
import io.raftlite.Message.VoteResponse;
import io.raftlite.Status.RoleName;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Elections with disks whose fsyncs take longer than an election timeout. */
class SlowDiskTest {
    @Test
    void a_voter_grants_no_pre_vote_while_its_last_vote_is_being_written() {
        TestServer voter = TestServer.of(3, 1, NodeId.NONE, 1);
        voter.receive(new VoteRequest(voter.from(B), 2, new EntryId(1, 1)));

        voter.receive(new PreVoteRequest(voter.from(C), 3, new EntryId(1, 1)));
        assertThat(voter.sent(PreVoteResponse.class))
                .extracting(PreVoteResponse::granted)
                .containsExactly(false);
        voter.persistAll();
        voter.receive(new PreVoteRequest(voter.from(C), 3, new EntryId(1, 1)));

        assertThat(voter.sent(PreVoteResponse.class))
                .extracting(PreVoteResponse::granted)
                .containsExactly(true);
    }

    @Test
    void a_vote_that_comes_late_still_wins_the_term() {
        TestServer candidate = standing(Duration.ZERO);
        VoteRequest request = candidate.sent(VoteRequest.class).get(0);
        candidate.sleep();
        candidate.sleep();
        assertThat(candidate.status().role()).isEqualTo(RoleName.PRE_CANDIDATE);

        candidate.receive(new VoteResponse(candidate.replyTo(request), request.term(), true));

        assertThat(candidate.status().role()).isEqualTo(RoleName.LEADER);
        assertThat(candidate.status().term()).isEqualTo(request.term());
    }

    @Test
    void a_late_refusal_wins_nothing() {
        TestServer candidate = standing(Duration.ZERO);
        VoteRequest request = candidate.sent(VoteRequest.class).get(0);
        candidate.sleep();

        candidate.receive(new VoteResponse(candidate.replyTo(request), request.term(), false));

        assertThat(candidate.status().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void a_candidate_whose_own_vote_took_long_to_write_waits_as_long_for_the_others() {
        TestServer candidate = standing(Duration.ofMillis(1_500));

        candidate.advance(Duration.ofSeconds(3));

        assertThat(candidate.status().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void a_candidate_that_waits_for_slow_disks_repeats_the_requests_without_a_response() {
        TestServer candidate = standing(Duration.ofSeconds(3));
        VoteRequest toB = candidate.sent(VoteRequest.class).get(0);
        candidate.receive(new VoteResponse(candidate.replyTo(toB), toB.term(), false));

        candidate.advance(Duration.ofSeconds(1));
        assertThat(candidate.sent(VoteRequest.class))
                .extracting(request -> request.envelope().to())
                .containsExactly(C);
        candidate.advance(Duration.ofMillis(500));
        VoteRequest repeated = candidate.sent(VoteRequest.class).get(0);
        candidate.receive(new VoteResponse(candidate.replyTo(repeated), repeated.term(), true));

        assertThat(candidate.status().role()).isEqualTo(RoleName.LEADER);
        assertThat(candidate.status().term()).isEqualTo(toB.term());
    }

    @Test
    void a_candidate_that_a_majority_has_refused_does_not_wait_for_slow_disks() {
        TestServer candidate = standing(Duration.ofSeconds(3));
        for (VoteRequest request : candidate.sent(VoteRequest.class)) {
            candidate.receive(new VoteResponse(candidate.replyTo(request), request.term(), false));
        }

        candidate.advance(Duration.ofSeconds(1));

        assertThat(candidate.status().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void a_candidate_that_is_held_back_repeats_no_request() {
        TestServer candidate = standing(Duration.ofSeconds(3));
        candidate.sent();
        candidate.raft.limitPriority(0);

        candidate.advance(Duration.ofSeconds(1));

        assertThat(candidate.sent(VoteRequest.class)).isEmpty();
        assertThat(candidate.status().role()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void a_candidate_that_slept_while_its_vote_was_written_does_not_wait_for_as_long_again() {
        TestServer candidate = standing(Duration.ofHours(1));

        candidate.advance(Duration.ofSeconds(17));

        assertThat(candidate.status().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void a_leader_whose_disk_was_slow_from_the_start_is_not_taken_for_stalled() {
        TestServer leader = standing(Duration.ofMillis(1_500));
        leader.sent(VoteRequest.class)
                .forEach(request -> leader.receive(new VoteResponse(leader.replyTo(request), request.term(), true)));

        liveWithoutDisk(leader, Duration.ofMillis(4_400));
        assertThat(leader.status().role()).isEqualTo(RoleName.LEADER);
        liveWithoutDisk(leader, Duration.ofMillis(200));

        assertThat(leader.status().role()).as("three times as long is too long").isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void that_its_disk_was_slow_before_does_not_excuse_a_leader_whom_a_majority_has_overtaken() {
        TestServer leader = standing(Duration.ofMillis(1_500));
        leader.sent(VoteRequest.class)
                .forEach(request -> leader.receive(new VoteResponse(leader.replyTo(request), request.term(), true)));
        leader.sent(AppendRequest.class).forEach(leader::accept);

        liveWithoutDisk(leader, Duration.ofMillis(1_900));
        assertThat(leader.status().role()).isEqualTo(RoleName.LEADER);
        liveWithoutDisk(leader, Duration.ofMillis(100));

        assertThat(leader.status().role()).isEqualTo(RoleName.FOLLOWER);
    }

    /** Has won the pre-votes for term 2; its disk took {@code fsync} to write its own vote. */
    private static TestServer standing(Duration fsync) {
        TestServer server = TestServer.of(3, 1, NodeId.NONE, 1);
        server.raft.campaign();
        server.endIteration();
        PreVoteRequest asked = server.sent(PreVoteRequest.class).get(0);
        server.receive(new PreVoteResponse(server.replyTo(asked), 1, true));
        server.advance(fsync);
        server.persistAll();
        return server;
    }

    private static void liveWithoutDisk(TestServer leader, Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 100) {
            leader.advance(Duration.ofMillis(100));
            leader.respondToHeartbeats(leader.sent(), B);
        }
    }
}
