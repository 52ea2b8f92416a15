package io.raftlite.node.kv;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of an {@link ItemTree}. A leaf has items. An inner node has children, and for each a bound: an item whose key is at most
 * the child's first key, and above all keys of the child before.
 *
 * <p>Each item that a search reads is a cache miss. So the node has the prefix that all its keys share, and a
 * {@linkplain KeyOrder#slice slice} of the rest of each. A search reads only the items whose slice equals its own.
 */
final class TreeNode {
    static final int WIDTH = 64;

    /** The memory of a leaf with its arrays and a short prefix. One node in forty is an inner node, and takes a little more. */
    static final int BYTES = 40 + 2 * (16 + 4 * WIDTH) + 64;

    /** Keys with a longer common prefix are compared as a whole, so that a node stays small. */
    private static final int MAX_PREFIX_BYTES = 256;

    private static final byte[] NO_PREFIX = PackedItem.probe("");
    private static final TreeNode[] NO_CHILDREN = {};

    private final long generation;
    private final byte[][] items;
    private final int[] slices;
    private final TreeNode[] children;
    private byte[] prefix = NO_PREFIX;
    private int count;

    /** @param generation see {@link ItemTree} */
    TreeNode(boolean isLeaf, long generation) {
        this.generation = generation;
        this.items = new byte[WIDTH][];
        this.slices = new int[WIDTH];
        this.children = isLeaf ? NO_CHILDREN : new TreeNode[WIDTH];
    }

    /** Creates a copy that shares the items and children. */
    TreeNode(TreeNode original, long generation) {
        this.generation = generation;
        this.items = original.items.clone();
        this.slices = original.slices.clone();
        this.children = original.isLeaf() ? NO_CHILDREN : original.children.clone();
        this.prefix = original.prefix;
        this.count = original.count;
    }

    long generation() {
        return generation;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isLeaf() {
        return children == NO_CHILDREN;
    }

    int count() {
        return count;
    }

    byte[] item(int slot) {
        return items[slot];
    }

    TreeNode child(int slot) {
        return children[slot];
    }

    /** Searches for the key of an item, with the result of {@link Arrays#binarySearch(int[], int)}. */
    int search(byte[] wanted) {
        if (!PackedItem.startsWith(wanted, prefix)) {
            return KeyOrder.compare(wanted, prefix) < 0 ? -1 : -count - 1;
        }
        int slice = KeyOrder.slice(wanted, PackedItem.keyLength(prefix));
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = slices[middle] == slice
                    ? KeyOrder.compare(items[middle], wanted)
                    : Integer.compare(slices[middle], slice);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Returns the last slot whose key is at most the wanted one; -1 if there is none. */
    int floor(byte[] wanted) {
        int slot = search(wanted);
        return slot >= 0 ? slot : -slot - 2;
    }

    /** Returns the first slot whose key is at least the wanted one; the number of slots if there is none. */
    int ceiling(byte[] wanted) {
        int slot = search(wanted);
        return slot >= 0 ? slot : -slot - 1;
    }

    /** Replaces an item by another one with the same key. */
    void replace(int slot, byte[] item) {
        items[slot] = item;
    }

    void setChild(int slot, TreeNode child) {
        children[slot] = child;
    }

    /** @param child null in a leaf */
    void insert(int slot, byte[] item, @Nullable TreeNode child) {
        copySlots(slot, this, slot + 1, count - slot);
        count++;
        if (child != null) {
            children[slot] = child;
        }
        setKey(slot, item);
    }

    /** Sets an item with a new key, which must keep the order. */
    void setKey(int slot, byte[] item) {
        items[slot] = item;
        if (count > 1 && PackedItem.startsWith(item, prefix)) {
            slices[slot] = KeyOrder.slice(item, PackedItem.keyLength(prefix));
        } else {
            slice();
        }
    }

    void remove(int slot) {
        copySlots(slot + 1, this, slot, count - slot - 1);
        truncate(count - 1);
    }

    /** Moves slots between this node and its right sibling, so that this one has {@code wanted} of them. */
    void balance(TreeNode right, int wanted) {
        int moved = Math.abs(count - wanted);
        if (count > wanted) {
            right.copySlots(0, right, moved, right.count);
            copySlots(wanted, right, 0, moved);
            right.count += moved;
            truncate(wanted);
        } else {
            right.copySlots(0, this, count, moved);
            right.copySlots(moved, right, 0, right.count - moved);
            count = wanted;
            right.truncate(right.count - moved);
        }
        slice();
        right.slice();
    }

    private void copySlots(int from, TreeNode target, int to, int slots) {
        System.arraycopy(items, from, target.items, to, slots);
        System.arraycopy(slices, from, target.slices, to, slots);
        if (!isLeaf()) {
            System.arraycopy(children, from, target.children, to, slots);
        }
    }

    private void truncate(int slots) {
        Arrays.fill(items, slots, count, null);
        if (!isLeaf()) {
            Arrays.fill(children, slots, count, null);
        }
        count = slots;
    }

    /** Finds the common prefix, and takes the slices after it. */
    private void slice() {
        if (count == 0) {
            return;
        }
        int length = Math.min(MAX_PREFIX_BYTES, KeyOrder.commonLength(items[0], items[count - 1]));
        prefix = PackedItem.keyOnly(items[0], length);
        for (int slot = 0; slot < count; slot++) {
            slices[slot] = KeyOrder.slice(items[slot], length);
        }
    }
}
