package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.node.api.FakeLeader;
import io.raftlite.node.backup.Backup;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that restores a backup together with a member whose status the test makes up. */
class RestoreCapacityTest {
    @TempDir
    private Path directory;

    private final List<Semaphore> releases = new CopyOnWriteArrayList<>();

    private RaftNode node;
    private Path backup;
    private volatile int paddingBytes;

    @BeforeEach
    void start() throws Exception {
        Map<String, URI> members = Map.of("A", URI.create("http://localhost:" + FreePorts.next()));
        node = RaftNode.start(
                NodeConfig.builder("sums", "A", members).inMemory().build(), new PaddedSum());
        node.submit(Sum.number(1)).get(60, TimeUnit.SECONDS);
        backup = directory.resolve("backup");
        node.backup(backup);
        node.submit(Sum.number(1)).get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void addMember(URI address) {
        node.change(ConfigurationChange.of(new ConfigurationChange.Add(NodeId.of("B"), address.toString(), false)))
                .join();
    }

    private static FakeLeader member(String status) throws Exception {
        byte[] body = status.getBytes(StandardCharsets.UTF_8);
        return new FakeLeader(exchange -> {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    private long sum() throws Exception {
        return node.read(Sum.number(0)).get(60, TimeUnit.SECONDS).result().getLong();
    }

    /** It would halt at the last chunk, while the leader continues. */
    @Test
    void a_backup_that_one_member_cannot_hold_is_refused_before_the_restore_begins() throws Exception {
        try (FakeLeader member = member("{\"restoreLimitBytes\":10}")) {
            addMember(member.address());

            assertThatThrownBy(() -> node.restore(backup))
                    .isInstanceOf(RaftException.Rejected.class)
                    .hasMessageContaining("the member B can restore");
            assertThat(sum()).isEqualTo(2);
        }
    }

    @Test
    void a_member_that_does_not_say_what_it_can_hold_prevents_no_restore() throws Exception {
        try (FakeLeader member = member("{}")) {
            addMember(member.address());

            node.restore(backup);

            assertThat(sum()).isEqualTo(1);
        }
    }

    @Test
    void a_member_without_disk_space_for_the_copy_of_the_state_prevents_the_restore() throws Exception {
        try (FakeLeader member = member("{\"restoreLimitBytes\":9000,\"disk\":{\"freeBytes\":10}}")) {
            addMember(member.address());

            assertThatThrownBy(() -> node.restore(backup))
                    .isInstanceOf(RaftException.Rejected.class)
                    .hasMessageContaining("free space on the disk of the member B");
            assertThat(sum()).isEqualTo(2);
        }
    }

    @Test
    void the_headroom_of_a_member_does_not_count_as_space_for_a_restore() throws Exception {
        paddingBytes = 3 << 20;
        try (FakeLeader member = member("{\"disk\":{\"freeBytes\":50000000,\"availableBytes\":0}}")) {
            addMember(member.address());

            assertThatThrownBy(() -> node.restore(backup))
                    .isInstanceOf(RaftException.Rejected.class)
                    .hasMessageContaining("the member B, which lacks 4 MiB");
        }
    }

    @Test
    void a_state_that_cannot_be_written_prevents_the_restore_and_halts_nobody() throws Exception {
        paddingBytes = -1;

        assertThatThrownBy(() -> node.restore(backup))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("cannot write its current state");
        assertThat(sum()).isEqualTo(2);
    }

    @Test
    void the_files_of_a_database_are_refused_before_the_first_command() throws Exception {
        Path files = directory.resolve("files");
        try (OutputStream out = Files.newOutputStream(files)) {
            new Backup("sums", "id", content -> content.write("RAFT-LITE-FILES1".getBytes(StandardCharsets.US_ASCII)))
                    .writeTo(out);
        }
        long before = node.status().lastIndex();

        assertThatThrownBy(() -> node.restore(files)).hasMessageContaining("the DurableStateMachine that made it");

        assertThat(node.status().lastIndex()).isEqualTo(before);
    }

    @Test
    void the_files_of_a_database_are_refused_while_a_member_has_none() throws Exception {
        node.close();
        Map<String, URI> members = Map.of("A", URI.create("http://localhost:" + FreePorts.next()));
        node = RaftNode.start(
                NodeConfig.builder("sums", "A", members)
                        .data(directory.resolve("data"))
                        .build(),
                new DurableSum(true));
        node.submit(Sum.number(5)).get(60, TimeUnit.SECONDS);
        Path files = directory.resolve("files");
        node.backup(files);
        node.submit(Sum.number(1)).get(60, TimeUnit.SECONDS);
        try (FakeLeader member = member("{\"database\":false}")) {
            addMember(member.address());

            assertThatThrownBy(() -> node.restore(files))
                    .isInstanceOf(RaftException.Rejected.class)
                    .hasMessageContaining("the member B runs a program without one");
            assertThat(sum()).isEqualTo(6);
        }
    }

    @Test
    void each_state_that_a_backup_or_a_restore_captures_is_released_once() throws Exception {
        node.restore(backup);
        paddingBytes = -1;
        assertThatThrownBy(() -> node.restore(backup)).isInstanceOf(RaftException.Rejected.class);
        assertThatThrownBy(() -> node.backup(directory.resolve("failed"))).isInstanceOf(RuntimeException.class);
        paddingBytes = 0;
        var _ = node.served().capture().join();

        // The first backup, the measurement, the copy for a rollback, and two that fail. The node may take a snapshot
        // too.
        assertThat(releases).hasSizeGreaterThanOrEqualTo(5);
        for (Semaphore released : releases) {
            assertThat(released.tryAcquire(50, TimeUnit.SECONDS)).isTrue();
            assertThat(released.availablePermits()).isZero();
        }
    }

    /** A sum whose snapshots are longer by {@code paddingBytes}; they fail if that is negative. */
    private final class PaddedSum implements StateMachine {
        private final Sum sum = new Sum();

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            return sum.apply(index, command);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return sum.query(query);
        }

        @Override
        public Snapshot snapshot() {
            Snapshot state = sum.snapshot();
            Semaphore released = new Semaphore(0);
            releases.add(released);
            return new Snapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    Snapshot.of(new byte[paddingBytes]).after(state).writeTo(out);
                }

                @Override
                public void release() {
                    released.release();
                }
            };
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            sum.restore(snapshot);
        }
    }
}
