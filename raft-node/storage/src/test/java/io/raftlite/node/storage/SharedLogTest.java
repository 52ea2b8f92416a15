package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SharedLogTest {
    private static final int SEGMENT_BYTES = 2_048;
    private static final int CHECKPOINT_BYTES = 4_096;
    private static final Configuration MEMBERS = Configuration.ofVoters(List.of(NodeId.of("A")));

    /** A log, and what it must have. */
    private static final class Group {
        private final FaultyDisk disk = new FaultyDisk();
        private final List<Entry> written = new ArrayList<>();
        private int acknowledged;
        private LogRecovery.Result log;

        private void append(int bytes) throws IOException {
            byte[] content = new byte[bytes];
            new Random(written.size() * 31L + bytes).nextBytes(content);
            Entry entry =
                    Entry.of(new EntryId(written.size() + 1L, 1), 0, Entry.Type.COMMAND, ByteBuffer.wrap(content));
            written.add(entry);
            log.writer().append(new Ready.Persist(entry.index(), new HardState(1, NodeId.NONE), 0, 0, List.of(entry)));
        }

        private void sync() throws IOException {
            log.writer().sync();
            acknowledged = written.size();
        }

        private void read() throws IOException {
            int base = (int) log.writer().index().baseIndex();
            assertThat(log.writer().load(base + 1L, Long.MAX_VALUE)).isEqualTo(written.subList(base, written.size()));
        }

        private void readOnFullDisk() throws IOException {
            disk.setFullToWrites(true);
            try {
                read();
            } catch (DiskFullException full) {
                disk.setFullToWrites(false);
                read();
            }
            disk.setFullToWrites(false);
        }

        private void compact() throws IOException {
            if (acknowledged > 0) {
                log.snapshots().save(new SnapshotMeta(new EntryId(acknowledged, 1), 0, 0, MEMBERS), out -> {});
                log.writer().compact(acknowledged);
            }
        }
    }

    /** A node with three groups, whose fsyncs wait while it {@link #gathers}. */
    private static final class Node implements SharedLog.Groups {
        private final FaultyDisk disk = new FaultyDisk();
        private final Map<String, Group> groups = new TreeMap<>();
        private final ArrayDeque<Runnable> fsyncs = new ArrayDeque<>();
        private final List<String> lost = new ArrayList<>();
        private boolean gathers;
        private CompletableFuture<IOException> failure;
        private SharedLog shared;
        private LogWriter writer;
        private int dues;

        private Node() throws IOException {
            LogRecovery.create(disk, 1, SEGMENT_BYTES);
            for (String name : List.of("a", "b", "c")) {
                groups.put(name, new Group());
                LogRecovery.create(groups.get(name).disk, logId(name), SEGMENT_BYTES);
            }
            start("the first start");
        }

        private static long logId(String group) {
            return group.charAt(0);
        }

        private static LogRecovery.Result recover(Disk disk, long logId) throws IOException {
            return Logs.recover(disk, logId, MEMBERS, SEGMENT_BYTES, Long.MAX_VALUE / 2);
        }

        private LogRecovery.Result recoverShared() throws IOException {
            return LogRecovery.recover(disk, new IdentityFile(SharedLog.BIRTH, 1), SEGMENT_BYTES, 1, Runnable::run);
        }

        /** Damages the shared log from one position up to another. */
        private void damage(long from, long to) throws IOException {
            for (String name :
                    disk.list().stream().filter(SegmentHeader::isFileName).toList()) {
                byte[] bytes = disk.contents(name);
                long start = SegmentHeader.decode(name, ByteBuffer.wrap(bytes)).startPosition();
                for (long at = Math.max(from, start);
                        at < to && at - start + SegmentHeader.BYTES < bytes.length;
                        at++) {
                    int offset = (int) (at - start + SegmentHeader.BYTES);
                    disk.open(name).write(offset, ByteBuffer.wrap(new byte[] {(byte) ~bytes[offset]}));
                }
                disk.open(name).fsync();
            }
        }

        private void start(String context) throws IOException {
            gathers = false;
            fsyncs.clear();
            failure = new CompletableFuture<>();
            LogRecovery.Result log = recoverShared();
            writer = log.writer();
            shared = new SharedLog("A", log, this, this::fsync, CHECKPOINT_BYTES, Long.MAX_VALUE, () -> dues++);
            assertThat(shared.checkpoint()).as(context).isEmpty();
            assertThat(lost).as(context).isEmpty();
            for (Map.Entry<String, Group> named : groups.entrySet()) {
                Group group = named.getValue();
                group.log = recover(group.disk, logId(named.getKey()));
                group.log.writer().useSharedLog(shared.of(named.getKey()));
                RecoveredState found = group.log.state();
                assertThat(found.lastIndex()).as(context).isBetween((long) group.acknowledged, (long)
                        group.written.size());
                group.written
                        .subList((int) found.lastIndex(), group.written.size())
                        .clear();
                assertThat(found.tail())
                        .as(context)
                        .isEqualTo(group.written.subList((int) found.base().index(), group.written.size()));
                group.acknowledged = group.written.size();
            }
        }

        @Override
        public Disk directory(String group) {
            return groups.get(group).disk;
        }

        @Override
        public void lost(SegmentWrite.SegmentId segmentId) {
            lost.add(segmentId.group());
        }

        @Override
        public CompletableFuture<IOException> failure() {
            return failure;
        }

        private void fsync(Runnable fsync) {
            if (gathers) {
                fsyncs.add(fsync);
            } else {
                fsync.run();
            }
        }

        /** Lets all groups write at the same time, and returns the number of fsyncs of the shared log. */
        private int writeAll(int bytes) throws IOException {
            for (Group group : groups.values()) {
                group.append(bytes);
            }
            gathers = true;
            for (Group group : groups.values()) {
                var _ = group.log.writer().beginSync();
            }
            gathers = false;
            int count = fsyncs.size();
            while (!fsyncs.isEmpty()) {
                fsyncs.remove().run();
            }
            for (Group group : groups.values()) {
                group.sync();
            }
            return count;
        }

        private List<FaultyDisk> disks() {
            List<FaultyDisk> disks = new ArrayList<>(List.of(disk));
            groups.values().forEach(group -> disks.add(group.disk));
            return disks;
        }

        private void checkpointWithoutCompaction() throws IOException {
            Map<String, byte[]> segments = new TreeMap<>();
            disk.list().stream()
                    .filter(SegmentHeader::isFileName)
                    .forEach(name -> segments.put(name, disk.contents(name).clone()));
            shared.checkpoint();
            for (Map.Entry<String, byte[]> segment : segments.entrySet()) {
                if (!disk.list().contains(segment.getKey())) {
                    Disk.File file = disk.reserve(segment.getKey(), SEGMENT_BYTES);
                    file.write(0, ByteBuffer.wrap(segment.getValue()));
                    file.fsync();
                }
            }
            disk.fsyncDirectory();
        }

        private void crashDuringRecovery(Random random) throws IOException {
            disks().forEach(FaultyDisk::cut);
            disk.crashAt(disk.operations() + 1 + random.nextInt(10));
            try {
                recoverShared();
            } catch (FaultyDisk.CrashedException crashed) {
                // The next start begins again.
            }
            disk.crash(random);
        }

        private void losePower() throws IOException {
            disks().forEach(FaultyDisk::cut);
            start("after a power cut");
        }
    }

    @Test
    void one_fsync_makes_the_writes_of_all_groups_durable() throws IOException {
        Node node = new Node();

        assertThat(node.writeAll(100)).isOne();

        Group group = node.groups.get("a");
        group.disk.cut();
        assertThat(ByteBuffer.wrap(group.disk.contents(SegmentHeader.fileName(1)))
                        .getLong(SegmentHeader.BYTES))
                .as("the first record, which the group has not fsynced itself")
                .isZero();
        node.losePower();
        assertThat(group.log.state().lastIndex()).isOne();
    }

    @Test
    void a_write_touches_no_file_of_its_group() throws IOException {
        Node node = new Node();
        FaultyDisk disk = node.groups.get("a").disk;
        long before = disk.operations();

        node.writeAll(100);
        node.writeAll(100);

        assertThat(disk.operations()).isEqualTo(before);
    }

    @Test
    void a_group_whose_directory_is_gone_acknowledges_nothing_more() throws IOException {
        Node node = new Node();
        node.writeAll(100);
        Group group = node.groups.get("b");
        group.disk.delete(SegmentHeader.fileName(1));
        node.shared.checkpoint();

        group.append(100);

        assertThatThrownBy(group::sync).hasMessageContaining("directory of the group is gone");
    }

    @Test
    void a_large_write_does_not_delay_the_other_groups() throws IOException {
        Node node = new Node();

        assertThat(node.writeAll(SharedLog.MAX_WRITE_BYTES)).isZero();

        node.losePower();
    }

    @Test
    void it_requests_one_checkpoint_and_does_not_grow_without_limit_meanwhile() throws IOException {
        Node node = new Node();

        for (int round = 0; round < 200; round++) {
            node.writeAll(100);
        }

        assertThat(node.dues).isOne();
        assertThat(node.disk.list().stream().filter(SegmentHeader::isFileName).count())
                .isBetween(8L, 12L);
        node.shared.checkpoint();
        assertThat(node.disk.list()).filteredOn(SegmentHeader::isFileName).hasSize(1);
        node.losePower();
    }

    @Test
    void groups_fsync_their_own_files_while_it_has_no_space() throws IOException {
        Node node = new Node();
        node.disk.setFullToWrites(true);

        node.writeAll(100);

        node.disk.setFullToWrites(false);
        node.writeAll(100);
        node.losePower();
    }

    @Test
    void a_segment_that_was_begun_in_vain_does_not_overlap_the_one_before() throws IOException {
        for (int operation = 1; operation <= 8; operation++) {
            Node node = new Node();
            node.writeAll(200);
            node.disk.setFullToWritesFrom(node.disk.operations() + operation);
            node.writeAll(300);
            node.disk.setFullToWrites(false);

            node.writeAll(1);

            node.disks().forEach(FaultyDisk::restart);
            node.start("full from operation " + operation);
        }
    }

    @Test
    void a_failed_fsync_is_final_for_all_groups() throws IOException {
        Node node = new Node();
        node.disk.failOnceAt(node.disk.operations() + 1);
        node.groups.get("a").append(100);
        node.groups.get("b").append(100);

        assertThatThrownBy(node.groups.get("a")::sync).hasMessageContaining("input/output error");
        assertThatThrownBy(node.groups.get("b")::sync).hasMessageContaining("input/output error");
    }

    @Test
    void a_failed_fsync_of_a_checkpoint_is_not_tried_again() throws IOException {
        Node node = new Node();
        node.writeAll(100);
        FaultyDisk disk = node.groups.get("b").disk;
        // The fsync, after which the system takes the bytes for written.
        disk.failOnceAt(disk.operations() + 2);

        assertThat(node.shared.checkpoint()).containsKey("b");
        long operations = disk.operations();
        assertThat(node.shared.checkpoint()).containsKey("b");

        assertThat(disk.operations()).isEqualTo(operations);
        assertThatThrownBy(() -> node.writeAll(100)).hasMessageContaining("input/output error");
        node.losePower();
    }

    @Test
    void any_failure_to_save_a_checkpoint_is_final() throws IOException {
        for (int operation = 1; operation <= 5; operation++) {
            Node node = new Node();
            node.writeAll(100);
            node.disk.failOnceAt(node.disk.operations() + operation);

            node.shared.checkpoint();

            assertThatThrownBy(() -> node.writeAll(100)).hasMessageContaining("input/output error");
            node.losePower();
        }
    }

    @Test
    void a_checkpoint_on_a_full_disk_is_tried_again() throws IOException {
        Node node = new Node();
        node.writeAll(100);
        FaultyDisk disk = node.groups.get("b").disk;
        disk.setFullToWritesFrom(disk.operations() + 2);

        assertThat(node.shared.checkpoint()).containsOnlyKeys("b");
        disk.setFullToWrites(false);
        assertThat(node.shared.checkpoint()).isEmpty();

        node.losePower();
    }

    @Test
    void damage_before_the_checkpoint_loses_nothing() throws IOException {
        for (int seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            Node node = new Node();
            for (int life = 1; life <= 3; life++) {
                for (int round = random.nextInt(8); round >= 0; round--) {
                    node.writeAll(random.nextInt(100));
                }
                long checkpoint = node.writer.durablePosition();
                if (random.nextBoolean()) {
                    node.checkpointWithoutCompaction();
                } else {
                    node.shared.checkpoint();
                }
                for (int round = random.nextInt(3); round > 0; round--) {
                    node.writeAll(random.nextInt(100));
                }
                long from = random.nextLong(Math.max(0, checkpoint - 3_000), checkpoint);
                node.damage(from, Math.min(checkpoint, from + 1 + random.nextLong(2) * random.nextInt(3_000)));
                node.crashDuringRecovery(random);

                node.start("seed " + seed + ", life " + life);
            }
            // The repair is on the disk, where a release that knows no checkpoints reads it.
            node.disk.cut();
            Node.recover(node.disk, 1);
        }
    }

    @Test
    void damage_after_the_checkpoint_is_refused() throws IOException {
        Node node = new Node();
        node.writeAll(10);
        node.shared.checkpoint();
        long checkpoint = node.writer.durablePosition();
        node.writeAll(10);
        node.writeAll(10);

        node.damage(checkpoint - 1, checkpoint + 1);

        byte[] before = node.disk.contents(SegmentHeader.fileName(1)).clone();
        assertThatThrownBy(node::losePower).hasMessageContaining("corrupt at offset " + (checkpoint + 64));
        assertThat(node.disk.contents(SegmentHeader.fileName(1))).isEqualTo(before);
    }

    @Test
    void a_checkpoint_of_release_1_1_beyond_the_log_covers_no_later_write() throws IOException {
        Node node = new Node();
        node.writeAll(10);
        node.recoverShared().snapshots().save(new SnapshotMeta(new EntryId(6, 1), 0, 0, MEMBERS), out -> {});
        node.losePower();

        node.writeAll(10);

        node.losePower();
    }

    @Test
    void pending_writes_never_reach_a_later_group_with_the_same_name() throws IOException {
        Node node = new Node();
        node.writeAll(100);
        Group later = new Group();
        LogRecovery.create(later.disk, 3, SEGMENT_BYTES);
        node.groups.put("b", later);

        assertThat(node.shared.checkpoint()).isEmpty();

        assertThat(Node.recover(later.disk, 3).state().lastIndex()).isZero();
        assertThat(node.lost).containsExactly("b");
    }

    @Test
    void the_later_segments_of_another_log_do_not_replace_pending_writes() throws IOException {
        Node node = new Node();
        node.writeAll(100);
        Group other = new Group();
        LogRecovery.create(other.disk, 3, SEGMENT_BYTES);
        other.log = Node.recover(other.disk, 3);
        for (int i = 0; i < 10; i++) {
            other.append(SEGMENT_BYTES / 2);
            other.sync();
        }
        other.compact();
        assertThat(other.disk.list()).doesNotContain(SegmentHeader.fileName(1));
        node.groups.put("b", other);

        assertThat(node.shared.checkpoint()).isEmpty();

        assertThat(node.lost).containsExactly("b");
    }

    @Test
    @Tag("long")
    void nothing_acknowledged_is_lost_when_the_machine_stops_at_any_moment() throws IOException {
        for (int seed = 1; seed <= 300; seed++) {
            Random random = new Random(seed);
            Node node = new Node();
            for (int life = 1; life <= 4; life++) {
                FaultyDisk first = node.disks().get(random.nextInt(4));
                first.crashAt(first.operations() + 1 + random.nextInt(150));
                workUntilCrash(node, random);
                node.disks().forEach(disk -> disk.setFullToWrites(false));
                // After kill -9 the page cache stays.
                node.disks().forEach(random.nextInt(3) == 0 ? FaultyDisk::restart : disk -> disk.crash(random));
                node.start("seed " + seed + ", life " + life);
            }
        }
    }

    private static void workUntilCrash(Node node, Random random) {
        try {
            for (int step = 0; step < 200; step++) {
                Group group = List.copyOf(node.groups.values()).get(random.nextInt(3));
                switch (random.nextInt(14)) {
                    case 0 -> node.shared.checkpoint();
                    case 1, 2 -> group.compact();
                    case 3 -> node.disk.setFullToWrites(random.nextInt(4) == 0);
                    case 4 -> group.append(random.nextInt(3_000));
                    case 5 -> group.sync();
                    case 6 -> group.read();
                    case 7 -> group.readOnFullDisk();
                    default -> node.writeAll(random.nextInt(400));
                }
            }
        } catch (IOException failure) {
            assertThat(failure).hasStackTraceContaining("CrashedException");
        }
    }

    @Test
    void a_running_group_finds_damage_in_its_checkpointed_records_and_in_the_shared_log() throws IOException {
        Node node = new Node();
        Group damaged = node.groups.get("a");
        writeIdentity(damaged.disk, Node.logId("a"));
        writeIdentity(node.disk, 1);
        damaged.append(100);
        damaged.sync();
        assertThat(node.shared.checkpoint()).isEmpty();
        LogWriter other = node.groups.get("b").log.writer();

        damaged.disk
                .open(SegmentHeader.fileName(1))
                .write(SegmentHeader.BYTES + 20, ByteBuffer.wrap(new byte[] {1, 2, 3, 4}));
        damaged.log.writer().verifyFiles();
        assertThat(damaged.log.writer().damage()).get().asString().contains("is damaged at offset");
        assertThat(other.damage()).isEmpty();

        node.damage(20, 24);
        node.writer.verifyFiles();
        assertThat(other.damage())
                .get()
                .asString()
                .startsWith("in shared-log, ")
                .contains("is damaged at offset");
    }

    private static void writeIdentity(Disk disk, long logId) throws IOException {
        disk.create(IdentityFile.NAME)
                .write(0, StandardCharsets.UTF_8.encode(new IdentityFile(SharedLog.BIRTH, logId).encode()));
    }
}
