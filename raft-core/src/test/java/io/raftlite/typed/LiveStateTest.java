package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A snapshot shows the moment of its capture, although the machine has returned its live state. */
class LiveStateTest {
    private static final Adapter<AtomicLong, Long> COUNTER =
            new Adapter<>(AtomicLong.class, Long.class, AtomicLong::get, AtomicLong::new);
    private static final AtomicInteger constructed = new AtomicInteger();

    sealed interface Note {}

    private record Lines(List<String> all) implements Note {
        Lines {
            constructed.incrementAndGet();
        }
    }

    record Guarded(List<String> all) implements Note {
        @Override
        public List<String> all() {
            return List.copyOf(all);
        }
    }

    private record State(
            Map<String, Note> notes,
            Optional<Set<String>> tags,
            List<byte[]> blobs,
            AtomicLong count,
            List<String> last) {}

    private static class Machine extends TypedMachine<String, String, State> {
        private final List<String> lines = new ArrayList<>();
        private final State state = new State(
                new LinkedHashMap<>(),
                Optional.of(new LinkedHashSet<>()),
                List.of(new byte[1]),
                new AtomicLong(),
                Collections.unmodifiableList(lines));

        Machine() {
            super(COUNTER);
            state.notes.put("guarded", new Guarded(lines));
        }

        @Override
        protected String apply(String line) {
            lines.add(line);
            state.notes.put(line, new Lines(lines));
            state.tags.orElseThrow().add(line);
            state.blobs.get(0)[0]++;
            state.count.incrementAndGet();
            return line;
        }

        @Override
        protected State state() {
            return state;
        }

        @Override
        protected void restore(State restored) {}

        @Override
        protected boolean restoreRebuildsState() {
            return true;
        }
    }

    @Test
    void both_encodings_have_the_bytes_of_the_captured_moment() throws IOException {
        Machine machine = new Machine();
        for (String line : List.of("z", "a", "m")) {
            List<ByteBuffer> before = encodings(machine.state());
            Snapshot snapshot = machine.snapshot();

            machine.apply(line);

            assertThat(encodings(snapshot)).isEqualTo(before);
        }
    }

    record Row(long number, Note note, Map<String, List<Long>> byName, Optional<Set<String>> tags) {}

    record Rows(Map<List<Integer>, Row> byKey, List<Row> all) {}

    @Test
    void large_collections_of_small_and_large_ones_have_the_bytes_of_the_captured_moment() throws IOException {
        Rows rows = new Rows(new HashMap<>(), new ArrayList<>());
        for (int i = 0; i < 600; i++) {
            Map<String, List<Long>> byName = i % 2 == 0 ? new HashMap<>() : new LinkedHashMap<>();
            for (long size = i % 40; size > 0; size--) {
                byName.put("name" + size, new ArrayList<>(List.of(size)));
            }
            Row row = new Row(i, new Lines(new ArrayList<>(byName.keySet())), byName, Optional.of(byName.keySet()));
            rows.byKey.put(new ArrayList<>(List.of(i)), row);
            rows.all.add(row);
        }
        Codec<Rows> codec = Codec.of(Rows.class).forSnapshots();
        ByteBuffer before = codec.encode(rows);

        Object captured = codec.capture(rows);
        rows.all.forEach(row -> row.byName.clear());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        codec.write(captured, bytes);

        assertThat(ByteBuffer.wrap(bytes.toByteArray())).isEqualTo(before);
    }

    @Test
    void snapshot_runs_no_constructor_of_the_program() throws IOException {
        Machine machine = new Machine();
        machine.apply("z");
        int before = constructed.get();

        assertThat(encodings(machine.snapshot())).isEqualTo(encodings(machine.state()));
        assertThat(constructed).hasValue(before);
    }

    @Test
    void record_that_cannot_change_is_shared() {
        Note note = new Lines(List.of("z"));

        assertThat(Codec.of(Note.class).capture(note).standIn()).isSameAs(note);
    }

    @Test
    void immutable_map_is_copied_if_its_keys_or_values_can_change() throws IOException {
        record Maps(Map<List<String>, Long> inKey, Map<Long, List<String>> inValue) {}
        List<String> lines = new ArrayList<>(List.of("z"));
        Maps maps = new Maps(Map.of(lines, 1L), Map.of(1L, lines));
        Codec<Maps> codec = Codec.of(Maps.class).forSnapshots();
        ByteBuffer before = codec.encode(maps);

        Object captured = codec.capture(maps);
        lines.clear();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        codec.write(captured, bytes);

        assertThat(ByteBuffer.wrap(bytes.toByteArray())).isEqualTo(before);
    }

    @Test
    void machine_that_opts_out_gets_no_copy() throws IOException {
        Machine machine = new Machine() {
            @Override
            protected boolean stateNeedsNoCopy() {
                return true;
            }
        };
        Snapshot snapshot = machine.snapshot();

        machine.apply("z");

        assertThat(encodings(snapshot)).isEqualTo(encodings(machine.state()));
    }

    @Test
    void large_array_is_shared_until_a_command_has_changed_one_in_place() throws IOException {
        byte[] large = new byte[5 << 20];
        Machine machine = new Machine() {
            @Override
            protected State state() {
                return new State(Map.of(), Optional.empty(), List.of(large), new AtomicLong(), List.of());
            }
        };
        assertThat(encodings(machine.snapshot())).isEqualTo(encodings(machine.state()));
        Snapshot shared = machine.snapshot();
        large[7]++;
        assertThatThrownBy(() -> encodings(shared)).hasMessageContaining("the next snapshot copies");

        List<ByteBuffer> before = encodings(machine.state());
        Snapshot copied = machine.snapshot();
        large[7]++;

        assertThat(encodings(copied)).isEqualTo(before);
    }

    private static List<ByteBuffer> encodings(State state) {
        Codec<State> codec = Codec.of(State.class, COUNTER);
        return List.of(codec.forSnapshots().encode(state), codec.encode(state));
    }

    private static List<ByteBuffer> encodings(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream ordered = new ByteArrayOutputStream();
        ByteArrayOutputStream canonical = new ByteArrayOutputStream();
        snapshot.writeTo(ordered);
        snapshot.writeCanonicalTo(canonical);
        return List.of(ByteBuffer.wrap(ordered.toByteArray()), ByteBuffer.wrap(canonical.toByteArray()));
    }
}
