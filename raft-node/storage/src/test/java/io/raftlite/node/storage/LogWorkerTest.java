package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the log does with its work, in one thread. */
class LogWorkerTest {
    private static final Configuration MEMBERS = Configuration.ofVoters(List.of(NodeId.of("A")));
    private static final int SEGMENT_BYTES = 1_024;

    private final FaultyDisk disk = new FaultyDisk();
    private final Facts facts = new Facts();
    private LogRecovery.Result log;
    private LogWorker worker;
    private int pauses;

    @BeforeEach
    void open() throws IOException {
        LogRecovery.create(disk, 42, SEGMENT_BYTES);
        reopen();
    }

    private void reopen() throws IOException {
        log = Logs.recover(disk, 42, MEMBERS, SEGMENT_BYTES, 1_000_000);
        worker = new LogWorker("A", log.writer(), log.snapshots(), facts, () -> {
            pauses++;
            assertThat(worker.isFull()).isTrue();
            disk.setFull(pauses < 3);
            disk.setFullToWrites(pauses < 3);
            return pauses < 10;
        });
    }

    private boolean execute(List<LogWorker.Work> batch) throws InterruptedException {
        return worker.begin(batch).isPresent() && worker.finish();
    }

    @Test
    void a_large_record_between_small_ones_takes_no_direct_memory_and_outlasts_a_full_disk() throws IOException {
        FaultyDisk large = new FaultyDisk();
        int segmentBytes = 8 << 20;
        LogRecovery.create(large, 42, segmentBytes);
        LogWriter writer = Logs.recover(large, 42, MEMBERS, segmentBytes, 0).writer();
        Entry before = append(writer, 1, 10);
        Entry between = append(writer, 2, 2 << 20);
        large.setFullToWrites(true);
        assertThatThrownBy(writer::sync).isInstanceOf(DiskFullException.class);
        large.setFullToWrites(false);
        writer.sync();
        Entry after = append(writer, 3, 10);
        writer.sync();
        large.cut();

        assertThat(large.largestDirectBytes()).isLessThanOrEqualTo(1 << 20);
        assertThat(Logs.recover(large, 42, MEMBERS, segmentBytes, segmentBytes)
                        .state()
                        .tail())
                .containsExactly(before, between, after);
    }

