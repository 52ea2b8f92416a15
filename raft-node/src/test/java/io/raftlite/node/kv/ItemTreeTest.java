package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ItemTreeTest {
    /** The parts of keys: NUL, a prefix that is too long for a node, and characters whose order differs between UTF-8 and UTF-16. */
    private static final List<String> PARTS =
            List.of("a", "b", "\0", "app/", "x".repeat(300), "é", "\uD7FF", "\uE000", "\uFFFD", "\uD83D\uDE00");

    private final ItemTree tree = new ItemTree();
    private final TreeMap<String, Value> model = new TreeMap<>();

    @ParameterizedTest(name = "seed {0}")
    @CsvSource({"1, 2, 2000", "2, 3, 6000", "3, 6, 30000"})
    void random_changes_leave_the_same_as_in_a_tree_map_and_no_view_sees_them(long seed, int parts, int steps) {
        Random random = new Random(seed);
        TreeView view = tree.view();
        List<Map.Entry<String, Value>> viewed = List.of();
        for (int step = 1; step <= steps; step++) {
            String key = key(random, parts);
            if (random.nextInt(10) < (step < steps / 2 ? 9 : 1)) {
                put(key, new Value("v".repeat(random.nextInt(40)), step, random.nextInt(3) - 1));
            } else {
                remove(random.nextInt(9) == 0 || model.ceilingKey(key) == null ? key : model.ceilingKey(key));
            }
            assertSearches(key(random, parts));
            if (step % (steps / 20) == 0) {
                TreeCheck.check(tree);
                assertThat(entries(view.iterator())).isEqualTo(viewed);
                view.close();
                boolean isViewed = random.nextBoolean();
                view = isViewed ? tree.view() : new ItemTree().view();
                viewed = isViewed ? entries(tree.iterator()) : List.of();
                assertThat(entries(tree.iterator())).isEqualTo(List.copyOf(model.entrySet()));
            }
        }
    }

    private static String key(Random random, int parts) {
        StringBuilder key = new StringBuilder();
        random.ints(1 + random.nextInt(parts), 0, PARTS.size()).forEach(part -> key.append(PARTS.get(part)));
        return key.toString();
    }

    private void assertSearches(String key) {
        byte[] wanted = PackedItem.probe(key);
        byte[] found = tree.get(wanted);
        byte[] before = tree.before(wanted);
        Iterator<byte[]> after = tree.from(wanted);

        assertThat(found == null ? null : PackedItem.value(found)).isEqualTo(model.get(key));
        assertThat(before == null ? null : PackedItem.key(before)).isEqualTo(model.lowerKey(key));
        assertThat(after.hasNext() ? PackedItem.key(after.next()) : null).isEqualTo(model.ceilingKey(key));
    }

    @ParameterizedTest
    @CsvSource({"1", "-1"})
    void keys_that_come_and_go_in_order_leave_no_sparse_node(int direction) {
        List<String> keys = IntStream.range(0, 10_000)
                .mapToObj(number -> "k" + (50_000 + direction * number))
                .toList();
        keys.forEach(key -> put(key, new Value("", 1)));
        TreeCheck.check(tree);

        keys.stream().filter(key -> !key.endsWith("00")).forEach(this::remove);
        TreeCheck.check(tree);

        keys.forEach(this::remove);
        assertThat(tree.heapBytes()).isZero();
    }

    @Test
    void an_item_is_overwritten_in_place_once_the_last_view_is_closed() {
        put("a", new Value("1", 1));
        TreeView first = tree.view();
        TreeView second = tree.view();

        first.close();
        first.close();
        put("a", new Value("2", 2));
        assertThat(entries(second.iterator())).containsExactly(Map.entry("a", new Value("1", 1)));

        second.close();
        byte[] array = tree.iterator().next();
        put("a", new Value("3", 3));
        assertThat(tree.iterator().next()).isSameAs(array);
    }

    @Test
    void a_short_value_does_not_keep_the_array_of_a_long_one() {
        put("a", new Value("x".repeat(1_000), 1));

        put("a", new Value("x".repeat(800), 2));

        assertThat(tree.heapBytes()).isLessThan(900);
    }

    private void put(String key, Value value) {
        tree.put(PackedItem.of(key, value));
        model.put(key, value);
    }

    private void remove(String key) {
        byte[] old = tree.remove(PackedItem.probe(key));
        assertThat(old == null ? null : PackedItem.value(old)).isEqualTo(model.remove(key));
    }

    private static List<Map.Entry<String, Value>> entries(Iterator<byte[]> items) {
        List<Map.Entry<String, Value>> entries = new ArrayList<>();
        items.forEachRemaining(item -> entries.add(Map.entry(PackedItem.key(item), PackedItem.value(item))));
        return entries;
    }
}
