package io.raftlite;

import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static io.raftlite.TestServer.D;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange.Add;
import io.raftlite.ConfigurationChange.Remove;
import io.raftlite.Message.AppendRequest;
import io.raftlite.Message.AppendResponse;
import io.raftlite.Message.Heartbeat;
import io.raftlite.Message.HeartbeatResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that lacks entries which it had confirmed, because it started on an old copy of its data. */
class ForgetfulMemberTest {
    private final TestServer leader = leader();

    private static TestServer leader() {
        TestServer leader = TestServer.of(
                        TestServer.settings().incarnation(11).logCacheBytes(500).build(), 3, 0, NodeId.NONE)
                .elected();
        leader.incarnation(B, 22);
        leader.incarnation(C, 33);
        leader.runUntilIdle(B, C);
        return leader;
    }

    @Test
    void a_member_that_refuses_what_it_had_confirmed_is_bound_to_no_disk() {
        forget(C);

        assertThat(leader.status().configuration().members())
                .extracting(Member::incarnation)
                .containsExactly(11L, 22L, Member.NO_DISK);
        assertThat(leader.status().configuration().voters()).contains(C);
    }

    /** Lets {@code peer} respond like a process that has just started, and has an empty log. */
    private void forget(NodeId peer) {
        refuse(question(peer));
        leader.sent(AppendRequest.class).stream()
                .filter(append -> append.envelope().to().equals(peer))
                .forEach(this::refuse);
    }

    private AppendRequest question(NodeId peer) {
        leader.sent();
        leader.advance(Duration.ofMillis(100));
        leader.sent(Heartbeat.class).stream()
                .filter(heartbeat -> heartbeat.envelope().to().equals(peer))
                .forEach(heartbeat -> leader.receive(new HeartbeatResponse(leader.replyTo(heartbeat), 1, 0, 0)));
        return leader.sent(AppendRequest.class).stream()
                .filter(append -> append.envelope().to().equals(peer))
                .findFirst()
                .orElseThrow();
    }

    private void refuse(AppendRequest request) {
        leader.receive(new AppendResponse(leader.replyTo(request), 1, false, 0, EntryId.ZERO, 0));
    }

    @Test
    void a_member_that_has_restarted_and_holds_its_entries_stays() {
        leader.accept(question(C));

        assertThat(leader.status().configuration().member(C).orElseThrow().incarnation())
                .isEqualTo(33);
    }

    @Test
    void a_late_refusal_of_an_earlier_request_proves_nothing() {
        leader.propose(1, "x");
        AppendRequest lost = appendTo(C);
        AppendRequest question = question(C);
        leader.accept(lost);

        refuse(question);

        assertThat(leader.status().configuration().member(C).orElseThrow().incarnation())
                .isEqualTo(33);
        assertThat(matchIndex(C)).isEqualTo(3);
    }

    private AppendRequest appendTo(NodeId peer) {
        return leader.sent(AppendRequest.class).stream()
                .filter(append -> append.envelope().to().equals(peer))
                .findFirst()
                .orElseThrow();
    }

    private long matchIndex(NodeId id) {
        return leader.status().peers().stream()
                .filter(peer -> peer.id().equals(id))
                .findFirst()
                .orElseThrow()
                .matchIndex();
    }

    @Test
    void what_a_member_has_forgotten_does_not_count_for_commitment() {
        leader.propose(1, "x");
        leader.accept(appendTo(C));

        forget(C);
        leader.persistAll();

        assertThat(leader.status().commitIndex()).isEqualTo(2);
        leader.live(Duration.ofMillis(100), B, C);
        assertThat(leader.status().commitIndex()).isEqualTo(leader.status().lastIndex());
        assertThat(matchIndex(C)).isZero();
    }

    @Test
    void a_change_in_progress_is_completed_before_a_forgetful_member_is_bound() {
        leader.change(1, new Add(D, "D", false));

        forget(C);
        assertThat(leader.status().configuration().member(C).orElseThrow().incarnation())
                .isEqualTo(33);
        leader.live(Duration.ofMillis(100), B, C);

        assertThat(leader.status().configuration().member(C).orElseThrow().incarnation())
                .isEqualTo(Member.NO_DISK);
        assertThat(leader.status().configuration().contains(D)).isTrue();
    }

    /** The joint configuration would need C for good, and no repair could begin. */
    @Test
    void a_member_that_has_just_proved_forgetful_does_not_count_for_the_majority_after_a_change() {
        forget(C);
        leader.live(Duration.ofMillis(100), B);

        leader.change(1, new Remove(B));

        assertThat(leader.failure(1))
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(RaftException.Rejected.Reason.UNSAFE));
    }

    @Test
    void a_forgetful_member_votes_again_once_it_was_removed_and_added() {
        forget(C);
        leader.live(Duration.ofMillis(100), B);
        leader.change(1, new Remove(C));
        leader.live(Duration.ofMillis(200), B);

        leader.change(2, new Add(C, "C", true));
        leader.live(Duration.ofSeconds(1), B, C);

        assertThat(leader.status().configuration().member(C)).contains(new Member(C, "C", Member.Kind.VOTER, 33));
    }

    /** A snapshot would replace what it has forgotten, and nobody would notice. */
    @Test
    void a_member_is_asked_for_its_last_entry_before_it_gets_a_snapshot_instead_of_the_next_ones() {
        for (int i = 1; i <= 20; i++) {
            leader.propose(i, "x".repeat(100));
        }
        leader.live(Duration.ofMillis(100), B);
        leader.raft.snapshotTaken(
                leader.raft.snapshotAt(leader.status().commitIndex(), 0).orElseThrow());
        leader.endIteration();
        assertThat(leader.status().firstIndex()).isGreaterThan(3);
        leader.raft.disconnected(C);
        leader.endIteration();

        AppendRequest question = appendTo(C);
        assertThat(question.previous()).isEqualTo(new EntryId(2, 1));
        TestServer other = leader.copy();
        refuse(question);
        other.accept(question);

        assertThat(leader.status().configuration().member(C).orElseThrow().incarnation())
                .isEqualTo(Member.NO_DISK);
        assertThat(other.sent(Message.InstallSnapshot.class)).hasSize(1);
    }

    @Test
    void a_vote_of_a_forgetful_member_counts_for_nothing() {
        Configuration bound = Configuration.ofVoters(List.of(TestServer.A, B, C))
                .with(new Member(C, "C", Member.Kind.VOTER, Member.NO_DISK));
        TestServer server = TestServer.of(
                TestServer.settings().build(), new HardState(1, NodeId.NONE), SnapshotMeta.birth(bound), List.of());
        server.incarnation(C, 33);
        server.raft.campaign();
        server.endIteration();

        for (Message.PreVoteRequest asked : server.sent(Message.PreVoteRequest.class)) {
            if (asked.envelope().to().equals(C)) {
                server.receive(new Message.PreVoteResponse(server.replyTo(asked), 1, true));
            }
        }

        assertThat(server.status().role()).isEqualTo(Status.RoleName.PRE_CANDIDATE);
    }
}
