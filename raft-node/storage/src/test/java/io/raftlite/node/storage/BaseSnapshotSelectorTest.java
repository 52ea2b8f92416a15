package io.raftlite.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The choice of the snapshot at the base of a log. */
class BaseSnapshotSelectorTest {
    private static final Configuration INITIAL = Configuration.ofVoters(List.of(NodeId.of("A")));

    private final FaultyDisk disk = new FaultyDisk();

    @Test
    void a_whole_log_without_a_snapshot_begins_with_the_initial_state() throws IOException {
        assertThat(choose(log(1, 10))).isEqualTo(SnapshotMeta.birth(INITIAL));
    }

    @Test
    void the_latest_snapshot_that_the_log_continues_is_chosen() throws IOException {
        snapshot(30, 1);
        snapshot(60, 1);

        assertThat(choose(log(31, 90))).isEqualTo(meta(60, 1));
        assertThat(choose(log(61, 90))).isEqualTo(meta(60, 1));
        assertThat(choose(log(31, 60))).isEqualTo(meta(60, 1));
    }

    @Test
    void one_that_was_received_and_not_installed_is_ignored() throws IOException {
        snapshot(60, 1);
        snapshot(120, 1);

        assertThat(choose(log(41, 90))).isEqualTo(meta(60, 1));
    }

    @Test
    void one_of_another_term_than_the_entry_at_its_index_is_ignored() throws IOException {
        snapshot(50, 1);
        snapshot(60, 2);

        assertThat(choose(log(41, 90))).isEqualTo(meta(50, 1));
    }

    @Test
    void a_damaged_snapshot_is_skipped_for_an_older_one_that_the_log_connects_to() throws IOException {
        snapshot(40, 1);
        snapshot(60, 1);
        damage(60);

        assertThat(choose(log(41, 90))).isEqualTo(meta(40, 1));
        assertThat(choose(log(1, 90))).isEqualTo(meta(40, 1));
    }

    @Test
    void a_damaged_snapshot_is_skipped_with_a_warning_that_names_its_file() throws IOException {
        snapshot(60, 1);
        damage(60);
        List<String> warnings = new ArrayList<>();

        new BaseSnapshotSelector(disk, log(1, 90), Optional.empty(), INITIAL).choose(warnings::add);

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("skips a damaged snapshot", SnapshotFormat.fileName(new EntryId(60, 1)));
    }

    @Test
    void a_damaged_snapshot_is_skipped_if_the_log_is_whole() throws IOException {
        snapshot(60, 1);
        damage(60);

        assertThat(choose(log(1, 90))).isEqualTo(SnapshotMeta.birth(INITIAL));
    }

    @Test
    void a_damaged_one_that_nothing_stands_in_for_is_refused_by_the_name_of_its_file() throws IOException {
        snapshot(30, 1);
        snapshot(60, 1);
        damage(60);

        assertThatThrownBy(() -> choose(log(41, 90)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the log begins at index 41")
                .hasMessageContaining(SnapshotFormat.fileName(new EntryId(60, 1)) + " is damaged at offset")
                .hasMessageContaining("nothing was changed");
    }

    @Test
    void a_hole_between_snapshot_and_log_is_refused() throws IOException {
        snapshot(30, 1);

        assertThatThrownBy(() -> choose(log(41, 90)))
                .hasMessageContaining("the log begins at index 41, but no intact snapshot reaches that index");
    }

    @Test
    void an_installed_one_is_the_base_of_a_log_without_entries() throws IOException {
        snapshot(60, 1);
        snapshot(120, 1);
        EntryIndex index = log(41, 90);
        index.install(10_000, 120);
        BaseSnapshotSelector choice = new BaseSnapshotSelector(disk, index, Optional.of(meta(120, 1)), INITIAL);

        assertThat(choice.choose(warning -> {})).isEqualTo(meta(120, 1));
        damage(120);
        assertThatThrownBy(() -> choice.choose(warning -> {}))
                .hasMessageContaining("the log begins at index 121")
                .hasMessageContaining(SnapshotFormat.fileName(new EntryId(120, 1)));
    }

    @Test
    void a_snapshot_of_another_term_does_not_replace_the_installed_one() throws IOException {
        snapshot(120, 2);
        EntryIndex index = log(41, 90);
        index.install(10_000, 120);
        BaseSnapshotSelector choice = new BaseSnapshotSelector(disk, index, Optional.of(meta(120, 1)), INITIAL);

        assertThatThrownBy(() -> choice.choose(warning -> {})).hasMessageContaining("no intact snapshot reaches");
    }

    @Test
    void one_of_a_later_format_is_refused_although_an_older_one_would_do() throws IOException {
        snapshot(40, 1);
        snapshot(60, 1);
        String name = SnapshotFormat.fileName(new EntryId(60, 1));
        disk.contents(name)[11] = 2;
        // With the old checksum intact, the 2 would count as damage.
        disk.contents(name)[12] ^= 1;

        for (long lastIndex : List.of(90L, 50L)) {
            assertThatThrownBy(() -> choose(log(1, lastIndex)))
                    .hasMessageContaining(name + " has the format 2")
                    .hasMessageContaining("newer");
        }
    }

    @Test
    void a_renamed_snapshot_is_not_mistaken_for_another() throws IOException {
        snapshot(40, 1);
        snapshot(60, 1);
        disk.rename(SnapshotFormat.fileName(new EntryId(60, 1)), SnapshotFormat.fileName(new EntryId(80, 1)));

        assertThat(choose(log(1, 90))).isEqualTo(meta(40, 1));
        assertThatThrownBy(() -> choose(log(71, 90))).hasMessageContaining("was copied or renamed");
    }

    private SnapshotMeta choose(EntryIndex index) throws IOException {
        return new BaseSnapshotSelector(disk, index, Optional.empty(), INITIAL).choose(warning -> {});
    }

    private static EntryIndex log(long first, long last) {
        EntryIndex index = new EntryIndex(first == 1);
        for (long at = first; at <= last; at++) {
            index.startRecord(at * 100, at);
            assertThat(index.add(at, 1)).isTrue();
        }
        return index;
    }

    private static SnapshotMeta meta(long index, long term) {
        return new SnapshotMeta(new EntryId(index, term), 5, 0, INITIAL);
    }

    /** As if received, for the ones before are kept. */
    private void snapshot(long index, long term) throws IOException {
        FaultyDisk sender = new FaultyDisk();
        new SnapshotFiles(sender, EntryId.ZERO).save(meta(index, term), out -> out.write(new byte[100]));
        SnapshotFiles.Incoming incoming = new SnapshotFiles(disk, EntryId.ZERO).incoming(meta(index, term));
        incoming.write(ByteBuffer.wrap(
                sender.contents(SnapshotFormat.fileName(meta(index, term).last()))));
        incoming.finish();
    }

    private void damage(long index) {
        byte[] bytes = disk.contents(SnapshotFormat.fileName(new EntryId(index, 1)));
        bytes[bytes.length - 20] ^= 1;
    }
}
