package io.raftlite.replica;

import static io.raftlite.replica.TestReplica.bytes;
import static io.raftlite.replica.TestReplica.config;
import static io.raftlite.replica.TestReplica.fresh;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The order in which commands enter the log. */
class SubmissionQueueTest {
    /** Returns a leader of two voters that has not committed its no-op yet. */
    private static TestReplica newLeader(RaftConfig.Builder config) {
        TestReplica leader = new TestReplica(config.build(), fresh("A", "B"), new MemoryStorage());
        leader.elect();
        return leader;
    }

    /** Submits commands in one loop iteration; a command that begins with "k" is its own idempotency key. */
    private static List<CompletableFuture<Applied>> submit(TestReplica leader, String... commands) {
        List<CompletableFuture<Applied>> results = new ArrayList<>();
        for (String command : commands) {
            results.add(leader.submit(
                    command.startsWith("k") ? new Origin.Keyed(command) : new Origin.Anonymous(), command));
        }
        leader.run();
        return results;
    }

    private static CompletableFuture<Applied> submitIf(TestReplica leader, BooleanSupplier condition, String key) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        leader.replica.submitIf(leader.replica.status().term(), condition, bytes(key), new Origin.Keyed(key), result);
        leader.run();
        return result;
    }

    private static void commitAll(TestReplica leader) {
        for (int round = 0; round < 3; round++) {
            leader.acceptAppends();
            leader.respondToHeartbeats();
        }
    }

    private static void assertFails(CompletableFuture<Applied> result, Class<? extends RaftException> reason) {
        assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(reason);
    }

    @Test
    void commands_wait_behind_a_key_that_a_new_leader_cannot_judge_yet() {
        TestReplica leader = newLeader(config());

        submit(leader, "1", "k2", "3", "k4", "5");
        commitAll(leader);

        assertThat(leader.commands()).containsExactly("1", "k2", "3", "k4", "5");
    }

    @Test
    void neither_the_first_key_of_a_term_nor_a_repeated_one_delays_later_commands() {
        TestReplica leader = newLeader(config());
        commitAll(leader);

        List<CompletableFuture<Applied>> results = submit(leader, "1", "k2", "k2", "3");

        assertThat(leader.replica.status().lastIndex()).isEqualTo(4);
        commitAll(leader);
        assertThat(leader.commands()).containsExactly("1", "k2", "3");
        assertThat(results.get(2).getNow(null).replayed()).isTrue();
    }

    @Test
    void a_key_that_the_core_has_refused_keeps_its_position_when_it_is_repeated() {
        TestReplica leader = newLeader(config().maxPendingBytes(200));
        commitAll(leader);
        submit(leader, "1");
        assertFails(submit(leader, "k2", "x".repeat(200)).get(0), RaftException.Overloaded.class);

        submit(leader, "k2", "3");
        commitAll(leader);

        assertThat(leader.commands()).containsExactly("1", "k2", "3");
    }

    @Test
    void a_key_counts_as_in_flight_only_if_its_own_entry_was_appended() {
        TestReplica leader = newLeader(config().maxCommandBytes(100));
        commitAll(leader);
        var _ = leader.submit("1");
        CompletableFuture<Applied> tooLarge = leader.submit(new Origin.Keyed("k2"), "x".repeat(200));

        submit(leader, "k2", "3");
        commitAll(leader);

        assertFails(tooLarge, RaftException.Rejected.class);
        assertThat(leader.commands()).containsExactly("1", "k2", "3");
    }

    @Test
    void a_condition_is_evaluated_once_when_its_command_has_waited() {
        TestReplica leader = newLeader(config());
        AtomicBoolean holds = new AtomicBoolean(true);
        AtomicBoolean isFree = new AtomicBoolean(true);
        CompletableFuture<Applied> failed = submitIf(leader, holds::get, "k1");
        var _ = submitIf(leader, () -> isFree.getAndSet(false), "k2");

        holds.set(false);
        commitAll(leader);

        assertFails(failed, RaftException.Rejected.class);
        assertThat(leader.commands()).containsExactly("k2");
    }

    @Test
    void waiting_commands_are_refused_when_the_leader_steps_down() {
        TestReplica leader = newLeader(config());
        List<CompletableFuture<Applied>> results = submit(leader, "k1", "2");

        leader.receive(new Message.Heartbeat(leader.from(TestReplica.B, 9), 2, 0, 0));

        results.forEach(result -> assertFails(result, RaftException.NotLeader.class));
    }

    @Test
    void waiting_commands_are_refused_when_the_replica_stops() {
        TestReplica leader = newLeader(config());
        List<CompletableFuture<Applied>> results = submit(leader, "k1", "2");

        leader.replica.stop("closed");

        results.forEach(result -> assertFails(result, RaftException.NodeStopped.class));
    }

    @Test
    void a_command_that_has_waited_too_long_is_refused_and_never_applied() {
        TestReplica leader = newLeader(config().requestTimeout(Duration.ofMillis(50)));
        CompletableFuture<Applied> result = submit(leader, "k1").get(0);

        leader.advance(leader.untilNextIteration());
        assertFails(result, RaftException.Overloaded.class);
        commitAll(leader);

        assertThat(leader.commands()).isEmpty();
    }

    @Test
    void waiting_commands_count_against_the_limits() {
        TestReplica few = newLeader(config().maxOpenRequests(2));
        TestReplica small = newLeader(config().maxPendingBytes(200));

        assertFails(submit(few, "k1", "2", "3").get(2), RaftException.Overloaded.class);
        assertFails(submit(small, "k1", "x".repeat(200)).get(1), RaftException.Overloaded.class);
    }
}
