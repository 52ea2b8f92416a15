package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new cluster has a leader before it has risen to its first version, with one entry for each version. */
class FirstVersionTest {
    /** Has the versions 3 to 5, like the store, and waits in one migration. */
    private static final class SlowMigration implements StateMachine {
        final CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
        final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        private final int version;

        SlowMigration(int version) {
            this.version = version;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(3, 5));
        }

        @Override
        public void migrate(ApplyContext entry) {
            if (entry.version() == version) {
                hasBegun.complete(true);
                mayEnd.join();
            }
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            return ByteBuffer.allocate(0);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return ByteBuffer.allocate(0);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[0]);
        }

        @Override
        public void restore(InputStream snapshot) {}
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void the_health_of_a_new_cluster_names_no_version_while_it_rises(int next) throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig config =
                NodeConfig.builder("shop", "A", Map.of("A", address)).inMemory().build();
        SlowMigration machine = new SlowMigration(next);
        try (RaftNode node = RaftNode.start(config, machine);
                RaftClient client = RaftClient.builder()
                        .endpoints(List.of(address))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            try {
                machine.hasBegun.join();

                assertThat(node.versionStatus().orElseThrow().inForce()).isEqualTo(next - 1);
                assertThat(client.admin().status().findings())
                        .noneMatch(finding -> finding.what().contains("is in force"));
            } finally {
                machine.mayEnd.complete(true);
            }
        }
    }
}
