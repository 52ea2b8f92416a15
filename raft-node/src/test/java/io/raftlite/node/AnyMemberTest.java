package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.node.store.OneNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three members in one process: requests to a follower work like requests to the leader. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AnyMemberTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** It starts no election, and no member transfers leadership to it. */
    private static final String FOLLOWER = "A";

    private final Map<String, URI> members = new TreeMap<>();
    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private Path data;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        data = directory;
        for (String id : List.of("A", "B", "C")) {
            members.put(id, URI.create("http://127.0.0.1:" + FreePorts.next()));
        }
        for (String id : members.keySet()) {
            start(id);
        }
    }

    private void start(String id) throws NodeException {
        NodeConfig config = NodeConfig.builder("sums", id, members)
                .data(data.resolve(id))
                .priority(id.equals(FOLLOWER) ? 0 : 100)
                .build();
        nodes.put(id, RaftNode.start(config, new Sum()));
    }

    @AfterAll
    void stop() {
        nodes.values().parallelStream().forEach(RaftNode::close);
    }

    /** The follower has priority 0, but leads for a moment if it has the most complete log. */
    private RaftNode leader() throws Exception {
        return nodes.get(follower()
                .await(status -> !status.leader().isNone() && !status.isLeader(), LIMIT)
                .get(60, TimeUnit.SECONDS)
                .leader()
                .value());
    }

    private RaftNode follower() {
        return nodes.get(FOLLOWER);
    }

    /** Returns the sum of all commands before. */
    private long sum() throws Exception {
        return number(follower().read(ByteBuffer.allocate(0)));
    }

    private static long number(CompletableFuture<Applied> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS).result().getLong();
    }

    @Test
    void each_method_works_at_a_follower() throws Exception {
        RaftNode follower = follower();
        long before = sum();

        assertThat(number(follower.submit(Sum.number(5)))).isEqualTo(before + 5);
        assertThat(number(follower.submit(Sum.number(6), new Origin.Keyed("k"))))
                .isEqualTo(before + 11);
        Applied again = follower.submit(Sum.number(6), new Origin.Keyed("k")).get(60, TimeUnit.SECONDS);
        assertThat(again.replayed()).isTrue();
        assertThat(again.result().getLong()).isEqualTo(before + 11);
        long session = follower.register().get(60, TimeUnit.SECONDS).index();
        assertThat(number(follower.submit(Sum.number(1), new Origin.InSession(session, 1, 0))))
                .isEqualTo(before + 12);
        assertThat(sum()).isEqualTo(before + 12);
        follower.change(ConfigurationChange.of(
                        new ConfigurationChange.Add(NodeId.of("D"), "http://127.0.0.1:" + OneNode.closedPort(), false)))
                .get(60, TimeUnit.SECONDS);
        // The other two may have committed the change without this follower.
        follower.await(status -> status.configuration().contains(NodeId.of("D")), LIMIT)
                .get(60, TimeUnit.SECONDS);
        assertThatThrownBy(() -> follower.submit(ByteBuffer.allocate(1)).get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("send 8 bytes");
    }

    @Test
    @Tag("long")
    void a_client_has_half_of_the_sessions_at_most_under_the_next_leader_too() throws Exception {
        for (int i = 0; i < 4; i++) {
            RaftNode leader = leader();
            // Some may fail, if the leader changes meanwhile.
            CompletableFuture.allOf(
                            Stream.generate(() -> leader.served().calls().register("greedy"))
                                    .limit(1_000)
                                    .toArray(CompletableFuture<?>[]::new))
                    .handle((opened, failure) -> null)
                    .get(60, TimeUnit.SECONDS);
        }
        int more = 0;
        while (opens("greedy")) {
            more++;
        }
        assertThat(more).isBetween(1, 5_000);

        RaftNode left = leader();
        Handover.to(nodes.get(left == nodes.get("B") ? "C" : "B"));

        assertThat(opens("greedy")).isFalse();
        assertThat(opens("modest")).isTrue();
    }

    /** Opens a session, and returns whether the client may have another one. Without a leader, nothing has happened. */
    private boolean opens(String client) throws Exception {
        while (true) {
            try {
                leader().served().calls().register(client).get(60, TimeUnit.SECONDS);
                return true;
            } catch (ExecutionException failure) {
                if (failure.getCause() instanceof RaftException.Overloaded full) {
                    assertThat(full).hasMessageContaining("5000 sessions");
                    return false;
                }
                assertThat(failure).hasCauseInstanceOf(RaftException.NotLeader.class);
            }
        }
    }

    @Test
    void commands_of_one_thread_are_applied_in_their_order() throws Exception {
        RaftNode follower = follower();
        long before = sum();
        List<CompletableFuture<Applied>> futures = new ArrayList<>();

        for (int i = 0; i < 3_000; i++) {
            futures.add(follower.submit(Sum.number(1)));
        }

        for (int i = 0; i < futures.size(); i++) {
            assertThat(number(futures.get(i))).isEqualTo(before + i + 1);
        }
    }

    @Test
    void large_results_that_do_not_fit_in_memory_together_all_arrive() throws Exception {
        List<CompletableFuture<Applied>> futures = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            futures.add(follower().submit(Sum.number(0)));
        }

        for (CompletableFuture<Applied> future : futures) {
            assertThat(future.get(60, TimeUnit.SECONDS).result().remaining()).isEqualTo(Sum.LARGE_BYTES);
        }
    }

    @Test
    @Tag("long")
    void each_command_is_applied_once_though_leaders_come_and_go() throws Exception {
        RaftNode asked = follower();
        long before = sum();
        List<CompletableFuture<Applied>> futures = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 200; i++) {
                futures.add(asked.submit(Sum.number(1)));
            }
            killLeader();
            for (int i = 0; i < 200; i++) {
                futures.add(asked.submit(Sum.number(1)));
            }
        }

        for (CompletableFuture<Applied> future : futures) {
            future.get(60, TimeUnit.SECONDS);
        }
        assertThat(sum()).isEqualTo(before + futures.size());
    }

    /** Stops the leader abruptly, and starts it again. */
    private void killLeader() throws Exception {
        RaftNode leader = leader();
        leader.group().halt(new AssertionError("the test ends this node"));
        leader.close();
        start(leader.config().name());
    }

    @Test
    void a_program_that_closes_its_node_gets_a_result_for_every_call() throws Exception {
        RaftNode follower = follower();
        List<CompletableFuture<Applied>> futures = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            futures.add(follower.submit(Sum.number(1)));
        }

        follower.close();

        start(FOLLOWER);
        for (CompletableFuture<Applied> future : futures) {
            // Runs on the pool, so it may come a little after the end of the node.
            assertThat(future.handle((done, failure) -> true).get(60, TimeUnit.SECONDS))
                    .isTrue();
        }
        assertThatThrownBy(() -> follower.submit(Sum.number(1)).get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(RaftException.NodeStopped.class);
    }
}
