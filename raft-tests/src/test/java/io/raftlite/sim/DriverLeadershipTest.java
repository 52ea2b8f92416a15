package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a program moves the leadership of its {@link ReplicaDriver}, and hears of it. */
class DriverLeadershipTest {

    /** The program of each member is the list of the leaders that it has heard of. */
    private final DriverCluster<Journal, List<NodeId>> cluster =
            Journal.founded(DriverCluster.builder(3, 1, Journal::new, process -> {
                List<NodeId> leaders = new ArrayList<>();
                process.start().onLeaderChange(leaders::add);
                return leaders;
            }));

    private final String first = cluster.awaitLeader();
    private final String follower = first.equals("A") ? "B" : "A";

    @Test
    void a_transfer_makes_the_target_lead_and_every_listener_hears_of_it() {
        cluster.await(cluster.driver(first).transferLeadership(NodeId.of(follower)));
        cluster.awaitCalm();

        assertThat(cluster.leader()).contains(follower);
        for (String id : cluster.running()) {
            assertThat(cluster.program(id))
                    .startsWith(NodeId.NONE)
                    .filteredOn(leader -> !leader.isNone())
                    .containsExactly(NodeId.of(first), NodeId.of(follower));
        }
    }

    @Test
    void a_transfer_without_a_target_chooses_a_member_that_runs() {
        cluster.crash(follower);
        Journal.write(cluster, 1);

        cluster.await(cluster.driver(first).transferLeadership(NodeId.NONE));

        assertThat(cluster.awaitLeader()).isNotIn(first, follower);
    }

    @Test
    void an_assertion_that_fails_in_a_listener_fails_the_run() {
        AssertionError planted = new AssertionError("planted");
        cluster.driver(follower).onLeaderChange(leader -> {
            throw planted;
        });

        assertThatThrownBy(() -> cluster.run(Duration.ofSeconds(1)))
                .hasMessageContainingAll("a listener of " + follower, "planted", "seed 1")
                .hasRootCause(planted);
    }

    @Test
    void an_assertion_that_fails_in_a_listener_during_the_last_call_of_a_test_fails_its_seed() {
        assertThatThrownBy(() -> DriverCluster.forSeeds(1, 1, seed -> {
                    var own = Journal.founded(DriverCluster.builder(3, seed, Journal::new, DriverProcess::start));
                    own.driver("A")
                            .onLeaderChange(
                                    leader -> assertThat(leader).as("planted").isNull());
                    var _ = own.driver("A").stop();
                }))
                .hasMessageContainingAll("a listener of A", "planted");
    }

    @Test
    void an_unchecked_cluster_lets_a_listener_throw_but_not_fail_an_assertion() {
        var unchecked = Journal.founded(
                DriverCluster.builder(3, 1, Journal::new, DriverProcess::start).unchecked());
        unchecked.driver("A").onLeaderChange(leader -> {
            throw new IllegalStateException("provoked");
        });
        unchecked.run(Duration.ofSeconds(1));

        unchecked
                .driver("A")
                .onLeaderChange(leader -> assertThat(leader).as("planted").isNull());

        assertThatThrownBy(() -> unchecked.run(Duration.ofSeconds(1))).hasMessageContaining("planted");
    }

    @Test
    void a_follower_refuses_a_transfer() {
        assertThatThrownBy(() -> cluster.await(cluster.driver(follower).transferLeadership(NodeId.NONE)))
                .hasCauseInstanceOf(RaftException.NotLeader.class);
    }

    @Test
    void the_listener_of_an_isolated_leader_hears_of_no_leader_and_then_of_the_next() {
        cluster.isolate(first);
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.program(first)).endsWith(NodeId.of(first), NodeId.NONE);

        cluster.awaitCalm();

        assertThat(cluster.program(first)).endsWith(NodeId.of(first), NodeId.NONE, NodeId.of(cluster.awaitLeader()));
    }
}
