package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileKeysTest {
    private static final String SEGMENT = SegmentHeader.fileName(1);

    @Test
    void a_file_system_without_keys_raises_no_alarm() throws IOException {
        FileKeys keys = remembered("NTFS", () -> null);

        assertThatCode(() -> keys.requireSameFile(SEGMENT)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"vfat", "cifs", "fuse.sshfs"})
    void a_new_key_raises_no_alarm_where_keys_may_change(String type) throws IOException {
        FileKeys keys = remembered(type, Object::new);

        assertThatCode(() -> keys.requireSameFile(SEGMENT)).doesNotThrowAnyException();
    }

    @Test
    void a_new_key_means_another_file_where_keys_are_stable() throws IOException {
        FileKeys keys = remembered("xfs", Object::new);

        assertThatThrownBy(() -> keys.requireSameFile(SEGMENT)).isInstanceOf(ReplacedFileException.class);
    }

    @Test
    void writes_do_not_read_the_key_while_the_directory_is_unchanged() throws IOException {
        AtomicInteger reads = new AtomicInteger();
        FileKeys keys = remembered("xfs", () -> reads.incrementAndGet() > 0);
        keys.requireSameFileAfterWrite(SEGMENT, 0);
        keys.requireSameFileAfterWrite(SEGMENT, FileKeys.TICK_NANOS);
        reads.set(0);

        keys.requireSameFileAfterWrite(SEGMENT, FileKeys.TICK_NANOS + 1);

        assertThat(reads).hasValue(0);
    }

    @Test
    void a_replacement_within_the_tick_of_an_earlier_change_is_noticed() throws IOException {
        AtomicInteger inode = new AtomicInteger();
        FileKeys keys = remembered("xfs", inode::get);
        keys.requireSameFileAfterWrite(SEGMENT, 0);

        inode.incrementAndGet();

        assertThatThrownBy(() -> keys.requireSameFileAfterWrite(SEGMENT, 9 * FileKeys.TICK_NANOS))
                .isInstanceOf(ReplacedFileException.class);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_replacement_of_a_directory_that_was_long_unchanged_is_noticed(@TempDir Path root) throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        Files.createFile(data.resolve(SEGMENT));
        FileKeys keys = new FileKeys(data, FileKeys.Source.SYSTEM);
        keys.remember(SEGMENT);
        keys.requireSameFileAfterWrite(SEGMENT, 0);
        keys.requireSameFileAfterWrite(SEGMENT, FileKeys.TICK_NANOS);

        Files.move(data, root.resolve("original"));
        Files.createFile(Files.createDirectory(data).resolve(SEGMENT));

        assertThatThrownBy(() -> keys.requireSameFileAfterWrite(SEGMENT, FileKeys.TICK_NANOS + 1))
                .isInstanceOf(ReplacedFileException.class);
    }

    /** Returns the keys of a directory whose version never changes. */
    @Test
    void a_file_may_get_another_key_only_when_it_is_first_opened(@TempDir Path data) throws IOException {
        AtomicInteger inode = new AtomicInteger(1);
        FileDisk disk = overlay(data, () -> inode.getAndUpdate(lower -> Math.max(lower, 2)));

        disk.open(SEGMENT).close();
        disk.requireSameFile(SEGMENT);
        inode.set(3);

        assertThatThrownBy(() -> disk.requireSameFile(SEGMENT)).isInstanceOf(ReplacedFileException.class);
        assertThatThrownBy(() -> disk.open(SEGMENT)).isInstanceOf(ReplacedFileException.class);
    }

    @Test
    void a_file_that_is_replaced_after_its_copy_up_is_not_opened(@TempDir Path data) throws IOException {
        FileDisk disk = overlay(data, Object::new);

        assertThatThrownBy(() -> disk.open(SEGMENT)).isInstanceOf(ReplacedFileException.class);
    }

    private static FileDisk overlay(Path data, Supplier<Object> key) throws IOException {
        Files.createFile(data.resolve(SEGMENT));
        return new FileDisk(data, failure -> {}, new AtomicLong(), FileDisk.Reclaimer.NONE, source("overlay", key));
    }

    private static FileKeys remembered(String type, Supplier<Object> key) throws IOException {
        FileKeys keys = new FileKeys(Path.of("data"), source(type, key));
        keys.remember(SEGMENT);
        return keys;
    }

    private static FileKeys.Source source(String type, Supplier<Object> key) {
        return new FileKeys.Source() {
            @Override
            public Object key(Path file) {
                return key.get();
            }

            @Override
            public Object version(Path directory) {
                return 1;
            }

            @Override
            public String type(Path file) {
                return type;
            }
        };
    }
}
