package io.raftlite.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftlite.sim.ForkedLogScenario;
import io.raftlite.sim.SecondBootstrapScenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripted scenarios find no violation in the unmutated core. */
class ScriptedScenariosTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    @Tag("long")
    void leases_are_never_relied_on_for_too_long(long seed) {
        assertThat(LeaseScenario.of(seed)).isEmpty();
    }

    @Test
    void answers_from_before_a_removal_count_for_nothing_after_it() {
        assertThat(RejoinScenario.run()).isEmpty();
    }

    @Test
    void a_founder_with_one_command_does_not_continue_with_a_second_log() {
        assertThat(SecondBootstrapScenario.run()).isEmpty();
    }

    @Test
    void an_old_copy_does_not_continue_its_history_with_another_of_the_same_length() {
        assertThatNoException().isThrownBy(ForkedLogScenario::run);
    }

    @Test
    void cluster_sleeps_only_together_and_with_a_leader() {
        assertThat(QuiescenceScenario.run()).isEmpty();
    }

    @Test
    void a_follower_keeps_the_term_of_a_repetition_when_it_jumps() {
        assertThat(JumpScenario.run()).isEmpty();
    }

    @Test
    void a_new_leader_continues_from_the_time_of_its_log() {
        assertThatNoException().isThrownBy(LogTimeScenario::run);
    }

    @Test
    void a_snapshot_of_a_follower_keeps_the_database_that_it_has_just_received() {
        assertThatNoException().isThrownBy(ReceivedDatabaseScenario::run);
    }

    @Test
    void a_late_heartbeat_does_not_make_an_outage_count() {
        assertThatNoException().isThrownBy(new TimerScenario()::heartbeatArrivesAfterAnOutage);
    }

    @Test
    void a_follower_counts_the_time_in_which_it_was_cut_off_from_a_live_leader() {
        assertThatNoException().isThrownBy(new TimerScenario()::followerReturnsToALiveLeader);
    }

    @Test
    void a_repeated_transfer_waits_for_no_further_entry() {
        assertThatNoException().isThrownBy(new TimerScenario()::transferIsRepeatedOnASlowDisk);
    }

    @Test
    void a_leader_with_a_stalled_disk_hands_over_its_time() {
        assertThatNoException().isThrownBy(new TimerScenario()::leaderWithAStalledDiskHandsOver);
    }

    @Test
    void a_timer_in_flight_is_not_proposed_again() {
        assertThatNoException().isThrownBy(new TimerScenario()::commandsAreAppliedWhileTheTimerIsInFlight);
    }

    @Test
    void the_index_of_reads_does_not_fall_while_the_snapshot_of_a_jump_is_installed() {
        assertThatNoException().isThrownBy(JumpScenario::readThroughout);
    }

    @Test
    void a_minority_with_the_old_leader_serves_no_read() {
        assertThat(FollowerReadScenario.run()).isEmpty();
    }

    @Test
    void a_read_index_request_counts_only_if_an_echo_would() {
        assertThat(ReadRequestScenario.run()).isEmpty();
    }
}
