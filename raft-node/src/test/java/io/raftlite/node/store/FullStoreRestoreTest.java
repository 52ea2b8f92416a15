package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store whose memory cannot hold its backup beside its keys. */
class FullStoreRestoreTest {
    private static final long LIMIT_BYTES = 100_000;
    private static final String VALUE = "x".repeat(110_000);

    private final StoreMachine machine = Machines.of(
            new StoreCapacity("A", () -> LIMIT_BYTES, new AtomicLong()), new ChangeHistory(HistoryBudget.ofHeap()));
    private RaftNode node;
    private Path backup;

    @BeforeEach
    void fill(@TempDir Path directory) throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        node = OneNode.startNode(
                NodeConfig.builder("raft", "A", Map.of("A", address)).inMemory().build(), machine);
        backup = directory.resolve("backup");
        submit("SET old=" + VALUE);
        node.backup(backup);
        submit("DEL old");
        submit("SET new=" + VALUE);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void submit(String command) {
        node.submit(StandardCharsets.UTF_8.encode(command)).join();
    }

    private String get(String key) {
        return Reply.decode(node.read(Query.get(key)).join().result()).text();
    }

    @Test
    void a_full_store_takes_its_own_backup_and_then_a_snapshot_without_the_pieces() throws IOException {
        long index = node.restore(backup);

        assertThat(get("old")).isEqualTo(VALUE);
        assertThat(get("new")).isEmpty();
        assertThat(node.await(status -> status.snapshot().index() >= index, Duration.ofMinutes(1))
                        .join()
                        .snapshot()
                        .index())
                .isGreaterThanOrEqualTo(index);
    }

    @Test
    void a_snapshot_of_the_old_keys_is_completed_if_both_fit() throws IOException {
        submit("DEL new");
        Path small = backup.resolveSibling("small");
        node.backup(small);
        Snapshot old = node.read(machine::snapshot).join();

        node.restore(small);

        assertThatCode(() -> old.writeTo(OutputStream.nullOutputStream())).doesNotThrowAnyException();
    }

    @Test
    void a_snapshot_of_the_old_keys_gives_up_their_memory() throws IOException {
        Snapshot old = node.read(machine::snapshot).join();

        node.restore(backup);

        assertThatThrownBy(() -> old.writeTo(OutputStream.nullOutputStream()))
                .hasMessageContaining("has replaced the store");
    }
}
