package io.raftlite.replica;

import static io.raftlite.replica.TestReplica.config;
import static io.raftlite.replica.TestReplica.fresh;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Message;
import io.raftlite.RaftException.NodeStopped;
import io.raftlite.RaftException.Overloaded;
import io.raftlite.RaftException.Rejected;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands with idempotency keys that the replicated state does not remember as long as they are promised to be. */
class IdempotencyKeyFilterTest {
    private static final Duration PROMISED = Duration.ofMillis(RecentKeys.PROMISED_MILLIS);

    private final TestReplica alone = TestReplica.leader(config().build(), new MemoryStorage());

    private CompletableFuture<Applied> submit(String key) {
        CompletableFuture<Applied> result = alone.submit(new Origin.Keyed(key), key);
        alone.run();
        return result;
    }

    /** Makes {@link Sessions} forget every earlier key. */
    static void submitMany(TestReplica server) {
        for (int i = 0; i <= Sessions.MAX_KEYS; i++) {
            var _ = server.submit(new Origin.Keyed("other " + i), "other");
            if (i % 10_000 == 0) {
                server.run();
            }
        }
        server.run();
    }

    static void assertSeen(CompletableFuture<Applied> result) {
        assertThat(result)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        Rejected.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(Rejected.Reason.ALREADY_SEEN));
    }

    @Test
    @Tag("long")
    void a_command_is_applied_once_though_its_result_was_evicted() {
        assertThat(submit("k")).isCompleted();
        submitMany(alone);

        CompletableFuture<Applied> again = submit("k");

        assertSeen(again);
        assertThat(alone.commands()).containsOnlyOnce("k");
    }

    @Test
    void a_new_key_is_refused_when_too_many_are_remembered_and_an_old_one_still_gets_its_result() {
        alone.replica.maxRecentKeys(2);
        CompletableFuture<Applied> first = submit("a");
        assertThat(submit("b")).isCompleted();

        CompletableFuture<Applied> third = submit("c");
        CompletableFuture<Applied> again = submit("a");

        assertThatThrownBy(third::join).hasCauseInstanceOf(Overloaded.class).hasMessageContaining("nothing was done");
        assertThat(again.join().index()).isEqualTo(first.join().index());
        assertThat(alone.commands()).containsExactly("a", "b");
    }

    @Test
    void keys_expire_when_they_have_been_remembered_as_long_as_promised() {
        alone.replica.maxRecentKeys(1);
        assertThat(submit("a")).isCompleted();

        alone.advance(PROMISED);
        assertThat(submit("b")).isCompletedExceptionally();
        alone.advance(Duration.ofMillis(1));

        assertThat(submit("b")).isCompleted();
        assertThat(submit("c")).isCompletedExceptionally();
    }

    /** The log is above the first of these indexes already. */
    @ParameterizedTest
    @ValueSource(longs = {1, 5_000_000})
    void a_jump_of_the_log_time_does_not_age_a_key(long index) {
        assertThat(submit("k")).isCompleted();
        CompletableFuture<Applied> jump = new CompletableFuture<>();

        alone.replica.jump(index, Duration.ofDays(400).toMillis(), jump);
        alone.run();
        alone.advance(PROMISED);

        assertThat(jump).isCompleted();
        assertThat(submit("a")).isCompleted();
        assertSeen(submit("k"));
        alone.advance(Duration.ofMillis(1));
        assertThat(submit("b")).isCompleted();
        assertThat(submit("k")).isCompleted();
    }

    private static CompletableFuture<Applied> submit(TestReplica server, Sender sender) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        server.replica.submit(TestReplica.bytes("k"), sender, result);
        server.run();
        return result;
    }

    private static Sender own(String key, long client) {
        Origin.Keyed ofEverybody = new Origin.Keyed(key);
        return new Sender(ofEverybody.ownedBy(client), ofEverybody, client);
    }

    @Test
    void a_client_that_has_used_up_its_share_gets_its_results_and_leaves_capacity_for_others() {
        alone.replica.maxRecentKeys(8);
        for (int i = 0; i < 6; i++) {
            assertThat(submit(alone, own("k" + i, 1))).isCompleted();
        }

        CompletableFuture<Applied> more = submit(alone, own("k6", 1));
        CompletableFuture<Applied> again = submit(alone, own("k0", 1));
        CompletableFuture<Applied> other = submit(alone, own("k0", 2));

        assertThatThrownBy(more::join).hasCauseInstanceOf(Overloaded.class).hasMessageContaining("nothing was done");
        assertThat(again.join().replayed()).isTrue();
        assertThat(other.join().replayed()).isFalse();
    }

    @Test
    void a_command_is_applied_once_though_its_key_has_another_name_now() {
        assertThat(submit("k")).isCompleted();

        CompletableFuture<Applied> again = submit(alone, own("k", 1));
        CompletableFuture<Applied> after = submit(alone, own("other", 2));
        Sender earlier = new Sender(new Origin.Keyed("other"), new Origin.Keyed("other").ownedBy(2), 2);
        CompletableFuture<Applied> back = submit(alone, earlier);

        assertThat(again.join().replayed()).isTrue();
        assertThat(after.join().replayed()).isFalse();
        assertThat(back.join().replayed()).isTrue();
        assertThat(alone.commands()).containsExactly("k", "k");
    }

    @Test
    void a_new_leader_knows_the_other_name_of_a_key_when_it_knows_what_is_committed() {
        TestReplica one = new TestReplica(config().build(), fresh("A", "B"), new MemoryStorage());
        one.elect();
        one.acceptAppends();
        var _ = one.submit(new Origin.Keyed("k"), "k");
        one.run();
        one.receive(new Message.Heartbeat(one.from(TestReplica.B, 9), 2, 0, 0));
        one.elect();

        CompletableFuture<Applied> again = submit(one, own("k", 1));
        assertThat(again).isNotDone();
        one.acceptAppends();
        one.respondToHeartbeats();

        assertThat(again.join().replayed()).isTrue();
        assertThat(one.commands()).containsExactly("k");
    }

    @Test
    void a_command_that_waits_for_its_outcome_is_completed_when_the_replica_stops() {
        var _ = alone.submit(new Origin.Keyed("k"), "k");
        CompletableFuture<Applied> again = alone.submit(new Origin.Keyed("k"), "k");
        alone.runLoop();

        alone.replica.stop("the loop takes no more turns");

        assertThat(again).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(NodeStopped.class);
    }

    @Test
    void a_refused_large_command_frees_its_key_and_leaves_the_small_ones_of_its_batch_alone() {
        TestReplica one =
                new TestReplica(config().maxPendingBytes(1 << 20).build(), fresh("A", "B"), new MemoryStorage());
        one.elect();
        one.acceptAppends();
        var _ = one.submit("x".repeat(950_000));
        one.run();

        CompletableFuture<Applied> before = one.submit(new Origin.Keyed("before"), "small");
        CompletableFuture<Applied> large = one.submit(new Origin.Keyed("large"), "x".repeat(10_000));
        CompletableFuture<Applied> largestSmall = one.submit("x".repeat(8_192));
        CompletableFuture<Applied> smallestLarge = one.submit("x".repeat(8_193));
        CompletableFuture<Applied> after = one.submit(new Origin.Keyed("after"), "small");
        one.run();
        CompletableFuture<Applied> freed = one.submit(new Origin.Keyed("large"), "small");
        var _ = one.submit(new Origin.Keyed("before"), "small");
        var _ = one.submit(new Origin.Keyed("after"), "small");
        one.run();
        one.acceptAppends();
        one.acceptAppends();

        assertThat(large).isCompletedExceptionally();
        assertThat(smallestLarge).isCompletedExceptionally();
        assertThat(CompletableFuture.allOf(before, largestSmall, after, freed)).isCompleted();
        assertThat(one.replica.status().lastIndex()).as("no retry is appended").isEqualTo(6);
    }

    @Test
    void a_retry_of_a_command_in_flight_waits_for_its_outcome() {
        TestReplica one = new TestReplica(config().build(), fresh("A", "B"), new MemoryStorage());
        one.elect();
        one.acceptAppends();
        CompletableFuture<Applied> first = one.submit(new Origin.Keyed("k"), "k");
        one.run();

        CompletableFuture<Applied> again = one.submit(new Origin.Keyed("k"), "k");
        one.run();
        assertThat(again).isNotDone();
        long last = one.replica.status().lastIndex();
        one.acceptAppends();
        one.respondToHeartbeats();

        assertThat(last).isEqualTo(2);
        assertThat(first.join().replayed()).isFalse();
        assertThat(again.join().replayed()).isTrue();
        assertThat(one.replica.status().lastIndex()).isEqualTo(2);
    }
}
