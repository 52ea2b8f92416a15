package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Grows a tree to three levels and empties it again, beside views of any age. Changes come in ranges, so that a node splits or merges
 * while its siblings are still shared. {@code -Draft.first=N} sets the first seed.
 */
class TreeViewTest {
    private static final int KEYS = 2 * TreeNode.WIDTH * TreeNode.WIDTH;
    private static final int MAX_RANGE = 5 * TreeNode.WIDTH;
    private static final int MAX_VIEWS = 3;

    /** @param items copies, because a fault may change an item in place */
    private record OpenView(TreeView view, List<byte[]> items) {}

    private final ItemTree tree = new ItemTree();
    private final TreeMap<Integer, byte[]> model = new TreeMap<>();
    private final List<OpenView> views = new ArrayList<>();

    static LongStream seeds() {
        long first = Long.getLong("raft.first", 1);
        return LongStream.range(first, first + 4);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void no_view_sees_a_later_split_merge_or_overwrite(long seed) {
        Random random = new Random(seed);

        assertThatCode(() -> {
                    // Two levels cannot hold more.
                    while (tree.size() <= KEYS / 2) {
                        changeViews(random);
                        putRange(random);
                    }
                    TreeCheck.check(tree);
                    while (!model.isEmpty()) {
                        changeViews(random);
                        removeRange(random);
                    }
                    views.forEach(TreeViewTest::checkAndClose);
                    TreeCheck.check(tree);
                })
                .as("replay it with -Dtest=TreeViewTest -Draft.first=%d", seed)
                .doesNotThrowAnyException();
    }

    private void changeViews(Random random) {
        while (views.size() == MAX_VIEWS || (!views.isEmpty() && random.nextInt(3) == 0)) {
            checkAndClose(views.remove(random.nextInt(views.size())));
        }
        if (random.nextInt(4) > 0) {
            views.add(new OpenView(tree.view(), List.copyOf(model.values())));
        }
    }

    private void putRange(Random random) {
        int first = random.nextInt(KEYS);
        int direction = random.nextBoolean() ? 1 : -1;
        Value value = new Value("v" + random.nextInt(10), 1);
        for (int left = random.nextInt(MAX_RANGE); left >= 0; left--) {
            int number = first + direction * left;
            byte[] item = PackedItem.of("k" + (50_000 + number), value);
            model.put(number, item.clone());
            tree.put(item);
        }
    }

    /** Often begins at an end of the tree, where a node has only one sibling. */
    private void removeRange(Random random) {
        NavigableMap<Integer, byte[]> range = random.nextBoolean() ? model : model.descendingMap();
        if (random.nextBoolean()) {
            range = range.tailMap(random.nextInt(KEYS), true);
        }
        for (int left = random.nextInt(MAX_RANGE); left >= 0 && !range.isEmpty(); left--) {
            byte[] item = range.pollFirstEntry().getValue();
            requireEqual(item, tree.remove(item));
        }
    }

    private static void checkAndClose(OpenView open) {
        Iterator<byte[]> items = open.view.iterator();
        open.items.forEach(item -> requireEqual(item, items.hasNext() ? items.next() : null));
        assertThat(items).isExhausted();
        // Only a search reads the bounds and slices. This searches each leaf.
        for (int position = 0; position < open.items.size(); position += ItemTree.MIN_SLOTS) {
            byte[] item = open.items.get(position);
            requireEqual(item, open.view.from(item).next());
        }
        open.view.close();
    }

    /** AssertJ is too slow for a million items. */
    private static void requireEqual(byte[] expected, byte @Nullable [] found) {
        if (!Arrays.equals(expected, found)) {
            throw new AssertionError(PackedItem.key(expected) + " is lost or changed");
        }
    }
}
