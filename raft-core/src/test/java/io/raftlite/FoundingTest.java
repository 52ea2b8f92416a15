package io.raftlite;

import static io.raftlite.TestServer.A;
import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static io.raftlite.TestServer.CLUSTER;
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

class FoundingTest {
    private static final long OWN_DISK = 5;
    private static final long OLD_LOG = 11;
    private static final long NEW_LOG = 13;
    private static final Configuration INITIAL = Configuration.ofVoters(List.of(A, B, C));

    private static RaftConfig.Builder settings() {
        return TestServer.settings().incarnation(OWN_DISK);
    }

    private static TestServer founder() {
        TestServer server = TestServer.of(settings().build(), 3, 0, NodeId.NONE);
        server.incarnation(B, 6);
        server.incarnation(C, 7);
        return server;
    }

    private static TestServer joiner(SnapshotMeta base, Entry... entries) {
        return TestServer.of(settings().joined(true).build(), new HardState(9, NodeId.NONE), base, List.of(entries));
    }

    /** Returns the configuration with which B and C have founded a log. */
    private static Configuration founded(long logId) {
        return INITIAL.with(INITIAL.member(B).orElseThrow().boundTo(6))
                .with(INITIAL.member(C).orElseThrow().boundTo(7))
                .withLogId(logId);
    }

    private static Envelope from(NodeId peer, long logId, long bindsReceiver) {
        long disk = peer.equals(B) ? 6 : 7;
        return new Envelope(CLUSTER, peer, A, disk, 0, 1).with(new Handshake(disk, bindsReceiver, logId, 1));
    }

    private static AppendRequest firstEntry(NodeId leader, long term, long logId, long commit) {
        List<Entry> entries = List.of(TestServer.entry(1, 1, founded(logId)));
        return new AppendRequest(from(leader, logId, 0), term, EntryId.ZERO, entries, commit, 0);
    }

    private static boolean grants(TestServer server, Envelope candidate, EntryId lastLog) {
        server.receive(new PreVoteRequest(candidate, 20, lastLog));
        boolean preVote = server.sent(PreVoteResponse.class).get(0).granted();
        server.receive(new VoteRequest(candidate, 20, lastLog));
        server.persistAll();
        assertThat(server.sent(VoteResponse.class).get(0).granted()).isEqualTo(preVote);
        return preVote;
    }

    private static boolean campaigns(TestServer server) {
        server.raft.campaign();
        return server.status().role() == Status.RoleName.PRE_CANDIDATE
                || server.status().role() == Status.RoleName.CANDIDATE;
    }

    @Test
    void the_first_entry_has_the_id_and_the_incarnations_of_the_voters() {
        Status status = founder().elected().status();

        assertThat(status.lastIndex()).isEqualTo(1);
        assertThat(status.configurationIndex()).isEqualTo(1);
        assertThat(LogId.isOriginal(status.configuration().logId())).isTrue();
        assertThat(status.configuration().members())
                .extracting(Member::incarnation)
                .containsExactly(OWN_DISK, 6L, 0L);
    }

    @Test
    void the_only_founder_campaigns_even_with_priority_0() {
        TestServer server = TestServer.of(settings().priority(0).build(), 3, 0, NodeId.NONE);
        server.advance(Duration.ofSeconds(5));
        assertThat(server.sent()).isEmpty();

        server.raft.markOnlyFounder();
        server.advance(Duration.ofSeconds(5));

        assertThat(server.sent(PreVoteRequest.class)).hasSize(2);
    }

    @Test
    void a_leader_takes_no_command_before_the_id_is_committed() {
        TestServer leader = founder().elected();

        leader.propose(1, "early");
        leader.runUntilIdle(B);
        leader.propose(2, "late");

        assertThat(leader.failure(1)).isInstanceOf(RaftException.Overloaded.class);
        Ready.Persist write = leader.writes.get(leader.writes.size() - 1);
        assertThat(write.entries()).extracting(Entry::type).containsExactly(Entry.Type.COMMAND);
        assertThat(write.commitHint()).isEqualTo(1);
    }

    @Test
    void an_uncommitted_id_is_dropped_for_that_of_another_leader_at_the_same_index_and_term() {
        TestServer follower = founder();
        follower.receive(firstEntry(B, 1, NEW_LOG, 0));

        follower.receive(firstEntry(C, 2, OLD_LOG, 1));

        assertThat(follower.status().logId()).isEqualTo(OLD_LOG);
    }

