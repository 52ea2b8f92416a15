package io.raftlite;

import static io.raftlite.TestServer.A;
import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message.PreVoteRequest;
import io.raftlite.Message.PreVoteResponse;
import io.raftlite.Message.VoteRequest;
import io.raftlite.Message.VoteResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryTest {
    private static final long SKIPPED = 7_000_000;
    private static final Configuration SURVIVORS =
            new Configuration(Configuration.ofVoters(List.of(A, B, C)).members(), List.of(), 1);

    private static TestServer survivor(RaftConfig.Builder settings, Entry... later) {
        List<Entry> entries = new ArrayList<>(TestServer.entries(1, 1, 1));
        entries.addAll(List.of(later));
        TestServer server =
                TestServer.of(settings.build(), new HardState(9, NodeId.NONE), SnapshotMeta.birth(SURVIVORS), entries);
        server.raft.recovered(SKIPPED);
        return server;
    }

    /** Runs an election in which some peers grant their pre-votes, and some their votes. */
    private static Status.RoleName campaign(TestServer server, List<NodeId> preVoters, List<NodeId> voters) {
        server.raft.campaign();
        server.endIteration();
        for (PreVoteRequest request : server.sent(PreVoteRequest.class)) {
            server.receive(new PreVoteResponse(
                    server.replyTo(request),
                    9,
                    preVoters.contains(request.envelope().to())));
        }
        server.persistAll();
        for (VoteRequest request : server.sent(VoteRequest.class)) {
            server.receive(new VoteResponse(
                    server.replyTo(request),
                    request.term(),
                    voters.contains(request.envelope().to())));
        }
        return server.status().role();
    }

    @Test
    void a_majority_of_pre_votes_starts_no_election() {
        assertThat(campaign(survivor(TestServer.settings()), List.of(B), List.of(B, C)))
                .isEqualTo(Status.RoleName.PRE_CANDIDATE);
    }

    @Test
    void a_majority_of_votes_elects_nobody() {
        assertThat(campaign(survivor(TestServer.settings()), List.of(B, C), List.of(B)))
                .isEqualTo(Status.RoleName.CANDIDATE);
    }

    @Test
    void all_votes_elect_even_a_survivor_with_priority_0() {
        assertThat(campaign(survivor(TestServer.settings().priority(0)), List.of(B, C), List.of(B, C)))
                .isEqualTo(Status.RoleName.LEADER);
    }

    @Test
    void the_winner_jumps_and_then_appends_the_configuration() {
        TestServer leader = survivor(TestServer.settings()).elected();
        leader.persistAll();
        leader.runUntilIdle(B);

        JumpTest.takeSnapshot(leader);

        assertThat(leader.status().configurationIndex()).isEqualTo(2 + SKIPPED + 1);
        assertThat(leader.status().configuration()).isEqualTo(SURVIVORS);
    }

    @Test
    void a_survivor_whose_priority_is_limited_to_0_starts_no_election() {
        TestServer held = survivor(TestServer.settings());
        held.raft.limitPriority(0);

        assertThat(campaign(held, List.of(B, C), List.of(B, C))).isEqualTo(Status.RoleName.FOLLOWER);
    }

    @Test
    void a_jump_from_before_the_recovery_does_not_count() {
        Jump earlier = new Jump(new EntryId(3, 1), 2_000_000);
        TestServer leader = survivor(TestServer.settings(), earlier.toEntry(earlier.announcement(), 0))
                .elected();
        leader.persistAll();
        leader.runUntilIdle(B);

        JumpTest.takeSnapshot(leader);

        assertThat(leader.raft.snapshotIndex(leader.status().lastIndex())).isEqualTo(2_000_001 + SKIPPED);
    }

    @Test
    void a_log_with_the_configuration_needs_only_a_majority() {
        TestServer server = survivor(TestServer.settings(), TestServer.entry(3, 9, SURVIVORS));

        assertThat(campaign(server, List.of(B), List.of(B))).isEqualTo(Status.RoleName.LEADER);
    }

    @Test
    void a_log_that_was_never_recovered_needs_only_a_majority() {
        TestServer server = TestServer.of(3, 9, NodeId.NONE, 1, 1);
        server.raft.recovered(SKIPPED);

        assertThat(campaign(server, List.of(B), List.of(B))).isEqualTo(Status.RoleName.LEADER);
    }
}
