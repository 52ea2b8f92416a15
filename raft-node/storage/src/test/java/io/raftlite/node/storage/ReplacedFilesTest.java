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
import io.raftlite.driver.MemberStorage;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy takes the place of the files of a running log, on the real file system. */
@DisabledOnOs(OS.WINDOWS)
class ReplacedFilesTest {
    private static final NodeId A = NodeId.of("A");
    private static final Birth BIRTH = new Birth("shop", "shop", A, Configuration.ofVoters(List.of(A)));
    private static final String FIRST_SEGMENT = "wal-0000000000000001.log";
    private static final String REPLACED = "was replaced by another file";
    private static final String STALE = "lacks writes that the node has acknowledged";
    private static final int SEGMENT_BYTES = 4_096;

    @TempDir
    Path root;

    private Path data;
    private Path copy;
    private Path original;
    private int starts;

    @BeforeEach
    void choosePaths() {
        data = root.resolve("data");
        copy = root.resolve("copy");
        original = root.resolve("original");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", FIRST_SEGMENT})
    void the_first_write_after_a_replacement_fails_and_a_complete_copy_starts(String name) throws Exception {
        try (DataDirectory node = plain()) {
            Writes writes = new Writes(node.log());
            writes.next();
            copy(data.resolve(name));
            swap(data.resolve(name));

            assertThatThrownBy(writes::next).hasStackTraceContaining(REPLACED);
        }
        try (DataDirectory node = plain()) {
            assertThat(node.log().recovered().lastIndex()).isOne();
        }
    }

    @Test
    void the_storage_of_a_driver_fails_after_its_link_is_repointed() throws Exception {
        Files.createSymbolicLink(data, Files.createDirectory(original));
        try (MemberStorage storage = DiskStorage.in(data).open("shop", A, BIRTH.initial())) {
            Writes writes = new Writes(storage.log());
            writes.next();
            copy(original);
            Files.delete(data);
            Files.createSymbolicLink(data, copy);

            assertThatThrownBy(writes::next).hasStackTraceContaining(REPLACED);
        }
    }

    @Test
    void a_log_continues_if_a_link_leads_to_its_moved_directory() throws Exception {
        try (DataDirectory node = plain()) {
            Writes writes = new Writes(node.log());
            writes.next();
            Files.createSymbolicLink(data, Files.move(data, original));

            writes.next(SEGMENT_BYTES);
        }
        try (DataDirectory node = plain()) {
            assertThat(node.log().recovered().lastIndex()).isEqualTo(2);
        }
    }

    @Test
    void an_idle_log_halts_at_its_check_of_the_files() throws Exception {
        try (DataDirectory node = plain()) {
            Writes writes = new Writes(node.log());
            copy(data);
            swap(data);

            node.log().checkFiles();

            assertThatThrownBy(writes::next).hasStackTraceContaining(REPLACED).hasStackTraceContaining("checkFiles");
        }
    }

    @Test
    void a_log_begins_no_segment_in_a_copy() throws Exception {
        try (DataDirectory node = plain()) {
            Writes writes = new Writes(node.log());
            writes.next();
            copy(data);
            swap(data);

            assertThatThrownBy(() -> writes.next(SEGMENT_BYTES)).hasStackTraceContaining(REPLACED);
            assertThat(data.resolve(SegmentHeader.fileName(2))).doesNotExist();
        }
    }

    @Test
    void a_log_removes_no_segment_from_a_copy() throws Exception {
        try (DataDirectory node = plain()) {
            LogWriter writer = node.log().recovery().writer();
            append(writer, 1, 100);
            copy(data);
            swap(data);

            assertThatThrownBy(() -> writer.compact(99)).hasMessageContaining(REPLACED);
            assertThat(data.resolve(FIRST_SEGMENT)).exists();
        }
    }

    @Test
    void a_spare_file_that_was_replaced_does_not_become_a_segment() throws Exception {
        try (DataDirectory node = plain()) {
            LogWriter writer = node.log().recovery().writer();
            append(writer, 1, 200);
            writer.compact(199);
            try (DirectoryStream<Path> spares = Files.newDirectoryStream(data, "wal-used-*")) {
                for (Path spare : spares) {
                    Files.move(Files.copy(spare, copy), spare, StandardCopyOption.ATOMIC_MOVE);
                }
            }

            append(writer, 201, 400);
        }
        try (Stream<Path> files = Files.list(data)) {
            List<Path> segments =
                    files.filter(file -> file.toString().endsWith(".log")).toList();
            assertThat(segments).isNotEmpty().allSatisfy(segment -> {
                String name = String.valueOf(segment.getFileName());
                SegmentHeader header = SegmentHeader.decode(name, ByteBuffer.wrap(Files.readAllBytes(segment)));
                assertThat(SegmentHeader.fileName(header.number())).isEqualTo(name);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {9, SEGMENT_BYTES})
    void a_copy_that_lacks_an_acknowledged_write_is_refused_and_the_original_starts(int bytes) throws Exception {
        try (DataDirectory node = plain()) {
            Writes writes = new Writes(node.log());
            writes.next();
            copy(data);
            writes.next(bytes);
            swap(data);

            assertThatThrownBy(writes::next).hasStackTraceContaining(" while the node ran");
            assertThat(data.resolve("wrong-data")).exists();
        }
        assertThatThrownBy(this::plain).hasMessageContaining(STALE);
        putBack(data);
        try (DataDirectory node = plain()) {
            assertThat(node.log().recovered().lastIndex()).isGreaterThanOrEqualTo(2);
        }
    }

    @Test
    void a_stale_copy_is_refused_if_the_node_stops_before_it_notices() throws Exception {
        try (DataDirectory node = plain()) {
            copy(data);
            new Writes(node.log()).next();
            swap(data);
        }

        assertThatThrownBy(this::plain).hasMessageContaining(STALE);
    }

    @Test
    void the_directory_of_another_log_is_left_alone() throws Exception {
        DataDirectory.open(copy, BIRTH, "A", 1, SEGMENT_BYTES, null).close();
        try (DataDirectory node = plain()) {
            Writes writes = new Writes(node.log());
            writes.next();
            swap(data);

            assertThatThrownBy(writes::next).hasStackTraceContaining(REPLACED);
        }
        assertThat(data.resolve("wrong-data")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shared-log", "groups", "groups/orders", "groups/orders/" + FIRST_SEGMENT})
    void the_first_write_of_a_group_after_a_replacement_fails_and_a_complete_copy_starts(String name) throws Exception {
        try (GroupsDirectory node = groups()) {
            DataDirectory group = orders(node);
            Writes writes = new Writes(group.log());
            writes.next();
            copy(data.resolve(name));
            swap(data.resolve(name));

            assertThatThrownBy(writes::next).hasStackTraceContaining(REPLACED);
            assertThatThrownBy(group::close).hasMessageContaining("replaced");
        }
        try (GroupsDirectory node = groups();
                DataDirectory group = orders(node)) {
            assertThat(group.log().recovered().lastIndex()).isPositive();
        }
    }

    @Test
    void a_group_does_not_reopen_a_copy_of_its_closed_file() throws Exception {
        try (GroupsDirectory node = groups();
                DataDirectory group = orders(node)) {
            LogWriter writer = group.log().recovery().writer();
            append(writer, 1, 1);
            writer.releaseDescriptors();
            copy(orders());
            swap(orders());

            assertThatThrownBy(() -> writer.load(1, 1)).hasMessageContaining(REPLACED);
        }
    }

    @Test
    void the_pending_writes_of_a_group_wait_for_its_original_directory() throws Exception {
        try (GroupsDirectory node = groups()) {
            DataDirectory group = orders(node);
            Writes writes = new Writes(group.log());
            writes.next(SharedLog.MAX_WRITE_BYTES);
            copy(orders());
            // This write bypasses the shared log, and the next one is only there.
            writes.next(SharedLog.MAX_WRITE_BYTES);
            writes.next();
            swap(orders());

            assertThatThrownBy(group::close).hasMessageContaining("replaced");
        }
        try (GroupsDirectory node = groups()) {
            assertThatThrownBy(() -> orders(node)).hasMessageContaining(STALE);
        }
        putBack(orders());
        try (GroupsDirectory node = groups();
                DataDirectory group = orders(node)) {
            assertThat(group.log().recovered().lastIndex()).isEqualTo(3);
        }
    }

    @Test
    void a_stale_copy_of_a_node_with_groups_is_refused_once_a_group_has_halted() throws Exception {
        try (GroupsDirectory node = groups()) {
            DataDirectory group = orders(node);
            Writes writes = new Writes(group.log());
            copy(data);
            writes.next();
            swap(data);

            assertThatThrownBy(() -> writes.next(SharedLog.MAX_WRITE_BYTES)).hasStackTraceContaining(REPLACED);
            assertThat(data.resolve("shared-log/wrong-data")).exists();
            assertThatThrownBy(group::close).hasMessageContaining("replaced");
        }
        assertThatThrownBy(this::groups).hasMessageContaining(STALE);
    }

    private DataDirectory plain() throws IOException {
        return DataDirectory.open(data, BIRTH, "A", 1 << 20, SEGMENT_BYTES, null);
    }

    /** Opens a node whose shared log is checkpointed only for a group that opens or closes. */
    private GroupsDirectory groups() throws Exception {
        GroupsDirectory node =
                GroupsDirectory.open(data, "A", GroupsDirectory.Sizes.defaults(Long.MAX_VALUE, Duration.ofDays(1)));
        // Closing a group that has written waits for a checkpoint of all groups, and so for the one at the start.
        try (DataDirectory other = node.open("other" + starts++, BIRTH, "A", Runnable::run)) {
            new Writes(other.log()).next();
        }
        return node;
    }

    private static DataDirectory orders(GroupsDirectory node) throws IOException {
        return node.open("orders", BIRTH, "A", Runnable::run);
    }

    private Path orders() {
        return GroupsDirectory.of(data, "orders");
    }

    /** Leaves out the spare files, which another thread may be creating. */
    private void copy(Path from) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file :
                    files.filter(file -> !file.toString().endsWith(".tmp")).toList()) {
                Files.copy(file, copy.resolve(from.relativize(file)));
            }
        }
    }

    private void swap(Path path) throws IOException {
        Files.move(path, original);
        Files.move(copy, path);
    }

    private void putBack(Path path) throws IOException {
        Files.move(path, copy);
        Files.move(original, path);
    }

    private static void append(LogWriter writer, int first, int last) throws IOException {
        for (int index = first; index <= last; index++) {
            writer.append(persist(index, 9));
        }
        writer.sync();
    }

    private static Ready.Persist persist(long index, int bytes) {
        Entry entry = Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, ByteBuffer.allocate(bytes));
        return new Ready.Persist(index, new HardState(1, NodeId.NONE), 0, 0, List.of(entry));
    }

    /** Starts a log, and writes one entry at a time to it. */
    private static final class Writes implements Storage.Listener {
        private final Storage log;
        private final CompletableFuture<Void> failure = new CompletableFuture<>();
        private volatile CompletableFuture<Void> durable = new CompletableFuture<>();
        private long lastIndex;

        Writes(Storage log) {
            this.log = log;
            log.start(this);
        }

        void next() throws Exception {
            next(9);
        }

        /** Returns when the entry is acknowledged, and throws if the log has failed. */
        void next(int bytes) throws Exception {
            durable = new CompletableFuture<>();
            log.persist(persist(++lastIndex, bytes));
            CompletableFuture.anyOf(durable, failure).get(1, TimeUnit.MINUTES);
        }

        @Override
        public void persisted(long upTo) {
            durable.complete(null);
        }

        @Override
        public void persistFailed(long from, Throwable cause) {
            failure.completeExceptionally(cause);
        }

        @Override
        public void loaded(long id, List<Entry> entries) {}

        @Override
        public void loadFailed(long id, Throwable cause) {}

        @Override
        public void saved(SnapshotMeta snapshot, long sizeBytes) {}

        @Override
        public void saveFailed(SnapshotMeta snapshot, Throwable cause) {}
    }
}
