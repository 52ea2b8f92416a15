package io.raftlite.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A starts with the voter C and the standby S. */
class RecoveryGuardTest {
    private static final NodeId A = NodeId.of("A");
    private static final NodeId C = NodeId.of("C");
    private static final NodeId S = NodeId.of("S");
    private static final long DISK = 7;
    private static final PeerDisk RECOVERED = new PeerDisk(DISK, 1);
    private static final KnownRecovery PROOF = new KnownRecovery(DISK, 0, false);
    private static final EntryId LAST = new EntryId(4, 1);
    private static final PeerDisk CHECKED = new PeerDisk(DISK, 1, false, LAST);
    private static final BindingProof BINDING = BindingProof.of(DISK, LAST);
    private static final BindingProof REINSTATED = BINDING.reinstated();
    private static final Message APPEND =
            new Message.AppendRequest(new Envelope("c", C, A, 2, 1, 1), 1, LAST, List.of(), 0, 0);
    private static final Message PRE_VOTE =
            new Message.PreVoteRequest(new Envelope("c", C, A, 2, 1, 1), 2, new EntryId(5, 1));

    private final List<Message> released = new ArrayList<>();
    private Configuration members = members(DISK, 0);
    private long nanos;
    private int asked;
    private RecoveryNotice announced = RecoveryNotice.NONE;
    private BindingProof storedProof = BindingProof.NONE;
    private RecoveryGuard guard = start(Optional.empty());

    private static Configuration members(long standbyDisk, long recoveries) {
        return new Configuration(
                List.of(
                        new Member(A, "a", Member.Kind.VOTER, 1),
                        new Member(C, "c", Member.Kind.VOTER, 2),
                        new Member(S, "s", Member.Kind.LEARNER, standbyDisk)),
                List.of(),
                recoveries);
    }

    private Status status(NodeId leader) {
        return Values.of(
                Status.class,
                A,
                Status.RoleName.FOLLOWER,
                1,
                NodeId.NONE,
                leader,
                5,
                5,
                5,
                5,
                members,
                2,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of(),
                false,
                9,
                2);
    }

    private RecoveryGuard start(Optional<KnownRecovery> stored) {
        RecoveryGuard started = new RecoveryGuard(
                status(NodeId.NONE), stored, storedProof, Duration.ofNanos(10), () -> nanos, released::add, notice -> {
                    announced = notice;
                    asked++;
                });
        started.askFirst();
        started.follow(status(NodeId.NONE));
        return started;
    }

    private void respond(NodeId member, PeerDisk disk) {
        guard.onDisk(member, disk);
        guard.follow(status(NodeId.NONE));
    }

    @Test
    void a_member_asks_again_while_its_lost_leader_is_not_replaced() {
        guard.follow(status(C));
        asked = 0;

        for (nanos = 100; nanos <= 120; nanos++) {
            guard.follow(status(NodeId.NONE));
        }
        nanos = 200;
        guard.follow(status(C));

        assertThat(asked).isEqualTo(2);
    }

    @Test
    void a_vote_waits_until_each_request_has_ended() {
        respond(C, new PeerDisk(2, 0));
        assertThat(guard.passes(PRE_VOTE)).isFalse();

        respond(S, PeerDisk.UNKNOWN);

        assertThat(released).containsExactly(PRE_VOTE);
    }

    @Test
    void a_silent_member_costs_ten_election_timeouts_and_its_late_proof_counts() {
        nanos = 99;
        guard.follow(status(NodeId.NONE));
        assertThat(guard.passes(PRE_VOTE)).isFalse();
        nanos = 100;
        guard.follow(status(NodeId.NONE));
        assertThat(guard.passes(PRE_VOTE)).isTrue();

        guard.onDisk(S, RECOVERED);

        assertThat(guard.passes(PRE_VOTE)).isFalse();
    }

    @Test
    void the_recovery_of_another_disk_proves_nothing() {
        respond(S, new PeerDisk(DISK + 1, 1));

        assertThat(guard.known()).isEmpty();
    }

    @Test
    void a_member_that_learns_between_two_leaders_keeps_voting() {
        guard.follow(status(C));
        guard.follow(status(NodeId.NONE));

        respond(S, RECOVERED);

        assertThat(guard.passes(PRE_VOTE)).isTrue();
    }

    @Test
    void a_leader_overrules_the_proof() {
        guard = start(Optional.of(PROOF));

        guard.follow(status(C));

        assertThat(guard.known()).contains(PROOF.overruled());
        assertThat(announced.overruledDisk()).isEqualTo(DISK);
    }

    @Test
    void an_ended_drill_is_still_announced_but_does_not_excuse_the_next_recovery() {
        members = members(DISK + 1, 0);
        guard = start(Optional.of(PROOF.overruled()));
        assertThat(announced.overruledDisk()).isEqualTo(DISK);
        guard.onOverruled(C, DISK);

        respond(S, new PeerDisk(DISK + 1, 1));

        assertThat(guard.isLeftBehind()).isTrue();
    }

