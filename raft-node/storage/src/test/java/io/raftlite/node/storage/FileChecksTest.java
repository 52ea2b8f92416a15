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
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the checks of a running node find in its files. */
class FileChecksTest {

    private static final Configuration MEMBERS = Configuration.ofVoters(List.of(NodeId.of("A")));
    private static final SnapshotMeta SNAPSHOT = new SnapshotMeta(new EntryId(3, 1), 0, 0, MEMBERS);
    private static final String SNAPSHOT_FILE = SnapshotFormat.fileName(SNAPSHOT.last());

    private final FaultyDisk disk = new FaultyDisk();
    private final SnapshotFiles snapshots = new SnapshotFiles(disk, EntryId.ZERO);
    private final LogCheck logCheck = new LogCheck(disk);
    private final TreeMap<Long, Segment> segments = new TreeMap<>();
    private long endPosition;

    private void damage(String name, long offset) throws IOException {
        try (Disk.File file = disk.open(name)) {
            byte before = file.read(offset, 1).get();
            file.write(offset, ByteBuffer.wrap(new byte[] {(byte) ~before}));
        }
    }

    private void save(int bytes) throws IOException {
        snapshots.save(SNAPSHOT, out -> out.write(new byte[bytes]));
    }

    private void sendTwice() throws IOException {
        for (int i = 0; i < 2; i++) {
            snapshots.outgoing(SNAPSHOT.last()).orElseThrow().close();
        }
    }

    @Test
    void a_snapshot_that_a_peer_asks_for_again_is_verified_in_parts_until_it_is_replaced() throws IOException {
        save(33 << 20);
        damage(SNAPSHOT_FILE, 33 << 20);
        SnapshotCheck check = snapshots.check();
        assertThat(check.step()).as("bytes before a pass is due").isZero();

        sendTwice();
        check.step();
        assertThat(check.damage()).isEmpty();
        check.step();
        assertThat(check.step()).as("bytes of a file whose damage is known").isZero();
        assertThat(check.damage()).get().asString().startsWith(SNAPSHOT_FILE + " is damaged at offset");

        save(100);
        check.suspect();
        check.step();
        assertThat(check.damage()).isEmpty();
        assertThat(check.isUrgent()).isFalse();
    }

    @Test
    void a_missing_snapshot_counts_as_damaged() throws IOException {
        save(100);
        sendTwice();
        disk.delete(SNAPSHOT_FILE);

        snapshots.check().step();

        assertThat(snapshots.check().damage()).get().asString().startsWith(SNAPSHOT_FILE);
    }

    /** Writes three segments, with records that are smaller and larger than one step. */
    private void writeLog() throws IOException {
        int segmentBytes = 4 * LogCheck.STEP_BYTES;
        IdentityFile identity =
                DataDirectory.create(disk, new Birth("c", "test", NodeId.of("A"), MEMBERS), segmentBytes);
        try (LogWriter writer = LogRecovery.recover(disk, identity, segmentBytes, 0, Runnable::run)
                .writer()) {
            for (int index = 1; index <= 30; index++) {
                ByteBuffer command = ByteBuffer.allocate(index % 10 == 0 ? LogCheck.STEP_BYTES + 1 : 60_000);
                List<Entry> entries = List.of(Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, command));
                writer.append(new Ready.Persist(index, new HardState(1, NodeId.NONE), 0, Optional.empty(), 0, entries));
                writer.sync();
            }
            endPosition = writer.durablePosition();
        }
        for (String name :
                disk.list().stream().filter(SegmentHeader::isFileName).toList()) {
            Disk.File file = disk.open(name);
            SegmentHeader header = SegmentHeader.read(name, file);
            segments.put(header.startPosition(), new Segment(header, file, file.sizeBytes()));
        }
    }

    private Optional<String> checkLog() {
        for (int step = 0; step < 40; step++) {
            logCheck.step(segments, endPosition);
        }
        return logCheck.damage();
    }

    @Test
    void a_damaged_record_is_reported_until_its_segment_is_removed() throws IOException {
        writeLog();
        assertThat(checkLog()).isEmpty();

        damage(SegmentHeader.fileName(2), 500_000);
        assertThat(checkLog()).get().asString().startsWith(SegmentHeader.fileName(2) + " is damaged at offset");

        segments.pollFirstEntry();
        segments.pollFirstEntry();
        assertThat(checkLog()).isEmpty();
    }

    @Test
    void a_damaged_identity_is_reported() throws IOException {
        writeLog();

        damage(IdentityFile.NAME, 40);

        assertThat(checkLog()).get().asString().contains("identity");
    }
}
