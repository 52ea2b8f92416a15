package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.replica.Consistency;
import io.raftlite.typed.Indexed;
import io.raftlite.typed.TypedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The typed calls and the listener that a {@link ReplicaDriver} shares with a node. */
class DriverTypedCallsTest {
    static final class Sum extends TypedMachine<Long, Long, Long> {
        private long value;

        @Override
        protected Long apply(Long amount) {
            value += amount;
            return value;
        }

        @Override
        protected Long query(Long ignored) {
            return value;
        }

        @Override
        protected Long state() {
            return value;
        }

        @Override
        protected void restore(Long state) {
            value = state;
        }
    }

    private final Sum codecs = new Sum();
    private final DriverCluster<Sum, ReplicaDriver> cluster =
            DriverCluster.builder(3, 1, Sum::new, DriverProcess::start).build();
    private final String leader = start();
    private final String follower = leader.equals("A") ? "B" : "A";

    private String start() {
        cluster.founders().forEach(cluster::start);
        return cluster.awaitLeader();
    }

    @Test
    void a_stale_read_reflects_the_index_of_a_command_and_needs_no_leader() {
        Indexed<Long> added = cluster.await(cluster.driver(leader).submitIndexed(codecs, 4L, "once"));
        ReplicaDriver member = cluster.driver(follower);

        assertThat(cluster.await(member.readIndexed(codecs, 0L, Consistency.STALE, added.index())))
                .isEqualTo(added);
        cluster.isolate(follower);
        assertThat(cluster.await(member.read(codecs, 0L, Consistency.STALE))).isEqualTo(4);
        assertThat(cluster.await(member.read(() -> cluster.machine(follower).value, Consistency.STALE)))
                .isEqualTo(4);
        assertThatThrownBy(() -> cluster.await(member.read(codecs, 0L))).hasMessageContaining("leader");
    }

    @Test
    void a_listener_hears_when_a_new_member_gets_its_vote_but_not_of_commands() {
        List<Status> heard = new ArrayList<>();
        cluster.awaitCalm();
        cluster.driver(follower).onChange(heard::add);
        cluster.await(cluster.driver(leader).submit(codecs, 1L));
        cluster.awaitCalm();
        assertThat(heard).singleElement().extracting(Status::leader).isEqualTo(NodeId.of(leader));

        cluster.join("D");
        cluster.await(cluster.driver(leader)
                .change(ConfigurationChange.of(new ConfigurationChange.Add(NodeId.of("D"), "D", true))));

        assertThat(cluster.runUntil(
                        Duration.ofMinutes(1),
                        () -> heard.getLast().configuration().voters().contains(NodeId.of("D"))))
                .isTrue();
    }
}
