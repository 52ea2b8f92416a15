package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.api.FakeLeader;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreMonitorTest {
    private static final long LIMIT_BYTES = 1_000_000;

    private final AtomicLong ownLimit = new AtomicLong(LIMIT_BYTES);
    private final StoreCapacity capacity = new StoreCapacity("A", ownLimit::get, new AtomicLong());

    private StoreMonitor monitor(RaftNode node) {
        var monitor = new StoreMonitor(node.served(), Machines.of(capacity, new ChangeHistory(HistoryBudget.ofHeap())));
        monitor.learnLimit(0);
        return monitor;
    }

    private boolean polls(StoreMonitor monitor, long round) {
        long changed = ownLimit.incrementAndGet();
        monitor.learnLimit(round);
        return capacity.limitBytes() == changed;
    }

    @Test
    void limits_are_polled_again_only_in_the_next_round_or_after_the_size_has_changed() throws Exception {
        try (OneNode cluster = OneNode.start()) {
            StoreMonitor monitor = monitor(cluster.node());
            assertThat(polls(monitor, 0)).isFalse();

            capacity.holds(1);
            assertThat(polls(monitor, 0)).isTrue();
            assertThat(polls(monitor, 0)).isFalse();

            assertThat(polls(monitor, 1)).isTrue();
        }
    }

    @Test
    void a_nearly_full_store_polls_although_it_cannot_grow() throws Exception {
        try (OneNode cluster = OneNode.start()) {
            capacity.holds(LIMIT_BYTES - 1);

            assertThat(polls(monitor(cluster.node()), 0)).isTrue();
        }
    }

    @Test
    void a_group_keeps_polling_because_other_stores_may_grow(@TempDir Path directory) throws Exception {
        NodeConfig config = NodeConfig.builder(
                        "raft", "A", Map.of("A", URI.create("http://localhost:" + FreePorts.next())))
                .data(directory)
                .build();
        try (RaftGroups groups = RaftGroups.start(config)) {
            RaftNode store = groups.store("orders");
            store.ready().join();

            assertThat(polls(monitor(store), 0)).isTrue();
        }
    }

    @Test
    @Tag("long")
    void an_unchanged_store_learns_a_new_limit_in_the_next_round(@TempDir Path directory) throws Exception {
        AtomicLong limit = new AtomicLong(2_000);
        // With tokens, a round has five seconds.
        Path tokens = Files.writeString(directory.resolve("tokens"), "ops admin sha256:" + "0".repeat(64) + "\n");
        StoreMachine machine = Machines.named("A");
        try (FakeLeader small = new FakeLeader(exchange -> {
            byte[] status = ("{\"storeLimitBytes\":" + limit + "}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, status.length);
            exchange.getResponseBody().write(status);
            exchange.close();
        })) {
            NodeConfig config = Flags.config(
                    "id",
                    "A",
                    "port",
                    "" + FreePorts.next(),
                    "peers",
                    small.address().toString(),
                    "in-memory",
                    "true",
                    "tokens",
                    tokens.toString());
            try (RaftNode _ = OneNode.startNode(config, machine)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> machine.capacity().limitBytes() == 2_000);

                limit.set(1_000);

                await().atMost(Duration.ofMinutes(1))
                        .until(() -> machine.capacity().limitBytes() == 1_000);
            }
        }
    }

    @Test
    void a_new_member_is_polled_until_it_responds() throws Exception {
        try (OneNode cluster = OneNode.start();
                FakeLeader starting = new FakeLeader(exchange -> {
                    exchange.sendResponseHeaders(503, -1);
                    exchange.close();
                })) {
            StoreMonitor monitor = monitor(cluster.node());
            var add = new ConfigurationChange.Add(
                    NodeId.of("B"), starting.address().toString(), false);
            cluster.node().change(ConfigurationChange.of(add)).join();
            await().until(() ->
                    cluster.node().status().configuration().members().size() == 2);

            assertThat(polls(monitor, 0)).isTrue();
            assertThat(polls(monitor, 0)).isTrue();
        }
    }

    /** A follower may become leader while the smallest voter is unreachable. With tokens, it enforces client quotas. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_does_not_lead_knows_the_smallest_limit_too(boolean hasTokens, @TempDir Path directory)
            throws Exception {
        byte[] status = "{\"storeLimitBytes\":1000}".getBytes(StandardCharsets.UTF_8);
        Path tokens = Files.writeString(directory.resolve("tokens"), "ops admin sha256:" + "0".repeat(64) + "\n");
        StoreMachine machine = Machines.named("A");
        try (FakeLeader small = new FakeLeader(exchange -> {
            exchange.sendResponseHeaders(200, status.length);
            exchange.getResponseBody().write(status);
            exchange.close();
        })) {
            NodeConfig config = Flags.config(
                    "id",
                    "A",
                    "port",
                    "" + FreePorts.next(),
                    "peers",
                    small.address().toString(),
                    "in-memory",
                    "true",
                    hasTokens ? "tokens" : "cluster",
                    hasTokens ? tokens.toString() : "care");

            try (RaftNode node = OneNode.startNode(config, machine)) {
                while (machine.capacity().limitBytes() != 1_000) {
                    Thread.onSpinWait();
                }
                assertThat(node.status().isLeader()).isFalse();
            }
        }
    }
}
