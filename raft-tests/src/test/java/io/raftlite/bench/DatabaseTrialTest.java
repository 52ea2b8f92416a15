package io.raftlite.bench;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.backup.Backup;
import io.raftlite.node.state.Archive;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.DurableStateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.RocksDB;

/** SQLite and RocksDB refuse a backup that they cannot use, and then take a good one. */
@Tag("long")
class DatabaseTrialTest {

    private interface Change {
        void to(Path database) throws Exception;
    }

    @TempDir
    Path directory;

    @Test
    void sqlite_refuses_a_damaged_file() throws Exception {
        assertRefused(new SqliteMachine(), "SQLITE_NOTADB", files -> damage(files.resolve("values.db"), 0));
    }

    @Test
    void rocksdb_refuses_another_column_family() throws Exception {
        assertRefused(new RocksDbMachine(), "Column families not opened", files -> {
            try (RocksDB db = RocksDB.open(files.resolve("rocks").toString())) {
                db.createColumnFamily(new ColumnFamilyDescriptor(new byte[] {'x'}))
                        .close();
            }
        });
    }

    @Test
    void rocksdb_refuses_damage_that_only_reading_the_values_finds() throws Exception {
        assertRefused(new RocksDbMachine(), "checksum mismatch", files -> {
            try (Stream<Path> all = Files.list(files.resolve("rocks"))) {
                Path table = all.filter(file -> file.toString().endsWith(".sst"))
                        .findAny()
                        .orElseThrow();
                damage(table, (int) Files.size(table) / 2);
            }
        });
    }

    private static void damage(Path file, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, position, position + 16, (byte) 1);
        Files.write(file, bytes);
    }

    private void assertRefused(DurableStateMachine machine, String reason, Change change) throws Exception {
        Path files = Files.createDirectory(directory.resolve("files"));
        machine.open(files);
        Random random = new Random(1);
        for (long key = 0; key < 100; key++) {
            byte[] value = new byte[1000];
            random.nextBytes(value);
            machine.apply(key + 1, ByteBuffer.wrap(value).putLong(0, key));
        }
        machine.commit(100, new byte[1], List.of());
        Path copy = Files.createDirectories(directory.resolve("copy/database"));
        machine.copyTo(copy);
        machine.close();
        Path good = backup("good");
        change.to(copy);
        Path bad = backup("bad");

        try (RaftNode node = RaftNode.start(config(), machine)) {
            assertThatThrownBy(() -> node.restore(bad)).hasMessageContainingAll("nothing has changed", reason);

            node.submit(ByteBuffer.allocate(16)).get(1, MINUTES);
            node.restore(good);
            node.submit(ByteBuffer.allocate(16)).get(1, MINUTES);
        }
        assertThat(directory.resolve("data/state").toFile().list()).containsExactly("database");
    }

    private Path backup(String name) throws IOException {
        Archive archive = new Archive(directory.resolve("copy"));
        try (OutputStream out = Files.newOutputStream(directory.resolve(name))) {
            new Backup("values", "", content -> {
                        for (long position = 0; position < archive.sizeBytes(); ) {
                            ByteBuffer block = archive.read(position);
                            position += Channels.newChannel(content).write(block);
                        }
                    })
                    .writeTo(out);
        }
        return directory.resolve(name);
    }

    private NodeConfig config() {
        return NodeConfig.builder("values", "A", Map.of("A", URI.create("http://localhost:" + FreePorts.next())))
                .data(directory.resolve("data"))
                .build();
    }
}
