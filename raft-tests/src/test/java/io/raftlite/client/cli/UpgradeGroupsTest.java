package io.raftlite.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.ports.FreePorts;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which groups {@code members upgrade} raises. */
class UpgradeGroupsTest {
    @Test
    void an_upgrade_includes_the_catalog_which_has_the_version_of_new_stores() throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig config =
                NodeConfig.builder("shop", "A", Map.of("A", address)).inMemory().build();
        try (RaftGroups node = RaftGroups.builder(config).stores().start()) {
            node.create("orders", "store", 1, Duration.ofMinutes(1)).get(1, MINUTES);
            ByteArrayOutputStream output = new ByteArrayOutputStream();

            int exitCode = ClientInternals.run(
                    List.of("members", "upgrade", "--yes"), Map.of("RAFT_ENDPOINTS", address.toString()), output);

            assertThat(output.toString(UTF_8)).contains("orders", "_catalog");
            assertThat(exitCode).isZero();
        }
    }
}
