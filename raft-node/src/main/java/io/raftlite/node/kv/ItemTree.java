package io.raftlite.node.kv;

import io.raftlite.protocol.MemoryFootprint;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set of {@linkplain PackedItem items}, of which a {@link TreeView} can be taken in constant time.
 *
 * <p>A B+ tree: D. Comer: <i>The Ubiquitous B-Tree</i>, 1979. It splits and merges on the way down, and copies the path to a change
 * while a view is open: O. Rodeh: <i>B-trees, Shadowing, and Clones</i>, 2008. Every node but the root is at least a quarter full.
 *
 * <p>Without a view, nodes and items change in place, which leaves no work to the garbage collector. So an item that this tree
 * returns, and an iterator, are valid only until its next change. Not thread-safe.
 */
final class ItemTree implements Iterable<byte[]> {
    static final int MIN_SLOTS = TreeNode.WIDTH / 4;

    /** The memory that an item takes in the nodes, on average. */
    static final int SLOT_BYTES = 16;

    private final AtomicInteger openViews = new AtomicInteger();

    /** Rises with each view, so that no view has a node of the current generation. */
    private long generation;

    private TreeNode root = new TreeNode(true, 0);
    private long size;
    private long binaryItems;
    private long extendedKeys;
    private long footprint;
    private long heapBytes;

    long size() {
        return size;
    }

    /** Returns the sum of the items' {@linkplain MemoryFootprint footprints}, which is the same at every member. */
    long footprint() {
        return footprint;
    }

    /** Returns the memory that the items and nodes take at this member. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns whether a value is binary, or a key {@linkplain PackedItem#hasExtendedKey extended}. */
    boolean isExtended() {
        return binaryItems > 0 || extendedKeys > 0;
    }

    /** Returns the items as they are now. Until the view is closed, each change allocates. */
    TreeView view() {
        openViews.incrementAndGet();
        generation++;
        return new TreeView(root, size, binaryItems > 0, openViews::decrementAndGet);
    }

    /** Returns the item with the key of {@code wanted}. */
    byte @Nullable [] get(byte[] wanted) {
        TreeNode node = root;
        while (!node.isLeaf()) {
            node = node.child(Math.max(0, node.floor(wanted)));
        }
        int slot = node.search(wanted);
        return slot < 0 ? null : node.item(slot);
    }

    /** Returns the last item before the key of {@code wanted}, which need not exist. */
    byte @Nullable [] before(byte[] wanted) {
        return before(root, wanted);
    }

    private static byte @Nullable [] before(TreeNode node, byte[] wanted) {
        // A bound may be below all keys of its child. Then the item is in the child before.
        for (int slot = node.ceiling(wanted) - 1; slot >= 0; slot--) {
            byte[] item = node.isLeaf() ? node.item(slot) : before(node.child(slot), wanted);
            if (item != null) {
                return item;
            }
        }
        return null;
    }

    /** Returns the number of items from the key of {@code first} on, and before that of {@code end}. It reads no item between them. */
    long countBetween(byte[] first, byte[] end) {
        return KeyOrder.compare(first, end) < 0 ? countBetween(root, first, end) : 0;
    }

    /** A null stands for a limit beyond all keys of the node. */
    private static long countBetween(TreeNode node, byte @Nullable [] first, byte @Nullable [] end) {
        if (node.isLeaf()) {
            return (long) (end == null ? node.count() : node.ceiling(end)) - (first == null ? 0 : node.ceiling(first));
        }
        int from = first == null ? 0 : Math.max(0, node.floor(first));
        int to = end == null ? node.count() - 1 : node.floor(end);
        long count = 0;
        for (int slot = from; slot <= to; slot++) {
            count += countBetween(node.child(slot), slot == from ? first : null, slot == to ? end : null);
        }
        return count;
    }

    @Override
    public Iterator<byte[]> iterator() {
        return from(PackedItem.probe(""));
    }

    /** Iterates over the items from the key of {@code first} on. */
    Iterator<byte[]> from(byte[] first) {
        return new TreeCursor(root, first);
    }

