package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Versions;
import io.raftlite.typed.TypedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets a program's own state machine back. {@code DataBackupTest} does that for the store. */
class OfflineBackupTest {
    private static final long FAILS = -1;

    /** Sums its commands. The migration to version 2 counts in cents. */
    static class Sum extends TypedMachine<Long, Long, Long> {
        private final int latest;
        long total;

        Sum(int latest) {
            this.latest = latest;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(new Versions(1, latest));
        }

        @Override
        protected Long apply(Long amount) {
            total += amount;
            return index();
        }

        @Override
        protected void migrateTo(ApplyContext entry) {
            total *= 100;
        }

        @Override
        protected Long state() {
            return total;
        }

        @Override
        protected void restore(Long state) {
            total = state;
        }
    }

    @TempDir
    Path directory;

    private final URI address = URI.create("http://localhost:" + FreePorts.next());

    private Path data() {
        return directory.resolve("data");
    }

    private RaftNode start(Path data, Sum machine) throws NodeException {
        return RaftNode.start(
                NodeConfig.builder("sums", "A", Map.of("A", address))
                        .data(data)
                        .retryTimeout(Duration.ofMinutes(1))
                        .build(),
                machine);
    }

    /** Returns the index of the last command. */
    private long submit(Sum machine, long... amounts) throws NodeException {
        long index = 0;
        try (RaftNode node = start(data(), machine)) {
            for (long amount : amounts) {
                index = node.submit(machine, amount).join();
            }
        }
        return index;
    }

    @Test
    void a_cluster_goes_back_to_the_state_before_a_command() throws Exception {
        long mistake = submit(new Sum(1), 5, 7, 1_000);
        Path file = directory.resolve("before");

        OfflineBackup.writeBefore(data(), mistake, new Sum(1), file);

        Sum sum = new Sum(1);
        try (RaftNode node = start(data(), sum)) {
            assertThat(node.restore(file)).isGreaterThan(mistake);
            assertThat(node.read(() -> sum.total).join()).isEqualTo(12);
        }
    }

    @Test
    void fencing_tokens_keep_rising_in_another_log() throws Exception {
        long first = submit(new Sum(1), 5);
        long last = submit(new Sum(1), 1, 1, 1);
        Path file = directory.resolve("before");
        OfflineBackup.writeBefore(data(), first + 1, new Sum(1), file);

        Sum sum = new Sum(1);
        try (RaftNode node = start(directory.resolve("other"), sum)) {
            node.ready().join();
            var _ = node.restore(file);

            assertThat(node.submit(sum, 1L).join()).isGreaterThan(last);
            assertThat(sum.total).isEqualTo(6);
        }
    }

    @Test
    void the_file_has_the_version_and_the_state_of_its_index() throws Exception {
        long beforeRise = submit(new Sum(1), 5) + 1;
        Sum sum = new Sum(2);
        Path live = directory.resolve("live");
        long index;
        try (RaftNode node = start(data(), sum)) {
            node.raiseVersion(2).join();
            index = node.backup(live);
            node.submit(sum, 1L).join();
        }
        deleteSnapshots(data());
        Sum early = new Sum(2);

        OfflineBackup.writeBefore(data(), beforeRise, early, directory.resolve("early"));
        OfflineBackup.writeBefore(data(), index + 1, new Sum(2), directory.resolve("late"));

        assertThat(early.total).isEqualTo(5);
        assertThat(BackupFormat.verify(directory.resolve("early")).version()).isLessThan(2);
        BackupHeader late = BackupFormat.verify(directory.resolve("late"));
        assertThat(late.version())
                .isEqualTo(2)
                .isEqualTo(BackupFormat.verify(live).version());
        assertThat(content(directory.resolve("late"))).isEqualTo(content(live));
    }

    @Test
    void a_version_in_the_snapshot_counts_too() throws Exception {
        Sum sum = new Sum(2);
        try (RaftNode node = start(data(), sum)) {
            node.submit(sum, 3L).join();
            node.takeSnapshot().join();
        }
        Path file = directory.resolve("all");

        long index = OfflineBackup.write(data(), new Sum(2), file);

        assertThat(BackupFormat.verify(file).version()).isEqualTo(2);
        assertThat(BackupFormat.verify(file).index()).isEqualTo(index);
    }

    /** A rise causes a snapshot. Without that, the directory is that of a member that has crashed before it. */
    private static void deleteSnapshots(Path data) throws IOException {
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(data, "*.snap")) {
            for (Path snapshot : snapshots) {
                Files.delete(snapshot);
            }
        }
    }

    private static byte[] content(Path file) throws IOException {
        try (InputStream content = BackupFormat.content(file)) {
            return content.readAllBytes();
        }
    }

    @Test
    void a_replay_that_fails_leaves_no_file_and_can_stop_before_that_command() throws Exception {
        long faulty = submit(new Sum(1), 5, FAILS);
        long last = submit(new Sum(1), 1);
        Path file = directory.resolve("before");

        assertThatIOException()
                .isThrownBy(() -> OfflineBackup.writeBefore(data(), last, failing(), file))
                .withMessageContaining("go back before that entry");
        assertThat(file).doesNotExist();

        OfflineBackup.writeBefore(data(), faulty, failing(), file);
        assertThat(file).isNotEmptyFile();
    }

    private static Sum failing() {
        return new Sum(1) {
            @Override
            protected Long apply(Long amount) {
                if (amount == FAILS) {
                    throw new IllegalStateException("a bug");
                }
                return super.apply(amount);
            }
        };
    }

    @Test
    void a_machine_that_a_replay_has_used_is_refused() throws Exception {
        long last = submit(new Sum(1), 5, 7);
        Sum used = new Sum(1);
        OfflineBackup.writeBefore(data(), last, used, directory.resolve("first"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> OfflineBackup.writeBefore(data(), last, used, directory.resolve("second")));
    }
}
