package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.Applied;
import io.raftlite.client.Consistency;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.ReadOptions;
import io.raftlite.client.Watch;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new cluster replaces another one at the same address, while a client of the old one keeps running. */
class ClientOfReplacedClusterTest {
    /** More entries than a new cluster writes by itself. */
    private static final int EARLIER = 20;

    private final URI address = URI.create("http://localhost:" + FreePorts.next());

    private RaftNode start() throws NodeException {
        RaftNode node = RaftNode.start(NodeConfig.builder("replaced", "A", Map.of("A", address))
                .inMemory()
                .build());
        node.ready().join();
        return node;
    }

    private RaftClient client() {
        return RaftClient.connect(List.of(address));
    }

    /** Writes until the log has reached an index. */
    private void fill(long index) {
        try (RaftClient filler =
                RaftClient.builder().endpoints(List.of(address)).sessions(false).build()) {
            Applied last = filler.set("filler", "").join();
            while (last.index() < index) {
                last = filler.set("filler", "").join();
            }
            assertThat(last.index()).isEqualTo(index);
        }
    }

    @Test
    void clients_of_the_old_and_the_new_cluster_whose_sessions_have_the_same_number_can_both_write() throws Exception {
        try (RaftClient old = client();
                RaftClient young = client()) {
            try (RaftNode replaced = start()) {
                fill(EARLIER);
                assertThat(old.increment("n", 1).join()).isEqualTo(1);
                assertThat(replaced.status().isLeader()).isTrue();
            }
            try (RaftNode successor = start()) {
                fill(EARLIER);

                for (long i = 1; i <= 3; i++) {
                    assertThat(young.increment("n", 1).join()).isEqualTo(2 * i - 1);
                    assertThat(old.increment("n", 1).join()).isEqualTo(2 * i);
                }

                assertThat(old.expiredSessions()).isEqualTo(1);
                assertThat(young.expiredSessions()).isZero();
                assertThat(successor.status().isLeader()).isTrue();
            }
        }
    }

    /** The keys may have changed before the new cluster came to that index. */
    @Test
    @Tag("long")
    void a_watch_does_not_continue_in_a_new_cluster_after_a_position_of_the_old_one() throws Exception {
        long index;
        String position;
        try (RaftNode replaced = start();
                RaftClient client = client();
                Watch watch = client.watchPrefix("config/", change -> {})) {
            fill(EARLIER);
            watch.await(EARLIER, Duration.ofMinutes(1));
            index = watch.index();
            position = watch.position();
            assertThat(replaced.status().isLeader()).isTrue();
            client.watchPrefix("config/", position, change -> {}).close();
        }
        try (RaftNode successor = start();
                RaftClient client = client()) {
            client.set("config/limit", "5").join();
            fill(index + 1);

            assertThatThrownBy(() -> client.watchPrefix("config/", position, change -> {}))
                    .isInstanceOfSatisfying(
                            Refused.class, refusal -> assertThat(refusal.code()).isEqualTo("history-gone"));
            assertThat(successor.status().isLeader()).isTrue();
        }
    }

    /** Otherwise the read would wait for an index that the new cluster may never reach. */
    @Test
    void a_read_after_a_write_of_the_old_cluster_is_refused_by_the_new_one() throws Exception {
        try (RaftClient client = client()) {
            Applied write;
            try (RaftNode replaced = start()) {
                fill(EARLIER);
                write = client.set("x", "1").join();
                assertThat(replaced.status().isLeader()).isTrue();
            }
            try (RaftNode successor = start()) {
                assertThatThrownBy(() -> client.get("x", ReadOptions.after(write, Consistency.STALE))
                                .join())
                        .hasCauseInstanceOf(Refused.class)
                        .extracting(failure -> ((Refused) failure.getCause()).code())
                        .isEqualTo("cluster-replaced");

                assertThat(client.get("x").join()).isEmpty();
                assertThat(successor.status().isLeader()).isTrue();
            }
        }
    }

    @Test
    void a_version_of_the_old_cluster_overwrites_nothing_in_the_new_one() throws Exception {
        try (RaftClient old = client();
                RaftClient young = client()) {
            long version;
            try (RaftNode replaced = start()) {
                fill(EARLIER);
                version =
                        old.transaction().set("balance", "100").submit().join().index();
                assertThat(replaced.status().isLeader()).isTrue();
            }
            try (RaftNode successor = start()) {
                // The session takes an index too.
                fill(version - 2);
                assertThat(young.transaction()
                                .set("balance", "7")
                                .submit()
                                .join()
                                .index())
                        .isEqualTo(version);

                assertThatThrownBy(() -> old.transaction()
                                .ifVersion("balance", version)
                                .set("balance", "101")
                                .submit()
                                .join())
                        .hasCauseInstanceOf(Refused.class)
                        .extracting(failure -> ((Refused) failure.getCause()).code())
                        .isEqualTo("cluster-replaced");

                assertThat(old.get("balance").join()).contains("7");
                assertThat(old.transaction()
                                .ifVersion("balance", version)
                                .set("balance", "8")
                                .submit()
                                .join()
                                .isDone())
                        .isTrue();
                assertThat(successor.status().isLeader()).isTrue();
            }
        }
    }
}
