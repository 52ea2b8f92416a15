package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.store.SimulatedStore;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases of the store whose leader is paused, or fails, before they expire. */
class LeaseScenariosTest {
    private static final long LEASE = 7;

    /** The time until another server leads, and until it notices that a lease has expired. */
    private static final Duration ELECTION = Duration.ofMillis(1_500);

    private long endedNanos;
    private Simulation cluster;

    private void start(int size, long seed) {
        StoreChangeLog changeLog = new StoreChangeLog(change -> {
            if (change.value().isEmpty()) {
                endedNanos = cluster.now();
            }
        });
        cluster = Simulation.of(size)
                .seed(seed)
                .machine(() -> new SimulatedStore(10_000, changeLog))
                .config(config -> config.snapshotBytes(500).logCacheBytes(400))
                .start();
    }

    private void open(SimServer leader, Duration ttl) {
        cluster.await(leader.submit(LeaseCommand.open(LEASE, ttl.toMillis())));
        Step key = new Step(Action.SET, "key", "value", LEASE, 0);
        cluster.await(leader.submit(new StoreTransaction(List.of(), List.of(key)).encoded()));
    }

    private static ByteBuffer renewal() {
        return LeaseCommand.renew(List.of(LEASE));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void a_paused_leader_cannot_prolong_a_lease(long seed) {
        start(3, seed);
        SimServer paused = cluster.awaitLeader();
        Duration ttl = Duration.ofSeconds(2);
        open(paused, ttl);
        long opened = cluster.now();

        if (seed % 2 == 0) {
            paused.pause(Duration.ofSeconds(6).toNanos());
        } else {
            paused.suspend(Duration.ofSeconds(6).toNanos());
        }
        CompletableFuture<Applied> renewed = paused.submit(renewal());
        cluster.run(Duration.ofSeconds(8));
        cluster.awaitCalm();

        assertThat(Duration.ofNanos(endedNanos - opened)).isBetween(ttl.minusMillis(10), ttl.plus(ELECTION));
        assertThat(renewed)
                .satisfiesAnyOf(
                        result -> assertThat(result).isCompletedExceptionally(),
                        result -> assertThat(LeaseCommand.expired(result.join().result()))
                                .containsExactly(LEASE));
        assertThat(LeaseCommand.expired(
                        cluster.await(cluster.awaitLeader().submit(renewal())).result()))
                .containsExactly(LEASE);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void an_idle_lease_lives_longer_by_one_election_at_most_when_its_leader_fails(long seed) {
        start(3, seed);
        SimServer leader = cluster.awaitLeader();
        Duration ttl = Duration.ofSeconds(20);
        open(leader, ttl);
        long opened = cluster.now();

        cluster.run(Duration.ofMillis(14_900));
        leader.crash();
        cluster.awaitUntil("the lease ends", () -> endedNanos > 0);

        assertThat(Duration.ofNanos(endedNanos - opened)).isBetween(ttl, ttl.plus(ELECTION));
    }

    @Test
    void a_lease_ends_in_an_idle_cluster_that_has_restarted_from_snapshots() {
        start(3, 1);
        open(cluster.awaitLeader(), Duration.ofSeconds(2));
        for (SimServer server : cluster.servers()) {
            cluster.awaitUntil("it has the key", () -> server.status().appliedIndex() == cluster.committed());
            cluster.await(server.takeSnapshot());
        }
        cluster.servers().forEach(SimServer::crash);
        cluster.servers().forEach(SimServer::start);

        cluster.awaitUntil("the lease ends", () -> endedNanos > 0);
        cluster.awaitCalm();

        assertThat(Duration.ofNanos(endedNanos))
                .isLessThan(Duration.ofSeconds(2 + 1).plus(ELECTION));
    }

    /**
     * The clock of the deposed leader is fast, so the entries that it still adds
     * have a later time than those of its successor.
     */
    @Test
    void a_new_leader_does_not_use_the_time_of_entries_that_a_snapshot_has_replaced() {
        start(5, 1);
        SimServer old = cluster.awaitLeader();
        List<NodeId> others = cluster.othersThan(old.id());
        SimServer late = cluster.server(others.get(0));
        old.clock().drift(200_000);
        cluster.run(Duration.ofSeconds(30));
        cluster.network().partition(List.of(old.id(), late.id()), others.subList(1, 4));
        var _ = old.submit(WordListMachine.bytes("SET lost=1"));
        cluster.awaitUntil(
                "another leads",
                () -> cluster.leader().filter(one -> one != old).isPresent());
        SimServer leader = cluster.awaitLeader();
        open(leader, Duration.ofSeconds(3));
        for (int i = 0; i < 50; i++) {
            cluster.await(leader.submit(WordListMachine.bytes("SET x=" + i)));
        }
        cluster.await(leader.takeSnapshot());

        cluster.network().heal();
        cluster.network().partition(List.of(old.id()), others);
        cluster.awaitUntil(
                "it has the snapshot",
                () -> late.status().lastIndex() == leader.status().lastIndex());
        cluster.await(leader.transfer(late.id()));
        cluster.awaitUntil("it leads", late::isLeader);

        assertThat(LeaseCommand.expired(cluster.await(late.submit(renewal())).result()))
                .isEmpty();
    }
}
