package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.EntryId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Java cannot count the names of a file there")
class GradualDeletionTest {
    private static final String NAME = SnapshotFormat.fileName(new EntryId(1, 1));
    private static final int BYTES = (int) GradualDeletion.STEP_BYTES * 2 + 1;

    @TempDir
    Path directory;

    private Path snapshot;
    private FileDisk disk;

    @BeforeEach
    void writeSnapshot() throws IOException {
        snapshot = Files.write(directory.resolve(NAME), new byte[BYTES]);
        disk = new FileDisk(directory);
    }

    @Test
    void a_replaced_snapshot_shrinks_before_it_is_freed() throws IOException {
        disk.open(NAME).close();
        try (FileChannel observer = FileChannel.open(snapshot)) {
            replace();

            assertThat(observer.size()).isEqualTo(1);
        }
    }

    @Test
    void a_snapshot_stays_whole_until_its_deletion_is_durable() throws IOException {
        FaultyDisk names = new FaultyDisk();
        names.create(NAME).close();
        names.fsyncDirectory();
        // The deletion succeeds, and the power fails before the next operation.
        names.crashAt(names.operations() + 2);

        assertThatThrownBy(() -> new GradualDeletion(directory).delete(names, NAME))
                .isInstanceOf(FaultyDisk.CrashedException.class);

        assertThat(names.list()).isEmpty();
        assertThat(snapshot).hasSize(BYTES);
    }

    @Test
    void a_snapshot_stays_whole_for_its_last_reader() throws IOException {
        try (Disk.File download = disk.open(NAME)) {
            Disk.File check = disk.open(NAME);
            check.close();
            check.close();

            replace();

            assertThat(download.sizeBytes()).isEqualTo(BYTES);
        }
    }

    @Test
    void a_hard_link_keeps_the_whole_snapshot() throws IOException {
        Path link = Files.createLink(directory.resolve("kept"), snapshot);

        replace();

        assertThat(link).hasSize(BYTES);
    }

    @Test
    void the_target_of_a_symbolic_link_stays_whole() throws IOException {
        Path target = Files.move(snapshot, directory.resolve("kept"));
        Files.createSymbolicLink(snapshot, target);

        replace();

        assertThat(target).hasSize(BYTES);
    }

    private void replace() throws IOException {
        new SnapshotFiles(disk, EntryId.ZERO).becameLatest(new EntryId(2, 1));
        assertThat(disk.list()).doesNotContain(NAME);
    }
}
