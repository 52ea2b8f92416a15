package io.raftlite.scenario;

import static io.raftlite.scenario.ClusterSteps.bytes;
import static io.raftlite.scenario.ClusterSteps.elect;
import static io.raftlite.scenario.ClusterSteps.failure;
import static io.raftlite.scenario.ClusterSteps.millis;
import static io.raftlite.scenario.ClusterSteps.number;
import static io.raftlite.scenario.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.raftlite.sim.Registers;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Repeated commands, which must not be applied twice. */
class SessionScenariosTest {
    private static Simulation.Builder registers() {
        return Simulation.of(3).machine(Registers::new);
    }

    private static Applied submit(Simulation cluster, Origin origin) {
        return cluster.await(cluster.awaitLeader().submit(bytes("add n 1"), origin));
    }

    private static long register(Simulation cluster) {
        return cluster.await(cluster.awaitLeader().register()).index();
    }

    /** The leader commits a command, and crashes before the client gets the result. */
    @Test
    void a_command_that_is_retried_after_the_leader_died_is_applied_once() {
        Simulation cluster = registers().start();
        SimServer leader = elect(cluster, "A");
        Origin origin = new Origin.InSession(register(cluster), 1, 0);
        CompletableFuture<Applied> inFlight = leader.submit(bytes("add n 1"), origin);
        cluster.awaitUntil(
                "B has the command",
                () -> cluster.server("B").storage().last().index()
                        == leader.storage().last().index());
        leader.crash();
        assertThat(failure(cluster, inFlight)).isInstanceOf(RaftException.OutcomeUnknown.class);

        Applied retried = submit(cluster, origin);
        Applied again = submit(cluster, origin);

        assertThat(number(retried)).isEqualTo(1);
        assertThat(again).isEqualTo(new Applied(retried.result(), retried.index(), retried.term(), true));
        cluster.awaitCalm();
    }

    @Test
    void a_command_that_is_retried_behind_a_snapshot_is_applied_once() {
        Simulation cluster = registers()
                .config(config -> config.logCacheBytes(100).snapshotBytes(300))
                .start();
        SimServer laggard = cluster.server("B");
        elect(cluster, "A");
        long session = register(cluster);
        laggard.crash();
        Applied first = submit(cluster, new Origin.InSession(session, 1, 0));
        Applied keyed = submit(cluster, new Origin.Keyed("key"));
        for (int i = 0; i < 40; i++) {
            write(cluster, "set x " + i);
        }
        laggard.start();
        cluster.awaitCalm();
        assertThat(laggard.storage().cut().index()).isGreaterThan(keyed.index());

        laggard.campaign();
        cluster.run(millis(100));
        cluster.awaitUntil("B is led, or leads", () -> cluster.leader().isPresent());
        cluster.await(cluster.awaitLeader().transfer(laggard.id()));
        cluster.awaitUntil("B leads", laggard::isLeader);
        Applied again = submit(cluster, new Origin.InSession(session, 1, 0));
        Applied keyedAgain = submit(cluster, new Origin.Keyed("key"));

        assertThat(again).isEqualTo(new Applied(first.result(), first.index(), first.term(), true));
        assertThat(keyedAgain).isEqualTo(new Applied(keyed.result(), keyed.index(), keyed.term(), true));
        assertThat(number(submit(cluster, new Origin.InSession(session, 2, 1)))).isEqualTo(3);
    }

    @Test
    void commands_of_one_session_may_overtake_each_other() {
        Simulation cluster = registers().start();
        long session = register(cluster);

        Applied second = submit(cluster, new Origin.InSession(session, 2, 0));
        Applied first = submit(cluster, new Origin.InSession(session, 1, 0));

        assertThat(number(second)).isEqualTo(1);
        assertThat(number(first)).isEqualTo(2);
    }

