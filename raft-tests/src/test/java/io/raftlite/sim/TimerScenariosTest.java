package io.raftlite.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.ScheduledCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers of a state machine, and the log time that they follow. All times are simulated. */
class TimerScenariosTest {
    private static final Alarms CODECS = new Alarms();

    private Simulation cluster;
    private SimServer leader;
    private long deadlineNanos;

    private void start(boolean quiesces, Duration delay) {
        cluster = Simulation.of(3)
                .machine(Alarms::new)
                .config(config -> config.sleeps(quiesces))
                .start();
        leader = cluster.awaitLeader();
        cluster.awaitCalm();
        deadlineNanos = cluster.now() + delay.toNanos();
        cluster.await(leader.submit(schedule(delay.toMillis())));
    }

    private static ByteBuffer schedule(long delayMillis) {
        return CODECS.commands().encode(new Alarms.Schedule(delayMillis));
    }

    private static Alarms.State state(SimServer server) {
        return ((Alarms) server.machine()).state();
    }

    private List<SimServer> followers() {
        return cluster.othersThan(leader.id()).stream().map(cluster::server).toList();
    }

    /** Returns how long after its deadline the timer fires, in the time of the simulation. */
    private Duration awaitTimer() {
        while (cluster.leader()
                .filter(one -> !state(one).lateMillis().isEmpty())
                .isEmpty()) {
            assertThat(cluster.now()).isLessThan(deadlineNanos + ofMinutes(10).toNanos());
            cluster.run(ofMillis(5));
        }
        return Duration.ofNanos(cluster.now() - deadlineNanos);
    }

    @Test
    void quiescent_group_wakes_for_its_deadline_and_writes_nothing_before_or_after() {
        start(true, ofSeconds(30));
        long index = cluster.committed();
        cluster.run(ofSeconds(29));
        assertThat(cluster.servers()).allMatch(server -> server.status().asleep());

        assertThat(awaitTimer()).isBetween(Duration.ZERO, ofMillis(20));

        cluster.run(ofMinutes(10));
        assertThat(cluster.committed()).isEqualTo(index + 1);
        assertThat(cluster.servers())
                .allMatch(server -> state(server).lateMillis().size() == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handover_to_a_restarted_member_loses_no_time(boolean quiesces) {
        start(quiesces, ofSeconds(30));
        cluster.run(ofSeconds(12));
        SimServer target = followers().get(0);
        target.crash();
        target.start();
        cluster.run(ofSeconds(3));

        cluster.await(leader.transfer(target.id()));

        assertThat(awaitTimer()).isBetween(Duration.ZERO, ofMillis(20));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crash_of_the_leader_loses_the_failover_and_one_heartbeat(boolean quiesces) {
        start(quiesces, ofSeconds(30));
        cluster.run(ofSeconds(20));

        long crashedNanos = cluster.now();
        leader.crash();
        followers().forEach(follower -> follower.disconnected(leader.id()));
        cluster.awaitLeader();
        Duration failover = Duration.ofNanos(cluster.now() - crashedNanos);

        assertThat(awaitTimer()).isBetween(Duration.ZERO, failover.plusMillis(100 + 20));
    }

    @Test
    void change_of_the_members_keeps_the_idle_time_before_it() {
        start(false, ofSeconds(30));
        cluster.run(ofSeconds(20));
        cluster.await(leader.change(ConfigurationChange.of(
                new ConfigurationChange.Add(cluster.add("D").id(), "d", true))));
        cluster.run(ofSeconds(1));

        leader.crash();

        assertThat(awaitTimer()).isBetween(Duration.ZERO, ofSeconds(2));
    }

    @Test
    void time_without_a_quorum_does_not_count() {
        start(false, ofSeconds(30));
        cluster.run(ofSeconds(20));
        cluster.servers().forEach(one -> cluster.network().partition(List.of(one.id()), cluster.othersThan(one.id())));

        cluster.run(ofSeconds(60));
        cluster.network().heal();

        assertThat(awaitTimer()).isBetween(ofSeconds(59), ofSeconds(62));
    }

    @Test
    void crash_of_all_members_loses_a_minute_at_most() {
        start(true, ofMinutes(6));
        cluster.run(ofSeconds(290));

        cluster.servers().forEach(SimServer::crash);
        cluster.servers().forEach(SimServer::start);

        assertThat(awaitTimer()).isBetween(ofSeconds(49), ofSeconds(53));
    }

    @Test
    void query_gets_the_present_time_at_every_member_of_an_idle_cluster() {
        start(true, ofSeconds(30));
        long deadlineMillis = state(leader).deadlines().get(0);
        cluster.run(ofSeconds(12));

        for (SimServer server : cluster.servers()) {
            ByteBuffer now =
                    cluster.await(server.read(schedule(0), Consistency.STALE)).result();
            assertThat(deadlineMillis - CODECS.results().decode(now)).isBetween(17_950L, 18_050L);
        }
    }

    @Test
    void timer_that_stays_due_is_repeated_ten_times_a_second() {
        cluster = Simulation.of(3).machine(Stuck::new).start();
        cluster.run(ofSeconds(5));
        long index = cluster.committed();

        cluster.run(ofSeconds(10));

        assertThat(cluster.committed() - index).isBetween(95L, 100L);
    }

    private static final class Stuck extends Alarms {
        @Override
        protected Optional<ScheduledCommand<Command>> nextTimer() {
            return Optional.of(new ScheduledCommand<>(Long.MIN_VALUE, new Schedule(0)));
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("raft.first", 1);
        return LongStream.range(first, first + 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("long")
    void each_timer_fires_once_and_not_early_while_leaders_change(long seed) {
        Lots random = new Lots(seed, "timers");
        cluster = Simulation.of(3)
                .seed(seed)
                .calm(Faults.NONE.withDelay(ofMillis(1), ofMillis(30)))
                .machine(Alarms::new)
                .config(config -> config.snapshotBytes(500).logCacheBytes(400))
                .start();

        for (int round = 0; round < 20; round++) {
            leader = cluster.awaitLeader();
            for (int timer = 0; timer < 5; timer++) {
                var _ = leader.submit(schedule(random.between(0, 400)));
                cluster.run(ofMillis(random.between(0, 80)));
            }
            random.oneOf(faults()).run();
            cluster.run(ofMillis(random.between(0, 1_500)));
            cluster.network().heal();
        }
        cluster.run(ofSeconds(15));

        Alarms.State end = state(cluster.awaitLeader());
        assertThat(end.deadlines()).isEmpty();
        assertThat(end.lateMillis()).hasSizeGreaterThan(20).allMatch(late -> late >= 0);
    }

    private List<Runnable> faults() {
        return List.of(
                () -> {
                    leader.crash();
                    leader.start();
                },
                () -> {
                    var _ = leader.transfer(followers().get(0).id());
                },
                () -> leader.pause(ofSeconds(1).toNanos()),
                () -> cluster.network().partition(List.of(leader.id()), cluster.othersThan(leader.id())));
    }
}
