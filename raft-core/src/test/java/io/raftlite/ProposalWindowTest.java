package io.raftlite;

import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader whose window holds 64 large commands, and whose cache holds two. */
class ProposalWindowTest {
    private static final int LARGE_BYTES = 10_000;
    private static final String LARGE = "x".repeat(LARGE_BYTES - Entry.OVERHEAD_BYTES);

    private final TestServer leader = TestServer.leader(
            TestServer.settings()
                    .maxPendingBytes(64 * LARGE_BYTES)
                    .logCacheBytes(2 * LARGE_BYTES)
                    .build(),
            3);
    private long requests;

    @Test
    void large_commands_leave_capacity_for_small_ones() {
        assertThat(fill()).isEqualTo(57);

        assertThat(admits("x".repeat(8_192))).isTrue();
        assertThat(admits("x".repeat(8_193))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1200, true", "1300, false"})
    void large_commands_are_refused_once_the_oldest_has_used_a_quarter_of_its_timeout(
            long millis, boolean admitsLarge) {
        admits(LARGE);
        admits(LARGE);

        pass(millis);

        assertThat(admits(LARGE)).isEqualTo(admitsLarge);
        assertThat(admits("small")).isTrue();
    }

    @Test
    void the_refusal_of_a_large_command_says_which_size_still_passes() {
        fill();

        assertThat(leader.failure(requests))
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("those above 8192 bytes are refused");
    }

    @Test
    void a_queue_that_stands_between_the_commit_and_the_state_machine_counts_too() {
        for (int i = 0; i < 30; i++) {
            admits(LARGE);
        }
        leader.persistAll();
        admits(LARGE);
        admits(LARGE);
        storedBy(B, C);

        pass(1_400);

        assertThat(leader.status().commitIndex()).isEqualTo(leader.status().lastIndex());
        assertThat(admits(LARGE)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "2500, 33", "5000, 57"})
    void after_a_late_commit_the_window_reopens_within_a_timeout(long millis, int admitted) {
        fill();
        pass(1_500);
        leader.persistAll();
        storedBy(B, C);

        pass(millis);

        assertThat(fill()).isEqualTo(admitted);
    }

    @Test
    void a_window_that_stays_full_reopens_if_no_commit_is_late() {
        fill();
        pass(1_500);

        for (int roundTrip = 0; roundTrip < 7; roundTrip++) {
            leader.persistAll();
            storedBy(B, C);
            fill();
            pass(1_000);
        }

        leader.persistAll();
        storedBy(B, C);
        assertThat(fill()).isEqualTo(57);
    }

    @Test
    void a_batch_counts_as_large_if_any_of_its_commands_is() {
        fill();

        leader.propose(1_000, LARGE, "small");

        assertThat(leader.failure(1_000)).isInstanceOf(RaftException.Overloaded.class);
    }

    @ParameterizedTest
    @CsvSource({"20, 1500", "72, 0"})
    void small_commands_that_are_old_or_many_leave_large_ones_a_64th_of_the_window(int count, long millis) {
        // Large commands that were applied must not count any more.
        fill();
        leader.persistAll();
        storedBy(B, C);
        for (int i = 0; i < count; i++) {
            admits("x".repeat(8_000));
        }

        pass(millis);

        assertThat(fill()).isEqualTo(2);
    }

    @Test
    void distance_does_not_shrink_the_window() {
        for (int roundTrip = 0; roundTrip < 10; roundTrip++) {
            admits(LARGE);
            pass(1_000);

            assertThat(fill()).isEqualTo(56);
            leader.persistAll();
            storedBy(B, C);
        }
    }

    @Test
    void a_backlog_is_applied_from_memory() {
        fill();
        leader.persistAll();

        storedBy(B, C);

        assertThat(lastRange().entries()).hasSize(57);
    }

    @Test
    void a_backlog_whose_callers_have_timed_out_leaves_memory() {
        fill();
        leader.persistAll();
        pass(5_000);

        storedBy(B);

        assertThat(lastRange().entries()).isEmpty();
    }

    @Test
    void a_backlog_stays_in_memory_while_a_load_would_wait_for_the_disk() {
        fill();
        pass(5_000);
        leader.persisted(leader.writes.get(leader.writes.size() - 2).sequence());

        storedBy(B);

        assertThat(lastRange().entries()).hasSize(56);
    }

    private Ready.Apply lastRange() {
        return leader.applied.get(leader.applied.size() - 1);
    }

    /** Returns how many more large commands were admitted. */
    private int fill() {
        int count = 0;
        while (admits(LARGE)) {
            count++;
        }
        return count;
    }

    private boolean admits(String command) {
        long before = leader.status().lastIndex();
        leader.propose(++requests, command);
        return leader.status().lastIndex() > before;
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            leader.advance(Duration.ofMillis(100));
            leader.respondToHeartbeats(leader.sent(), B);
        }
    }

    private void storedBy(NodeId... peers) {
        for (NodeId peer : peers) {
            leader.matched(peer, 0, leader.status().lastIndex());
        }
    }
}