    @Test
    void a_drill_is_forgotten_when_its_disk_is_back_from_a_copy() {
        guard = start(Optional.of(PROOF.overruled()));
        guard.onOverruled(C, DISK);

        respond(S, new PeerDisk(DISK, 0));

        assertThat(guard.known()).isEmpty();
    }

    @Test
    void a_recovery_of_this_copy_voids_the_proof() {
        members = members(DISK, 1);

        assertThat(start(Optional.of(PROOF)).known()).isEmpty();
    }

    @Test
    void a_recovery_without_a_leader_binds_nobody_but_is_overruled() {
        respond(S, new PeerDisk(DISK, 1, true));
        assertThat(guard.known()).isEmpty();

        guard.follow(status(C));

        assertThat(guard.known()).contains(PROOF.overruled());
    }

    @Test
    void a_vote_waits_for_a_survivor_that_opens_its_log_and_then_elects_its_first_leader() {
        respond(C, new PeerDisk(2, 0));
        respond(S, PeerDisk.STARTING);
        assertThat(guard.passes(PRE_VOTE)).isFalse();
        nanos = 90;
        respond(S, new PeerDisk(DISK, 1, true));
        assertThat(guard.passes(PRE_VOTE)).isFalse();

        respond(S, RECOVERED);

        assertThat(guard.isLeftBehind()).isTrue();
    }

    @Test
    void a_member_that_never_opens_its_log_costs_ten_election_timeouts() {
        respond(S, PeerDisk.STARTING);

        nanos = 100;
        guard.follow(status(NodeId.NONE));

        assertThat(guard.passes(PRE_VOTE)).isTrue();
    }

    @Test
    void a_known_drill_delays_no_vote() {
        guard = start(Optional.of(PROOF.overruled()));
        respond(C, new PeerDisk(2, 0));

        respond(S, new PeerDisk(DISK, 1, true));

        assertThat(guard.passes(PRE_VOTE)).isTrue();
    }

    @Test
    void a_survivor_that_begins_to_listen_before_the_first_election_is_awaited() {
        respond(C, new PeerDisk(2, 0));
        respond(S, PeerDisk.UNKNOWN);

        respond(S, PeerDisk.STARTING);

        assertThat(guard.passes(PRE_VOTE)).isFalse();
    }

    @Test
    void neither_a_leader_nor_another_member_overrules_a_binding_proof() {
        guard.follow(status(C));
        guard.onOverruled(C, DISK);

        guard.onDisk(S, CHECKED);
        guard.follow(status(C));

        assertThat(guard.passes(APPEND)).isFalse();
        assertThat(guard.known()).contains(PROOF);
        assertThat(announced).isEqualTo(new RecoveryNotice(0, BINDING));
    }

    @Test
    void a_checked_recovery_binds_nobody_before_its_first_leader() {
        guard.follow(status(C));

        guard.onDisk(S, new PeerDisk(DISK, 1, true, LAST));

        assertThat(guard.passes(APPEND)).isTrue();
    }

    @Test
    void a_forwarded_proof_binds_a_member_that_does_not_know_the_survivor() {
        members = members(DISK + 1, 0);
        guard.follow(status(C));

        guard.onProof(BINDING);

        assertThat(guard.passes(APPEND)).isFalse();
        assertThat(guard.known().orElseThrow().survivorIn(members)).contains("a member");
    }

    @Test
    void a_reinstatement_outranks_the_proof_of_a_late_member() {
        respond(S, CHECKED);

        guard.onProof(REINSTATED);
        guard.onProof(BINDING);
        guard.follow(status(NodeId.NONE));

        assertThat(guard.passes(PRE_VOTE)).isTrue();
        assertThat(announced.overruledDisk()).isEqualTo(DISK);
    }

    @Test
    void an_outranked_recovery_does_not_stop_a_member_that_starts() {
        storedProof = REINSTATED;
        guard = start(Optional.empty());

        respond(S, CHECKED);

        assertThat(guard.known()).contains(PROOF.overruled());
    }

    @Test
    void a_recovery_of_the_same_disk_after_a_reinstatement_binds() {
        storedProof = REINSTATED;
        guard = start(Optional.of(PROOF.overruled()));

        respond(S, new PeerDisk(DISK, 1, false, new EntryId(6, 2)));

        assertThat(guard.passes(APPEND)).isFalse();
    }

    @Test
    void a_reinstatement_does_not_outrank_the_recovery_of_a_copy_that_lags() {
        storedProof = REINSTATED;
        guard = start(Optional.of(PROOF.overruled()));

        respond(C, new PeerDisk(2, 1, false, new EntryId(3, 1)));

        assertThat(guard.passes(APPEND)).isFalse();
        assertThat(guard.known().orElseThrow().survivorIn(members)).contains("C");
        assertThat(BindingProof.decode(announced.proof().encode())).isEqualTo(guard.binding());
    }

    @Test
    void a_stored_proof_binds_unless_the_previous_release_has_reinstated_the_member() {
        storedProof = BINDING;

        assertThat(start(Optional.of(PROOF)).passes(APPEND)).isFalse();
        assertThat(start(Optional.of(PROOF.overruled())).passes(APPEND)).isTrue();
    }
}
