package io.raftlite.node.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power right after a change that its caller relies on. The tests of crash points accept the old state too, so they miss
 * a change that never becomes durable.
 */
class PowerCutTest {
    private static final NodeId A = NodeId.of("A");
    private static final Configuration INITIAL = Configuration.ofVoters(List.of(A));
    private static final long LOG_ID = 42;
    private static final int SEGMENT_BYTES = 4_096;
    private static final String FIRST = SegmentHeader.fileName(1);

    private final FaultyDisk disk = new FaultyDisk();

    @BeforeEach
    void createLog() throws IOException {
        LogRecovery.create(disk, LOG_ID, SEGMENT_BYTES);
    }

    @Test
    void an_identity_stays() throws IOException {
        IdentityFile identity = new IdentityFile(new Birth("raft", "c1", A, INITIAL), LOG_ID);
        DataDirectory.write(disk, identity);

        disk.cut();

        assertThat(DataDirectory.read(disk)).isEqualTo(identity);
    }

    @Test
    void a_mark_stays_with_its_reason() throws IOException {
        DataDirectory.mark(disk, DataDirectory.WRONG, "its data is old");

        disk.cut();

        assertThat(disk.contents(DataDirectory.WRONG)).asString(UTF_8).isEqualTo("its data is old\n");
    }

    @Test
    void a_file_of_a_recovery_stays() throws IOException {
        DirectoryRecovery.writeFile(disk, "plan", "lost: B, C".getBytes(UTF_8));

        disk.cut();

        assertThat(disk.contents("plan")).asString(UTF_8).isEqualTo("lost: B, C");
    }

    @Test
    void a_segment_still_names_the_next_one() throws IOException {
        try (Disk.File file = disk.open(FIRST)) {
            SegmentHeader.read(FIRST, file).markNext(file);
        }

        disk.cut();

        try (Disk.File file = disk.open(FIRST)) {
            assertThat(SegmentHeader.read(FIRST, file).hasNext(file)).isTrue();
        }
    }

    @Test
    void a_snapshot_beyond_the_checkpoint_does_not_come_back() throws IOException {
        SnapshotFiles snapshots = new SnapshotFiles(disk, EntryId.ZERO);
        snapshots.save(new SnapshotMeta(new EntryId(40, 2), 7, 0, INITIAL), out -> out.write(1));
        snapshots.deleteAfter(39);

        disk.cut();

        assertThat(SnapshotFiles.lastEntryIds(disk)).isEmpty();
    }

    @Test
    void a_removed_segment_whose_writes_a_checkpoint_has_dropped_does_not_come_back() throws IOException {
        SegmentHeader next = new SegmentHeader(2, LOG_ID, SEGMENT_BYTES);
        LogWriter.create(disk, SpareFiles.reserve(disk, SEGMENT_BYTES), next)
                .file()
                .close();
        disk.delete(FIRST);
        assertThat(SegmentWrite.checkpoint(disk, new SegmentWrite.SegmentId("orders", LOG_ID, 1), List.of()))
                .isTrue();

        disk.cut();

        assertThat(disk.list()).doesNotContain(FIRST);
    }
}
