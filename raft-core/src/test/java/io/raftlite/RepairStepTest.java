package io.raftlite;

import static io.raftlite.TestServer.A;
import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static io.raftlite.TestServer.D;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange.Add;
import io.raftlite.Member.Kind;
import io.raftlite.RaftException.Rejected;
import io.raftlite.RaftException.Rejected.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** C is repaired. A leads, unless a test makes it a follower. */
class RepairStepTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final long LOG_ID = 7;
    private static final Configuration BOUND = Configuration.ofVoters(List.of(A, B, C))
            .with(new Member(A, "A", Kind.VOTER, 11))
            .with(new Member(B, "B", Kind.VOTER, 22))
            .with(new Member(C, "C", Kind.VOTER, 33))
            .withLogId(LOG_ID);
    private static final Configuration BARRED =
            BOUND.enterJoint(BOUND.with(new Member(C, "C", Kind.JOINING, Member.NO_DISK)));

    private final TestServer leader = leader();
    private long requests = 100;

    private static TestServer leader() {
        TestServer leader = TestServer.of(TestServer.settings().incarnation(11).build(), 3, 0, NodeId.NONE)
                .elected();
        leader.incarnation(B, 22);
        leader.incarnation(C, 33);
        leader.runUntilIdle(B, C);
        return leader;
    }

    @Test
    void a_wiped_voter_gets_its_vote_back_with_its_new_disk() {
        wipe(C);

        take(RepairStep.Kind.BAR, C, false);
        leader.live(SECOND, B, C);
        assertThat(member(C)).isEqualTo(new Member(C, "C", Kind.JOINING, Member.NO_DISK));

        take(RepairStep.Kind.READMIT, C, false);
        leader.live(SECOND, B, C);
        assertThat(member(C)).isEqualTo(new Member(C, "C", Kind.VOTER, 34));
    }

    @Test
    void a_learner_stays_one() {
        leader.incarnation(D, 44);
        leader.change(1, new Add(D, "D", false));
        leader.live(SECOND, B, C, D);
        leader.incarnation(D, 45);
        leader.live(SECOND, B, C, D);

        take(RepairStep.Kind.BAR, D, false);
        leader.live(SECOND, B, C, D);
        take(RepairStep.Kind.READMIT, D, false);
        leader.live(SECOND, B, C, D);

        assertThat(member(D)).isEqualTo(new Member(D, "D", Kind.LEARNER, 45));
    }

    @Test
    void the_barred_member_does_not_help_to_commit_its_bar() {
        take(RepairStep.Kind.BAR, C, true);
        long index = leader.status().lastIndex();

        leader.runUntilIdle(C);

        assertThat(leader.status().commitIndex()).isLessThan(index);
    }

    @Test
    void a_barred_member_that_had_caught_up_is_not_promoted() {
        leader.incarnation(D, 44);
        leader.live(SECOND, B);
        leader.change(1, new Add(D, "D", true));
        leader.live(SECOND, B, D);
        assertThat(member(D).kind()).as("while C is down").isEqualTo(Kind.JOINING);

        take(RepairStep.Kind.BAR, D, true);
        leader.live(SECOND, B, C, D);

        assertThat(member(D).isBarred()).isTrue();
    }

    @Test
    void a_member_that_follows_is_barred_only_by_force() {
        assertThat(refusal(take(RepairStep.Kind.BAR, C, false))).isEqualTo(Reason.INVALID_CHANGE);
    }

    @Test
    void nobody_is_barred_without_a_majority_of_the_others() {
        leader.live(SECOND, C);

        assertThat(refusal(take(RepairStep.Kind.BAR, C, true))).isEqualTo(Reason.UNSAFE);
    }

    @Test
    void the_leader_does_not_bar_itself() {
        assertThat(refusal(take(RepairStep.Kind.BAR, A, true))).isEqualTo(Reason.INVALID_CHANGE);
    }

    @Test
    void a_member_is_readmitted_only_after_its_bar_has_left_the_joint_configuration() {
        wipe(C);
        assertThat(refusal(take(RepairStep.Kind.READMIT, C, false))).isEqualTo(Reason.INVALID_CHANGE);

        take(RepairStep.Kind.BAR, C, false);

        assertThat(refusal(take(RepairStep.Kind.READMIT, C, false))).isEqualTo(Reason.CONFLICT);
    }

    @Test
    void a_late_step_of_an_earlier_repair_is_refused() {
        RepairStep late = new RepairStep(RepairStep.Kind.BAR, C, leader.status().configurationIndex(), true);
        take(RepairStep.Kind.BAR, C, true);
        leader.live(SECOND, B, C);
        take(RepairStep.Kind.READMIT, C, false);
        leader.live(SECOND, B, C);

        leader.raft.repair(1, late);
        leader.endIteration();

        assertThat(refusal(1)).isEqualTo(Reason.CONFLICT);
        assertThat(member(C).kind()).isEqualTo(Kind.VOTER);
    }

    /** B has led in term 1, and only this server has its bar of C. The others have elected C since. */
    @Test
    void a_bar_that_was_never_committed_does_not_keep_a_follower_from_a_later_leader() {
        TestServer follower = followerWithBarOfC(1);

        follower.receive(appendOfC(1, 2));

        assertThat(follower.status().leader()).isEqualTo(C);
        assertThat(follower.status().configuration().incarnationOf(C)).isEqualTo(33);
    }

    @Test
    void a_barred_candidate_gets_a_vote_only_with_a_log_which_shows_that_the_bar_is_lost() {
        assertThat(votesOnC(new EntryId(2, 2))).containsExactly(true);
        assertThat(votesOnC(new EntryId(1, 1))).as("an old copy").containsExactly(false);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # the follower's commit index; configuration index and term of C
            it has forgotten its vote, and leads the term of the bar too | 1 | 1 | 1
            the bar is known to be committed                             | 2 | 1 | 2
            it lacks the configuration before the bar                    | 1 | 0 | 2
            """)
    void a_barred_leader_is_refused(String story, long commitIndex, long configurationIndex, long term) {
        TestServer follower = followerWithBarOfC(commitIndex);
        follower.raft.disconnected(B);

        follower.receive(appendOfC(configurationIndex, term));

        assertThat(follower.status().leader()).as(story).isNotEqualTo(C);
        assertThat(follower.status().configuration().incarnationOf(C)).isEqualTo(Member.NO_DISK);
    }

    /** Removed members may have elected an old copy, whose configuration was overwritten in our log. */
    @Test
    void the_snapshot_of_a_barred_leader_is_fetched_only_if_it_has_the_configuration_before_the_bar() {
        assertThat(fetchesFromC(1, BOUND)).hasSize(1);
        assertThat(fetchesFromC(2, BOUND)).isEmpty();
        assertThat(fetchesFromC(1, BOUND.with(new Member(D, "D", Kind.VOTER, 44))))
                .isEmpty();
    }

    @Test
    void an_append_of_a_barred_leader_is_refused_if_it_begins_below_the_log() {
        TestServer follower = TestServer.of(
                TestServer.settings().incarnation(11).build(),
                new HardState(1, B),
                new SnapshotMeta(new EntryId(1, 1), 0, 1, BOUND),
                List.of(TestServer.entry(2, 1, BARRED)));

        follower.receive(new Message.AppendRequest(fromC(1), 2, EntryId.ZERO, TestServer.entries(1, 2, 2), 0, 0));
        assertThat(follower.status().configuration()).isEqualTo(BARRED);

        follower.receive(appendOfC(1, 2));
        assertThat(follower.status().configuration()).isEqualTo(BOUND);
    }

    private static List<Ready.Fetch> fetchesFromC(long configurationIndex, Configuration configuration) {
        TestServer follower = followerWithBarOfC(1);
        SnapshotMeta snapshot = new SnapshotMeta(new EntryId(20, 2), 0, configurationIndex, configuration);
        follower.receive(new Message.Heartbeat(fromC(configurationIndex), 2, 20, 0, 0, /* sleeps= */ false));
        follower.receive(new Message.InstallSnapshot(fromC(configurationIndex), 2, snapshot, 1, 0));
        return follower.fetches;
    }

    private static TestServer followerWithBarOfC(long commitIndex) {
        TestServer follower =
                TestServer.of(TestServer.settings().incarnation(11).build(), 3, 0, NodeId.NONE);
        List<Entry> entries = List.of(TestServer.entry(1, 1, BOUND), TestServer.entry(2, 1, BARRED));
        follower.incarnation(B, 22);
        follower.receive(new Message.AppendRequest(follower.from(B), 1, EntryId.ZERO, entries, commitIndex, 0));
        follower.runUntilIdle();
        return follower;
    }

    private static Envelope fromC(long configurationIndex) {
        return new Envelope(TestServer.CLUSTER, C, A, 33, 0, 1).with(new Handshake(33, 11, LOG_ID, configurationIndex));
    }

    private static Message appendOfC(long configurationIndex, long term) {
        return new Message.AppendRequest(
                fromC(configurationIndex), term, new EntryId(1, 1), List.of(TestServer.entry(2, term)), 1, 0);
    }

    private static List<Boolean> votesOnC(EntryId lastLog) {
        TestServer follower = followerWithBarOfC(1);
        follower.receive(new Message.VoteRequest(fromC(1), 3, lastLog, /* transfer= */ true));
        follower.persistAll();
        return follower.sent(Message.VoteResponse.class).stream()
                .map(Message.VoteResponse::granted)
                .toList();
    }

    private void wipe(NodeId member) {
        leader.incarnation(member, 34);
        leader.live(SECOND, B, C);
    }

    private long take(RepairStep.Kind kind, NodeId member, boolean force) {
        leader.raft.repair(++requests, new RepairStep(kind, member, 0, force));
        leader.endIteration();
        return requests;
    }

    private Reason refusal(long request) {
        return ((Rejected) leader.failure(request)).reason();
    }

    private Member member(NodeId id) {
        return leader.status().configuration().member(id).orElseThrow();
    }
}
