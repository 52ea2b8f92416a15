package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseCopyTest {
    @TempDir
    Path directory;

    private volatile long copyBytes = 1L << 50;

    @Test
    void a_copy_is_made_only_if_the_disk_has_the_space_that_the_machine_names() throws Exception {
        DurableSum machine = new DurableSum(true) {
            @Override
            public long copyBytes(long fileBytes) {
                return copyBytes;
            }
        };
        try (RaftNode node = RaftNode.start(config(), machine)) {
            node.submit(Sum.number(1)).get(1, MINUTES);

            assertThatThrownBy(() -> node.backup(directory.resolve("backup")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("MiB for a backup");
            assertThat(machine.copies).hasValue(0);

            copyBytes = 0;
            node.backup(directory.resolve("backup"));
            assertThat(machine.copies).hasValue(1);
        }
    }

    @Test
    void the_files_that_a_checkpoint_of_rocksdb_links_need_no_space() throws Exception {
        DurableSum machine = new DurableSum(true) {
            @Override
            public void open(Path database) throws IOException {
                super.open(database);
                Path rocks = Files.createDirectories(database.resolve("rocks"));
                Files.write(rocks.resolve("000007.sst"), new byte[400_000]);
                Files.write(rocks.resolve("000008.blob"), new byte[400_000]);
                Files.write(rocks.resolve("000009.log"), new byte[100_000]);
            }

            @Override
            public long copyBytes(long fileBytes) {
                copyBytes = fileBytes;
                return fileBytes;
            }
        };
        try (RaftNode node = RaftNode.start(config(), machine)) {
            node.submit(Sum.number(1)).get(1, MINUTES);

            node.backup(directory.resolve("backup"));

            assertThat(copyBytes).isBetween(100_000L, 200_000L);
        }
    }

    private NodeConfig config() {
        Map<String, URI> members = Map.of("A", URI.create("http://localhost:" + FreePorts.next()));
        return NodeConfig.builder("sums", "A", members)
                .data(directory.resolve("data"))
                .build();
    }
}