    private static Entry append(LogWriter writer, long index, int bytes) throws IOException {
        Entry entry = Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(bytes));
        writer.append(new Ready.Persist(index, new HardState(1, NodeId.NONE), 0, Optional.empty(), 0, List.of(entry)));
        return entry;
    }

    @Test
    void an_installed_snapshot_that_is_opened_at_once_is_deleted_when_a_later_one_replaces_it() throws Exception {
        facts.opens = true;
        for (long index = 100; index <= 300; index += 100) {
            install(index);
        }
        log.snapshots().save(meta(301), out -> out.write(1));

        assertThat(facts.reported).containsExactly("persisted 100", "persisted 200", "persisted 300");
        assertThat(disk.list()).filteredOn(name -> name.endsWith(".snap")).containsExactly(name(301));
    }

    @Test
    void an_installed_snapshot_that_is_opened_late_stays_until_then() throws Exception {
        install(100);
        install(200);

        assertThat(disk.list()).contains(name(100), name(200));
        log.snapshots().open(meta(100)).close();
        log.snapshots().deleteUnneeded();

        assertThat(disk.list()).contains(name(200)).doesNotContain(name(100));
    }

    @Test
    void an_installed_snapshot_is_reported_after_a_wait_for_a_descriptor() throws Exception {
        AtomicBoolean isShort = new AtomicBoolean();
        Disk scarce = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("open") && isShort.get()) {
                        throw new DiskFullException.NoDescriptor(new IOException("Too many open files"));
                    }
                    return method.invoke(disk, arguments);
                });
        log = Logs.recover(scarce, 42, MEMBERS, SEGMENT_BYTES, 1_000_000);
        log.writer().onFsync(nanos -> isShort.set(true));
        worker = new LogWorker("A", log.writer(), log.snapshots(), facts, () -> {
            pauses++;
            return isShort.getAndSet(false);
        });

        install(100);

        assertThat(pauses).isOne();
        assertThat(facts.reported).containsExactly("persisted 100");
    }

    private void install(long index) throws Exception {
        SnapshotFiles.Incoming incoming = log.snapshots().incoming(meta(index));
        incoming.write(ByteBuffer.wrap(bytesOf(meta(index))));
        incoming.finish();
        Ready.Persist persist = new Ready.Persist(
                index, new HardState(1, NodeId.NONE), 0, Optional.of(meta(index)), index + 1, List.of());
        assertThat(execute(List.of(new LogWorker.Work.Write(persist)))).isTrue();
    }

    /** Without reserved space, a full disk also refuses writes and fsyncs, and loses earlier unsynced writes. */
    @Test
    void a_write_or_fsync_that_lacks_space_waits_and_loses_nothing() throws Exception {
        for (int attempt = 0; attempt < 20; attempt++) {
            pauses = 0;
            int first = attempt * 10;
            disk.setFullToWritesFrom(disk.operations() + attempt);
            List<LogWorker.Work> batch = new ArrayList<>();
            for (int i = 1; i <= 10; i++) {
                batch.add(new LogWorker.Work.Write(command(first + i)));
            }
            batch.add(new LogWorker.Work.Read(new Ready.Load(first, first + 1L, Long.MAX_VALUE)));

            assertThat(execute(batch)).isTrue();
            assertThat(facts.reported).contains("loaded 10").endsWith("persisted " + (first + 10));
            assertThat(pauses).isPositive();
            assertThat(worker.isFull()).isFalse();

            disk.cut();
            reopen();
            assertThat(log.state().lastIndex()).as("attempt %d", attempt).isEqualTo(first + 10);
        }
    }

    @Test
    void a_read_that_fails_to_write_the_waiting_records_ends_the_log() throws Exception {
        disk.failOnceAt(disk.operations() + 1);

        boolean continues = execute(List.of(
                new LogWorker.Work.Write(command(1)), new LogWorker.Work.Read(new Ready.Load(1, 1, Long.MAX_VALUE))));

        assertThat(continues).isFalse();
        assertThat(facts.reported).containsExactly("load failed");
    }

    /** This report is queued behind the waiting write, which would otherwise wait for it forever. */
    @Test
    void a_write_that_waits_takes_the_space_of_entries_that_are_no_longer_needed() throws Exception {
        worker = new LogWorker("A", log.writer(), log.snapshots(), facts, () -> {
            worker.unneeded(20);
            return pauses++ < 2;
        });
        carryOutCommands(1, 20);
        log.snapshots().save(meta(20), out -> out.write(1));
        disk.setFull(true);

        carryOutCommands(21, 32);

        assertThat(facts.reported).endsWith("persisted 32");
        disk.cut();
        reopen();
        assertThat(log.state().base()).isEqualTo(meta(20));
        assertThat(log.state().lastIndex()).isEqualTo(32);
    }

    private void carryOutCommands(int first, int last) throws InterruptedException {
        List<LogWorker.Work> batch = new ArrayList<>();
        for (int index = first; index <= last; index++) {
            batch.add(new LogWorker.Work.Write(command(index)));
        }
        assertThat(execute(batch)).isTrue();
    }

    @Test
    void a_log_that_ended_in_order_is_not_written_again() throws Exception {
        execute(List.of(new LogWorker.Work.Write(command(1))));
        assertThat(execute(List.of(new LogWorker.Work.End()))).isFalse();
        long before = disk.operations();

        reopen();

        // One fsync for what a killed process may have left to the system, one for the names.
        assertThat(disk.operations() - before).isEqualTo(2);
        assertThat(log.state().lastIndex()).isEqualTo(1);
    }

    private static Ready.Persist command(int index) {
        Entry entry = Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(100));
        return new Ready.Persist(index, new HardState(1, NodeId.NONE), 0, 0, List.of(entry));
    }

    private static SnapshotMeta meta(long index) {
        return new SnapshotMeta(new EntryId(index, 1), 0, 0, MEMBERS);
    }

    private static String name(long index) {
        return SnapshotFormat.fileName(new EntryId(index, 1));
    }

    private static byte[] bytesOf(SnapshotMeta snapshot) throws IOException {
        FaultyDisk other = new FaultyDisk();
        new SnapshotFiles(other, EntryId.ZERO).save(snapshot, out -> out.write(new byte[1_000]));
        return other.contents(SnapshotFormat.fileName(snapshot.last()));
    }

    private final class Facts implements Storage.Listener {
        private final List<String> reported = new ArrayList<>();
        private boolean opens;

        /** The state machine may be that fast: the loop may run on the reporting thread. */
        @Override
        public void persisted(long sequence) {
            reported.add("persisted " + sequence);
            if (opens) {
                try {
                    log.snapshots().open(meta(sequence)).close();
                } catch (IOException lost) {
                    throw new UncheckedIOException(lost);
                }
            }
        }

        @Override
        public void persistFailed(long sequence, Throwable cause) {
            throw new AssertionError(cause);
        }

        @Override
        public void loaded(long id, List<Entry> entries) {
            reported.add("loaded " + entries.size());
        }

        @Override
        public void loadFailed(long id, Throwable cause) {
            reported.add("load failed");
        }

        @Override
        public void saved(SnapshotMeta snapshot, long sizeBytes) {}

        @Override
        public void saveFailed(SnapshotMeta snapshot, Throwable cause) {}
    }
}