    @Test
    void what_a_client_has_seen_is_not_returned_again() {
        Simulation cluster = registers().start();
        long session = register(cluster);
        submit(cluster, new Origin.InSession(session, 1, 0));
        submit(cluster, new Origin.InSession(session, 2, 1));

        CompletableFuture<Applied> old =
                cluster.awaitLeader().submit(bytes("add n 1"), new Origin.InSession(session, 1, 0));

        assertThat(failure(cluster, old))
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        rejected ->
                                assertThat(rejected.reason()).isEqualTo(RaftException.Rejected.Reason.ALREADY_SEEN));
    }

    /**
     * An expired session must not apply a command twice: a client that returns after an hour must open another session.
     */
    @Test
    void a_session_that_was_idle_for_an_hour_has_expired_on_every_server() {
        Simulation cluster = registers()
                .config(config -> config.heartbeat(Duration.ofSeconds(10))
                        .electionTimeout(Duration.ofSeconds(60))
                        .diskStallTimeout(Duration.ofSeconds(60)))
                .build();
        cluster.servers().forEach(SimServer::start);
        elect(cluster, "A");
        long idle = register(cluster);
        long busy = register(cluster);
        submit(cluster, new Origin.InSession(idle, 1, 0));
        cluster.run(Duration.ofMinutes(40));
        submit(cluster, new Origin.InSession(busy, 1, 0));
        cluster.run(Duration.ofMinutes(40));

        CompletableFuture<Applied> late =
                cluster.awaitLeader().submit(bytes("add n 1"), new Origin.InSession(idle, 1, 0));

        assertThat(failure(cluster, late))
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        rejected ->
                                assertThat(rejected.reason()).isEqualTo(RaftException.Rejected.Reason.SESSION_EXPIRED));
        assertThat(submit(cluster, new Origin.InSession(busy, 1, 0)).replayed()).isTrue();
        assertThat(number(submit(cluster, new Origin.InSession(busy, 2, 1)))).isEqualTo(3);
    }

    /**
     * Accepting the new idempotency key would evict an earlier one too soon, and a retry of that command would be
     * applied again.
     */
    @Test
    void a_new_key_is_refused_for_two_minutes_if_there_is_no_capacity_for_it_at_any_leader() {
        Simulation cluster = registers().maxRecentKeys(1).start();
        SimServer old = elect(cluster, "A");
        Applied first = submit(cluster, new Origin.Keyed("first"));
        old.crash();

        CompletableFuture<Applied> refused = cluster.awaitLeader().submit(bytes("add n 1"), new Origin.Keyed("second"));
        assertThat(failure(cluster, refused)).isInstanceOf(RaftException.Overloaded.class);
        Applied again = submit(cluster, new Origin.Keyed("first"));
        cluster.run(Duration.ofMinutes(2));
        Applied second = submit(cluster, new Origin.Keyed("second"));

        assertThat(again).isEqualTo(new Applied(first.result(), first.index(), first.term(), true));
        assertThat(number(second)).isEqualTo(2);
    }

    /**
     * The state machine takes a while to read its snapshot; the keys of the commands after the snapshot must be known
     * before that ends.
     */
    @Test
    void a_leader_remembers_the_keys_behind_its_snapshot_after_a_restart() {
        Simulation cluster =
                Simulation.of(1).machine(Registers::new).maxRecentKeys(1).start();
        SimServer alone = cluster.awaitLeader();
        write(cluster, "set x 1");
        cluster.await(alone.takeSnapshot());
        submit(cluster, new Origin.Keyed("first"));
        // This second write stores a commit index on the disk that includes the first command.
        write(cluster, "set x 2");
        alone.crash();
        alone.start();

        CompletableFuture<Applied> second = cluster.awaitLeader().submit(bytes("add n 1"), new Origin.Keyed("second"));

        assertThat(failure(cluster, second))
                .as("there is room for one key, and the first takes it")
                .isInstanceOf(RaftException.Overloaded.class);
    }

    @Test
    void a_result_that_was_lost_is_returned_again_by_the_next_leader() {
        Simulation cluster = registers().start();
        SimServer old = elect(cluster, "A");
        Origin origin = new Origin.InSession(register(cluster), 1, 0);
        cluster.network()
                .drop(message -> message instanceof Message.AppendResponse
                        && message.envelope().to().equals(NodeId.of("A")));
        CompletableFuture<Applied> inFlight = old.submit(bytes("add n 1"), origin);
        cluster.run(millis(50));
        assertThat(inFlight).isNotDone();
        old.crash();
        cluster.network().heal();

        Applied retried = submit(cluster, origin);

        assertThat(retried.replayed()).isTrue();
        assertThat(number(retried)).isEqualTo(1);
        cluster.awaitCalm();
    }
}
