package io.raftlite.sim;

import static io.raftlite.sim.Journal.CODECS;
import static io.raftlite.sim.Journal.change;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Bootstrap;
import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.replica.Origin;
import io.raftlite.sim.events.EventQueue;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@link ReplicaDriver} and the codec of messages, in simulated time. {@code -Draft.first=SEED} gives other runs. */
class DriverFaultsTest {

    private static final long FIRST = Long.getLong("raft.first", 1);

    /** What a test changes in the builders of members. */
    private final Map<String, UnaryOperator<ReplicaDriver.Builder>> settings = new HashMap<>();

    private static void forSeeds(int count, LongConsumer run) {
        for (long seed = FIRST; seed < FIRST + count; seed++) {
            try {
                run.accept(seed);
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("replay it with -Dtest=DriverFaultsTest -Draft.first=" + seed, failure);
            }
        }
    }

    private DriverCluster.Builder<Journal, ReplicaDriver> journals(int founders, long seed) {
        return DriverCluster.builder(
                founders,
                seed,
                Journal::new,
                process -> settings.getOrDefault(process.id(), UnaryOperator.identity())
                        .apply(process.builder())
                        .start(process.scheduler()));
    }

    private DriverCluster<Journal, ReplicaDriver> founded(long seed) {
        return Journal.founded(journals(3, seed));
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void members_agree_through_lost_damaged_duplicated_and_reordered_messages_crashes_and_replacements() {
        AtomicLong downloads = new AtomicLong();
        AtomicLong joins = new AtomicLong();

        forSeeds(Integer.getInteger("raft.seeds", 30), seed -> {
            DriverRun run = new DriverRun(seed).run();
            downloads.addAndGet(run.cluster().world().network.downloads());
            joins.addAndGet(run.operator().completed());
        });

        assertThat(downloads).hasPositiveValue();
        assertThat(joins).hasPositiveValue();
    }

    /** In this run one founder loses its disk before another has any entry. That one does not vote until the first responds as a founder. */
    @Test
    void a_founder_that_waits_for_a_lost_one_votes_once_that_starts_on_an_empty_disk() {
        DriverRun run = new DriverRun(974).run();

        assertThat(run.hasStartedMissingFounder())
                .as("the seed reaches its situation")
                .isTrue();
        assertThat(run.operator().completed()).isOne();
    }

    @Test
    void a_late_founder_may_get_a_delayed_append_of_a_leader_that_has_lost_its_disk() {
        DriverRun run = new DriverRun(2_361).run();

        assertThat(run.hasLateFounderGotEntries())
                .as("the seed reaches its situation")
                .isTrue();
        assertThat(run.operator().completed()).isPositive();
    }

    @Test
    void a_seed_always_gives_the_same_messages() {
        assertThat(new DriverRun(FIRST).run().cluster().hash())
                .isEqualTo(new DriverRun(FIRST).run().cluster().hash())
                .isNotEqualTo(new DriverRun(FIRST + 1).run().cluster().hash());
    }

    @Test
    void two_wiped_members_found_nothing_beside_the_third_nor_after_it_has_gone() {
        forSeeds(40, seed -> {
            var cluster = founded(seed);
            cluster.wipe("A");
            cluster.wipe("B");
            cluster.run(Duration.ofSeconds(3));
            cluster.start("A");
            cluster.start("B");
            assertThat(cluster.runUntil(
                            Duration.ofSeconds(10), () -> cluster.leader().isPresent()))
                    .isFalse();

            cluster.founders().forEach(cluster::crash);
            cluster.start("A");
            cluster.start("B");

            assertThat(cluster.runUntil(
                            Duration.ofSeconds(10), () -> cluster.leader().isPresent()))
                    .isFalse();
        });
    }

    @Test
    void two_new_founders_begin_without_the_third() {
        var cluster = journals(3, FIRST).build();
        cluster.start("A");
        cluster.start("B");

        NodeId leader = cluster.await(cluster.driver("A").awaitLeader());

        assertThat(cluster.await(cluster.driver(leader.value()).submit(CODECS, 7L)))
                .isZero();
    }

    @Test
    void founders_that_wait_for_all_begin_only_with_the_third_even_if_two_never_campaign() {
        forSeeds(10, seed -> {
            var cluster = journals(3, seed).build();
            UnaryOperator<ReplicaDriver.Builder> quiet =
                    builder -> builder.bootstrap(Bootstrap.ALL).config(config -> config.priority(0));
            settings.put("A", builder -> builder.bootstrap(Bootstrap.ALL));
            cluster.start("A");
            settings.put("B", quiet);
            cluster.start("B");
            assertThat(cluster.runUntil(
                            Duration.ofSeconds(30), () -> cluster.leader().isPresent()))
                    .isFalse();

            settings.put("C", quiet);
            cluster.start("C");

            assertThat(cluster.runUntil(
                            Duration.ofSeconds(5), () -> cluster.leader().isPresent()))
                    .isTrue();
        });
    }

    @Test
    void a_wiped_founder_that_waits_for_all_elects_no_first_entry_beside_the_log() {
        var cluster = journals(3, FIRST).build();
        cluster.founders().forEach(id -> settings.put(id, builder -> builder.bootstrap(Bootstrap.ALL)));
        cluster.founders().forEach(cluster::start);
        String first = cluster.awaitLeader();
        cluster.isolate(first);
        cluster.run(Duration.ofSeconds(5));
        cluster.await(cluster.driver(cluster.awaitLeader()).submit(new Journal(), 100L));
        List<String> others =
                cluster.founders().stream().filter(id -> !id.equals(first)).toList();
        assertThat(cluster.driver(first).status().lastIndex()).isOne();

        RaftConfig holder = cluster.driver(others.get(0)).config();
        NodeId wiped = NodeId.of(others.get(1));
        Envelope late = new Envelope(holder.cluster(), holder.self(), wiped, holder.incarnation(), 0, 1)
                .with(Handshake.of(cluster.driver(first).status(), holder.incarnation(), wiped));

        cluster.crash(others.get(0));
        cluster.wipe(wiped.value());
        cluster.heal();
        cluster.start(wiped.value());
        for (int second = 0; second < 30; second++) {
            // A call from the time when its sender had only first entries is no response.
            cluster.driver(wiped.value()).receive(new Message.PreVoteRequest(late, 0, EntryId.ZERO));

            assertThat(cluster.runUntil(
                            Duration.ofSeconds(1), () -> cluster.leader().isPresent()))
                    .isFalse();
        }
    }

    @Test
    void empty_founders_that_wait_for_all_elect_one_with_first_entries_once_it_has_responded() {
        var cluster = journals(3, FIRST).build();
        cluster.founders().forEach(id -> settings.put(id, builder -> builder.bootstrap(Bootstrap.ALL)));
        cluster.founders().forEach(cluster::start);
        String first = cluster.awaitLeader();
        cluster.isolate(first);
        List<String> others =
                cluster.founders().stream().filter(id -> !id.equals(first)).toList();
        others.forEach(cluster::crash);
        cluster.run(Duration.ofSeconds(5));

        cluster.heal();
        others.forEach(cluster::start);

        assertThat(cluster.awaitLeader()).isEqualTo(first);
    }

    @Test
    void wiped_founders_that_wait_for_all_ignore_what_the_third_sent_before_they_existed() {
        var cluster = founded(FIRST);
        ReplicaDriver third = cluster.driver("C");
        cluster.isolate("C");
        for (String id : List.of("A", "B")) {
            cluster.wipe(id);
            settings.put(id, builder -> builder.bootstrap(Bootstrap.ALL));
            cluster.start(id);
            long incarnation = third.config().incarnation();
            Envelope late = new Envelope(
                            third.config().cluster(), NodeId.of("C"), NodeId.of(id), incarnation, incarnation, 1)
                    .with(new Handshake(incarnation, 0, 0, 0));
            cluster.driver(id).receive(new Message.PreVoteRequest(late, 1, EntryId.ZERO));
        }

        cluster.run(Duration.ofSeconds(30));

        assertThat(cluster.driver("A").status().lastIndex()).isZero();
        assertThat(cluster.driver("B").status().lastIndex()).isZero();
    }

    @Test
    void a_member_that_never_campaigns_keeps_wiped_founders_from_a_second_log_although_its_first_messages_are_lost() {
        forSeeds(10, seed -> {
            var cluster = journals(3, seed).build();
            List.of("A", "B").forEach(cluster::start);
            settings.put("C", builder -> builder.config(config -> config.priority(0)));
            cluster.start("C");
            Journal.write(cluster, 0);
            cluster.run(Duration.ofSeconds(2));
            cluster.isolate("C");
            for (String id : List.of("A", "B")) {
                cluster.wipe(id);
                cluster.start(id);
            }
            cluster.run(Duration.ofSeconds(3));
            cluster.heal();

            assertThat(cluster.runUntil(
                            Duration.ofSeconds(30), () -> cluster.leader().isPresent()))
                    .isFalse();
        });
    }

    @Test
    void a_member_without_a_vote_keeps_wiped_founders_from_a_second_log() {
        var cluster = founded(FIRST);
        cluster.join("D");
        change(cluster, new ConfigurationChange.Add(NodeId.of("D"), "D", false));

        cluster.founders().forEach(cluster::wipe);
        List.of("A", "B").forEach(cluster::start);

        assertThat(cluster.runUntil(
                        Duration.ofSeconds(30), () -> cluster.leader().isPresent()))
                .isFalse();
    }

    @Test
    void the_mistake_of_a_caller_fails_only_its_request() {
        var cluster = founded(FIRST);
        ReplicaDriver leader = cluster.driver(cluster.awaitLeader());

        assertThatThrownBy(() -> cluster.await(leader.call((replica, result) ->
                        replica.submit(ByteBuffer.allocate(0), new Origin.Keyed("x".repeat(300)), result))))
                .hasCauseInstanceOf(IllegalArgumentException.class);

        assertThat(cluster.await(leader.submit(CODECS, 1L))).isOne();
    }

    @Test
    void a_wiped_member_returns_after_it_was_removed_and_added() {
        var cluster = founded(FIRST);
        cluster.wipe("C");
        cluster.run(Duration.ofSeconds(3));
        change(cluster, new ConfigurationChange.Remove(NodeId.of("C")));

        cluster.join("C");
        change(cluster, new ConfigurationChange.Add(NodeId.of("C"), "C", true));

        assertThat(cluster.machine("C").commands).containsExactly(0L);
        assertThat(cluster.driver("C").status().configuration().voters()).hasSize(3);
    }

    @Test
    void a_wiped_sole_founder_halts_and_does_not_start_again() {
        var cluster = journals(1, FIRST).unchecked().build();
        cluster.start("A");
        Journal.write(cluster, 0);
        cluster.join("B");
        change(cluster, new ConfigurationChange.Add(NodeId.of("B"), "B", true));

        cluster.wipe("A");
        cluster.isolate("A");
        cluster.start("A");
        cluster.run(Duration.ofSeconds(5));
        cluster.heal();

        assertThatThrownBy(() -> cluster.await(cluster.driver("A").stopped())).hasMessageContaining("a second cluster");
        assertThatThrownBy(() -> cluster.restart("A")).hasMessageContaining("a second cluster");
    }

    @Test
    void a_follower_names_the_leader_and_a_halt_ends_every_future() {
        var cluster = Journal.founded(journals(3, FIRST).unchecked());
        ReplicaDriver leader = cluster.driver(cluster.awaitLeader());
        ReplicaDriver follower = cluster.driver(leader.status().self().value().equals("A") ? "B" : "A");
        assertThatThrownBy(() -> cluster.await(follower.submit(CODECS, 1L)))
                .cause()
                .isInstanceOfSatisfying(
                        RaftException.NotLeader.class,
                        refusal -> assertThat(refusal.leader())
                                .isEqualTo(leader.status().self()));

        assertThatThrownBy(() -> cluster.await(leader.submit(CODECS, -1L)))
                .hasCauseInstanceOf(RaftException.NodeStopped.class);

        assertThatThrownBy(() -> cluster.await(leader.stopped())).hasRootCauseMessage("a bug of the machine");
        assertThatThrownBy(() -> cluster.await(leader.awaitLeader()))
                .hasCauseInstanceOf(RaftException.NodeStopped.class);
        assertThatThrownBy(() -> cluster.await(leader.read(() -> 0)))
                .hasCauseInstanceOf(RaftException.NodeStopped.class);
    }

    @Test
    void requests_beyond_the_limit_of_the_inbox_are_refused() {
        var cluster = founded(FIRST);
        ReplicaDriver leader = cluster.driver(cluster.awaitLeader());

        List<CompletableFuture<Integer>> reads =
                Stream.generate(() -> leader.read(() -> 0)).limit(16_385).toList();

        assertThatThrownBy(() -> cluster.await(reads.get(16_384))).hasCauseInstanceOf(RaftException.Overloaded.class);
        assertThat(cluster.await(reads.get(16_383))).isZero();
    }

    private static ReplicaDriver.Builder alone(EventQueue events) {
        return ReplicaDriver.builder("A", List.of("A", "B"), new Journal())
                .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                .clock(events::now);
    }

    @Test
    void a_scheduler_that_refuses_tasks_halts_the_member() {
        EventQueue events = new EventQueue(SimulationException::new);
        AtomicBoolean isShutDown = new AtomicBoolean();
        ReplicaDriver member = alone(events).inMemory(() -> 1).start((task, delay, unit) -> {
            if (isShutDown.get()) {
                throw new RejectedExecutionException();
            }
            events.in(unit.toNanos(delay), task);
        });
        events.step(0);
        CompletableFuture<NodeId> leader = member.awaitLeader();

        isShutDown.set(true);

        assertThat(member.submit(CODECS, 1L)).isCompletedExceptionally();
        assertThat(leader).isCompletedExceptionally();
        assertThat(member.stopped()).isCompletedExceptionally();
    }

    @Test
    void an_unsafe_or_incomplete_member_is_refused() {
        EventQueue events = new EventQueue(SimulationException::new);

        assertThatThrownBy(() -> alone(events).start((task, delay, unit) -> {}))
                .hasMessageContaining("storage(…) or inMemory(…)");
        assertThatThrownBy(() -> alone(events)
                        .inMemory(() -> 1)
                        .config(config -> config.leaseReads(true))
                        .start((task, delay, unit) -> {}))
                .hasMessageContaining("wallClock");
        assertThatThrownBy(() -> journals(3, FIRST).build().start("D")).hasMessageContaining("call join()");
    }
}
