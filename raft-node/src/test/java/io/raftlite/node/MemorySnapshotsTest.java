package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Versions;
import io.raftlite.typed.TypedMachine;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemorySnapshotsTest {
    private final CountDownLatch isWriting = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    @Test
    void commands_are_applied_while_a_snapshot_is_written() throws Exception {
        NodeConfig config = NodeConfig.builder("numbers", "A", Map.of("A", URI.create("http://localhost:5000")))
                .mounted()
                .inMemory()
                .build();
        try (RaftNode node = RaftNode.start(config, new SlowToWrite())) {
            node.submit(EmbeddedCluster.Numbers.bytes(1)).get(60, TimeUnit.SECONDS);

            CompletableFuture<Applied> snapshot = node.takeSnapshot();
            assertThat(isWriting.await(60, TimeUnit.SECONDS)).isTrue();
            Applied next = node.submit(EmbeddedCluster.Numbers.bytes(2)).get(60, TimeUnit.SECONDS);
            released.countDown();

            assertThat(snapshot.get(60, TimeUnit.SECONDS).index()).isLessThan(next.index());
        }
    }

    @Test
    void a_node_in_memory_joins_with_the_snapshot_of_a_leader_on_disk(@TempDir Path data) throws Exception {
        URI first = URI.create("http://127.0.0.1:" + FreePorts.next());
        URI second = URI.create("http://127.0.0.1:" + FreePorts.next());
        NodeConfig onDisk =
                NodeConfig.builder("text", "A", Map.of("A", first)).data(data).build();
        String severalBlocks = "abc".repeat(50_000);
        try (RaftNode leader = RaftNode.start(onDisk, new Text(1))) {
            leader.submit(new Text(1), severalBlocks).get(60, TimeUnit.SECONDS);
        }
        try (RaftNode leader = RaftNode.start(onDisk, new Text(2))) {
            leader.ready().get(60, TimeUnit.SECONDS);
            leader.raiseVersion(2).get(60, TimeUnit.SECONDS);
            leader.await(status -> status.firstIndex() > 1, Duration.ofMinutes(1))
                    .get();
            Text copy = new Text(2);

            try (RaftNode joiner = RaftNode.start(
                    NodeConfig.joining("B", second, first).inMemory().build(), copy)) {
                joiner.ready().get(60, TimeUnit.SECONDS);
                assertThat(joiner.read(copy::state).get(60, TimeUnit.SECONDS)).isEqualTo(severalBlocks);
            }
        }
    }

    private static final class Text extends TypedMachine<String, Integer, String> {
        private final int latest;
        private String text = "";

        Text(int latest) {
            this.latest = latest;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(1, latest));
        }

        @Override
        protected Integer apply(String command) {
            text = command;
            return text.length();
        }

        @Override
        protected String state() {
            return text;
        }

        @Override
        protected void restore(String state) {
            text = state;
        }
    }

    private final class SlowToWrite extends EmbeddedCluster.Numbers {
        @Override
        public Snapshot snapshot() {
            if (applied.isEmpty()) {
                return super.snapshot();
            }
            return out -> {
                out.close();
                isWriting.countDown();
                try {
                    released.await();
                } catch (InterruptedException ending) {
                    throw new InterruptedIOException("the node is stopping");
                }
            };
        }
    }
}
