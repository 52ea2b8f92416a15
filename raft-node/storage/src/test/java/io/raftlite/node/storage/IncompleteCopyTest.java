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
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each file of a directory is cut, emptied or missing, as after an interrupted copy. The node loses nothing, or refuses to start. */
class IncompleteCopyTest {
    private static final NodeId A = NodeId.of("A");
    private static final Birth BIRTH = new Birth("raft", "c1", A, Configuration.ofVoters(List.of(A)));
    private static final int SEGMENT_BYTES = 1_024;
    private static final GroupsDirectory.Sizes SIZES =
            new GroupsDirectory.Sizes(2_048, SEGMENT_BYTES, SEGMENT_BYTES, 1 << 20, Long.MAX_VALUE, Duration.ofDays(1));
    private static final int ENTRIES = 17;
    private static final long MISSING = -1;

    @TempDir
    Path root;

    private int copies;

    private static void write(DataDirectory data, int entries) throws IOException {
        LogWriter writer = data.log().recovery().writer();
        byte[] payload = new byte[60];
        Arrays.fill(payload, (byte) 7);
        for (int index = 1; index <= entries; index++) {
            Entry entry = Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, ByteBuffer.wrap(payload));
            writer.append(new Ready.Persist(index, new HardState(index, A), 0, 0, List.of(entry)));
            writer.sync();
        }
    }

    private static Storage.Listener ignoringListener() {
        return (Storage.Listener) Proxy.newProxyInstance(
                Storage.class.getClassLoader(),
                new Class<?>[] {Storage.Listener.class},
                (proxy, method, arguments) -> null);
    }

    private Path copy(Path from) throws IOException {
        Path to = root.resolve("copy" + copies++);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file :
                    files.filter(file -> !file.toString().endsWith(".tmp")).toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
        return to;
    }

    private Path plain() throws IOException {
        Path data = root.resolve("plain");
        try (DataDirectory directory = DataDirectory.open(data, BIRTH, "A", 1, SEGMENT_BYTES, null)) {
            write(directory, ENTRIES);
            directory
                    .log()
                    .snapshots()
                    .save(new SnapshotMeta(new EntryId(7, 1), 0, 0, BIRTH.initial()), out -> out.write(1));
            directory.log().recovery().writer().compact(7);
        }
        return data;
    }

    /** Returns the data of a node that was killed while its last writes were only in the shared log. */
    private Path withGroup() throws Exception {
        Path data = root.resolve("groups");
        try (GroupsDirectory node = GroupsDirectory.open(data, "A", SIZES);
                DataDirectory group = node.open("orders", BIRTH, "A", Runnable::run)) {
            group.log().start(ignoringListener());
            write(group, ENTRIES);
            return copy(data);
        }
    }

    private static Optional<RecoveredState> open(Path data, boolean hasGroups) throws IOException {
        try (GroupsDirectory node = hasGroups ? GroupsDirectory.open(data, "A", SIZES) : null;
                DataDirectory directory = node == null
                        ? DataDirectory.open(data, BIRTH, "A", 1, SEGMENT_BYTES, null)
                        : node.open("orders", BIRTH, "A", Runnable::run)) {
            return Optional.of(directory.log().recovered());
        } catch (StorageException refused) {
            return Optional.empty();
        }
    }

    private static void cut(Path file, long bytes) throws IOException {
        if (bytes == MISSING) {
            Files.delete(file);
            return;
        }
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.setLength(Math.min(bytes, content.length()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_damage_to_one_file_loses_an_entry_or_a_vote(boolean hasGroups) throws Exception {
        Path intact = hasGroups ? withGroup() : plain();
        assertThat(open(copy(intact), hasGroups).map(RecoveredState::lastIndex)).contains((long) ENTRIES);
        List<Path> files;
        try (Stream<Path> all = Files.walk(copy(intact))) {
            Path top = root.resolve("copy" + (copies - 1));
            files = all.filter(Files::isRegularFile).map(top::relativize).toList();
        }

        for (Path file : files) {
            // The first record of a segment ends at offset 216.
            for (long bytes : List.of(MISSING, 0L, 64L, 216L, 250L, 1_000L)) {
                Path damaged = copy(intact);
                cut(damaged.resolve(file), bytes);

                open(damaged, hasGroups)
                        .ifPresent(state -> assertThat(List.of(
                                        state.lastIndex(), state.hardState().term()))
                                .as("%s with %d bytes", file, bytes)
                                .containsOnly((long) ENTRIES));
            }
        }
    }

    @Test
    void a_missing_first_segment_is_noticed_if_the_others_have_only_votes() throws IOException {
        try (DataDirectory directory = DataDirectory.open(root, BIRTH, "A", 1, SEGMENT_BYTES, null)) {
            write(directory, 1);
            LogWriter writer = directory.log().recovery().writer();
            for (int term = 2; !Files.exists(root.resolve(SegmentHeader.fileName(2))); term++) {
                writer.append(new Ready.Persist(term, new HardState(term, A), 0, 0, List.of()));
                writer.sync();
            }
        }

        cut(root.resolve(SegmentHeader.fileName(1)), MISSING);

        assertThatThrownBy(() -> DataDirectory.open(root, BIRTH, "A", 1))
                .hasMessageContaining(SegmentHeader.fileName(1) + " is missing");
    }

    @ParameterizedTest
    @CsvSource({"raft,16777216", "raft/orders,32768"})
    void a_segment_of_an_earlier_release_is_judged_by_the_size_that_it_had(String cluster, int bytes)
            throws IOException {
        Birth birth = new Birth(cluster, "c1", A, BIRTH.initial());
        try (DataDirectory directory = DataDirectory.open(root, birth, "A", 1, bytes, null)) {
            write(directory, ENTRIES);
        }
        Path segment = root.resolve(SegmentHeader.fileName(1));
        try (RandomAccessFile content = new RandomAccessFile(segment.toFile(), "rw")) {
            content.seek(40);
            content.write(new byte[24]);
        }

        cut(segment, 1_000);

        assertThatThrownBy(() -> DataDirectory.open(root, birth, "A", 1))
                .hasMessageContaining("was cut short: it has 1000 of " + bytes + " bytes");
        try (OfflineData data = OfflineData.open(root)) {
            assertThat(data.damage()).singleElement().asString().contains("was cut short");
        }
    }
}
