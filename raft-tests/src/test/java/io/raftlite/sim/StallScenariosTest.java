package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Stall;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader that runs but does not work lets another voter lead, if that one does better. */
class StallScenariosTest {

    private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

    private final Simulation cluster = Simulation.of(3)
            .config(config -> config.requestTimeout(Duration.ofMinutes(10)))
            .start();
    private final SimServer first = cluster.awaitLeader();
    private final SimServer follower =
            cluster.server(cluster.othersThan(first.id()).get(0));

    StallScenariosTest() {
        cluster.awaitCalm();
    }

    private static CompletableFuture<Applied> submit(SimServer server, int bytes) {
        return server.submit(ByteBuffer.allocate(bytes));
    }

    private void submitAndRun(SimServer server, long seconds) {
        var _ = submit(server, 10);
        cluster.run(Duration.ofSeconds(seconds));
    }

    private static Set<Stall> stalls(SimServer server) {
        AtomicReference<Set<Stall>> stalls = new AtomicReference<>(Set.of());
        server.perform(replica -> stalls.set(replica.stalls()), () -> "a test reads the stalls", 0);
        return stalls.get();
    }

    private void loseEntriesOf(NodeId id) {
        cluster.network()
                .drop(message -> message instanceof Message.AppendRequest append
                        && !append.entries().isEmpty()
                        && (append.envelope().from().equals(id)
                                || append.envelope().to().equals(id)));
    }

    @Test
    void a_leader_whose_machine_hangs_steps_aside_for_a_minute() {
        first.slowMachine(Duration.ofSeconds(30).toNanos());
        submitAndRun(first, 6);
        first.slowMachine(0);

        assertThat(cluster.awaitLeader()).isNotSameAs(first);
        assertThat(stalls(first)).containsExactly(Stall.APPLY, Stall.STEPPED_ASIDE);
        cluster.await(submit(cluster.awaitLeader(), 10));
        cluster.run(Duration.ofSeconds(60));
        assertThat(stalls(first)).isEmpty();
    }

    /** Blocks the leader's state machine with one query, behind which a write waits. */
    private void queryFor(Duration time) {
        first.slowMachine(time.toNanos());
        var _ = first.read(ByteBuffer.allocate(1), Consistency.STALE, 0);
        cluster.run(Duration.ofMillis(50));
        first.slowMachine(0);
        var _ = submit(first, 10);
    }

    @Test
    void a_leader_stays_during_a_slow_query_and_afterwards() {
        long term = first.status().term();
        queryFor(Duration.ofSeconds(9));

        cluster.run(Duration.ofSeconds(20));

        assertThat(cluster.awaitLeader().status().term()).isEqualTo(term);
        assertThat(stalls(first)).isEmpty();
    }

    @Test
    void a_query_that_hangs_postpones_the_handover_for_ten_seconds() {
        queryFor(Duration.ofHours(1));

        cluster.run(Duration.ofSeconds(9));
        assertThat(first.isLeader()).isTrue();
        cluster.run(Duration.ofSeconds(3));

        assertThat(cluster.awaitLeader()).isNotSameAs(first);
    }

    @Test
    void the_ten_seconds_count_from_the_start_of_the_query() {
        first.slowMachine(HOUR_NANOS);
        var _ = first.read(ByteBuffer.allocate(1), Consistency.STALE, 0);
        cluster.run(Duration.ofSeconds(6));

        submitAndRun(first, 6);

        assertThat(cluster.awaitLeader()).isNotSameAs(first);
    }

    @Test
    void a_running_query_outlasts_the_request_timeout_only_for_the_allowed_time() {
        Simulation single = Simulation.of(1).start();
        SimServer server = single.awaitLeader();
        single.awaitCalm();
        server.perform(replica -> replica.prolongQueries(Duration.ofSeconds(10)), () -> "a test allows it", 0);
        server.slowMachine(HOUR_NANOS);
        CompletableFuture<Applied> running = server.read(ByteBuffer.allocate(1), Consistency.STALE, 0);
        single.run(Duration.ofSeconds(1));
        CompletableFuture<Applied> waiting = server.read(ByteBuffer.allocate(1), Consistency.STALE, 0);

        single.run(Duration.ofSeconds(10));
        assertThat(waiting).isCompletedExceptionally();
        assertThat(running).isNotDone();
        single.run(Duration.ofSeconds(10));

        assertThat(running).isCompletedExceptionally();
    }