    @Test
    void a_heartbeat_of_another_log_in_the_same_term_commits_nothing_and_keeps_the_vote() {
        TestServer follower = founder();
        follower.receive(new VoteRequest(from(B, 0, 0), 1, EntryId.ZERO));
        follower.receive(firstEntry(B, 1, NEW_LOG, 0));
        follower.raft.disconnected(B);

        follower.receive(new Heartbeat(from(C, OLD_LOG, 0), 1, 40, 0));

        assertThat(follower.status())
                .extracting(Status::lastIndex, Status::commitIndex, Status::votedFor)
                .containsExactly(0L, 0L, B);
    }

    @Test
    void a_committed_id_keeps_another_log_out() {
        TestServer follower = founder();
        follower.receive(firstEntry(B, 1, NEW_LOG, 1));

        follower.receive(firstEntry(C, 2, OLD_LOG, 1));

        assertThat(follower.status())
                .extracting(Status::logId, Status::term, Status::leader)
                .containsExactly(NEW_LOG, 1L, B);
    }

    @Test
    void a_download_from_another_log_is_not_installed() {
        TestServer follower = founder();
        SnapshotMeta old = new SnapshotMeta(new EntryId(40, 1), 0, 1, founded(OLD_LOG));
        follower.receive(new InstallSnapshot(from(C, OLD_LOG, 0), 1, old, 3, 0));
        follower.receive(firstEntry(B, 2, NEW_LOG, 1));

        follower.raft.snapshotReceived(C, 3, old);

        assertThat(follower.status())
                .extracting(Status::logId, Status::lastIndex)
                .containsExactly(NEW_LOG, 1L);
    }

    @Test
    void an_uncommitted_id_gives_way_to_the_snapshot_of_a_leader_without_a_handshake() {
        TestServer follower = founder();
        follower.receive(firstEntry(B, 1, NEW_LOG, 0));
        SnapshotMeta offered = new SnapshotMeta(new EntryId(40, 2), 0, 1, founded(OLD_LOG));

        follower.receive(new Message.Heartbeat(follower.from(C), 2, 40, 0));
        follower.receive(new InstallSnapshot(follower.from(C), 2, offered, 3, 0));
        follower.raft.snapshotReceived(C, 3, offered);
        follower.endIteration();
        follower.persistAll();

        assertThat(follower.status())
                .extracting(Status::logId, Status::commitIndex)
                .containsExactly(OLD_LOG, 40L);
    }

    @Test
    void a_new_member_that_replays_the_first_id_follows_a_survivor_that_was_never_recorded() {
        Configuration recovered = new Configuration(List.of(new Member(A, "a", Member.Kind.VOTER, 0)), List.of(), 1);
        TestServer survivor = TestServer.of(
                settings().build(), new HardState(9, NodeId.NONE), SnapshotMeta.birth(recovered), List.of());
        survivor.elected().persistAll();
        long newDisk = 8;
        Handshake leader = new Handshake(OWN_DISK, newDisk, survivor.status().logId(), 9);

        Handshake replaying = new Handshake(newDisk, 0, OLD_LOG, 1);

        assertThat(leader.logId()).isNotEqualTo(LogId.NONE);
        assertThat(replaying.judge(leader, 1)).isEqualTo(Handshake.Verdict.ADMITTED);
    }

    @Test
    void a_server_with_only_an_uncommitted_id_follows_a_founder_that_was_replaced_since() {
        for (long ownId : List.of(OLD_LOG, NEW_LOG)) {
            TestServer follower = founder();
            follower.receive(firstEntry(B, 1, ownId, 0));
            Envelope replaced = new Envelope(CLUSTER, B, A, 66, 0, 1);

            follower.receive(new Heartbeat(replaced.with(new Handshake(66, 0, NEW_LOG, 1)), 9, 0, 0));
            follower.receive(new Heartbeat(replaced.with(new Handshake(66, 0, OLD_LOG, 30)), 5, 40, 0));

            assertThat(follower.status())
                    .extracting(Status::term, Status::leader)
                    .containsExactly(5L, B);
        }
    }

