package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.EntryId;
import io.raftlite.node.storage.DiskBudget.Shortage;
import io.raftlite.node.storage.DiskBudget.Work;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk has 1,000 MiB, of which 400 are free, and 100 of those are the headroom. */
class DiskBudgetTest {
    private static final long MIB = 1 << 20;

    @TempDir
    Path directory;

    private long freeBytes = 400 * MIB;
    private long totalBytes = 1_000 * MIB;
    private long leastFreeBytes = Long.MAX_VALUE;
    private long nanos;
    private long index;
    private Trash trash;
    private DiskBudget budget;

    @BeforeEach
    void start() {
        DiskMachine machine = new DiskMachine(() -> 0, () -> nanos, () -> freeBytes - trash.bytes(), () -> totalBytes);
        trash = new Trash("A", directory, new FileDisk(directory), machine);
        budget = new DiskBudget(directory, 768 * MIB, Optional.of(trash), machine);
    }

    private DiskReservation reserve(Work work, long bytes) throws IOException {
        DiskReservation space = budget.open(work, () -> 0);
        space.require(bytes);
        return space;
    }

    private void assertRefused(Work work, long bytes, long missingMebibytes) {
        assertThatThrownBy(() -> reserve(work, bytes))
                .matches(DiskBudget::isFullDisk)
                .hasMessageContaining("lacks " + missingMebibytes + " MiB");
    }

    private List<Shortage> shortages() {
        return budget.report().orElseThrow().shortages();
    }

    @Test
    void all_work_together_leaves_the_headroom() throws IOException {
        DiskReservation copy = reserve(Work.COPY, 200 * MIB);

        assertRefused(Work.BACKUP, 150 * MIB, 50);
        reserve(Work.DOWNLOAD, 100 * MIB).close();
        copy.close();
        reserve(Work.BACKUP, 300 * MIB);

        assertThat(shortages()).isEmpty();
    }

    @Test
    void bytes_that_are_written_do_not_count_twice() throws IOException {
        AtomicLong written = new AtomicLong();
        budget.open(Work.COPY, written::get).require(200 * MIB);

        written.set(150 * MIB);
        freeBytes -= 150 * MIB;

        assertThat(budget.report())
                .contains(new DiskBudget.Report(freeBytes, 100 * MIB, 50 * MIB, 100 * MIB, List.of()));
    }

    @Test
    void a_shortage_follows_the_free_space_and_is_not_hidden_by_smaller_work() throws IOException {
        assertRefused(Work.COPY, 500 * MIB, 200);
        reserve(Work.COPY, 10 * MIB).close();

        freeBytes += 150 * MIB;
        assertThat(shortages()).containsExactly(new Shortage(Work.COPY, 50 * MIB));
        freeBytes += 50 * MIB;
        assertThat(shortages()).isEmpty();
    }

    @Test
    void the_shortage_of_a_restore_includes_its_upload() throws IOException {
        try (DiskReservation upload = budget.open(Work.RESTORE, () -> 400 * MIB - freeBytes)) {
            upload.require(100 * MIB);
            freeBytes -= 100 * MIB;
            assertRefused(Work.RESTORE, 300 * MIB, 100);
        }
        freeBytes += 100 * MIB;

        assertThat(shortages()).containsExactly(new Shortage(Work.RESTORE, 100 * MIB));
    }

    @Test
    void a_shortage_is_forgotten_if_nobody_tries_again() {
        assertRefused(Work.RESTORE, 500 * MIB, 200);

        nanos += DiskBudget.REPORTED_FOR.toNanos() + 1;

        assertThat(shortages()).isEmpty();
    }

    /** Saves an own snapshot, whose file takes from the free space while it is written. */
    private SnapshotFiles save(SnapshotFiles files, int mebibytes) throws IOException {
        long before = freeBytes;
        files.reserveFrom(budget);
        files.throttle(bytes -> {
            freeBytes -= bytes;
            leastFreeBytes = Math.min(leastFreeBytes, freeBytes);
        });
        try {
            files.save(SnapshotFilesTest.meta(++index), out -> {
                // One kibibyte is left for the header.
                for (int kibibytes = 1; kibibytes < mebibytes << 10; kibibytes++) {
                    out.write(new byte[1 << 10]);
                }
            });
            return files;
        } finally {
            freeBytes = before;
        }
    }

    private SnapshotFiles snapshots() {
        return new SnapshotFiles(new FileDisk(directory), EntryId.ZERO);
    }

    @Test
    void own_snapshot_that_does_not_fit_leaves_half_of_the_headroom_and_says_what_is_missing() throws IOException {
        totalBytes = 160 * MIB;
        freeBytes = 18 * MIB;
        SnapshotFiles files = snapshots();

        assertThatThrownBy(() -> save(files, 20)).matches(DiskBudget::isFullDisk);

        assertThat(leastFreeBytes).isGreaterThan(7 * MIB);
        assertThat(shortages()).containsExactly(new Shortage(Work.SNAPSHOT, 10 * MIB));
        assertThat(files.lacksSpace(freeBytes)).isTrue();
        assertThat(new FileDisk(directory).list()).isEmpty();
        assertThat(budget.report().orElseThrow().reservedBytes()).isZero();

        freeBytes += 10 * MIB + MIB / 8;
        assertThat(save(files, 20).lacksSpace(freeBytes)).isFalse();
    }

