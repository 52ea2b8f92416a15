package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Bootstrap;
import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.replica.Origin;
import io.raftlite.sim.DrivenCluster.Journal;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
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
    private static final Journal CODECS = new Journal();

    private static void forSeeds(int count, LongConsumer run) {
        for (long seed = FIRST; seed < FIRST + count; seed++) {
            try {
                run.accept(seed);
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("replay it with -Dtest=DriverFaultsTest -Draft.first=" + seed, failure);
            }
        }
    }

    private static DrivenCluster founded(long seed) {
        DrivenCluster cluster = new DrivenCluster(seed);
        DrivenCluster.FOUNDERS.forEach(cluster::start);
        cluster.write(0);
        cluster.run(Duration.ofSeconds(2));
        return cluster;
    }

    private static DrivenCluster runUnderFaults(long seed) {
        Lots random = new Lots(seed, "faults");
        DrivenCluster cluster = new DrivenCluster(seed);
        cluster.isInMemory = random.happens(0.4);
        cluster.faults = random.oneOf(List.of(0.01, 0.05, 0.15));
        DrivenCluster.FOUNDERS.forEach(cluster::start);
        Map<Integer, Long> acknowledged = new HashMap<>();
        List<CompletableFuture<Boolean>> areReadsCurrent = new ArrayList<>();
        for (long command = 1; command <= 400; command++) {
            String id = random.oneOf(DrivenCluster.FOUNDERS);
            disturb(cluster, id, random);
            long own = command;
            cluster.leader().ifPresent(leader -> {
                var unused = leader.submit(CODECS, own)
                        .thenAccept(position -> acknowledged.merge(position, own, (first, second) -> -1L));
            });
            if (cluster.members.containsKey(id)) {
                int known = acknowledged.keySet().stream().reduce(-1, Math::max);
                Journal machine = cluster.machines.get(id);
                areReadsCurrent.add(cluster.members
                        .get(id)
                        .read(() -> machine.commands.size() > known)
                        .exceptionally(failure -> true));
            }
            cluster.run(Duration.ofMillis(random.between(0, 150)));
        }
        cluster.faults = 0;
        cluster.isolated.clear();
        DrivenCluster.FOUNDERS.stream()
                .filter(id -> !cluster.members.containsKey(id))
                .forEach(cluster::start);
        cluster.write(0);
        cluster.run(Duration.ofSeconds(20));

        List<Long> commands = cluster.machines.get("A").commands;
        assertThat(cluster.machines.values())
                .allSatisfy(machine -> assertThat(machine.commands).isEqualTo(commands));
        assertThat(acknowledged).allSatisfy((position, command) -> assertThat(commands.get(position))
                .isEqualTo(command));
        assertThat(commands.stream().filter(command -> command > 0)).doesNotHaveDuplicates();
        assertThat(areReadsCurrent).allMatch(read -> read.getNow(true));
        assertThat(cluster.members.values())
                .noneMatch(member -> member.stopped().isDone());
        return cluster;
    }

    private static void disturb(DrivenCluster cluster, String id, Lots random) {
        if (!cluster.members.containsKey(id)) {
            if (random.happens(0.1)) {
                cluster.start(id);
            }
        } else if (!cluster.isInMemory && random.happens(0.015)) {
            cluster.crash(id);
        } else if (random.happens(cluster.isolated.contains(id) ? 0.06 : 0.015) && !cluster.isolated.remove(id)) {
            cluster.isolated.add(id);
        }
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void members_agree_through_lost_damaged_duplicated_and_reordered_messages_and_crashes() {
        AtomicLong downloads = new AtomicLong();

        forSeeds(Integer.getInteger("raft.seeds", 30), seed -> downloads.addAndGet(runUnderFaults(seed).downloads));

        assertThat(downloads).hasPositiveValue();
    }

    @Test
    void a_seed_always_gives_the_same_messages() {
        assertThat(runUnderFaults(FIRST).hashOfMessages)
                .isEqualTo(runUnderFaults(FIRST).hashOfMessages)
                .isNotEqualTo(runUnderFaults(FIRST + 1).hashOfMessages);
    }

    @Test
    void two_wiped_members_found_nothing_beside_the_third_nor_after_it_has_gone() {
        forSeeds(40, seed -> {
            DrivenCluster cluster = founded(seed);
            cluster.wipe("A");
            cluster.wipe("B");
            cluster.run(Duration.ofSeconds(3));
            cluster.start("A");
            cluster.start("B");
            assertThat(cluster.runUntil(
                            Duration.ofSeconds(10), () -> cluster.leader().isPresent()))
                    .isFalse();

            DrivenCluster.FOUNDERS.forEach(cluster::crash);
            cluster.start("A");
            cluster.start("B");

            assertThat(cluster.runUntil(
                            Duration.ofSeconds(10), () -> cluster.leader().isPresent()))
                    .isFalse();
        });
    }

    @Test
    void two_new_founders_begin_without_the_third() {
        DrivenCluster cluster = new DrivenCluster(FIRST);
        cluster.start("A");
        cluster.start("B");

        NodeId leader = cluster.await(cluster.members.get("A").awaitLeader());

        assertThat(cluster.await(cluster.members.get(leader.value()).submit(CODECS, 7L)))
                .isZero();
    }

    @Test
    void founders_that_wait_for_all_begin_only_with_the_third_even_if_two_never_campaign() {
        forSeeds(10, seed -> {
            DrivenCluster cluster = new DrivenCluster(seed);
            UnaryOperator<ReplicaDriver.Builder> quiet =
                    builder -> builder.bootstrap(Bootstrap.ALL).config(config -> config.priority(0));
            cluster.start("A", builder -> builder.bootstrap(Bootstrap.ALL));
            cluster.start("B", quiet);
            assertThat(cluster.runUntil(
                            Duration.ofSeconds(30), () -> cluster.leader().isPresent()))
                    .isFalse();

            cluster.start("C", quiet);

            assertThat(cluster.runUntil(
                            Duration.ofSeconds(5), () -> cluster.leader().isPresent()))
                    .isTrue();
        });
    }

    @Test
    void wiped_founders_that_wait_for_all_ignore_what_the_third_sent_before_they_existed() {
        DrivenCluster cluster = founded(FIRST);
        ReplicaDriver third = cluster.members.get("C");
        cluster.isolated.add("C");
        for (String id : List.of("A", "B")) {
            cluster.wipe(id);
            cluster.start(id, builder -> builder.bootstrap(Bootstrap.ALL));
            long incarnation = third.config().incarnation();
            Envelope late = new Envelope(
                            third.config().cluster(), NodeId.of("C"), NodeId.of(id), incarnation, incarnation, 1)
                    .with(new Handshake(incarnation, 0, 0, 0));
            cluster.members.get(id).receive(new Message.PreVoteRequest(late, 1, EntryId.ZERO));
        }

        cluster.run(Duration.ofSeconds(30));

        assertThat(cluster.members.get("A").status().lastIndex()).isZero();
        assertThat(cluster.members.get("B").status().lastIndex()).isZero();
    }

    private static void change(DrivenCluster cluster, ConfigurationChange.Step step) {
        cluster.await(cluster.leader().orElseThrow().change(ConfigurationChange.of(step)));
        cluster.run(Duration.ofSeconds(5));
    }

    @Test
    void a_member_that_never_campaigns_keeps_wiped_founders_from_a_second_log_although_its_first_messages_are_lost() {
        forSeeds(10, seed -> {
            DrivenCluster cluster = new DrivenCluster(seed);
            List.of("A", "B").forEach(cluster::start);
            cluster.start("C", builder -> builder.config(config -> config.priority(0)));
            cluster.write(0);
            cluster.run(Duration.ofSeconds(2));
            cluster.isolated.add("C");
            for (String id : List.of("A", "B")) {
                cluster.wipe(id);
                cluster.start(id);
            }
            cluster.run(Duration.ofSeconds(3));
            cluster.isolated.clear();

            assertThat(cluster.runUntil(
                            Duration.ofSeconds(30), () -> cluster.leader().isPresent()))
                    .isFalse();
        });
    }

    @Test
    void a_member_without_a_vote_keeps_wiped_founders_from_a_second_log() {
        DrivenCluster cluster = founded(FIRST);
        cluster.start("D", ReplicaDriver.Builder::join);
        change(cluster, new ConfigurationChange.Add(NodeId.of("D"), "D", false));

        DrivenCluster.FOUNDERS.forEach(cluster::wipe);
        List.of("A", "B").forEach(cluster::start);

        assertThat(cluster.runUntil(
                        Duration.ofSeconds(30), () -> cluster.leader().isPresent()))
                .isFalse();
    }

    @Test
    void the_mistake_of_a_caller_fails_only_its_request() {
        DrivenCluster cluster = founded(FIRST);
        ReplicaDriver leader = cluster.leader().orElseThrow();

        assertThatThrownBy(() -> cluster.await(leader.call((replica, result) ->
                        replica.submit(ByteBuffer.allocate(0), new Origin.Keyed("x".repeat(300)), result))))
                .hasCauseInstanceOf(IllegalArgumentException.class);

        assertThat(cluster.await(leader.submit(CODECS, 1L))).isOne();
    }

    @Test
    void a_wiped_member_returns_after_it_was_removed_and_added() {
        DrivenCluster cluster = founded(FIRST);
        cluster.wipe("C");
        cluster.run(Duration.ofSeconds(3));
        change(cluster, new ConfigurationChange.Remove(NodeId.of("C")));

        cluster.start("C", ReplicaDriver.Builder::join);
        change(cluster, new ConfigurationChange.Add(NodeId.of("C"), "C", true));

        assertThat(cluster.machines.get("C").commands).containsExactly(0L);
        assertThat(cluster.members.get("C").status().configuration().voters()).hasSize(3);
    }

    @Test
    void a_wiped_sole_founder_halts_and_does_not_start_again() {
        DrivenCluster cluster = new DrivenCluster(FIRST);
        cluster.founders = List.of("A");
        cluster.start("A");
        cluster.write(0);
        cluster.start("B", ReplicaDriver.Builder::join);
        change(cluster, new ConfigurationChange.Add(NodeId.of("B"), "B", true));

        cluster.wipe("A");
        cluster.isolated.add("A");
        cluster.start("A");
        cluster.run(Duration.ofSeconds(5));
        cluster.isolated.clear();

        assertThatThrownBy(() -> cluster.await(cluster.members.get("A").stopped()))
                .hasMessageContaining("a second cluster");
        assertThatThrownBy(() -> cluster.start("A")).hasMessageContaining("a second cluster");
    }

    @Test
    void a_follower_names_the_leader_and_a_halt_ends_every_future() {
        DrivenCluster cluster = founded(FIRST);
        ReplicaDriver leader = cluster.leader().orElseThrow();
        ReplicaDriver follower =
                cluster.members.get(leader.status().self().value().equals("A") ? "B" : "A");
        assertThatThrownBy(() -> cluster.await(follower.submit(CODECS, 1L)))
                .cause()
                .isInstanceOfSatisfying(RaftException.NotLeader.class, refusal -> assertThat(refusal.leader())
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
        DrivenCluster cluster = founded(FIRST);
        ReplicaDriver leader = cluster.leader().orElseThrow();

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
        EventQueue events = new EventQueue();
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
        EventQueue events = new EventQueue();

        assertThatThrownBy(() -> alone(events).start((task, delay, unit) -> {}))
                .hasMessageContaining("storage(…) or inMemory(…)");
        assertThatThrownBy(() -> alone(events)
                        .inMemory(() -> 1)
                        .config(config -> config.leaseReads(true))
                        .start((task, delay, unit) -> {}))
                .hasMessageContaining("wallClock");
        assertThatThrownBy(() -> new DrivenCluster(FIRST).start("D")).hasMessageContaining("call join()");
    }
}
