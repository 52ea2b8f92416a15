package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.protocol.MemoryFootprint;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Checks the invariants of an {@link ItemTree}. */
final class TreeCheck {
    private final List<String> keys = new ArrayList<>();
    private long footprint;
    private long heapBytes = -TreeNode.BYTES;

    private TreeCheck() {}

    /** Fails unless the tree is sorted and balanced, no node is sparse, and its sizes are right. */
    static void check(ItemTree tree) {
        TreeCheck found = new TreeCheck();
        found.height(root(tree), 0);

        assertThat(found.keys).isEqualTo(List.copyOf(new TreeSet<>(found.keys))).hasSize((int) tree.size());
        assertThat(tree.footprint()).isEqualTo(found.footprint);
        assertThat(tree.heapBytes()).isEqualTo(found.heapBytes);
    }

    private int height(TreeNode node, int minSlots) {
        assertThat(node.count()).isGreaterThanOrEqualTo(minSlots);
        heapBytes += TreeNode.BYTES;
        int height = 0;
        for (int slot = 0; slot < node.count(); slot++) {
            byte[] item = node.item(slot);
            heapBytes += MemoryFootprint.ofArray(item);
            if (node.search(item) != slot) {
                throw new AssertionError("a search misses " + PackedItem.key(item));
            }
            if (node.isLeaf()) {
                keys.add(PackedItem.key(item));
                footprint += MemoryFootprint.ofKey(PackedItem.key(item)) + MemoryFootprint.of(PackedItem.content(item));
            } else {
                int below = heightOfChild(node, slot);
                assertThat(below).isEqualTo(slot == 0 ? below : height - 1);
                height = below + 1;
            }
        }
        return height;
    }

    private int heightOfChild(TreeNode parent, int slot) {
        int first = keys.size();
        int height = height(parent.child(slot), ItemTree.MIN_SLOTS);
        String bound = PackedItem.key(parent.item(slot));
        assertThat(bound).isLessThanOrEqualTo(keys.get(first));
        if (first > 0) {
            assertThat(bound).isGreaterThan(keys.get(first - 1));
        }
        return height;
    }

    private static TreeNode root(ItemTree tree) {
        try {
            Field field = ItemTree.class.getDeclaredField("root");
            field.setAccessible(true);
            return (TreeNode) field.get(tree);
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("root", renamed);
        }
    }
}
