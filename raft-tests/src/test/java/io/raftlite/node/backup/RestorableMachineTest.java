package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.backup.RestoreProtocol.Outcome;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.Lots;
import io.raftlite.sim.StateMachineContract;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restoring a machine that has no code for backups. */
class RestorableMachineTest {
    private static final long MAX_BYTES = 1000;

    @TempDir
    private static Path directory;

    private final RestorableMachine machine = machine();
    private long index;

    private static RestorableMachine machine() {
        return new RestorableMachine("A", new Notes(), directory, false);
    }

    @Test
    void a_snapshot_keeps_its_chunks_after_the_restore_has_ended() throws IOException {
        long restore = begin();
        restore(chunk(restore, 0, "ne", false));
        Snapshot captured = machine.snapshot();
        restore(chunk(restore, 2, "ver", true));

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        captured.writeTo(out);
        captured.release();

        RestorableMachine other = restored(out.toByteArray());
        other.apply(new ApplyContext(++index, 0, 1), chunk(restore, 2, "w", true));
        assertThat(text(other)).isEqualTo("new");
    }

    /** The other members can read the backup, so this one must not refuse it and continue. */
    @Test
    void a_failure_of_the_spool_halts_the_node_even_if_the_machine_calls_the_backup_unreadable() {
        AtomicReference<RestorableMachine> wrapper = new AtomicReference<>();
        wrapper.set(Notes.restorable(new StateMachine() {
            @Override
            public ByteBuffer query(ByteBuffer query) {
                return query;
            }

            @Override
            public Snapshot snapshot() {
                return Snapshot.of(new byte[0]);
            }

            @Override
            public void restore(InputStream snapshot) throws IOException {
                wrapper.get().close();
                try {
                    snapshot.readAllBytes();
                } catch (RuntimeException failure) {
                    throw new IOException(failure);
                }
            }
        }));
        wrapper.get().apply(new ApplyContext(1, 0, 1), RestoreProtocol.begin(100));

        assertThatThrownBy(() -> wrapper.get().apply(new ApplyContext(2, 0, 1), chunk(1, 0, "new", true)))
                .hasMessageContaining("the temporary file of a restore");
    }

    @Test
    void a_member_without_a_database_halts_at_files_that_the_others_take() {
        long restore = begin();
        restore(chunk(restore, 0, "RAFT-LITE-FILES1", false));

        assertThatThrownBy(() -> restore(chunk(restore, 16, "", true))).hasMessageContaining("DurableStateMachine");
    }

    @Test
    void a_restore_that_is_dropped_asks_for_a_snapshot_without_its_chunks() {
        long restore = begin();
        assertThat(machine.needsSnapshot()).isFalse();

        restore(RestoreProtocol.drop(restore));

        assertThat(machine.needsSnapshot()).isTrue();
    }

    private long begin() {
        assertThat(restore(RestoreProtocol.begin(100))).isEqualTo(Outcome.ACCEPTED);
        return index;
    }

    private Outcome restore(ByteBuffer command) {
        return Outcome.decode(machine.apply(new ApplyContext(++index, 0, 1), command));
    }

