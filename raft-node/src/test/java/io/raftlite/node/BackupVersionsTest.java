package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.backup.Backup;
import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.storage.DamagedDataException;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackupVersionsTest {
    enum Kind {
        MEMORY,
        FILES,
        STREAM;

        StateMachine knowing(int latest) {
            VersionedSum sum = new VersionedSum(this == FILES, latest);
            return this == MEMORY ? sum.inMemory() : sum;
        }
    }

    private final URI address = URI.create("http://127.0.0.1:" + FreePorts.next());

    @TempDir
    Path directory;

    private NodeConfig.Builder alone(String data) {
        return NodeConfig.builder("sum", "A", Map.of("A", address)).data(directory.resolve(data));
    }

    private static long add(RaftNode node, long number) throws Exception {
        return node.submit(Sum.number(number)).get(1, MINUTES).result().getLong(0);
    }

    private static int version(RaftNode node) {
        return node.versionStatus().orElseThrow().inForce();
    }

    private Path backup(int version, byte[] content) throws IOException {
        Path file = Files.createTempFile(directory, "", ".raft");
        try (OutputStream out = Files.newOutputStream(file)) {
            new Backup("sum", "id version=" + version + " index=7", to -> to.write(content)).writeTo(out);
        }
        return file;
    }

    private static int format(Path file) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(file)).getInt("RAFTBACK".length());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void a_backup_keeps_its_version_and_is_migrated_once(Kind kind) throws Exception {
        Path first = directory.resolve("first");
        Path second = directory.resolve("second");
        try (RaftNode node = RaftNode.start(alone("old").build(), kind.knowing(3))) {
            add(node, 7);
            node.backup(first);
            node.raiseVersion(2).get(1, MINUTES);
            node.backup(second);
            node.raiseVersion(3).get(1, MINUTES);

            for (Path file : List.of(first, second)) {
                node.restore(file);
                assertThat(add(node, 1000)).isEqualTo(1723);
            }
        }

        assertThat(List.of(format(first), format(second))).containsExactly(1, 2);
        assertThat(BackupFormat.header(first).origin()).doesNotContain("version");
        RaftNode.check(alone("old").build(), kind.knowing(3));
        try (RaftNode node = RaftNode.start(alone("old").build(), kind.knowing(3))) {
            assertThat(add(node, 0)).isEqualTo(1723);
        }
        NodeConfig fresh = alone("new").restore(second).build();
        assertThatThrownBy(() -> RaftNode.check(fresh, kind.knowing(1))).hasMessageContaining("has version 2");
        assertThatThrownBy(() -> RaftNode.start(fresh, kind.knowing(1))).hasMessageContaining("has version 2");
        try (RaftNode node = RaftNode.start(fresh, kind.knowing(3))) {
            assertThat(add(node, 0)).isEqualTo(72);
        }
        assertThatThrownBy(() -> RaftNode.check(fresh, kind.knowing(1))).hasMessageContaining("has version 2");
        assertThatThrownBy(() -> RaftNode.check(fresh)).hasMessageContaining("risen to version 2");
        try (RaftNode node = RaftNode.start(fresh, kind.knowing(3))) {
            node.raiseVersion(3).get(1, MINUTES);
            assertThat(add(node, 0)).isEqualTo(723);
        }
        assertThatThrownBy(() -> RaftNode.check(fresh, kind.knowing(2))).hasMessageContaining("has version 3");
        if (kind != Kind.MEMORY) {
            assertThatThrownBy(() -> RaftNode.start(fresh, kind.knowing(2)))
                    .hasMessageContaining("has version 3")
                    .cause()
                    .isNotInstanceOf(DamagedDataException.class);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "STREAM"})
    void a_restore_raises_the_version_only_after_its_trial(Kind kind) throws Exception {
        try (RaftNode node = RaftNode.start(alone("A").build(), kind.knowing(2))) {
            add(node, 7);

            assertThatThrownBy(() -> node.restore(backup(3, Sum.number(5).array())))
                    .hasMessageContaining("has version 3");
            assertThatThrownBy(() -> node.restore(backup(2, new byte[1]))).hasMessageContaining("cannot read");
            assertThat(version(node)).isEqualTo(1);

            node.restore(backup(2, Sum.number(5).array()));

            assertThatThrownBy(() -> node.restore(backup(0, Sum.number(-1).array())))
                    .hasMessageContaining("a negative sum");
            assertThat(add(node, 0)).isEqualTo(5);
            assertThat(version(node)).isEqualTo(2);
        }
    }

    @Test
    void a_check_finds_a_command_at_which_a_program_without_versions_would_halt() throws Exception {
        NodeConfig config = alone("A").build();
        try (RaftNode node = RaftNode.start(config, new KeyValueMachine())) {
            node.submit(ByteBuffer.wrap(new byte[] {'x'})).get(1, MINUTES);
        }
        try (RaftNode node = RaftNode.start(config)) {
            node.submit(ByteBuffer.wrap(new byte[] {'x'})).get(1, MINUTES);
            int unknown = CommandKind.VERSIONS.latest() + 1;
            assertThatThrownBy(() -> node.restore(backup(unknown, new byte[1])))
                    .hasMessageContaining("has version " + unknown);
        }

        RaftNode.check(config);
        assertThatThrownBy(() -> RaftNode.check(config, new Sum())).hasMessageContaining("would halt");
    }
}
