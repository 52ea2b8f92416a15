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
import org.junit.jupiter.api.Test;

/** The leader A repairs C. */
class RepairStepTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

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
