package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The types that programs declare without thinking of a codec. */
@SuppressWarnings({"NonApiType", "ArrayRecordComponent", "IdentityHashMapUsage"}) // These declarations are the subject.
class DeclaredTypesTest {
    private record Classes(
            ArrayList<String> list,
            HashMap<String, Integer> hash,
            TreeMap<String, Integer> tree,
            LinkedHashSet<String> linked,
            EnumSet<DayOfWeek> days,
            EnumMap<DayOfWeek, Integer> hours,
            ConcurrentHashMap<String, Integer> concurrent) {}

    private record Loose(Queue<Integer> queue, Collection<Integer> any) {}

    private record Numbers(long[] many, boolean[] none) {}

    private record Pair<A, B>(A first, B second) {}

    private sealed interface Result<T> {}

    private record Found<V>(V value) implements Result<V> {}

    private record Nested(Pair<Pair<String, Long>, Result<List<Integer>>> pair) {}

    private record Endless<T>(Optional<Endless<List<T>>> next) {}

    private record Holder(AtomicReference<String> name) {}

    private abstract static class Base<V> extends TypedMachine<V, V, List<V>> {
        @Override
        protected List<V> state() {
            return List.of();
        }

        @Override
        protected void restore(List<V> state) {}
    }

    private static <T> T readBack(Codec<T> codec, T value) {
        return codec.decode(codec.encode(value));
    }

    @Test
    void classes_of_collections_are_read_as_declared() {
        Map<String, Integer> map = Map.of("b", 1, "a", 2);
        Classes value = new Classes(
                new ArrayList<>(List.of("z")),
                new HashMap<>(map),
                new TreeMap<>(map),
                new LinkedHashSet<>(List.of("z", "a")),
                EnumSet.of(DayOfWeek.FRIDAY),
                new EnumMap<>(Map.of(DayOfWeek.FRIDAY, 6)),
                new ConcurrentHashMap<>(map));

        Classes read = readBack(Codec.of(Classes.class), value);

        assertThat(read).isEqualTo(value);
        assertThat(read.linked).containsExactly("z", "a");
    }

    @Test
    void empty_enum_map_is_read_back() {
        record Hours(EnumMap<DayOfWeek, Integer> byDay) {}
        Hours none = new Hours(new EnumMap<>(DayOfWeek.class));

        assertThat(readBack(Codec.of(Hours.class), none)).isEqualTo(none);
    }

    @Test
    void keys_with_equal_bytes_are_ordered_by_their_values() {
        Codec<Map<byte[], Integer>> codec = new Base<Map<byte[], Integer>>() {}.commands();
        Map<byte[], Integer> map = new IdentityHashMap<>();
        for (int value = 20; value > 0; value--) {
            map.put(new byte[1], value);
        }

        assertThat(List.copyOf(readBack(codec, map).values())).hasSize(20).isSorted();
    }

    @Test
    void queue_and_collection_keep_their_order() {
        Loose read = readBack(Codec.of(Loose.class), new Loose(new ArrayDeque<>(List.of(2, 1)), List.of(4, 3, 4)));

        assertThat(read.queue).containsExactly(2, 1);
        assertThat(read.any).containsExactly(4, 3, 4);
    }

    @Test
    void collection_that_would_behave_otherwise_as_a_list_is_refused_even_if_it_is_empty() {
        Codec<Loose> codec = Codec.of(Loose.class).forSnapshots();

        assertThatThrownBy(() -> codec.encode(new Loose(new PriorityQueue<>(), List.of())))
                .hasMessageContaining("new ArrayDeque<>(queue)");
        assertThatThrownBy(() -> codec.encode(new Loose(new ArrayDeque<>(), Set.of())))
                .hasMessageContaining("declare it as a Set");
    }

    @Test
    void arrays_of_primitives_are_read_back_and_a_huge_length_is_refused() {
        long[] many = LongStream.range(0, 500).toArray();

        Numbers read = readBack(Codec.of(Numbers.class), new Numbers(many, new boolean[0]));

        assertThat(read.many).isEqualTo(many);
        assertThat(read.none).isEmpty();
        assertThat(Codec.of(long[].class).capture(many).standIn())
                .isEqualTo(many)
                .isNotSameAs(many);
        assertThatThrownBy(() -> Codec.of(long[].class).decode(ByteBuffer.wrap(new byte[] {1, 127, 0, 0, 0})))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void array_that_older_bytes_lack_is_read_as_empty() {
        record Older(long[] many) {}

        Numbers read = Codec.of(Numbers.class).decode(Codec.of(Older.class).encode(new Older(new long[] {7})));

        assertThat(read.many).containsExactly(7);
        assertThat(read.none).isEmpty();
    }

    @Test
    void generic_records_may_be_nested_but_not_without_end() {
        Nested value = new Nested(new Pair<>(new Pair<>("a", 1L), new Found<>(List.of(2))));

        assertThat(readBack(Codec.of(Nested.class), value)).isEqualTo(value);
        assertThatThrownBy(() -> Codec.of(Endless.class)).hasMessageContaining("contains itself");
    }

    @Test
    void machine_gets_its_types_through_a_generic_base() {
        assertThat(readBack(new Base<Pair<String, Long>>() {}.commands(), new Pair<>("a", 1L)))
                .isEqualTo(new Pair<>("a", 1L));
    }

    @Test
    void generic_class_needs_an_adapter_and_the_error_names_its_component() {
        Adapter<?, ?> adapter = new Adapter<>(
                AtomicReference.class, String.class, Object::toString, text -> new AtomicReference<>(text));

        assertThat(readBack(Codec.of(Holder.class, adapter), new Holder(new AtomicReference<>("ann"))).name)
                .hasValue("ann");
        assertThatThrownBy(() -> Codec.of(Holder.class))
                .hasMessageStartingWith("Holder.name: java.util.concurrent.atomic.AtomicReference");
    }
}
