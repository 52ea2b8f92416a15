package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskReservation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Receiving a body into a file. */
class UploadCopierTest {
    private final DiskReservation space = DiskBudget.UNLIMITED.open(DiskBudget.Work.RESTORE, () -> 0);
    private static final byte[] BODY = new byte[200_000];

    @Test
    void all_of_a_body_is_copied() throws Exception {
        ByteArrayOutputStream file = new ByteArrayOutputStream();

        AtomicLong copied = new AtomicLong();

        UploadCopier.copy(new ByteArrayInputStream(BODY), file, space, copied::addAndGet);

        assertThat(file.toByteArray()).isEqualTo(BODY);
    }

    @Test
    void a_body_that_breaks_off_is_the_fault_of_its_sender() throws Exception {
        InputStream gone = InputStream.nullInputStream();
        gone.close();
        InputStream body = new SequenceInputStream(new ByteArrayInputStream(BODY), gone);

        assertThatThrownBy(() -> UploadCopier.copy(body, new ByteArrayOutputStream(), space, copied -> {}))
                .isInstanceOf(UploadCopier.BrokenOffException.class)
                .hasMessageContaining("Stream closed");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_full_disk_is_distinguished_from_a_truncated_body() throws Exception {
        try (OutputStream full = Files.newOutputStream(Path.of("/dev/full"))) {
            assertThatThrownBy(() -> UploadCopier.copy(new ByteArrayInputStream(BODY), full, space, copied -> {}))
                    .isNotInstanceOf(UploadCopier.BrokenOffException.class)
                    .asInstanceOf(InstanceOfAssertFactories.type(IOException.class))
                    .matches(DataDirectory::isFull);
        }
    }
}
