package io.raftlite.sim;

import static io.raftlite.sim.Journal.CODECS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.typed.TypedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link DriverCluster} gives to a program, and what it detects. */
class DriverClusterTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final NodeId B = NodeId.of("B");

    private static DriverCluster<Journal, DriverProcess<Journal>> founded(int size) {
        return Journal.founded(DriverCluster.builder(size, 1, Journal::new, process -> {
            process.start();
            return process;
        }));
    }

    private static long hashOfRandomRun(long seed) {
        var cluster = DriverCluster.of(3, seed, Journal::new, DriverProcess::start);
        cluster.injectFaults(Duration.ofSeconds(10));
        for (long command = 0; command < 50; command++) {
            var _ = cluster.anyProgram().submit(CODECS, command);
            cluster.run(Duration.ofMillis(150));
        }
        cluster.awaitCalm();
        assertThat(cluster.running())
                .containsExactly("A", "B", "C")
                .allSatisfy(id -> assertThat(cluster.machine(id).commands).isEqualTo(cluster.machine("A").commands));
        return cluster.hash();
    }

    @Test
    void random_faults_end_and_follow_from_the_seed() {
        assertThat(hashOfRandomRun(1)).isEqualTo(hashOfRandomRun(1)).isNotEqualTo(hashOfRandomRun(2));
    }

    @Test
    void the_messages_of_a_program_have_the_faults_of_the_network() {
        var cluster = founded(3);
        List<String> received = new ArrayList<>();
        cluster.program("B").onMessage((from, bytes) -> received.add(from + ":" + bytes[0]));

        cluster.isolate("B");
        cluster.program("A").send(B, new byte[] {1});
        cluster.heal();
        cluster.faults(Faults.NONE.withNetwork(1, 0, 0));
        cluster.program("A").send(B, new byte[] {2});
        cluster.faults(Faults.NONE.withNetwork(0, 1, 0));
        cluster.program("A").send(B, new byte[] {3});
        cluster.run(SECOND);

        assertThat(received).containsExactly("A:3", "A:3");
    }

    @Test
    void a_crash_ends_the_timers_and_the_messages_of_a_program() {
        var cluster = founded(3);
        List<String> events = new ArrayList<>();
        cluster.program("B").onMessage((from, bytes) -> events.add("message"));
        DriverProcess<Journal> crashed = cluster.program("A");
        cluster.running()
                .forEach(id -> cluster.program(id)
                        .scheduler()
                        .schedule(() -> events.add(id), id.charAt(0), TimeUnit.MILLISECONDS));

        cluster.restart("A");
        crashed.send(B, new byte[1]);
        cluster.run(SECOND);

        assertThat(events).containsExactly("B", "C");
    }

    @Test
    void a_power_cut_loses_exactly_the_writes_that_were_not_synced() {
        var cluster = founded(1);
        cluster.faults(Faults.NONE.withFlush(SECOND, SECOND));
        for (long command = 1; command <= 20; command++) {
            var _ = cluster.driver("A").submit(CODECS, command);
            cluster.run(Duration.ofMillis(5));
        }

        cluster.cutPower("A");
        cluster.faults(Faults.NONE);
        cluster.start("A");
        cluster.awaitCalm();

        assertThat(cluster.machine("A").commands).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_member_that_has_stopped_is_neither_awaited_nor_restarted_by_faults_and_can_start_again(boolean leads) {
        var cluster = founded(3);
        String stopped = cluster.running().stream()
                .filter(id -> id.equals(cluster.awaitLeader()) == leads)
                .findFirst()
                .orElseThrow();
        ReplicaDriver driver = cluster.driver(stopped);

        cluster.await(driver.stop());
        assertThat(cluster.awaitLeader()).isNotEqualTo(stopped);
        cluster.injectFaults(Duration.ofSeconds(30));
        cluster.awaitCalm();
        Journal.write(cluster, 1);
        cluster.awaitCalm();
        assertThat(cluster.driver(stopped)).isSameAs(driver);

        cluster.start(stopped);
        cluster.awaitCalm();
        assertThat(cluster.machine(stopped).commands).containsExactly(0L, 1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_removed_member_says_so_also_after_a_restart(boolean wasLeader) {
        var cluster = founded(3);
        String leader = cluster.awaitLeader();
        String removed = cluster.founders().stream()
                .filter(id -> id.equals(leader) == wasLeader)
                .findFirst()
                .orElseThrow();
        Journal.change(cluster, new ConfigurationChange.Remove(NodeId.of(removed)));

        for (int start = 0; start < 2; start++) {
            cluster.run(Duration.ofSeconds(10));
            ReplicaDriver member = cluster.driver(removed);
            for (CompletableFuture<?> call :
                    List.of(member.submit(Journal.CODECS, 1L), member.read(() -> 1), member.awaitLeader())) {
                Throwable reason = cluster.await(call.handle((result, failure) -> failure));
                assertThat(reason)
                        .isInstanceOfSatisfying(
                                RaftException.NotLeader.class,
                                refusal -> assertThat(refusal.isRemoved()).isTrue());
            }
            cluster.crash(removed);
            cluster.start(removed);
        }
    }

    @Test
    void a_member_that_joins_late_downloads_a_snapshot() {
        var cluster = founded(3);
        LongStream.rangeClosed(1, 100).forEach(command -> Journal.write(cluster, command));

        cluster.join("D");
        Journal.change(cluster, new ConfigurationChange.Add(NodeId.of("D"), "D", true));

        assertThat(cluster.machine("D").commands).hasSize(101);
        assertThat(cluster.world().network.downloads()).isPositive();
    }

    @Test
    void a_machine_that_is_not_deterministic_fails_the_run_with_its_seed() {
        AtomicInteger made = new AtomicInteger();
        Supplier<Journal> different = () -> {
            Journal journal = new Journal();
            journal.commands.addAll(made.incrementAndGet() == 3 ? List.of(7L) : List.of());
            return journal;
        };

        assertThatThrownBy(() -> Journal.founded(DriverCluster.builder(3, 5, different, DriverProcess::start)))
                .isInstanceOf(SimulationException.class)
                .hasMessageContainingAll("B has another state at index 0", "seed 5", "forSeeds(5, 5");
    }

    @Test
    void a_typed_machine_with_another_state_is_shown_with_the_difference() {
        var cluster = founded(3);
        Journal.write(cluster, 5);
        cluster.awaitCalm();

        cluster.machine("B").commands.set(1, 6L);

        assertThatThrownBy(() -> cluster.await(cluster.driver("B").takeSnapshot()))
                .hasMessageFindingMatch("B has another state at index \\d+ .*: \\[1] is 6 and not 5");
    }

    @Test
    void the_loss_of_an_acknowledged_command_fails_the_run() {
        var cluster = founded(3);

        cluster.founders().forEach(cluster::wipe);
        // A heartbeat in flight would show the old log to the empty members, and they would found none.
        cluster.run(Duration.ofSeconds(1));
        cluster.founders().forEach(cluster::start);

        assertThatThrownBy(() -> cluster.run(Duration.ofSeconds(10)))
                .hasMessageFindingMatch("^(log matching|election safety|leader completeness|two votes of one member)");
    }

    @Test
    void a_wait_for_an_open_future_fails_the_run_even_in_a_callback() {
        var cluster = founded(3);
        ReplicaDriver member = cluster.driver("A");

        var _ = member.read(() -> 1).thenApply(first -> member.read(() -> 2).join());

        assertThatThrownBy(() -> cluster.run(SECOND)).hasMessageContaining("cluster.await(future)");
    }

    @Test
    void a_failed_assertion_names_its_seed() {
        assertThatThrownBy(() ->
                        DriverCluster.forSeeds(1, 9, seed -> assertThat(seed).isLessThan(4)))
                .hasMessageContaining("forSeeds(4, 4")
                .hasCauseInstanceOf(AssertionError.class);
    }

    @Test
    void a_failed_assertion_has_the_faults_and_commands_before_a_long_calm_and_the_last_messages() {
        assertThatThrownBy(() -> DriverCluster.forSeeds(3, 9, seed -> {
                    var cluster = DriverCluster.of(3, seed + 100, Journal::new, DriverProcess::start);
                    Journal.write(cluster, 4711);
                    cluster.restart("B");
                    cluster.run(Duration.ofSeconds(30));
                    assertThat(cluster.machine("B").commands).as("planted").isEmpty();
                }))
                .hasMessageFindingMatch("(?s)planted.*Heartbeat.*leads term 1.*commits index \\d+: 4711.*B crashes")
                .hasMessageContaining("forSeeds(3, 3")
                .hasCauseInstanceOf(AssertionError.class);
    }

    @Test
    void a_report_shortens_a_large_command() {
        class Texts extends TypedMachine<String, Integer, Integer> {
            @Override
            protected Integer apply(String text) {
                return text.length();
            }

            @Override
            protected Integer state() {
                return 0;
            }

            @Override
            protected void restore(Integer state) {}
        }

        assertThatThrownBy(() -> DriverCluster.forSeeds(1, 1, seed -> {
                    var cluster = DriverCluster.of(3, seed, Texts::new, DriverProcess::start);
                    int length = cluster.await(cluster.client().submit(new Texts(), "x".repeat(100_000)));
                    assertThat(length).isZero();
                }))
                .hasMessageContaining("xxx…")
                .message()
                .hasSizeLessThan(30_000);
    }

    @Test
    void an_assertion_that_fails_in_a_timer_has_the_last_events() {
        var cluster = founded(3);
        cluster.program("A")
                .scheduler()
                .schedule(() -> assertThat(1).as("planted").isZero(), 1, TimeUnit.MILLISECONDS);

        assertThatThrownBy(() -> cluster.run(SECOND)).hasMessageContainingAll("planted", "leads term 1", "seed 1");
    }

    @Test
    void a_mistake_of_a_test_is_named() {
        var cluster = founded(3);
        cluster.crash("B");

        assertThatThrownBy(() -> cluster.program("B")).hasMessageContaining("B does not run");
        assertThatThrownBy(() -> cluster.start("A")).hasMessageContaining("A runs already");
        assertThatThrownBy(() -> cluster.join("B")).hasMessageContaining("wipe it");
        assertThatThrownBy(() -> cluster.isolate("b")).hasMessageContaining("none of the servers");
        assertThatThrownBy(() -> DriverCluster.of(
                        1,
                        1,
                        Journal::new,
                        process -> process.builder().inMemory(() -> 1).start(process.scheduler())))
                .hasMessageContaining("unchecked()");
    }
}
