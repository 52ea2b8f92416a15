package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node does with the mistakes in a first draft of a program. */
class FaultyProgramTest {
    private final URI address = URI.create("http://127.0.0.1:" + FreePorts.next());

    @TempDir
    Path data;

    private NodeConfig.Builder config() {
        return NodeConfig.builder("shop", "A", Map.of("A", address)).data(data);
    }

    @ParameterizedTest
    @CsvSource({"false, Order[pieces=7]", "true, (6 bytes)"})
    void halt_and_check_name_the_command_that_has_thrown(boolean hides, String text) throws Exception {
        NodeConfig config = config().hideCommands(hides).build();
        Shop shop = new Shop(1, pieces -> 1 / (pieces - 7));
        try (RaftNode node = RaftNode.start(config, shop)) {
            var unused = node.submit(shop, new Shop.Order(7));

            assertThatThrownBy(() -> node.stopped().get(1, MINUTES)).hasMessageContaining("; it was applying " + text);
        }
        assertThatThrownBy(() -> RaftNode.check(config, new Shop(1, pieces -> 1 / (pieces - 7))))
                .hasMessageContaining("; it was applying " + text);
    }

    @Test
    void halt_names_the_migration_that_has_thrown() throws Exception {
        Shop shop = new Shop(3, pieces -> 0);
        try (RaftNode node = RaftNode.start(config().build(), shop)) {
            node.submit(shop, new Shop.Order(1)).get(1, MINUTES);
            var unused = node.raiseVersion(3);

            assertThatThrownBy(() -> node.stopped().get(1, MINUTES)).hasMessageContaining("was applying (version 3)");
        }
    }

    @Test
    void check_tries_each_pending_migration() throws Exception {
        order(new Shop(1, pieces -> 0));

        RaftNode.check(config().build(), new Shop(2, pieces -> 0));
        assertThatThrownBy(() -> RaftNode.check(config().build(), new Shop(3, pieces -> 0)))
                .hasMessageContaining("the migration to version 3 fails")
                .hasRootCauseInstanceOf(ArithmeticException.class);
    }

    private void order(Shop shop) throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), shop)) {
            node.submit(shop, new Shop.Order(1)).get(1, MINUTES);
        }
    }
}