    @Test
    void an_uncommitted_id_binds_nobody_in_a_log_that_begins_above_index_1_either() {
        SnapshotMeta backup = new SnapshotMeta(new EntryId(99, 99), 0, 0, INITIAL);
        List<Entry> id = List.of(TestServer.entry(100, 100, founded(OLD_LOG)));
        TestServer follower = TestServer.of(settings().build(), new HardState(100, NodeId.NONE), backup, id);
        Envelope replaced = new Envelope(CLUSTER, B, A, 66, 0, 1);

        follower.receive(new Heartbeat(replaced.with(new Handshake(66, 0, NEW_LOG, 100)), 109, 0, 0));
        follower.receive(new Heartbeat(replaced.with(new Handshake(66, 0, OLD_LOG, 130)), 105, 140, 0));

        assertThat(follower.status()).extracting(Status::term, Status::leader).containsExactly(105L, B);
    }

    @Test
    void a_founder_that_may_not_found_votes_only_for_a_candidate_with_a_log() {
        TestServer late = founder();
        late.raft.allowFounding(false);

        assertThat(campaigns(late.copy())).isFalse();
        assertThat(grants(late.copy(), from(B, 0, 0), EntryId.ZERO)).isFalse();
        assertThat(grants(late.copy(), from(B, OLD_LOG, 0), new EntryId(4, 1))).isTrue();
        assertThat(grants(founder(), from(B, 0, 0), EntryId.ZERO)).isTrue();
    }

    @Test
    void a_founder_that_was_called_wiped_does_not_vote_for_a_candidate_that_has_not_recorded_it() {
        TestServer wiped = founder();
        wiped.raft.markWiped();

        assertThat(campaigns(wiped.copy())).isFalse();
        assertThat(grants(wiped.copy(), from(B, 0, 0), EntryId.ZERO)).isFalse();
        assertThat(grants(wiped.copy(), from(B, OLD_LOG, 0), new EntryId(4, 1))).isFalse();
    }

    @Test
    void a_server_that_has_joined_votes_only_for_a_candidate_that_has_its_incarnation() {
        TestServer empty = joiner(SnapshotMeta.birth(Configuration.EMPTY));

        assertThat(grants(empty.copy(), from(C, 0, 0), EntryId.ZERO)).isFalse();
        assertThat(grants(empty.copy(), from(C, OLD_LOG, 0), new EntryId(1, 1))).isFalse();
        assertThat(grants(empty.copy(), from(C, OLD_LOG, OWN_DISK), new EntryId(8, 1)))
                .isTrue();
    }

    @Test
    void a_server_that_has_joined_with_the_id_of_a_founder_does_not_campaign_in_its_place() {
        SnapshotMeta initial = new SnapshotMeta(new EntryId(9, 9), 0, 0, INITIAL);
        Entry replayed = TestServer.entry(1, 1, founded(OLD_LOG));

        assertThat(campaigns(joiner(initial))).isFalse();
        assertThat(campaigns(joiner(SnapshotMeta.birth(Configuration.EMPTY), replayed)))
                .isFalse();
    }

    @Test
    void a_server_that_has_joined_campaigns_after_a_recovery_without_a_snapshot() {
        for (long recorded : List.of(0L, OWN_DISK)) {
            Member self = new Member(A, "a", Member.Kind.VOTER, recorded);

            assertThat(campaigns(joiner(SnapshotMeta.birth(new Configuration(List.of(self), List.of(), 1)))))
                    .isTrue();
        }
    }

    @Test
    void every_verdict_allows_responses_and_only_two_allow_requests() {
        Envelope envelope = new Envelope(CLUSTER, B, A, 6, 0, 1);

        assertThat(Handshake.Verdict.values())
                .allMatch(verdict -> verdict.allows(new PreVoteResponse(envelope, 1, true)));
        assertThat(Handshake.Verdict.values())
                .filteredOn(verdict -> verdict.allows(new PreVoteRequest(envelope, 1, EntryId.ZERO)))
                .containsExactly(Handshake.Verdict.ADMITTED, Handshake.Verdict.PRE_VOTES_ONLY);
        assertThat(Handshake.Verdict.values())
                .filteredOn(verdict -> verdict.allows(new VoteRequest(envelope, 1, EntryId.ZERO)))
                .containsExactly(Handshake.Verdict.ADMITTED);
    }
}
