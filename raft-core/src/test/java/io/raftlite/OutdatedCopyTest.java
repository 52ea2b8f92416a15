package io.raftlite;

import static io.raftlite.TestServer.A;
import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static io.raftlite.TestServer.entries;
import static io.raftlite.TestServer.entry;
import static io.raftlite.TestServer.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Message.AppendRequest;
import io.raftlite.Message.Heartbeat;
import io.raftlite.Message.InstallSnapshot;
import io.raftlite.Message.PreVoteRequest;
import io.raftlite.Message.PreVoteResponse;
import io.raftlite.Message.VoteRequest;
import io.raftlite.Message.VoteResponse;
import io.raftlite.Outdated.Cause;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What proves a copy outdated, what it does then, and how two branches of one log meet. */
class OutdatedCopyTest {
    private static final long DISK = 11;
    private static final long LOG = 77;
    private static final Configuration ABC =
            Configuration.ofVoters(List.of(B, C)).withLogId(LOG).with(new Member(A, "A", Member.Kind.VOTER, DISK));
    private static final Configuration ALONE = ABC.without(B).without(C);
    private static final Outdated REMOVED = new Outdated(Cause.REMOVED, new EntryId(6, 2), 0);

    /** Starts A with a snapshot up to index 5, which has the configuration of index 3. */
    private static TestServer server(Configuration configuration, HardState state, long... terms) {
        SnapshotMeta base = new SnapshotMeta(new EntryId(5, 1), 0, 3, configuration);
        return TestServer.of(settings().incarnation(DISK).build(), state, base, entries(6, terms));
    }

    private static TestServer server(Configuration configuration) {
        return server(configuration, new HardState(1, NodeId.NONE));
    }

    /** Returns A as the leader of term 2, whose no-op at index 6 is committed. */
    private static TestServer leader(Configuration configuration) {
        TestServer leader = server(configuration).elected();
        leader.runUntilIdle(B, C);
        assertThat(leader.status().commitIndex()).isEqualTo(6);
        return leader;
    }

    private static Envelope fromB(long configurationIndex) {
        return fromB(DISK, configurationIndex);
    }

    private static Envelope fromB(long recordedDisk, long configurationIndex) {
        return new Envelope(TestServer.CLUSTER, B, A, 0, 0, 1)
                .with(new Handshake(0, recordedDisk, LOG, configurationIndex));
    }

    @ParameterizedTest
    @CsvSource({"5, 1, false", "9, 1, false", "5, 3, false", "6, 2, true", "9, 3, true"})
    void a_removed_server_votes_only_for_a_log_that_can_have_its_removal(long index, long term, boolean isGranted) {
        TestServer server = server(ABC);
        server.sleep();
        server.receive(new PreVoteResponse(server.replyTo(server.sent().get(0)), 2, false, REMOVED.at()));

        server.receive(new VoteRequest(fromB(3), 4, new EntryId(index, term)));
        server.persistAll();

        assertThat(server.raft.outdated()).contains(REMOVED);
        assertThat(server.sent(VoteResponse.class))
                .extracting(VoteResponse::granted)
                .containsExactly(isGranted);
    }

    @Test
    void a_member_that_was_added_again_is_outdated_until_that_entry_is_durable() {
        TestServer server = server(ABC);
        server.raft.markOutdated(REMOVED);

        server.receive(new AppendRequest(
                fromB(7), 2, new EntryId(5, 1), List.of(entry(6, 2, ABC.without(A)), entry(7, 2, ABC)), 6, 0));
        assertThat(server.raft.outdated()).contains(REMOVED);
        server.persistAll();

        assertThat(server.raft.outdated()).isEmpty();
    }

    @Test
    void a_recovery_voids_the_proof() {
        TestServer survivor = server(new Configuration(ALONE.members(), List.of(), 1));

        survivor.raft.markOutdated(new Outdated(Cause.SUPERSEDED, EntryId.ZERO, 0));

        assertThat(survivor.raft.outdated()).isEmpty();
    }