    @Test
    void small_own_snapshots_are_written_on_a_nearly_full_disk() throws IOException {
        freeBytes = 7 * MIB;
        save(snapshots(), 3);

        freeBytes = MIB / 2;
        save(snapshots(), 0);

        assertThat(shortages()).isEmpty();
    }

    @Test
    void own_snapshot_may_use_the_space_of_a_restore_but_not_that_of_a_copy() throws IOException {
        totalBytes = 160 * MIB;
        freeBytes = 46 * MIB;
        DiskReservation restore = reserve(Work.RESTORE, 30 * MIB);
        save(snapshots(), 12);
        restore.close();

        reserve(Work.COPY, 30 * MIB);

        assertThatThrownBy(() -> save(snapshots(), 12))
                .hasMessageContaining("lacks 4 MiB for a snapshot of 12 MiB, beside 8 MiB");
    }

    @Test
    void small_work_may_use_the_headroom() throws IOException {
        freeBytes = 3 * MIB;

        try (DiskReservation small = reserve(Work.DOWNLOAD, MIB)) {
            small.requireHeadroom();
        }

        assertRefused(Work.DOWNLOAD, 2 * MIB, 99);
        assertThat(budget.isExhausted()).isTrue();
    }

    @Test
    void running_work_gives_way_when_the_log_has_used_half_of_the_headroom() throws IOException {
        DiskReservation copy = reserve(Work.COPY, 300 * MIB);

        freeBytes = 50 * MIB;
        copy.requireHeadroom();
        freeBytes--;

        assertThatThrownBy(copy::requireHeadroom).matches(DiskBudget::isFullDisk);
    }

    @Test
    void a_stream_stops_writing_at_the_headroom_and_says_how_much_all_of_it_lacks() {
        freeBytes = 103 * MIB;
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        DiskReservation space = budget.open(Work.BACKUP, () -> 0);

        assertThatThrownBy(() -> space.write(
                        out -> {
                            for (int i = 0; i < 10; i++) {
                                out.write(new byte[1 << 20]);
                            }
                        },
                        file))
                .hasMessageContaining("lacks 7 MiB");
        assertThat(file.size()).isEqualTo(3 * MIB);
    }

    @Test
    void a_copy_that_outlives_its_reservation_ends_and_takes_no_space() {
        DiskReservation space = budget.open(Work.COPY, () -> 0);

        assertThatThrownBy(() -> space.write(
                        out -> {
                            out.write(new byte[2 << 20]);
                            space.close();
                            out.write(new byte[2 << 20]);
                        },
                        new ByteArrayOutputStream()))
                .hasMessageContaining("has ended");
        assertThatThrownBy(() -> space.requireMore(200 * MIB)).hasMessageContaining("has ended");
        space.claim(200 * MIB);

        assertThat(budget.report()).contains(new DiskBudget.Report(freeBytes, 100 * MIB, 0, 300 * MIB, List.of()));
    }

    @Test
    void the_trash_gives_up_only_the_space_that_is_reserved() throws IOException {
        for (String group : List.of("older", "newer")) {
            Path data = Files.createDirectory(directory.resolve(group));
            try (RandomAccessFile sparse =
                    new RandomAccessFile(data.resolve("database").toFile(), "rw")) {
                sparse.setLength(100 * MIB);
            }
            trash.add(group, data);
        }

        assertRefused(Work.COPY, 301 * MIB, 1);
        assertThat(trash.bytes()).isEqualTo(200 * MIB);
        reserve(Work.COPY, 150 * MIB);
        assertThat(trash.bytes()).isEqualTo(100 * MIB);
    }

    @Test
    void an_announced_size_cannot_overflow_the_budget() {
        assertThatThrownBy(() -> reserve(Work.RESTORE, Long.MAX_VALUE)).matches(DiskBudget::isFullDisk);
    }

    @Test
    void a_disk_that_does_not_report_its_size_refuses_nothing() throws IOException {
        totalBytes = 0;
        freeBytes = 0;

        reserve(Work.COPY, 5_000 * MIB).requireHeadroom();

        assertThat(budget.report()).isEmpty();
        assertThat(budget.isExhausted()).isFalse();
    }

    @Test
    void a_disk_is_ample_with_eight_times_the_data_available_and_no_refused_work() throws IOException {
        try (RandomAccessFile data =
                new RandomAccessFile(directory.resolve("data").toFile(), "rw")) {
            data.setLength(37 * MIB);
            assertThat(budget.isAmple()).isTrue();

            data.setLength(38 * MIB);
            nanos += 5_000_000_000L;
            assertThat(budget.isAmple()).isFalse();

            data.setLength(MIB);
            nanos += 5_000_000_000L;
            assertRefused(Work.RESTORE, 301 * MIB, 1);
            assertThat(budget.isAmple()).isFalse();
        }
        assertThat(DiskBudget.UNLIMITED.isAmple()).isFalse();
    }
}
