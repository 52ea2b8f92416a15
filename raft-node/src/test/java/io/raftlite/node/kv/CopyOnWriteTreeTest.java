package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.kv.CopyOnWriteTree.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CopyOnWriteTreeTest {
    @Test
    void random_changes_leave_the_same_as_in_a_tree_map() {
        for (long seed = 1; seed <= 20; seed++) {
            Random random = new Random(seed);
            int keys = 1 + random.nextInt(300);
            CopyOnWriteTree<String, Value> tree = Value.tree();
            TreeMap<String, Value> model = new TreeMap<>();
            for (int step = 0; step < 2_000; step++) {
                String key = "k" + random.nextInt(keys);
                if (random.nextInt(5) < 3) {
                    Value value = new Value("v" + step, step);
                    tree.put(key, value);
                    model.put(key, value);
                } else {
                    tree.remove(key);
                    model.remove(key);
                }
                assertThat(tree.get(key)).as("seed %d, step %d", seed, step).isEqualTo(model.get(key));
                if (step % 50 == 0) {
                    TreeCheck.check(tree);
                }
            }
            TreeCheck.check(tree);
            assertThat(tree.size()).as("seed %d", seed).isEqualTo(model.size());
            assertThat(items(tree, "")).as("seed %d", seed).isEqualTo(items(model));
            String first = "k" + random.nextInt(keys);
            assertThat(items(tree, first))
                    .as("seed %d, from %s", seed, first)
                    .isEqualTo(items(new TreeMap<>(model.tailMap(first, true))));
        }
    }

    @Test
    void keys_in_order_make_no_list_of_it() {
        CopyOnWriteTree<String, Value> tree = Value.tree();
        for (int i = 0; i < 10_000; i++) {
            tree.put(String.format("%05d", i), new Value("", i));
        }
        TreeCheck.check(tree);
        for (int i = 0; i < 9_990; i++) {
            tree.remove(String.format("%05d", i));
        }
        TreeCheck.check(tree);

        assertThat(tree.size()).isEqualTo(10);
    }

    @Test
    void each_of_very_many_keys_has_its_last_value() {
        CopyOnWriteTree<String, Value> tree = Value.tree();
        CopyOnWriteTree<String, Value> copy = tree.copy();
        for (int i = 0; i < 200_000; i++) {
            if (i == 100_000) {
                copy = tree.copy();
            }
            tree.put("k" + i % 80_000, new Value("", i));
        }
        TreeCheck.check(tree);
        TreeCheck.check(copy);

        for (int i = 0; i < 80_000; i++) {
            int last = i < 40_000 ? 160_000 + i : 80_000 + i;
            assertThat(tree.get("k" + i)).isEqualTo(new Value("", last));
            assertThat(copy.get("k" + i)).isEqualTo(new Value("", i < 20_000 ? 80_000 + i : i));
        }
    }

    @Test
    void copies_go_ways_of_their_own() {
        for (long seed = 1; seed <= 20; seed++) {
            Random random = new Random(seed);
            List<CopyOnWriteTree<String, Value>> trees = new ArrayList<>(List.of(Value.tree()));
            List<TreeMap<String, Value>> models = new ArrayList<>(List.of(new TreeMap<>()));
            for (int step = 0; step < 1_000; step++) {
                int place = random.nextInt(trees.size());
                String key = "k" + random.nextInt(100);
                switch (random.nextInt(8)) {
                    case 0 -> {
                        trees.add(trees.get(place).copy());
                        models.add(new TreeMap<>(models.get(place)));
                    }
                    case 1, 2 ->
                        assertThat(trees.get(place).remove(key))
                                .isEqualTo(models.get(place).remove(key) != null);
                    default -> {
                        Value value = new Value("v" + step, step);
                        trees.get(place).put(key, value);
                        models.get(place).put(key, value);
                    }
                }
            }
            for (int i = 0; i < trees.size(); i++) {
                TreeCheck.check(trees.get(i));
                assertThat(items(trees.get(i), ""))
                        .as("seed %d, tree %d", seed, i)
                        .isEqualTo(items(models.get(i)));
            }
        }
    }

    @Test
    void values_change_in_place_again_once_the_last_view_is_released() {
        CopyOnWriteTree<String, Value> tree = Value.tree();
        tree.put("a", new Value("old", 1));
        tree.put("b", new Value("old", 2));
        CopyOnWriteTree.View<String, Value> first = tree.view();
        CopyOnWriteTree.View<String, Value> second = tree.view();

        first.release().run();
        tree.put("a", new Value("new", 3));
        second.release().run();
        tree.put("b", new Value("new", 4));

        assertThat(second.map().get("a")).isEqualTo(new Value("old", 1));
        assertThat(second.map().get("b")).isEqualTo(new Value("new", 4));
    }

    @Test
    void a_copy_keeps_its_values_and_does_not_keep_later_ones_from_changing_in_place() {
        CopyOnWriteTree<String, Value> tree = Value.tree();
        tree.put("a", new Value("copied", 1));
        CopyOnWriteTree<String, Value> copy = tree.copy();
        tree.view().release().run();
        tree.put("a", new Value("viewed", 2));
        CopyOnWriteTree.View<String, Value> view = tree.view();

        view.release().run();
        tree.put("a", new Value("new", 3));

        assertThat(copy.get("a")).isEqualTo(new Value("copied", 1));
        assertThat(view.map().get("a")).isEqualTo(new Value("new", 3));
    }

    @Test
    void keys_with_equal_hashes_keep_their_own_values() {
        CopyOnWriteTree<String, Value> tree = Value.tree();
        List<String> keys = List.of("AaAa", "AaBB", "BBAa", "BBBB");

        for (int round = 0; round < 3; round++) {
            var unused = tree.copy();
            for (String key : keys) {
                tree.put(key, new Value(key, round));
            }
        }
        tree.remove("AaBB");

        TreeCheck.check(tree);
        assertThat(keys.stream().map(tree::get))
                .containsExactly(new Value("AaAa", 2), null, new Value("BBAa", 2), new Value("BBBB", 2));
    }

    @Test
    void removing_a_key_that_is_not_there_is_no_change() {
        CopyOnWriteTree<String, Value> tree = Value.tree();
        tree.put("a", new Value("1", 1));

        assertThat(tree.remove("b")).isFalse();
        assertThat(tree.size()).isEqualTo(1);
    }

    private static List<Item<String, Value>> items(CopyOnWriteTree<String, Value> tree, String first) {
        List<Item<String, Value>> items = new ArrayList<>();
        tree.from(first).forEachRemaining(items::add);
        return items;
    }

    private static List<Item<String, Value>> items(Map<String, Value> model) {
        return model.entrySet().stream()
                .map(entry -> new Item<>(entry.getKey(), entry.getValue()))
                .toList();
    }
}
