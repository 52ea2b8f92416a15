package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.api.FakeLeader;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreMonitorTest {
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
