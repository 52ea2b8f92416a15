package io.raftlite.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripted scenarios find no violation in the unmutated core. */
class ScriptedScenariosTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void leases_are_never_relied_on_for_too_long(long seed) {
        assertThat(LeaseScenario.of(seed)).isEmpty();
    }

    @Test
    void answers_from_before_a_removal_count_for_nothing_after_it() {
        assertThat(RejoinScenario.run()).isEmpty();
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
}
