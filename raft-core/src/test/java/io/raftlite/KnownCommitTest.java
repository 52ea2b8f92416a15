package io.raftlite;

import static io.raftlite.TestServer.A;
import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message.AppendRequest;
import io.raftlite.Message.Heartbeat;
import io.raftlite.Message.InstallSnapshot;
import io.raftlite.Message.PreVoteRequest;
import io.raftlite.Message.PreVoteResponse;
import io.raftlite.Message.VoteRequest;
import io.raftlite.Message.VoteResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A, on an old copy of its data, catches up with B, and passes a configuration in which it was the only voter. */
class KnownCommitTest {

    private static final Configuration ONLY_A = Configuration.ofVoters(List.of(A));
    private static final Entry ALONE = TestServer.entry(2, 1, ONLY_A);
    private static final long LEADER_COMMIT = 9;

    private final TestServer copy = TestServer.of(3, 1, NodeId.NONE, 1);

    @Test
    void a_server_does_not_elect_itself_in_a_configuration_that_it_only_replays() {
        replay(LEADER_COMMIT);

        assertThat(leadsLater(copy)).isFalse();
    }

    @Test
    void a_server_elects_itself_if_it_has_all_that_is_committed() {
        replay(2);

        assertThat(leadsLater(copy)).isTrue();
    }

    @Test
    void a_restart_does_not_end_the_wait() {
        replay(LEADER_COMMIT);
        long hint = copy.writes.get(copy.writes.size() - 1).commitHint();

        TestServer restarted =
                TestServer.of(recovered(hint, SnapshotMeta.birth(Configuration.ofVoters(List.of(A, B, C)))));

        assertThat(hint).isEqualTo(LEADER_COMMIT);
        assertThat(restarted.status().commitIndex()).isEqualTo(2);
        assertThat(leadsLater(restarted)).isFalse();
    }

    @Test
    void a_restart_does_not_end_the_wait_of_a_copy_that_has_only_its_first_configuration() {
        RecoveredState first = new RecoveredState(
                new HardState(2, NodeId.NONE),
                LEADER_COMMIT,
                SnapshotMeta.birth(ONLY_A),
                List.of(),
                List.of(new EntryId(1, 1)),
                1,
                List.of(TestServer.entry(1, 1)));

        assertThat(leadsLater(TestServer.of(first))).isFalse();
    }

    @Test
    void a_recovery_ends_the_wait() {
        Configuration survivors = new Configuration(ONLY_A.members(), List.of(), 1);

        TestServer recovered = TestServer.of(recovered(LEADER_COMMIT, SnapshotMeta.birth(survivors)));

        assertThat(leadsLater(recovered)).isTrue();
    }

    @Test
    void a_snapshot_with_that_configuration_is_taken_only_with_the_commit_index_of_its_leader() {
        SnapshotMeta snapshot = new SnapshotMeta(new EntryId(5, 1), 0, 2, ONLY_A);
        copy.receive(new InstallSnapshot(copy.from(B), 2, snapshot, 3, 0));
        assertThat(copy.fetches).isEmpty();

        copy.receive(new Heartbeat(copy.from(B), 2, LEADER_COMMIT, 0));
        copy.receive(new InstallSnapshot(copy.from(B), 2, snapshot, 3, 0));
        copy.raft.snapshotReceived(B, 3, snapshot);
        copy.endIteration();
        copy.persistAll();

        assertThat(copy.status().configuration()).isEqualTo(ONLY_A);
        assertThat(leadsLater(copy)).isFalse();
    }

    @Test
    void a_snapshot_counts_also_if_it_replaces_an_uncommitted_configuration_of_the_same_index() {
        Configuration joint =
                Configuration.ofVoters(List.of(A, B, C)).enterJoint(Configuration.ofVoters(List.of(A, B)));
        copy.receive(
                new AppendRequest(copy.from(C), 1, new EntryId(1, 1), List.of(TestServer.entry(2, 1, joint)), 1, 0));
        copy.persistAll();
        SnapshotMeta snapshot = new SnapshotMeta(new EntryId(5, 2), 0, 2, ONLY_A);

        copy.receive(new Heartbeat(copy.from(B), 3, LEADER_COMMIT, 0));
        copy.receive(new InstallSnapshot(copy.from(B), 3, snapshot, 3, 0));
        copy.raft.snapshotReceived(B, 3, snapshot);
        copy.endIteration();
        copy.persistAll();

        assertThat(copy.status().configuration()).isEqualTo(ONLY_A);
        assertThat(leadsLater(copy)).isFalse();
    }

    @Test
    void only_a_candidate_with_the_committed_entries_gets_a_vote() {
        replay(LEADER_COMMIT);
        copy.advance(Duration.ofSeconds(1));
        copy.sent();

        for (long lastIndex : List.of(LEADER_COMMIT - 1, LEADER_COMMIT)) {
            copy.receive(new PreVoteRequest(copy.from(C), 9, new EntryId(lastIndex, 1)));
            copy.persistAll();
        }
        List<PreVoteResponse> preVotes = copy.sent(PreVoteResponse.class);
        for (long lastIndex : List.of(LEADER_COMMIT - 1, LEADER_COMMIT)) {
            copy.receive(new VoteRequest(copy.from(C), 9, new EntryId(lastIndex, 1)));
            copy.persistAll();
        }

        assertThat(preVotes).extracting(PreVoteResponse::granted).containsExactly(false, true);
        assertThat(copy.sent(VoteResponse.class))
                .extracting(VoteResponse::granted)
                .containsExactly(false, true);
    }

    private void replay(long leaderCommit) {
        copy.receive(new AppendRequest(copy.from(B), 2, new EntryId(1, 1), List.of(ALONE), leaderCommit, 0));
        copy.persistAll();
    }

    private static RecoveredState recovered(long hint, SnapshotMeta base) {
        return new RecoveredState(
                new HardState(2, NodeId.NONE),
                hint,
                base,
                List.of(new RecoveredState.ConfigurationAt(2, ONLY_A)),
                List.of(new EntryId(1, 1)),
                2,
                List.of(TestServer.entry(1, 1), ALONE));
    }

    private static boolean leadsLater(TestServer server) {
        for (int round = 0; round < 5; round++) {
            server.advance(Duration.ofSeconds(1));
            server.persistAll();
        }
        return server.status().isLeader();
    }
}
