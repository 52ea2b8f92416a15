package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.replica.Applied;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writing backups to files and restoring them, with a state machine instead of a cluster. */
class BackupsTest {
    private static final String LARGE = "0123456789".repeat(60_000);

    /** A node that executes all commands, until one fails. */
    private static class OneMachine implements Backups.Source, RestoreSubmitter {
        private final String name;
        private final Notes notes = new Notes();
        private final RestorableMachine machine = Notes.restorable(notes);
        private long index;
        private int left = Integer.MAX_VALUE;
        private CompletableFuture<Applied> failure = new CompletableFuture<>();

        OneMachine(String name, String text) {
            this.name = name;
            write(text);
        }

        final void write(String text) {
            machine.apply(new ApplyContext(++index, 0, 1), Notes.bytes(text));
        }

        /** Lets one command fail, with {@code commands} before it. */
        void failAfter(int commands, CompletableFuture<Applied> how) {
            left = commands;
            failure = how;
        }

        @Override
        public String clusterName() {
            return name;
        }

        @Override
        public CompletableFuture<Backups.Captured> capture() {
            return CompletableFuture.completedFuture(
                    new Backups.Captured(index, new Backup(name, "id", notes.snapshot())));
        }

        @Override
        public CompletableFuture<Applied> submit(ByteBuffer command) {
            if (left-- == 0) {
                return failure;
            }
            machine.validate(command);
            return CompletableFuture.completedFuture(
                    new Applied(machine.apply(new ApplyContext(++index, 0, 1), command), index, 1));
        }

        @Override
        public long restore(Path file) throws IOException {
            try (InputStream content = BackupFormat.content(file)) {
                return new RestoreSender(this, machine::completion)
                        .restore(
                                content, RestoreProtocol.begin(Files.size(file)), 0, ByteBuffer.allocate(0), List.of());
            }
        }

        String text() {
            return BackupsTest.text(machine);
        }
    }

    @TempDir
    private Path directory;

    private final OneMachine cluster = new OneMachine("raft", LARGE);
    private final Backups backups = new Backups(cluster);

    private static String text(StateMachine machine) {
        return Notes.text(machine.query(0, ByteBuffer.allocate(0)));
    }

    private Path backup() throws IOException {
        Path file = directory.resolve("backup");
        backups.write(file);
        return file;
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Test
    void a_backup_of_many_chunks_replaces_what_was_written_since() throws IOException {
        assertThat(backups.write(directory.resolve("backup"))).isEqualTo(1);
        cluster.write("more");

        long index = backups.restore(directory.resolve("backup"));

        assertThat(index).isEqualTo(cluster.index);
        assertThat(cluster.text()).isEqualTo(LARGE);
        assertThat(files()).containsExactly("backup");
    }

    @Test
    void an_empty_backup_and_one_of_exactly_two_chunks_are_restored() throws IOException {
        for (int length : new int[] {0, 2 * RestoreProtocol.CHUNK_BYTES}) {
            OneMachine other = new OneMachine("raft", "x".repeat(length));
            Path file = directory.resolve("backup" + length);
            new Backups(other).write(file);

            backups.restore(file);

            assertThat(cluster.text()).isEqualTo(other.text());
        }
    }

    @Test
    void a_file_that_exists_is_never_written_over() throws IOException {
        Path file = Files.writeString(directory.resolve("mine"), "precious");

        assertThatThrownBy(() -> backups.write(file))
                .isInstanceOf(FileAlreadyExistsException.class)
                .hasMessageContaining("name a new file for the backup");
        assertThatThrownBy(() -> backups.write(directory.resolve("no/such/directory")))
                .isInstanceOf(NoSuchFileException.class);

        assertThat(file).hasContent("precious");
    }

    @Test
    void a_backup_that_fails_leaves_no_file() throws IOException {
        Backups failing = new Backups(new OneMachine("raft", "text") {
            @Override
            public CompletableFuture<Backups.Captured> capture() {
                return CompletableFuture.completedFuture(new Backups.Captured(1, new Backup("raft", "id", out -> {
                    out.write(new byte[200_000]);
                    throw new IOException("no space left");
                })));
            }
        });

        assertThatThrownBy(() -> failing.write(directory.resolve("backup"))).hasMessage("no space left");

        assertThat(files()).isEmpty();
    }

    @Test
    void what_is_no_whole_backup_of_this_cluster_is_refused_before_the_first_command() throws IOException {
        Path file = backup();
        byte[] whole = Files.readAllBytes(file);
        whole[whole.length / 2] ^= 1;
        Path damaged = Files.write(directory.resolve("damaged"), whole);
        long before = cluster.index;

        assertThatThrownBy(() -> backups.restore(damaged))
                .isInstanceOf(IOException.class)
                .hasMessage("the backup is damaged: its checksum is wrong");
        OneMachine berlin = new OneMachine("berlin", "text");
        assertThatThrownBy(() -> new Backups(berlin).restore(file))
                .isInstanceOf(IOException.class)
                .hasMessage("the backup belongs to the cluster 'raft', this one is 'berlin'");
        assertThatThrownBy(() -> backups.restore(directory.resolve("none"))).isInstanceOf(NoSuchFileException.class);

        assertThat(cluster.index).isEqualTo(before);
        assertThat(berlin.index).isEqualTo(1);
    }

    @Test
    void a_backup_that_the_machine_cannot_read_is_refused_with_the_reason() throws IOException {
        Path file = directory.resolve("backup");
        new Backups(new OneMachine("raft", "what?")).write(file);

        assertThatThrownBy(() -> backups.restore(file))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        "the state machine cannot read the backup, nothing has changed: java.io.IOException: there is a ? at 4");

        assertThat(cluster.text()).isEqualTo(LARGE);
    }

