package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ConfigurationChange;
import io.raftlite.Message;
import io.raftlite.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rare runs of correct servers, which the checks of the simulator must accept. */
class HarmlessRunsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static ConfigurationChange adding(String id) {
        return ConfigurationChange.of(new ConfigurationChange.Add(NodeId.of(id), id, true));
    }

    private static Simulation calm(Simulation.Builder builder) {
        Simulation cluster = builder.machine(Registers::new).start();
        cluster.await(cluster.awaitLeader().submit(Registers.set("x", 1)));
        cluster.run(SECOND);
        cluster.awaitCalm();
        return cluster;
    }

    private static SimServer follower(Simulation cluster) {
        return cluster.server(cluster.othersThan(cluster.awaitLeader().id()).get(0));
    }

    @Test
    void a_server_that_halts_before_it_has_issued_a_configuration_recovers_without_it() {
        Simulation cluster = calm(Simulation.of(3));
        SimServer leader = cluster.awaitLeader();
        NodeId added = cluster.add("D").id();
        leader.spoil(false);

        leader.perform(
                replica -> {
                    replica.change(adding("D"), new CompletableFuture<>());
                    replica.stop("a fault in the same iteration");
                },
                () -> "the leader adds D, and halts",
                0);

        assertThat(leader.status().configuration().contains(added)).isTrue();
        cluster.awaitCalm();
        assertThat(leader.status().configuration().contains(added)).isFalse();
    }

    @Test
    void log_time_advances_at_a_leader_whose_clock_went_back_at_its_restart() {
        Simulation cluster = calm(Simulation.of(3));
        SimServer successor = follower(cluster);
        long lastIndex = cluster.committed();
        successor.suspend(Duration.ofMinutes(1).toNanos());
        successor.crash();
        successor.start();
        cluster.run(SECOND.multipliedBy(2));
        cluster.network()
                .drop(message -> message instanceof Message.PreVoteRequest
                        && !message.envelope().from().equals(successor.id()));

        cluster.awaitLeader().crash();
        cluster.awaitUntil("the successor has committed", () -> cluster.committed() > lastIndex);

        assertThat(cluster.committedLog().entry(lastIndex + 1).timeMillis())
                .isGreaterThan(cluster.committedLog().entry(lastIndex).timeMillis());
    }

    @Test
    void a_server_that_is_added_in_the_idle_phase_is_started() {
        Simulation cluster = calm(Simulation.of(3).config(config -> config.sleeps(true)));
        SimServer leader = cluster.awaitLeader();
        SimServer added = cluster.add("D");
        cluster.eventQueue().in(SECOND.toNanos(), () -> {
            var _ = leader.change(adding("D"));
        });

        new QuiescencePhase(cluster, new Lots(1, "idle")).run();

        assertThat(added.starts()).isEqualTo(2);
    }

    @Test
    void a_late_response_to_an_address_that_another_log_has_taken_is_no_splice() {
        Simulation first = calm(Simulation.of(3));
        SimServer leader = first.awaitLeader();
        follower(first).pause(SECOND.toNanos());
        first.run(SECOND.dividedBy(2));
        leader.crash();
        Simulation second = Simulation.of(3).otherDisks().build();
        second.server(leader.id()).start();
        List<Message> sent = new ArrayList<>();
        first.network().drop(sent::add);

        first.sharesNetworkWith(second);
        first.run(SECOND);

        assertThat(sent)
                .anyMatch(message -> message instanceof Message.HeartbeatResponse
                        && message.envelope().to().equals(leader.id()));
        assertThat(first.checker().isRetired()).isFalse();
    }

    @Test
    void a_server_without_a_log_id_may_join_the_other_log() {
        Simulation first = calm(Simulation.of(3));
        first.add("D").crash();
        first.await(first.awaitLeader().change(adding("D")));
        Simulation second =
                Simulation.of(3).machine(Registers::new).otherDisks().build();
        SimServer empty = second.add("D");

        first.sharesNetworkWith(second);
        second.sharesNetworkWith(first);
        for (int slice = 0; slice < 100; slice++) {
            first.run(Duration.ofMillis(20));
            second.run(Duration.ofMillis(20));
        }

        assertThat(empty.status().logId()).isEqualTo(first.server("A").status().logId());
        assertThat(first.coverage().counts()).containsKey(Situation.SERVER_BETWEEN_LOGS);
    }

    @Test
    void leadership_may_pass_again_only_to_a_faster_machine() {
        assertThat(StallPhase.countChanges(List.of(6L, 5L, 4L))).isOne();
        assertThat(StallPhase.countChanges(List.of(6L, 5L, 5L, 6L))).isEqualTo(3);
    }

    @Test
    void a_step_is_late_only_from_the_end_of_a_pause_that_began_within_the_step_before() {
        long pauseEnd = 900;

        assertThat(GroupProcess.lateNanos(pauseEnd + 7, 100, pauseEnd, pauseEnd))
                .isEqualTo(7);
    }

    @Test
    void a_link_may_trim_an_append_only_while_the_one_before_is_missing() {
        Simulation cluster = calm(Simulation.of(3));
        SimServer leader = cluster.awaitLeader();
        SimServer follower = follower(cluster);
        List<Message.AppendRequest> appends = new ArrayList<>();
        cluster.network()
                .copy(message -> message instanceof Message.AppendRequest append
                        && append.envelope().to().equals(follower.id())
                        && !append.entries().isEmpty()
                        && appends.add(append));
        DeliveryChecker checker = new DeliveryChecker();
        cluster.await(leader.submit(Registers.set("x", 2)));
        cluster.await(leader.submit(Registers.set("x", 3)));
        cluster.awaitUntil("both appends are sent", () -> appends.size() >= 2);
        appends.forEach(append -> checker.onSend(leader, append));
        Message.AppendRequest second = appends.get(1);
        Message trimmed = new Message.AppendRequest(
                second.envelope(),
                second.term(),
                second.previous(),
                List.of(),
                second.leaderCommit(),
                second.readSequence());

        checker.onReceive(follower, trimmed);
        checker.onReceive(follower, appends.get(0));

        assertThatThrownBy(() -> checker.onReceive(follower, trimmed)).hasMessageContaining("nobody has sent");
    }
}
