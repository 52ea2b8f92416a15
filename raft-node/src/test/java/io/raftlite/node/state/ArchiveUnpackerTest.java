package io.raftlite.node.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.storage.DiskBudget;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveUnpackerTest {
    private static final Map<String, Integer> SIZES = Map.of(
            "a-empty",
            0,
            "b/one-block",
            Archive.BLOCK_BYTES,
            "b/an empty one",
            0,
            "c",
            2 * Archive.BLOCK_BYTES + 1,
            "z",
            0);

    @TempDir
    Path from;

    @TempDir
    Path to;

    private Archive archive;
    private byte[] bytes;

    @BeforeEach
    void writeFiles() throws IOException {
        Files.createDirectory(from.resolve("b"));
        for (Map.Entry<String, Integer> file : SIZES.entrySet()) {
            byte[] content = new byte[file.getValue()];
            for (int i = 0; i < content.length; i++) {
                content[i] = (byte) (i % 251);
            }
            Files.write(from.resolve(file.getKey()), content);
        }
        archive = new Archive(from);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        archive.writeTo(out, DiskBudget.UNLIMITED.open(DiskBudget.Work.BACKUP, () -> 0));
        bytes = out.toByteArray();
    }

    private void unpack(byte[] all, int partBytes) throws IOException {
        try (ArchiveUnpacker files = new ArchiveUnpacker(to)) {
            for (int position = Archive.MAGIC_BYTES; position < all.length; position += partBytes) {
                files.write(ByteBuffer.wrap(all, position, Math.min(partBytes, all.length - position)));
            }
            files.finish();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1 << 20})
    void the_files_arrive_however_the_bytes_are_cut(int partBytes) throws IOException {
        unpack(bytes, partBytes);

        SIZES.keySet().forEach(name -> assertThat(to.resolve(name)).hasSameBinaryContentAs(from.resolve(name)));
    }

    @Test
    void a_download_may_resume_at_any_position() throws IOException {
        assertThat(archive.sizeBytes()).isEqualTo(bytes.length);
        for (int position = bytes.length - 1; position >= 0; position -= position > bytes.length - 20 ? 1 : 997) {
            ByteBuffer read = archive.read(position);

            assertThat(read.hasRemaining()).isTrue();
            assertThat(read).isEqualTo(ByteBuffer.wrap(bytes, position, read.remaining()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 25, 1_000, 150_000})
    void a_changed_byte_is_detected(int position) {
        bytes[position] ^= 1;

        assertThatThrownBy(() -> unpack(bytes, 1 << 20)).isInstanceOf(ArchiveUnpacker.DamagedException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void another_length_is_detected(int more) {
        assertThatThrownBy(() -> unpack(Arrays.copyOf(bytes, bytes.length + more), 1 << 20))
                .isInstanceOf(ArchiveUnpacker.DamagedException.class);
    }

    /** Every member unpacks the same backup, so it must be refused alike, and not be taken for a failure of the disk. */
    @ParameterizedTest
    @ValueSource(strings = {"../outside", ".", "a|a", "a|a/below", "a/below|a"})
    void a_list_of_files_that_cannot_be_created_in_the_directory_is_refused(String names) throws IOException {
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(list);
        for (String name : names.split("\\|", -1)) {
            out.writeUTF(name);
            out.writeLong(0);
        }
        ByteBuffer wrong = ByteBuffer.allocate(Archive.MAGIC_BYTES + list.size() + 8)
                .position(Archive.MAGIC_BYTES)
                .putInt(list.size())
                .put(list.toByteArray())
                .putInt(Archive.checksum(ByteBuffer.wrap(list.toByteArray())));

        assertThatThrownBy(() -> unpack(wrong.array(), 1 << 20)).isInstanceOf(ArchiveUnpacker.DamagedException.class);
        assertThat(to).isEmptyDirectory();
    }
}
