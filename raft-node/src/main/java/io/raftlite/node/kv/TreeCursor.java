package io.raftlite.node.kv;

import java.util.Iterator;
import java.util.NoSuchElementException;

/** Iterates over the items below a {@link TreeNode}, in the order of their keys. */
final class TreeCursor implements Iterator<byte[]> {
    /** The nodes from the leaf up to the root, and the current slot of each. */
    private final TreeNode[] path;

    private final int[] slots;

    /** Begins at the key of {@code first}, or at the next one. */
    TreeCursor(TreeNode root, byte[] first) {
        int height = 0;
        for (TreeNode node = root; !node.isLeaf(); node = node.child(0)) {
            height++;
        }
        this.path = new TreeNode[height + 1];
        this.slots = new int[height + 1];
        path[height] = root;
        for (int level = height; level > 0; level--) {
            slots[level] = Math.max(0, path[level].floor(first));
            path[level - 1] = path[level].child(slots[level]);
        }
        slots[0] = path[0].ceiling(first);
    }

    @Override
    public boolean hasNext() {
        return slots[0] < path[0].count() || enterNextLeaf();
    }

    private boolean enterNextLeaf() {
        int level = 1;
        while (level < path.length && slots[level] + 1 == path[level].count()) {
            level++;
        }
        if (level == path.length) {
            return false;
        }
        slots[level]++;
        for (; level > 0; level--) {
            path[level - 1] = path[level].child(slots[level]);
            slots[level - 1] = 0;
        }
        return true;
    }

    @Override
    public byte[] next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return path[0].item(slots[0]++);
    }
}
