package io.raftlite.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class BackupFileTest {
    @TempDir
    Path directory;

    private static byte[] backup() throws IOException {
        return backup("id index=57");
    }

    public static byte[] backup(String origin) throws IOException {
        return backup(origin, "abc");
    }

    public static byte[] backup(String origin, String content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeBytes("RAFTBACK");
        out.writeInt(1);
        out.writeUTF("größer");
        out.writeUTF(origin);
        out.writeInt(content.length());
        out.writeBytes(content);
        out.writeInt(0);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.toByteArray());
        out.writeInt((int) checksum.getValue());
        return bytes.toByteArray();
    }

    private String verify(byte[] content) throws IOException {
        return BackupFile.verify(Files.write(directory.resolve("backup"), content))
                .cluster();
    }

    @Test
    void a_good_backup_names_its_cluster() throws IOException {
        assertThat(verify(backup())).isEqualTo("größer");
    }

    @Test
    void a_backup_in_a_directory_counts_under_any_name_unless_it_is_incomplete_or_replaced() throws IOException {
        for (String name : List.of("monday", "A.raft", "A.raft.old", "A.raft.7.part", "B.raft.damaged", ".C.x1")) {
            Files.write(directory.resolve(name), backup());
        }
        Files.writeString(directory.resolve("README"), "the backups of the shop");

        BackupSet set = BackupSet.read(List.of(directory));

        assertThat(set.items())
                .extracting(BackupSet.Item::file)
                .containsExactly(directory.resolve("A.raft"), directory.resolve("monday"));
        assertThat(set.unreadable()).isEmpty();
        assertThat(set.skipped()).hasSize(4);
    }

    @Test
    void a_backup_of_all_groups_counts_once_in_a_directory_beside_the_scheduled_ones() throws IOException {
        Path monday = Files.createDirectory(directory.resolve("monday"));
        Files.write(monday.resolve("orders.raft"), backup());
        Files.writeString(monday.resolve("groups.json"), "{\"groups\":[{\"name\":\"orders\"}]}");

        for (List<Path> paths : List.of(List.of(directory), List.of(directory, monday))) {
            assertThat(BackupSet.read(paths).items())
                    .extracting(BackupSet.Item::group)
                    .containsExactly("orders");
        }
    }

    private Optional<Long> index(byte[] content) throws IOException {
        return BackupFile.peek(Files.write(directory.resolve("backup"), content))
                .flatMap(backup -> backup.origin().index());
    }

    @Test
    void backup_says_how_far_its_cluster_had_come_unless_release_1_0_wrote_it() throws IOException {
        assertThat(index(backup())).hasValue(57L);
        assertThat(index(backup("id"))).isEmpty();
        assertThat(index(Arrays.copyOf(backup(), 12))).isEmpty();
        assertThat(index("this is no backup".getBytes(StandardCharsets.UTF_8))).isEmpty();
    }

    @Test
    void a_backup_that_was_cut_anywhere_is_incomplete() throws IOException {
        byte[] good = backup();
        for (int length = 0; length < good.length; length++) {
            byte[] cut = Arrays.copyOf(good, length);

            assertThatThrownBy(() -> verify(cut)).hasMessage("it is incomplete");
        }
    }

    @Test
    void a_changed_byte_is_noticed() throws IOException {
        for (int at = 0; at < backup().length; at++) {
            byte[] changed = backup();
            changed[at] ^= 1;

            assertThatThrownBy(() -> verify(changed)).as("byte " + at).isInstanceOf(IOException.class);
        }
    }
}
