package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.api.FakeLeader;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreMonitorTest {
    private static final long LIMIT_BYTES = 1_000_000;

    private final AtomicLong ownLimit = new AtomicLong(LIMIT_BYTES);
    private final StoreCapacity capacity = new StoreCapacity("A", ownLimit::get, new AtomicLong());

    private StoreMonitor monitor(OneNode cluster) {
        var monitor = new StoreMonitor(
                cluster.node().served(), Machines.of(capacity, new ChangeHistory(HistoryBudget.ofHeap())));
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
            StoreMonitor monitor = monitor(cluster);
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

            assertThat(polls(monitor(cluster), 0)).isTrue();
        }
    }

    @Test
    void a_new_member_is_polled_until_it_responds() throws Exception {
        try (OneNode cluster = OneNode.start();
                FakeLeader starting = new FakeLeader(exchange -> {
                    exchange.sendResponseHeaders(503, -1);
                    exchange.close();
                })) {
            StoreMonitor monitor = monitor(cluster);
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
