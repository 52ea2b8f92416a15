package io.raftlite.scenario;

import static io.raftlite.scenario.ClusterSteps.awaitBound;
import static io.raftlite.scenario.ClusterSteps.elect;
import static io.raftlite.scenario.ClusterSteps.ids;
import static io.raftlite.scenario.ClusterSteps.millis;
import static io.raftlite.scenario.ClusterSteps.number;
import static io.raftlite.scenario.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.sim.Faults;
import io.raftlite.sim.Registers;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Followers get the heartbeats of leader A, but cannot connect to it. */
class UnreachableLeaderScenariosTest {
    private static final NodeId A = NodeId.of("A");

    private static Simulation ledByA(Simulation.Builder builder) {
        Simulation cluster = builder.machine(Registers::new).start();
        elect(cluster, "A");
        awaitBound(cluster);
        write(cluster, "set x 1");
        cluster.run(millis(2_000));
        assertThat(cluster.server("A").isLeader()).isTrue();
        return cluster;
    }

    /** Reports to followers that they cannot connect to A, twice in each election timeout, like the transport. */
    private static void report(Simulation cluster, int electionTimeouts, String... followers) {
        for (int i = 0; i < 2 * electionTimeouts; i++) {
            for (String follower : followers) {
                cluster.server(follower).unreachable(A);
                cluster.run(millis(250 / followers.length));
            }
        }
    }

    @ParameterizedTest(name = "leases: {0}, quiescent: {1}")
    @CsvSource({"false, false", "true, false", "false, true"})
    void a_majority_elects_another_leader_that_stays(boolean leases, boolean quiesces) {
        Simulation cluster = ledByA(
                Simulation.of(3).config(config -> config.leaseReads(leases).sleeps(quiesces)));

        report(cluster, 2, "B", "C");
        SimServer next = cluster.awaitLeader();
        long term = next.status().term();
        report(cluster, 10, "B", "C");

        assertThat(next.id()).isNotEqualTo(A);
        assertThat(cluster.awaitLeader().status().term()).isEqualTo(term);
        cluster.awaitCalm();
    }

    /** The promise for A's lease keeps a follower from asking for pre-votes until the next heartbeat has come. */
    @Test
    void followers_that_are_refused_after_each_heartbeat_elect_another_leader() {
        Simulation cluster = ledByA(Simulation.of(3).config(config -> config.leaseReads(true)));

        for (int time = 0; time < 2_000; time += 5) {
            SimServer follower = cluster.server(time % 10 == 0 ? "B" : "C");
            follower.disconnected(A);
            if (time % 125 == 0) {
                follower.unreachable(A);
            }
            cluster.run(millis(5));
        }

        assertThat(cluster.awaitLeader().id()).isNotEqualTo(A);
    }

    /** A still gets commands, from its own program or on open connections, so each log is outdated when it is compared. */
    @ParameterizedTest(name = "{0} servers, seed {1}")
    @CsvSource({"3, 0", "3, 1", "3, 2", "3, 3", "5, 0", "5, 1"})
    void a_busy_leader_is_replaced_too(int size, long seed) {
        Simulation cluster = ledByA(Simulation.of(size).seed(seed));
        cluster.faults(Faults.NONE.withDelay(millis(20), millis(22)));
        SimServer busy = cluster.server("A");

        for (int time = 0; time < 4_000 && cluster.leader().orElse(busy) == busy; time += 5) {
            var _ = busy.submit(Registers.add("x", 1));
            if (time % 250 == 0) {
                cluster.servers().forEach(server -> server.unreachable(A));
            }
            cluster.run(millis(5));
        }

        assertThat(cluster.leader().orElse(busy).id()).isNotEqualTo(A);
        cluster.awaitCalm();
    }

    /** The pre-vote ignores the log of B, but the vote must not. */
    @Test
    void a_challenger_that_lacks_a_committed_entry_is_not_elected() {
        Simulation cluster = ledByA(Simulation.of(3));
        long term = cluster.server("A").status().term();
        cluster.network()
                .drop(message -> message instanceof Message.AppendRequest append
                        && append.term() == term
                        && append.envelope().to().equals(NodeId.of("B")));
        write(cluster, "set x 2");
        cluster.network().partition(ids("A"), ids("B", "C"));
        cluster.network().cut(NodeId.of("C"), NodeId.of("B"));
        cluster.server("C").unreachable(A);
        cluster.run(millis(10));
        cluster.network().heal(NodeId.of("C"), NodeId.of("B"));

        cluster.server("B").unreachable(A);
        cluster.run(millis(20));

        assertThat(cluster.server("B").status().term()).isEqualTo(term + 1);
        assertThat(cluster.server("B").isLeader()).isFalse();
        cluster.awaitUntil("C leads", cluster.server("C")::isLeader);
        assertThat(number(write(cluster, "add x 1"))).isEqualTo(3);
    }

    @ParameterizedTest(name = "{1} of {0}")
    @CsvSource({"2, B", "3, B", "4, B C", "5, B C"})
    void a_minority_leaves_the_leader_in_its_term(int size, String followers) {
        Simulation cluster = ledByA(Simulation.of(size));
        long term = cluster.server("A").status().term();

        report(cluster, 10, followers.split(" "));

        assertThat(cluster.servers()).allSatisfy(server -> {
            assertThat(server.status().leader()).isEqualTo(A);
            assertThat(server.status().term()).isEqualTo(term);
        });
    }

    @Test
    void a_follower_that_cannot_connect_still_counts_for_the_quorum() {
        Simulation cluster = ledByA(Simulation.of(3));
        cluster.server("C").crash();

        report(cluster, 10, "B");

        assertThat(cluster.server("A").isLeader()).isTrue();
        assertThat(number(write(cluster, "add x 1"))).isEqualTo(2);
    }

    @Test
    void faults_at_different_times_do_not_add_up() {
        Simulation cluster = ledByA(Simulation.of(3));

        report(cluster, 1, "B");
        cluster.run(millis(500));
        report(cluster, 1, "C");

        assertThat(cluster.server("A").isLeader()).isTrue();
    }

    /** The followers are cut off while they challenge A, so that A does not learn of its successor. */
    @Test
    void a_challenge_does_not_break_the_lease_of_the_leader() {
        for (int seed = 0; seed < 40; seed++) {
            Simulation cluster = ledByA(Simulation.of(3).seed(seed).config(config -> config.leaseReads(true)));
            Random random = new Random(seed);
            report(cluster, 1, "B");
            cluster.run(millis(random.nextInt(100)));
            cluster.network().partition(ids("A"), ids("B", "C"));
            while (!cluster.server("B").isLeader() && !cluster.server("C").isLeader()) {
                cluster.server(random.nextBoolean() ? "B" : "C").unreachable(A);
                cluster.run(millis(20));
            }
            write(cluster, "set x 2");

            CompletableFuture<Applied> read = cluster.server("A").read(Registers.get("x"), Consistency.LEASE);
            cluster.run(millis(1));

            assertThat(read.isDone() && !read.isCompletedExceptionally())
                    .as("A serves a read with seed %d", seed)
                    .isFalse();
        }
    }
}