    @Test
    void only_a_committed_bar_keeps_a_server_from_campaigning() {
        TestServer server = server(ABC);

        server.receive(new Heartbeat(fromB(Member.NO_DISK, 9), 2, 8, 0));
        server.sleep();
        assertThat(server.sent(PreVoteRequest.class)).hasSize(2);
        server.receive(new Heartbeat(fromB(Member.NO_DISK, 9), 2, 9, 0));
        server.sleep();

        assertThat(server.raft.outdated()).contains(new Outdated(Cause.BARRED, new EntryId(9, 0), 0));
        assertThat(server.sent()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 11", "3, 11", "1, " + Member.NO_DISK})
    void an_only_voter_that_leads_is_superseded_by_the_leader_of_a_later_configuration(long term, long recordedDisk) {
        TestServer old = leader(ALONE);

        old.receive(new Heartbeat(fromB(recordedDisk, 9), term, 9, 0));
        old.receive(new Heartbeat(fromB(9), 5, 9, 0));
        old.sleep();

        assertThat(old.raft.outdated()).map(Outdated::cause).contains(Cause.SUPERSEDED);
        assertThat(old.status().leader()).isEqualTo(NodeId.NONE);
        assertThat(old.runUntilIdle()).isEmpty();
    }

    @Test
    void an_only_voter_remembers_through_a_restart_that_it_has_led() {
        TestServer old = server(ALONE, new HardState(2, A), 2);

        old.receive(new Heartbeat(fromB(9), 2, 9, 0));

        assertThat(old.raft.outdated()).map(Outdated::cause).contains(Cause.SUPERSEDED);
    }

    /** Both branches have used term 2, so no later append would show that they differ. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 9"})
    void an_only_voter_that_has_led_is_superseded_also_in_a_later_term(boolean hasVoted, long leaderCommit) {
        TestServer old = server(ALONE, new HardState(3, hasVoted ? B : NodeId.NONE), 2);

        old.receive(new Heartbeat(fromB(9), 3, leaderCommit, 0));

        assertThat(old.raft.outdated()).map(Outdated::cause).contains(Cause.SUPERSEDED);
    }

    /** It has sent the entry that makes B a voter, and lost it in a crash. */
    @Test
    void an_only_voter_follows_a_leader_that_has_its_vote_and_has_committed_nothing_without_it() {
        TestServer sound = server(ALONE, new HardState(3, B), 2);
        long lastIndex = sound.status().lastIndex();

        sound.receive(new Heartbeat(fromB(lastIndex + 1), 3, lastIndex, 0));

        assertThat(sound.status().leader()).isEqualTo(B);
    }

    @Test
    void an_only_voter_that_has_not_led_since_its_rollback_follows() {
        TestServer old = server(ALONE, new HardState(1, A));

        old.receive(new Heartbeat(fromB(9), 2, 9, 0));

        assertThat(old.status().leader()).isEqualTo(B);
    }

    @Test
    void an_old_branch_does_not_call_the_members_of_the_other_one_removed() {
        TestServer old = leader(ALONE);

        old.receive(new PreVoteRequest(fromB(9), 3, new EntryId(9, 1)));

        assertThat(old.sent(PreVoteResponse.class))
                .extracting(PreVoteResponse::removedAt)
                .containsExactly(EntryId.ZERO);
    }

    @Test
    void a_bar_supersedes_a_copy_that_leads() {
        TestServer old = leader(ABC);

        old.receive(new Heartbeat(fromB(Member.NO_DISK, 9), 2, 9, 0));

        assertThat(old.raft.outdated()).map(Outdated::cause).contains(Cause.SUPERSEDED);
    }

    @Test
    void a_higher_index_alone_supersedes_no_leader() {
        TestServer leader = leader(ABC);

        leader.receive(new Heartbeat(fromB(99), 2, 99, 0));
        leader.receive(new AppendRequest(fromB(99), 2, new EntryId(2, 1), entries(3, 2), 99, 0));

        assertThat(leader.status().isLeader()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void a_leader_is_superseded_by_another_branch_that_has_its_configuration_and_a_later_one(long term) {
        TestServer old = leader(ABC);

        old.receive(new AppendRequest(fromB(9), term, new EntryId(5, 1), entries(6, 1), 9, 0));

        assertThat(old.raft.outdated()).map(Outdated::cause).contains(Cause.SUPERSEDED);
    }

    @Test
    void the_leader_of_an_older_configuration_is_ignored_and_replaced() {
        TestServer good = leader(ABC);

        good.receive(new AppendRequest(fromB(1), 3, new EntryId(2, 1), entries(3, 3), 3, 0));
        good.receive(new Heartbeat(fromB(1), 3, 3, 0));
        assertThat(good.runUntilIdle()).isEmpty();

        assertThat(good.elected().raft.leadsIn(4)).isTrue();
    }

    @Test
    void the_snapshot_of_an_older_configuration_replaces_no_log() {
        TestServer good = server(ABC);
        good.receive(new Heartbeat(fromB(1), 3, 50, 0));

        good.receive(new InstallSnapshot(fromB(1), 3, new SnapshotMeta(new EntryId(50, 3), 0, 1, ABC), 1, 0));

        assertThat(good.fetches).isEmpty();
        assertThat(good.status().leader()).isEqualTo(NodeId.NONE);
    }

    @Test
    void a_follower_appends_nothing_after_a_committed_entry_that_differs() {
        TestServer server = leader(ABC);
        AppendRequest append = new AppendRequest(fromB(3), 4, new EntryId(6, 3), entries(7, 4), 7, 0);

        assertThatThrownBy(() -> server.receive(append)).hasMessageContaining("a committed entry is never overwritten");
        assertThat(server.status().lastIndex()).isEqualTo(6);
    }
}
