package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.node.api.FakeLeader;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CommonVersionTest {
    private static final class Newer extends EmbeddedCluster.Numbers {
        @Override
        public int commandVersion() {
            return 3;
        }
    }

    private static NodeConfig config() {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        return NodeConfig.builder("numbers", "A", Map.of("A", address))
                .inMemory()
                .build();
    }

    private static void awaitVersion(RaftNode node, int version) {
        await().atMost(Duration.ofMinutes(1)).until(node::commonVersion, found -> found == version);
    }

    @Test
    @Tag("long")
    void the_lowest_version_of_all_members_is_common() throws Exception {
        AtomicReference<String> status = new AtomicReference<>("{\"term\":1}");
        try (RaftNode node = RaftNode.start(config(), new Newer());
                FakeLeader member = new FakeLeader(exchange -> {
                    byte[] body = status.get().getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                })) {
            awaitVersion(node, 3);

            node.change(ConfigurationChange.of(new ConfigurationChange.Add(
                            NodeId.of("B"), member.address().toString(), false)))
                    .join();
            awaitVersion(node, 1);

            status.set("{\"term\":1,\"commandLevel\":2}");
            awaitVersion(node, 2);

            status.set("{\"term\":1,\"commandLevel\":4}");
            awaitVersion(node, 3);
        }
    }

    @Test
    void a_program_without_versions_has_the_first() throws Exception {
        try (RaftNode node = RaftNode.start(config(), new EmbeddedCluster.Numbers())) {
            assertThat(node.commonVersion()).isEqualTo(1);
        }
    }
}