    @Test
    void an_unknown_outcome_before_the_last_command_leaves_the_state_unchanged() throws IOException {
        Path file = backup();
        cluster.write("more");
        var lost = CompletableFuture.<Applied>failedFuture(new RaftException.OutcomeUnknown("no answer"));

        for (int commands = 0; commands < 4; commands++) {
            cluster.failAfter(commands, lost);
            assertThatThrownBy(() -> backups.restore(file))
                    .isInstanceOf(IOException.class)
                    .hasMessage("the restore failed, nothing has changed: no answer");
        }
        cluster.failAfter(4, lost);
        assertThatThrownBy(() -> backups.restore(file)).isInstanceOf(RaftException.OutcomeUnknown.class);

        assertThat(cluster.text()).isEqualTo(LARGE + "more");
    }

    @Test
    void a_last_command_that_outlasts_its_timeout_gets_the_result_of_this_member() throws IOException {
        OneMachine slow = new OneMachine("raft", "old") {
            @Override
            public Applied complete(ByteBuffer command) {
                super.complete(command);
                throw new RaftException.OutcomeUnknown("not answered in time");
            }
        };

        assertThat(new Backups(slow).restore(backup())).isEqualTo(slow.index);
        assertThat(slow.text()).isEqualTo(LARGE);
    }

    @Test
    void chunks_that_reach_a_new_leader_out_of_order_are_sent_again() throws IOException {
        List<ByteBuffer> held = new ArrayList<>();
        CompletableFuture<Applied> late = new CompletableFuture<>();
        OneMachine reordering = new OneMachine("raft", "old") {
            private int commands;

            @Override
            public CompletableFuture<Applied> submit(ByteBuffer command) {
                if (++commands == 2) {
                    held.add(command);
                    return late;
                }
                CompletableFuture<Applied> result = super.submit(command);
                if (commands == 3) {
                    late.complete(super.submit(held.get(0)).join());
                }
                return result;
            }
        };

        new Backups(reordering).restore(backup());

        assertThat(reordering.text()).isEqualTo(LARGE);
    }

    @Test
    void a_cluster_without_a_leader_says_so() throws IOException {
        Path file = backup();
        cluster.failAfter(0, CompletableFuture.failedFuture(new RaftException.NotLeader(NodeId.NONE)));

        assertThatThrownBy(() -> backups.restore(file)).isInstanceOf(RaftException.NotLeader.class);
    }

    @Test
    void a_restore_that_another_one_overtakes_changes_nothing() throws IOException {
        Path file = backup();
        Backups overtaken = new Backups(new OneMachine("raft", "old") {
            @Override
            public CompletableFuture<Applied> submit(ByteBuffer command) {
                CompletableFuture<Applied> answer = super.submit(command);
                var _ = super.submit(RestoreProtocol.begin(1));
                return answer;
            }
        });

        assertThatThrownBy(() -> overtaken.restore(file))
                .isInstanceOf(RaftException.Rejected.class)
                .isSameAs(RestoreSender.OBSOLETE)
                .hasMessageContaining("another restore has started");
    }

    @Test
    void an_interrupt_gives_a_restore_up_and_says_what_is_certain() throws IOException {
        Path file = backup();

        cluster.failAfter(1, new CompletableFuture<>());
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> backups.restore(file)).isInstanceOf(IOException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