    private static ByteBuffer chunk(long restore, long position, String text, boolean last) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return RestoreProtocol.chunk(restore, position, bytes, last);
    }

    private void write(String text) {
        machine.apply(new ApplyContext(++index, 0, 1), Notes.bytes(text));
    }

    private static String text(StateMachine machine) {
        return Notes.text(machine.query(0, ByteBuffer.allocate(0)));
    }

    private static byte[] snapshot(StateMachine machine) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot().writeTo(out);
        return out.toByteArray();
    }

    private static RestorableMachine restored(byte[] snapshot) throws IOException {
        RestorableMachine other = machine();
        other.restore(new ByteArrayInputStream(snapshot));
        return other;
    }

    @Test
    @Tag("long")
    void the_contract_of_state_machines_is_kept_while_restores_come_and_go() {
        StateMachineContract.of(RestorableMachineTest::machine)
                .commands(RestorableMachineTest::draw)
                .queries(lots -> ByteBuffer.allocate(0))
                .seeds(1, 600)
                .check();
    }

    /** Few ids and positions, so that many chunks fit. No size is exact, because an unreadable backup would then halt the machine. */
    private static ByteBuffer draw(Lots lots) {
        String text = lots.happens(0.1) ? "?" : lots.happens(0.1) ? Notes.text(RestoreProtocol.mark()) : "ab";
        return switch ((int) lots.between(1, 12)) {
            case 1 -> RestoreProtocol.begin(2 * lots.between(0, MAX_BYTES) + 101);
            case 2, 3, 4, 5, 6, 7 -> chunk(lots.between(1, 5), 2 * lots.between(0, 1), text, lots.happens(0.4));
            case 8 -> RestoreProtocol.drop(lots.between(1, 12));
            default -> Notes.bytes(text);
        };
    }

    @Test
    void a_backup_takes_effect_with_its_last_chunk_in_place_of_all_that_was() {
        write("old");
        long restore = begin();
        assertThat(restore(chunk(restore, 0, "ne", false))).isEqualTo(Outcome.ACCEPTED);
        write(" and more");
        assertThat(text(machine)).isEqualTo("old and more");

        assertThat(restore(chunk(restore, 2, "w", true))).isEqualTo(Outcome.ACCEPTED);

        assertThat(text(machine)).isEqualTo("new");
        assertThat(machine.lastIndex()).isZero();
    }

    @Test
    void an_empty_backup_makes_the_machine_empty() {
        write("old");

        assertThat(restore(chunk(begin(), 0, "", true))).isEqualTo(Outcome.ACCEPTED);

        assertThat(text(machine)).isEmpty();
    }

    @Test
    void a_machine_that_cannot_read_the_backup_has_its_old_state_again() {
        write("old");

        assertThat(restore(chunk(begin(), 0, "new?", true))).isEqualTo(Outcome.UNREADABLE);

        assertThat(text(machine)).isEqualTo("old");
        assertThat(machine.completion(index - 1).orElseThrow().index()).isEqualTo(index);
        assertThat(machine.completion(index - 1).orElseThrow().refusal().orElseThrow())
                .hasMessage("there is a ? at 3");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_copy_of_the_old_state_that_fails_halts_the_node_only_if_the_backup_is_unreadable_too() {
        Notes notes = new Notes();
        RestorableMachine noCopy = Notes.restorable(new StateMachine() {
            @Override
            public ByteBuffer query(ByteBuffer query) {
                return notes.query(query);
            }

            @Override
            public Snapshot snapshot() {
                return out -> {
                    throw new IOException("no space left");
                };
            }

            @Override
            public void restore(InputStream snapshot) throws IOException {
                notes.restore(snapshot);
            }
        });
        noCopy.apply(new ApplyContext(1, 0, 1), RestoreProtocol.begin(100));

        assertThat(Outcome.decode(noCopy.apply(new ApplyContext(2, 0, 1), chunk(1, 0, "new", true))))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(text(noCopy)).isEqualTo("new");

        noCopy.apply(new ApplyContext(3, 0, 1), RestoreProtocol.begin(100));
        assertThatThrownBy(() -> noCopy.apply(new ApplyContext(4, 0, 1), chunk(3, 0, "half?", true)))
                .hasMessageContaining("no copy");
    }

    @Test
    void the_old_state_is_in_a_file_while_the_machine_reads_the_backup() {
        List<String> copies = new ArrayList<>();
        Spy spy = new Spy(copies);
        RestorableMachine large = new RestorableMachine("A", spy, directory, false);
        large.apply(new ApplyContext(1, 0, 1), RestoreProtocol.begin(100));

        large.apply(new ApplyContext(2, 0, 1), chunk(1, 0, "new", true));

        assertThat(copies).containsExactly("old");
        assertThat(directory).isEmptyDirectory();
    }

    /** Records the contents of the files in the directory while it is restored. */
    private record Spy(List<String> copies) implements StateMachine {
        @Override
        public ByteBuffer query(ByteBuffer query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.of(Notes.bytes("old").array());
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    copies.add(Files.readString(file));
                }
            }
        }
    }

    @Test
    void any_other_failure_of_the_machine_propagates_and_halts_the_node() {
        RestorableMachine broken = Notes.restorable(new StateMachine() {
            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                return command;
            }

            @Override
            public ByteBuffer query(ByteBuffer query) {
                return query;
            }

            @Override
            public Snapshot snapshot() {
                return Snapshot.of(new byte[0]);
            }

            @Override
            public void restore(InputStream snapshot) {
                throw new IllegalStateException("out of order");
            }
        });
        broken.apply(new ApplyContext(1, 0, 1), RestoreProtocol.begin(100));

        assertThatThrownBy(() -> broken.apply(new ApplyContext(2, 0, 1), chunk(1, 0, "new", true)))
                .hasMessage("out of order");
    }

    @Test
    void chunks_that_do_not_belong_to_the_latest_restore_change_nothing() {
        long first = begin();
        long second = begin();

        assertThat(restore(chunk(first, 0, "1", true))).isEqualTo(Outcome.OBSOLETE);
        assertThat(restore(chunk(second, 1, "gap", true))).isEqualTo(Outcome.OBSOLETE);
        assertThat(restore(chunk(second, 0, "x".repeat(101), true))).isEqualTo(Outcome.OBSOLETE);
        assertThat(text(machine)).isEmpty();
        assertThat(restore(chunk(second, 0, "2", true))).isEqualTo(Outcome.ACCEPTED);
        assertThat(restore(chunk(second, 1, "3", true))).isEqualTo(Outcome.OBSOLETE);

        assertThat(text(machine)).isEqualTo("2");
    }

    @Test
    void a_restore_is_dropped_only_if_nothing_has_come_since() {
        long restore = begin();
        restore(chunk(restore, 0, "a", false));

        assertThat(restore(RestoreProtocol.drop(restore))).isEqualTo(Outcome.OBSOLETE);
        assertThat(machine.lastIndex()).isEqualTo(restore + 1);
        assertThat(restore(RestoreProtocol.drop(restore + 1))).isEqualTo(Outcome.ACCEPTED);

        assertThat(machine.lastIndex()).isZero();
        assertThat(restore(chunk(restore, 1, "b", true))).isEqualTo(Outcome.OBSOLETE);
    }

    @Test
    void only_a_snapshot_in_the_middle_of_a_restore_holds_its_chunks() throws IOException {
        write("old");
        assertThat(snapshot(machine)).asString().isEqualTo("old");
        long restore = begin();
        restore(chunk(restore, 0, "ne", false));

        RestorableMachine other = restored(snapshot(machine));

        assertThat(text(other)).isEqualTo("old");
        assertThat(other.lastIndex()).isEqualTo(machine.lastIndex());
        other.apply(new ApplyContext(++index, 0, 1), chunk(restore, 2, "w", true));
        assertThat(text(other)).isEqualTo("new");
        assertThat(snapshot(other)).asString().isEqualTo("new");
    }

    @Test
    void a_state_that_begins_with_the_mark_is_not_taken_for_a_restore() throws IOException {
        String mark = Notes.text(RestoreProtocol.mark());
        for (String text : new String[] {mark, mark + "more", mark.substring(1), mark.substring(0, 15)}) {
            RestorableMachine marked = machine();
            for (int i = 0; i < text.length(); i++) {
                marked.apply(new ApplyContext(++index, 0, 1), Notes.bytes(text.substring(i, i + 1)));
            }

            RestorableMachine other = restored(snapshot(marked));

            assertThat(text(other)).isEqualTo(text);
            assertThat(other.lastIndex()).isZero();
        }
    }

    @Test
    void what_begins_with_the_mark_and_is_no_command_of_a_restore_never_enters_the_log() {
        String mark = Notes.text(RestoreProtocol.mark());
        String eight = "\0".repeat(8);
        for (String rest :
                new String[] {"", "\0", "\1", "\1" + eight + "x", "\2" + eight, "\2" + eight + eight, "\5" + eight}) {
            assertThatThrownBy(() -> machine.validate(Notes.bytes(mark + rest)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("a command begins with the mark of a restore, but is not a valid restore command");
        }
        assertThatCode(() -> machine.validate(Notes.bytes(mark.substring(1)))).doesNotThrowAnyException();
    }
}