    /** Adds an item, or replaces the one with its key. The array then belongs to this tree. */
    void put(byte[] item) {
        root = unshared(root);
        if (root.count() == TreeNode.WIDTH) {
            TreeNode below = root;
            root = newNode(false);
            root.insert(0, newBound(below.item(0)), below);
        }
        TreeNode node = root;
        while (!node.isLeaf()) {
            node = childWithFreeSlot(node, item);
        }
        int slot = node.search(item);
        addToSums(item, 1);
        if (slot < 0) {
            node.insert(-slot - 1, item, null);
            size++;
            extendedKeys += PackedItem.hasExtendedKey(item) ? 1 : 0;
            heapBytes += MemoryFootprint.ofArray(item);
            return;
        }
        byte[] old = node.item(slot);
        addToSums(old, -1);
        if (openViews.get() > 0 || !PackedItem.overwrite(old, item)) {
            node.replace(slot, item);
            heapBytes += MemoryFootprint.ofArray(item) - MemoryFootprint.ofArray(old);
        }
    }

    private void addToSums(byte[] item, int sign) {
        footprint += (long) sign * PackedItem.footprint(item);
        binaryItems += PackedItem.isBinary(item) ? sign : 0;
    }

    private TreeNode childWithFreeSlot(TreeNode parent, byte[] item) {
        int slot = parent.floor(item);
        if (slot < 0) {
            slot = 0;
            setBound(parent, slot, item);
        }
        TreeNode child = unsharedChild(parent, slot);
        if (child.count() < TreeNode.WIDTH) {
            return child;
        }
        // Ascending keys, as from a snapshot, never return to the left node. So it keeps all that it can.
        boolean isAscending = child.floor(item) == TreeNode.WIDTH - 1;
        TreeNode right = newNode(child.isLeaf());
        child.balance(right, isAscending ? TreeNode.WIDTH - MIN_SLOTS : TreeNode.WIDTH / 2);
        parent.insert(slot + 1, newBound(right.item(0)), right);
        return KeyOrder.compare(item, right.item(0)) < 0 ? child : right;
    }

    /** Removes the item with the key of {@code wanted}, and returns it. */
    byte @Nullable [] remove(byte[] wanted) {
        byte[] old = get(wanted);
        if (old == null) {
            return null;
        }
        root = unshared(root);
        TreeNode node = root;
        while (!node.isLeaf()) {
            node = childWithSpareSlot(node, wanted);
        }
        node.remove(node.search(wanted));
        if (!root.isLeaf() && root.count() == 1) {
            heapBytes -= TreeNode.BYTES + MemoryFootprint.ofArray(root.item(0));
            root = root.child(0);
        }
        size--;
        extendedKeys -= PackedItem.hasExtendedKey(old) ? 1 : 0;
        addToSums(old, -1);
        heapBytes -= MemoryFootprint.ofArray(old);
        return old;
    }

    /** Returns the child with a key. If it has the fewest slots, it first merges with a sibling, or takes some of the sibling's. */
    private TreeNode childWithSpareSlot(TreeNode parent, byte[] wanted) {
        int slot = parent.floor(wanted);
        if (parent.child(slot).count() > MIN_SLOTS) {
            return unsharedChild(parent, slot);
        }
        int rightSlot = Math.max(1, slot);
        TreeNode left = unsharedChild(parent, rightSlot - 1);
        TreeNode right = unsharedChild(parent, rightSlot);
        int slots = left.count() + right.count();
        if (slots <= TreeNode.WIDTH - MIN_SLOTS) {
            left.balance(right, slots);
            heapBytes -= TreeNode.BYTES + MemoryFootprint.ofArray(parent.item(rightSlot));
            parent.remove(rightSlot);
            return left;
        }
        left.balance(right, slots / 2);
        setBound(parent, rightSlot, right.item(0));
        return KeyOrder.compare(wanted, right.item(0)) < 0 ? left : right;
    }

    private void setBound(TreeNode parent, int slot, byte[] item) {
        heapBytes -= MemoryFootprint.ofArray(parent.item(slot));
        parent.setKey(slot, newBound(item));
    }

    /** A bound is a copy of the key, because it would otherwise keep the value of a removed item in memory. */
    private byte[] newBound(byte[] item) {
        byte[] bound = PackedItem.keyOnly(item, PackedItem.keyLength(item));
        heapBytes += MemoryFootprint.ofArray(bound);
        return bound;
    }

    private TreeNode newNode(boolean isLeaf) {
        heapBytes += TreeNode.BYTES;
        return new TreeNode(isLeaf, generation);
    }

    private TreeNode unsharedChild(TreeNode parent, int slot) {
        TreeNode child = parent.child(slot);
        if (isShared(child)) {
            child = new TreeNode(child, generation);
            parent.setChild(slot, child);
        }
        return child;
    }

    private TreeNode unshared(TreeNode node) {
        return isShared(node) ? new TreeNode(node, generation) : node;
    }

    private boolean isShared(TreeNode node) {
        return node.generation() != generation && openViews.get() > 0;
    }
}
