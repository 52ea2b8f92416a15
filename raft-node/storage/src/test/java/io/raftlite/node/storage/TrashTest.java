package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TrashTest {
    private static final long MIB = 1 << 20;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration YEAR = Duration.ofDays(365);

    @TempDir
    Path groups;

    private Instant time = Instant.parse("2026-03-01T14:25:30.120Z");
    private long nanos;

    /** The disk has 1,000 MiB, so the trash leaves 100 MiB free. */
    private long usedByOthersBytes;

    private Trash trash;

    @BeforeEach
    void start() {
        DiskMachine machine = new DiskMachine(
                () -> time.toEpochMilli(),
                () -> nanos,
                () -> 1_000 * MIB - usedByOthersBytes - trash.bytes(),
                () -> 1_000 * MIB);
        trash = new Trash("A", groups, new FileDisk(groups), machine);
        trash.check();
    }

    private void delete(String group, long bytes) throws IOException {
        Path directory = Files.createDirectories(groups.resolve(Platform.fileName(group)));
        Path database = Files.createDirectory(directory.resolve("state")).resolve("database");
        try (RandomAccessFile sparse = new RandomAccessFile(database.toFile(), "rw")) {
            sparse.setLength(bytes);
        }
        trash.add(group, directory);
    }

    private void pass(Duration duration) {
        time = time.plus(duration);
        nanos += duration.toNanos();
        if (trash.needsCheck()) {
            trash.check();
        }
    }

    private List<String> files() throws IOException {
        return new FileDisk(groups).list();
    }

    private List<String> kept() throws IOException {
        return files().stream()
                .map(file -> file.replaceFirst("\\.trash-([^.]*).*", "$1"))
                .toList();
    }

    @Test
    void a_copy_is_kept_for_a_day_also_across_a_restart() throws IOException {
        delete("orders", 5);
        pass(Duration.ofHours(10));
        start();

        pass(Duration.ofHours(14).minus(SECOND));
        assertThat(files()).containsExactly(".trash-orders.20260301T142530.120Z");
        assertThat(trash.bytes()).isEqualTo(5);

        pass(SECOND);
        assertThat(files()).isEmpty();
        assertThat(trash.bytes()).isZero();
    }

    @Test
    void a_name_that_is_deleted_again_at_the_same_time_keeps_both_copies() throws IOException {
        delete("orders", 1);
        start();
        delete("orders", 2);

        assertThat(kept()).containsExactly("orders", "orders");
    }

    @Test
    void the_name_of_a_copy_is_valid_on_windows_even_for_a_device() throws IOException {
        delete("con", 1);

        assertThat(files())
                .singleElement()
                .matches(file -> Platform.onWindows(file).equals(file));
    }

    @Test
    void a_jump_of_the_clock_removes_nothing_while_the_node_runs_and_for_an_hour_after_a_start() throws IOException {
        delete("orders", 1);
        time = time.plus(YEAR);
        pass(Duration.ofHours(2));
        start();

        pass(Trash.RETENTION_AFTER_START.minus(SECOND));
        assertThat(kept()).containsExactly("orders");

        pass(SECOND);
        assertThat(kept()).isEmpty();
    }

    @Test
    void a_copy_from_the_future_is_kept_for_a_day() throws IOException {
        delete("orders", 1);
        time = time.minus(YEAR);
        start();

        pass(Trash.RETENTION.minus(SECOND));
        assertThat(kept()).containsExactly("orders");

        pass(SECOND);
        assertThat(kept()).isEmpty();
    }

    @Test
    void a_short_disk_takes_the_oldest_copies_and_no_more_than_it_needs() throws IOException {
        for (String group : List.of("c", "b", "a")) {
            delete(group, 30 * MIB);
            pass(SECOND);
        }

        usedByOthersBytes = 820 * MIB;
        start();
        assertThat(kept()).containsExactly("a", "b");

        usedByOthersBytes = 850 * MIB;
        pass(SECOND);
        assertThat(kept()).containsExactly("a");
    }

    @Test
    void the_oldest_copy_goes_when_there_are_too_many() throws IOException {
        for (int copy = 0; copy < Trash.MAX_COPIES; copy++) {
            Files.createDirectory(groups.resolve(".trash-g" + copy + ".20260301T10000" + Math.min(copy, 1) + ".000Z"));
        }
        start();
        delete("orders", 1);

        pass(SECOND);

        assertThat(kept()).hasSize(Trash.MAX_COPIES).contains("orders").doesNotContain("g0");
    }

    @Test
    void a_reservation_fails_only_after_the_trash_has_given_up_everything() throws IOException {
        delete("a", 200 * MIB);
        delete("b", 200 * MIB);
        FileDisk disk = new FileDisk(groups, failure -> {}, new AtomicLong(), trash);

        assertThatThrownBy(() -> disk.reserve("segment", Long.MAX_VALUE)).isInstanceOf(DiskFullException.class);

        assertThat(files()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_write_that_finds_no_space_frees_some_although_the_disk_reports_enough() throws IOException {
        delete("b", 200 * MIB);
        delete("a", 200 * MIB);
        Path full = Files.createSymbolicLink(groups.resolve("snapshot"), Path.of("/dev/full"));
        try (Disk.File file = new FileDisk(groups, failure -> {}, new AtomicLong(), trash).open("snapshot")) {
            assertThatThrownBy(() -> file.write(0, ByteBuffer.allocate(1))).isInstanceOf(DiskFullException.class);
        }
        Files.delete(full);

        pass(SECOND);
        pass(SECOND);

        assertThat(kept()).containsExactly("a");
    }

    @Test
    void a_disk_that_was_full_before_a_delete_costs_no_copy() throws IOException {
        trash.reclaimSoon();
        delete("orders", 1);

        pass(SECOND);

        assertThat(kept()).containsExactly("orders");
    }

    @Test
    void a_purge_removes_all_copies_of_one_name_and_nothing_else() throws IOException {
        delete("orders", 1);
        delete("orders", 1);
        delete("orders-2", 1);
        Files.createDirectory(groups.resolve("orders"));
        Files.createDirectory(groups.resolve(".trash-orders.saved"));

        assertThat(trash.purge("orders")).isEqualTo(2);

        assertThat(files()).containsExactly(".trash-orders-2.20260301T142530.120Z", ".trash-orders.saved", "orders");
    }

    @Test
    void a_copy_that_was_brought_back_no_longer_counts_and_is_left_alone() throws IOException {
        delete("orders", 5);
        Files.move(groups.resolve(files().get(0)), groups.resolve("orders"));

        pass(Duration.ofMinutes(1));
        assertThat(trash.bytes()).isZero();

        pass(Trash.RETENTION);
        assertThat(groups.resolve("orders/state/database")).exists();
    }
}
