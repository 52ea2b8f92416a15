package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareFilesTest {

    private static final int SEGMENT_BYTES = 2_048;
    private static final Configuration MEMBERS = Configuration.ofVoters(List.of(NodeId.of("A")));

    private final FaultyDisk disk = new FaultyDisk();

    @ParameterizedTest
    @CsvSource({"0, 0, 5", "10, 0, 11", "2, 12, 15"})
    void a_log_keeps_the_files_that_it_will_need_until_its_next_snapshot(
            int snapshotSegments, int longLogSegments, int kept) throws IOException {
        LogRecovery.Result log = logOfTwentySegments();
        log.snapshots().expectLongLog((long) longLogSegments * SEGMENT_BYTES);

        log.snapshots()
                .save(
                        new SnapshotMeta(new EntryId(20, 1), 0, 0, MEMBERS),
                        out -> out.write(new byte[snapshotSegments * SEGMENT_BYTES]));
        log.writer().compact(20);

        assertThat(disk.list()).filteredOn(name -> name.startsWith("wal-used-")).hasSize(kept);

        log.snapshots().expectLongLog(0);
        log.snapshots().save(new SnapshotMeta(new EntryId(20, 1), 0, 0, MEMBERS), out -> {});
        log.writer().compact(20);

        assertThat(disk.list()).filteredOn(name -> name.startsWith("wal-used-")).hasSize(5);
    }

    @Test
    void an_idle_log_deletes_the_files_of_a_long_log_when_the_disk_is_no_longer_ample() throws IOException {
        LogRecovery.Result recovery = logOfTwentySegments();
        AtomicBoolean isAmple = new AtomicBoolean(true);
        try (WriteAheadLog log = new WriteAheadLog("A", recovery, null)) {
            LogGrowth growth = LogGrowth.of(log, isAmple::get, SEGMENT_BYTES, bytes -> {});
            log.snapshots()
                    .save(
                            new SnapshotMeta(new EntryId(20, 1), 0, 0, MEMBERS),
                            out -> out.write(new byte[2 * SEGMENT_BYTES]));
            growth.check();
            recovery.writer().compact(20);
            assertThat(disk.list())
                    .filteredOn(name -> name.startsWith("wal-used-"))
                    .hasSizeGreaterThan(10);
            log.start(new SnapshotFilesTest.Facts());

            isAmple.set(false);
            growth.check();
        }

        assertThat(disk.list()).filteredOn(name -> name.startsWith("wal-used-")).hasSize(5);
    }

    @Test
    void a_long_log_is_allowed_from_the_start_of_its_replay() throws IOException {
        long sizeBytes = logOfTwentySegments()
                .snapshots()
                .save(new SnapshotMeta(new EntryId(2, 1), 0, 0, MEMBERS), out -> out.write(new byte[SEGMENT_BYTES]));
        AtomicLong allowedBytes = new AtomicLong();

        try (WriteAheadLog log = new WriteAheadLog("A", Logs.recover(disk, 1, MEMBERS, SEGMENT_BYTES, 0), null)) {
            LogGrowth.of(log, () -> true, SEGMENT_BYTES, allowedBytes::set);
        }

        assertThat(allowedBytes).hasValue(6 * sizeBytes);
    }

    private LogRecovery.Result logOfTwentySegments() throws IOException {
        LogRecovery.create(disk, 1, SEGMENT_BYTES);
        LogRecovery.Result log = Logs.recover(disk, 1, MEMBERS, SEGMENT_BYTES, 0);
        for (int index = 1; index <= 20; index++) {
            Entry entry =
                    Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(SEGMENT_BYTES / 2));
            log.writer().append(new Ready.Persist(index, new HardState(1, NodeId.NONE), 0, 0, List.of(entry)));
        }
        log.writer().sync();
        return log;
    }
}