    @Test
    void a_leader_stays_while_a_command_is_slow_at_every_member() {
        cluster.servers()
                .forEach(server -> server.slowMachine(Duration.ofSeconds(20).toNanos()));
        first.slowMachine(Duration.ofSeconds(30).toNanos());

        submitAndRun(first, 29);

        assertThat(first.isLeader()).isTrue();
        assertThat(stalls(first)).containsExactly(Stall.APPLY);
    }

    @Test
    void a_leader_whose_entries_are_lost_steps_aside_and_then_knows_that_it_lacks_those_of_the_next() {
        loseEntriesOf(first.id());
        submitAndRun(first, 6);

        assertThat(cluster.awaitLeader()).isNotSameAs(first);
        cluster.await(submit(cluster.awaitLeader(), 10));
        cluster.run(Duration.ofSeconds(5));
        assertThat(stalls(first)).containsExactly(Stall.COMMIT, Stall.STEPPED_ASIDE);
    }

    @Test
    void a_leader_stays_if_the_others_could_elect_none_without_it() {
        follower.crash();
        loseEntriesOf(first.id());
        long term = first.status().term();

        submitAndRun(first, 60);

        assertThat(first.isLeader()).isTrue();
        assertThat(first.status().term()).isEqualTo(term);
    }

    @Test
    void a_leader_stays_while_the_disks_of_the_others_hang() {
        cluster.othersThan(first.id())
                .forEach(id -> cluster.server(id).storage().hold());
        var _ = submit(first, 10);

        // The connections break meanwhile, which looks like a loss of the appends.
        for (int i = 0; i < 20; i++) {
            cluster.run(Duration.ofSeconds(1));
            cluster.othersThan(first.id()).forEach(first::disconnected);
        }

        assertThat(first.isLeader()).isTrue();
        assertThat(stalls(first)).containsExactly(Stall.COMMIT);
    }

    @Test
    void leadership_changes_ever_more_rarely_while_the_entries_of_all_are_lost() {
        cluster.servers().forEach(server -> loseEntriesOf(server.id()));
        long term = first.status().term();

        submitAndRun(first, 600);

        // Without a backoff, it would change 150 times.
        assertThat(cluster.awaitLeader().status().term() - term).isBetween(3L, 20L);
    }

    @Test
    void a_follower_whose_machine_hangs_reports_that_and_changes_nothing() {
        follower.slowMachine(HOUR_NANOS);

        submitAndRun(first, 30);

        assertThat(stalls(follower)).containsExactly(Stall.APPLY);
        assertThat(stalls(first)).isEmpty();
        assertThat(first.isLeader()).isTrue();
    }

    @Test
    void a_second_handover_goes_to_the_voter_that_has_not_stalled() {
        first.slowMachine(Duration.ofSeconds(7).toNanos());
        submitAndRun(first, 6);
        first.slowMachine(0);
        SimServer second = cluster.awaitLeader();
        cluster.run(Duration.ofSeconds(10));

        second.slowMachine(Duration.ofSeconds(7).toNanos());
        submitAndRun(second, 6);

        assertThat(cluster.awaitLeader()).isNotIn(first, second);
    }

    @Test
    void a_second_handover_goes_back_if_no_other_voter_is_left() {
        first.slowMachine(Duration.ofSeconds(7).toNanos());
        submitAndRun(first, 6);
        first.slowMachine(0);
        SimServer second = cluster.awaitLeader();
        cluster.othersThan(first.id()).stream()
                .filter(id -> !id.equals(second.id()))
                .forEach(id -> cluster.server(id).crash());
        cluster.run(Duration.ofSeconds(10));

        second.slowMachine(HOUR_NANOS);
        submitAndRun(second, 6);

        assertThat(cluster.awaitLeader()).isSameAs(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"A", "B", "C"})
    void a_voter_with_priority_0_hands_on_what_a_stalled_leader_has_given_it(String tieBreaker) {
        Simulation sites = Simulation.of(3)
                .config(config -> config.build().self().equals(NodeId.of(tieBreaker)) ? config.priority(0) : config)
                .start();
        SimServer stalled = sites.awaitLeader();
        sites.awaitCalm();

        stalled.slowMachine(HOUR_NANOS);
        var _ = submit(stalled, 10);
        sites.run(Duration.ofSeconds(15));

        assertThat(sites.awaitLeader().id()).isNotIn(stalled.id(), NodeId.of(tieBreaker));
    }

    @Test
    void a_follower_that_restores_a_snapshot_reports_that() {
        cluster.await(submit(first, 10));
        cluster.awaitCalm();
        cluster.await(follower.takeSnapshot());
        follower.crash();
        follower.slowMachine(HOUR_NANOS);

        follower.start();
        submitAndRun(first, 10);

        assertThat(stalls(follower)).contains(Stall.SNAPSHOT);
    }
}
