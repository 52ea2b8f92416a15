package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Checks the invariants of a {@link CopyOnWriteTree}, which are private. */
final class TreeCheck {
    private TreeCheck() {}

    /** Fails unless the tree is sorted and balanced, its sizes are right, and the table matches it. */
    static <K extends Comparable<K>, V> void check(CopyOnWriteTree<K, V> tree) {
        ToLongFunction<K> keyBytes = field(tree, "keyBytes");
        ToLongFunction<V> valueBytes = field(tree, "valueBytes");
        List<K> keys = new ArrayList<>();
        long bytes = 0;
        for (CopyOnWriteTree.Item<K, V> item : tree) {
            keys.add(item.key());
            bytes += keyBytes.applyAsLong(item.key()) + valueBytes.applyAsLong(item.value());
        }
        assertThat(keys).isEqualTo(List.copyOf(new TreeSet<>(keys))).hasSize((int) tree.size());
        assertThat(tree.bytes()).isEqualTo(bytes);
        Set<Object> cells = new HashSet<>();
        height(field(tree, "root"), cells);
        Object[] slots = field(field(tree, "cache"), "slots");
        assertThat(Stream.of(slots).filter(Objects::nonNull).allMatch(cells::contains))
                .as("what is found is in the tree")
                .isTrue();
    }

    private static int height(Object node, Set<Object> cells) {
        if (node == null) {
            return 0;
        }
        cells.add(field(node, "cell"));
        int left = height(field(node, "left"), cells);
        int right = height(field(node, "right"), cells);
        if (Math.abs(left - right) > 1) {
            throw new AssertionError("the tree is not balanced: heights " + left + " and " + right);
        }
        return 1 + Math.max(left, right);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The caller knows the type of the field.
    private static <T> T field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return (T) field.get(owner);
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError(name, renamed);
        }
    }
}
