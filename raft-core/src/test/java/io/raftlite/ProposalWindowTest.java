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

    @Test
    void slow_disks_leave_large_commands_a_quarter_of_the_window() {
        admits(LARGE);

        pass(1_100);

        assertThat(fill()).isEqualTo(16);
        assertThat(leader.failure(requests)).hasMessageContaining("while commands are slow");
        assertThat(admits("small")).isTrue();
    }

    @Test
    void slow_disks_get_what_they_write_in_a_second() {
        fill();
        pass(6_000);
        fill();

        leader.persistAll();
        storedBy(B, C);

        assertThat(fill()).isEqualTo(10);
    }

    @Test
    void the_window_opens_again_after_the_disks_have_recovered() {
        fill();
        pass(1_100);
        fill();

        leader.persistAll();
        storedBy(B, C);
        pass(2_000);

        assertThat(fill()).isEqualTo(57);
    }

    @Test
    void distance_does_not_shrink_the_window() {
        admits(LARGE);
        leader.persistAll();

        pass(3_000);

        assertThat(fill()).isEqualTo(56);
    }

    @ParameterizedTest
    @CsvSource({"1200, true", "1400, false"})
    void a_standing_queue_shrinks_the_window_although_our_disk_is_fast(long millis, boolean admitsLarge) {
        fill();
        leader.persistAll();
        leader.matched(B, 0, leader.status().lastIndex() - 30);

        pass(millis);

        assertThat(admits(LARGE)).isEqualTo(admitsLarge);
        assertThat(admits("small")).isTrue();
    }

    @Test
    void a_queue_that_stands_between_the_commit_and_the_state_machine_shrinks_the_window_too() {
        for (int i = 0; i < 30; i++) {
            admits(LARGE);
        }
        leader.persistAll();
        fill();
        storedBy(B, C);

        pass(1_400);

        assertThat(leader.status().commitIndex()).isEqualTo(leader.status().lastIndex());
        assertThat(admits(LARGE)).isFalse();
        assertThat(admits("small")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"100, 57", "400, 17"})
    void a_full_small_window_opens_only_if_the_large_one_would_not_be_slow(long millis, int admitted) {
        fill();
        leader.persistAll();
        leader.matched(B, 0, leader.status().lastIndex() - 30);
        pass(1_400);
        fill();
        storedBy(B);

        for (int commit = 0; commit < 40; commit++) {
            fill();
            leader.persistAll();
            pass(millis);
            fill();
            leader.persistAll();
            storedBy(B);
        }

        assertThat(fill()).isEqualTo(admitted);
    }

    @Test
    void the_window_opens_again_after_a_standing_queue_although_the_followers_are_far() {
        fill();
        leader.persistAll();
        leader.matched(B, 0, leader.status().lastIndex() - 30);
        pass(2_600);
        fill();
        storedBy(B);

        for (int roundTrip = 0; roundTrip < 100; roundTrip++) {
            for (int i = 0; i < 8; i++) {
                pass(100);
                admits(LARGE);
                leader.persistAll();
            }
            pass(100);
            storedBy(B);
        }

        assertThat(fill()).isEqualTo(57);
    }

    @Test
    void a_disk_that_is_slow_only_at_the_leader_does_not_shrink_the_window() {
        admits(LARGE);
        storedBy(B, C);

        pass(1_500);

        assertThat(fill()).isEqualTo(56);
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
