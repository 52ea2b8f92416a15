package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How failures of a real file system are reported. */
class FileDiskTest {
    private static final Path FULL_DEVICE = Path.of("/dev/full");

    @TempDir
    Path directory;

    @Test
    void a_large_buffer_is_written_and_read_from_its_position() throws IOException {
        ByteBuffer written = ByteBuffer.allocate(200_000);
        while (written.hasRemaining()) {
            written.putInt(written.position());
        }
        ByteBuffer read = ByteBuffer.allocate(200_004);

        try (Disk.File file = new FileDisk(directory).create("segment")) {
            file.write(10, written.position(3));
            file.read(10, read.position(7));

            assertThat(file.sizeBytes()).isEqualTo(200_007);
        }
        assertThat(read.position(7)).isEqualTo(written.position(3));
    }

    /** The device is full, but the directory has space, as if another writer had just freed it. */
    @Test
    void a_write_that_finds_no_space_is_known_whatever_the_directory_has_by_then() throws IOException {
        assumeTrue(Files.isWritable(FULL_DEVICE), "skipped: this system has no device that is always full");
        Files.createSymbolicLink(directory.resolve("segment"), FULL_DEVICE);
        FileDisk disk = new FileDisk(directory);

        try (Disk.File file = disk.open("segment")) {
            assertThatThrownBy(() -> file.write(0, ByteBuffer.allocate(100))).isInstanceOf(DiskFullException.class);
        }
        assertThatThrownBy(() -> disk.reserve("segment", 100)).isInstanceOf(DiskFullException.class);
        assertThat(disk.list()).isEmpty();
    }

    @Test
    void another_failure_stays_what_it_is_and_leaves_nothing() throws IOException {
        IOException failure = new IOException("Eingabe-/Ausgabefehler");

        assertThat(DiskSpace.explain(directory, failure, 100)).isSameAs(failure);
        assertThat(directory).isEmptyDirectory();
        assertThatThrownBy(() -> new FileDisk(directory).rename("none", "other"))
                .isInstanceOf(NoSuchFileException.class);
    }

    /** More space would not help: the node must halt, and not wait. */
    @Test
    void a_broken_disk_is_not_called_full_although_it_has_no_space_either() {
        IOException failure = new IOException("Input/output error");

        assertThat(DiskSpace.explain(directory, failure, Long.MAX_VALUE)).isSameAs(failure);
    }

    /** By the state of the disk alone: nobody has space for so much. */
    @Test
    void a_failure_in_any_language_is_a_lack_of_space_where_there_is_none() {
        IOException failure = new IOException("Auf dem Gerät ist kein Speicherplatz mehr verfügbar");

        assertThat(DiskSpace.explain(directory, failure, Long.MAX_VALUE))
                .isInstanceOf(DiskFullException.class)
                .hasCause(failure);
    }
}
