package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An fsync that finds no space may drop what another handle has written to the same file. */
class FullDiskFsyncTest {
    @Test
    void a_write_must_be_repeated_if_another_fsync_has_failed_before_its_own(@TempDir Path directory)
            throws IOException {
        AtomicLong fullDiskFsyncs = new AtomicLong();
        try (Disk.File file =
                new FileDisk(directory, failure -> {}, fullDiskFsyncs, FileDisk.Reclaimer.NONE).create("segment")) {
            file.write(0, ByteBuffer.allocate(8));
            fullDiskFsyncs.incrementAndGet();
            file.write(8, ByteBuffer.allocate(8));

            assertThatThrownBy(file::fsync).isInstanceOf(DiskFullException.class);

            file.write(0, ByteBuffer.allocate(16));
            file.fsync();
            assertThat(fullDiskFsyncs).hasValue(1);
        }
    }
}
