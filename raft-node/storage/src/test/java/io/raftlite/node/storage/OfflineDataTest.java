package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory that is inspected, and recovered from a lost quorum. */
class OfflineDataTest {
    private static final Path RECORDED = Path.of("src", "test", "resources", "directories", "format-1");
    private static final String LAST_SEGMENT = SegmentHeader.fileName(3);
    private static final NodeId A = RecordedDirectory.A;
    private static final NodeId B = RecordedDirectory.B;

    @TempDir
    Path directory;

    @BeforeEach
    void copy() throws IOException {
        try (Stream<Path> files = Files.list(RECORDED)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(String.valueOf(file.getFileName())));
            }
        }
        // The recording has small segments. With the size that a node gives them, a torn write does not pass for a cut
        // file.
        try (RandomAccessFile last =
                new RandomAccessFile(directory.resolve(LAST_SEGMENT).toFile(), "rw")) {
            last.setLength(DataDirectory.SEGMENT_BYTES);
        }
    }

    @Test
    void an_intact_directory_is_reported_in_full_and_nothing_is_changed() throws Exception {
        Map<String, ByteBuffer> before = contents();
        try (OfflineData data = OfflineData.open(directory)) {
            assertThat(data.birth()).isEqualTo(RecordedDirectory.BIRTH);
            assertThat(data.damage()).isEmpty();
            assertThat(data.torn()).isEmpty();
            assertThat(data.state().map(RecoveredState::hardState)).contains(new HardState(7, RecordedDirectory.C));
            assertThat(data.firstIndex()).isEqualTo(31);
            assertThat(data.configuration()).contains(RecordedDirectory.CHANGED);
            assertThat(data.segments())
                    .hasSize(3)
                    .allSatisfy(segment -> assertThat(segment.records()).isPositive());
            assertThat(data.snapshots())
                    .extracting(OfflineData.SnapshotFile::last)
                    .containsExactly(new EntryId(30, 4), new EntryId(33, 5));
            List<Entry> entries = new ArrayList<>();
            data.forEachEntry(entries::add);
            assertThat(entries)
                    .extracting(Entry::id)
                    .containsExactly(
                            new EntryId(31, 4),
                            new EntryId(32, 4),
                            new EntryId(33, 5),
                            new EntryId(34, 5),
                            new EntryId(35, 6),
                            new EntryId(36, 6));
        }
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void a_torn_tail_is_reported_with_its_position_and_left_there() throws Exception {
        Path file = directory.resolve(LAST_SEGMENT);
        byte[] bytes = Files.readAllBytes(file);
        long end;
        try (OfflineData data = OfflineData.open(directory)) {
            end = data.segments().get(2).endOffset();
        }
        bytes[(int) end + 3] = 1;
        Files.write(file, bytes);
        Map<String, ByteBuffer> before = contents();

        try (OfflineData data = OfflineData.open(directory)) {
            assertThat(data.torn()).containsExactly(new OfflineData.Torn(LAST_SEGMENT, end, 4));
            assertThat(data.damage()).isEmpty();
        }
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void corruption_is_reported_by_file_and_offset_and_the_rest_still_reported() throws Exception {
        Path file = directory.resolve(SegmentHeader.fileName(1));
        byte[] bytes = Files.readAllBytes(file);
        bytes[100] ^= 1;
        Files.write(file, bytes);
        Path snapshot = directory.resolve(SnapshotFormat.fileName(RecordedDirectory.INSTALLED.last()));
        byte[] damaged = Files.readAllBytes(snapshot);
        damaged[damaged.length - 12] ^= 1;
        Files.write(snapshot, damaged);

        try (OfflineData data = OfflineData.open(directory)) {
            assertThat(data.damage()).hasSize(2);
            assertThat(data.damage().get(0)).contains(SegmentHeader.fileName(1) + " is corrupt at offset 64");
            assertThat(data.damage().get(1)).contains("snapshot-0000000000000030", "is damaged at offset");
            assertThat(data.state()).isEmpty();
            assertThat(data.snapshots()).hasSize(2);
            assertThatThrownBy(() -> data.forEachEntry(entry -> {})).hasMessageContaining("corrupt at offset 64");
            assertThatThrownBy(() -> data.plan(List.of(A), "now")).hasMessageContaining("corrupt at offset 64");
        }
    }

    @Test
    void a_directory_in_use_and_one_of_no_node_are_refused() throws Exception {
        try (DataDirectory used = open(RecordedDirectory.BIRTH)) {
            assertThat(used.isNew()).isFalse();
            assertThatThrownBy(() -> OfflineData.open(directory)).hasMessageContaining("in use by process");
        }
        try (OfflineData data = OfflineData.open(directory)) {
            assertThat(data.damage()).isEmpty();
            assertThatThrownBy(() -> open(RecordedDirectory.BIRTH)).hasMessageContaining("in use by process");
        }
        Files.delete(directory.resolve(IdentityFile.NAME));
        assertThatThrownBy(() -> OfflineData.open(directory)).hasMessageContaining("no file 'identity'");
    }

    @Test
    void a_plan_changes_nothing_and_refuses_non_members_and_the_absence_of_this_node() throws Exception {
        Map<String, ByteBuffer> before = contents();
        try (OfflineData data = OfflineData.open(directory)) {
            RecoveryPlan plan = data.plan(List.of(A), "now");

            assertThat(plan.last()).isEqualTo(new EntryId(36, 6));
            assertThat(plan.leftBehind()).containsExactly(B, RecordedDirectory.C);
            assertThat(plan.newCluster()).hasSize(32).isNotEqualTo(plan.oldCluster());
            assertThatThrownBy(() -> data.plan(List.of(A, NodeId.of("Z")), "now"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'Z' is not a member; the members are [" + A + ", " + B);
            assertThatThrownBy(() -> data.plan(List.of(B), "now"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("directory of " + A + ", which is not among");
        }
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void a_recovered_directory_starts_with_the_same_flags_as_a_new_cluster_of_the_survivors() throws Exception {
        RecoveryPlan plan = recover(List.of(A));

        Configuration synced =
                new Configuration(List.of(new Member(A, A.value(), Member.Kind.VOTER, incarnation())), List.of(), 1);
        for (int start = 0; start < 2; start++) {
            try (DataDirectory opened = open(RecordedDirectory.BIRTH)) {
                RecoveredState state = opened.log().recovered();
                assertThat(opened.birth().cluster()).isEqualTo(plan.newCluster());
                assertThat(state.base().configuration()).isEqualTo(synced);
                assertThat(state.base().last()).isEqualTo(new EntryId(33, 5));
                assertThat(state.configurations()).isEmpty();
                assertThat(state.hardState())
                        .as("the lost members may have had later terms")
                        .isEqualTo(new HardState(1_006, NodeId.NONE));
                assertThat(opened.log().lostIndex()).as("and later entries").isEqualTo(100_036);
                assertThat(state.lastIndex()).isEqualTo(36);
                // A peer checks what it receives against what it was offered, so the file says the same.
                String name = SnapshotFormat.fileName(state.base().last());
                assertThat(SnapshotFiles.verify(new FileDisk(directory), name)).isEqualTo(state.base());
                try (var content = opened.log().open(state.base())) {
                    assertThat(content.readAllBytes()).isEqualTo(RecordedDirectory.content(RecordedDirectory.SAVED));
                }
            }
        }
        Birth another = new Birth("raft", "other", A, RecordedDirectory.BIRTH.initial());
        assertThatThrownBy(() -> open(another)).hasMessageContaining("belongs to cluster");
    }

    @Test
    void a_second_recovery_counts_on_and_keeps_the_line_of_the_first() throws Exception {
        RecoveryPlan first = recover(List.of(A, B));
        RecoveryPlan second = recover(List.of(A));

        assertThat(second.oldCluster()).isEqualTo(first.newCluster());
        assertThat(second.configuration().recoveries()).isEqualTo(2);
        assertThat(second.leftBehind()).containsExactly(B);
        try (OfflineData data = OfflineData.open(directory)) {
            assertThat(data.recoveries())
                    .containsExactly(
                            "time=now cluster=" + first.oldCluster() + " last-index=36 last-term=6 members=" + A + ","
                                    + B + "," + RecordedDirectory.C,
                            "time=now cluster=" + first.newCluster() + " last-index=36 last-term=6 members=" + A + ","
                                    + B);
            assertThat(data.birth().cluster()).isEqualTo(second.newCluster());
            assertThat(data.configuration().map(Configuration::voters)).contains(List.of(A));
        }
    }

    @Test
    void two_recoveries_of_the_same_entries_give_different_proofs() throws Exception {
        RecoveryPlan plan = recover(List.of(A));
        QuorumRecovery unchecked = plan.identity().recovery().orElseThrow();

        QuorumRecovery first = unchecked.asBinding(7_000);

        assertThat(first.binding()).isEqualTo(Map.of(plan.oldCluster(), new EntryId(7_000, 6)));
        assertThat(unchecked.asBinding(8_000).binding()).isEqualTo(Map.of(plan.oldCluster(), new EntryId(8_000, 6)));
        assertThat(first.asBinding(8_000)).as("a restart keeps the proof").isEqualTo(first);
        assertThat(first.history()).isEqualTo(unchecked.history());
        assertThat(first.formerMembers()).isEqualTo(unchecked.formerMembers());
    }

    @Test
    void the_stamp_is_the_time_of_day_where_release_1_9_reads_the_proof() throws Exception {
        RecoveryPlan plan = recover(List.of(A));
        long before = System.currentTimeMillis();

        QuorumRecovery bound = IdentityFile.decode(plan.identity().asBinding().encode())
                .recovery()
                .orElseThrow();

        long millis =
                bound.binding().getOrDefault(plan.oldCluster(), EntryId.ZERO).index();
        assertThat(millis).isBetween(before, System.currentTimeMillis());
        assertThat(bound.audit().get(0))
                .contains("cluster=" + plan.oldCluster() + " last-index=" + millis
                        + " last-term=6 proof=binding members=");
        assertThat(bound.lost()).isEqualTo(new EntryId(100_036, 1_006));
    }

    @Test
    void a_later_recovery_keeps_the_stamp_of_the_first() {
        String line = "time=now cluster=old last-index=36 last-term=6 proof=unchecked members=A,B";
        String first = new QuorumRecovery("mid", RecordedDirectory.CHANGED, List.of(line))
                .asBinding(7_000)
                .audit()
                .get(0);

        QuorumRecovery both =
                new QuorumRecovery("new", RecordedDirectory.CHANGED, List.of(first, line.replace("old", "mid")));

        assertThat(both.asBinding(8_000).binding())
                .isEqualTo(Map.of("old", new EntryId(7_000, 6), "mid", new EntryId(8_000, 6)));
    }

    @Test
    void a_proof_of_release_1_9_stays_the_same() {
        String line = "time=now cluster=old last-index=36 last-term=6 proof=binding members=A,B";
        QuorumRecovery earlier = new QuorumRecovery("new", RecordedDirectory.CHANGED, List.of(line));

        assertThat(earlier.asBinding(7_000).binding()).isEqualTo(Map.of("old", new EntryId(36, 6)));
        assertThat(earlier.history()).containsExactly("time=now cluster=old last-index=36 last-term=6 members=A,B");
    }

    @Test
    void all_survivors_compute_the_same_cluster_id() throws Exception {
        RecoveryPlan onA = recover(List.of(A, B));
        Birth birthOfB = new Birth("raft", RecordedDirectory.BIRTH.cluster(), B, RecordedDirectory.BIRTH.initial());
        DataDirectory.write(new FileDisk(directory), new IdentityFile(birthOfB, incarnation()));
        RecoveryPlan onB = recover(List.of(B, A, B));

        assertThat(onB.newCluster()).isEqualTo(onA.newCluster());
        assertThat(onB.configuration().voters()).isEqualTo(onA.configuration().voters());
    }

    @Test
    void one_who_joined_after_a_recovery_counts_on_from_it_and_comes_to_the_same_cluster() throws Exception {
        Configuration recovered = new Configuration(RecordedDirectory.CHANGED.members(), List.of(), 4);
        RecoveredState state = RecoveredState.fresh(recovered);
        Birth birth = new Birth("raft", "c4", A, Configuration.EMPTY);
        QuorumRecovery own = new QuorumRecovery("c4", recovered, List.of("the fourth"));
        IdentityFile joined = new IdentityFile(birth, 1);
        IdentityFile recoveredItself = new IdentityFile(RecordedDirectory.BIRTH, 1, Optional.of(own));

        RecoveryPlan plan = RecoveryPlan.of(joined, state, recovered, List.of(A, B), "now");

        assertThat(plan.configuration().recoveries()).isEqualTo(5);
        assertThat(plan.newCluster())
                .isEqualTo(RecoveryPlan.of(recoveredItself, state, recovered, List.of(A, B), "now")
                        .newCluster());
    }

    @Test
    void a_node_whose_log_still_names_its_earlier_disk_continues_with_its_own() {
        Configuration latest = Configuration.ofMembers(List.of(
                new Member(A, A.value(), Member.Kind.VOTER, 17), new Member(B, B.value(), Member.Kind.VOTER, 18)));

        RecoveryPlan plan = RecoveryPlan.of(
                new IdentityFile(RecordedDirectory.BIRTH, 99),
                RecoveredState.fresh(latest),
                latest,
                List.of(A, B),
                "now");

        assertThat(plan.configuration().members()).map(Member::incarnation).containsExactly(99L, 18L);
    }

    @Test
    void a_member_that_the_others_refuse_cannot_be_recovered() {
        Configuration latest = Configuration.ofMembers(List.of(
                new Member(A, A.value(), Member.Kind.VOTER, 17),
                new Member(B, B.value(), Member.Kind.VOTER, Member.NO_DISK)));

        assertThatThrownBy(() -> RecoveryPlan.of(
                        new IdentityFile(RecordedDirectory.BIRTH, 17),
                        RecoveredState.fresh(latest),
                        latest,
                        List.of(A, B),
                        "now"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + B + "' has lost a part of its data")
                .hasMessageContaining("leave it out");
    }

    @Test
    void a_recovery_is_not_done_twice() throws Exception {
        RecoveryPlan plan = recover(List.of(A, B));

        assertThatThrownBy(() -> recover(List.of(B, A)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("was done already")
                .hasMessageContaining(plan.newCluster());
    }

    @Test
    void a_recovery_by_root_leaves_no_file_that_the_user_of_the_node_cannot_open() throws Exception {
        assumeThat(System.getProperty("user.name")).isEqualTo("root");
        int nobody = 65_534;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.setAttribute(file, "unix:uid", nobody);
            }
        }

        recover(List.of(A));

        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files)
                    .allSatisfy(file ->
                            assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(nobody));
        }
    }

    private long incarnation() throws IOException {
        return DataDirectory.read(new FileDisk(directory)).incarnation();
    }

    private RecoveryPlan recover(List<NodeId> members) throws IOException {
        try (OfflineData data = OfflineData.open(directory)) {
            RecoveryPlan plan = data.plan(members, "now");
            data.carryOut(plan);
            return plan;
        }
    }

    private DataDirectory open(Birth birth) throws StorageException {
        return DataDirectory.open(directory, birth, "A", 1 << 20);
    }

    private Map<String, ByteBuffer> contents() throws IOException {
        Map<String, ByteBuffer> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                contents.put(String.valueOf(file.getFileName()), ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
