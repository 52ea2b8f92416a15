package io.raftlite.node.kv;

import java.util.Iterator;
import java.util.concurrent.atomic.AtomicBoolean;

/** The items of an {@link ItemTree} at one moment. Any thread may read them, but only until the view is closed. */
final class TreeView implements Iterable<byte[]>, AutoCloseable {
    private final TreeNode root;
    private final long size;
    private final Runnable release;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    TreeView(TreeNode root, long size, Runnable release) {
        this.root = root;
        this.size = size;
        this.release = release;
    }

    long size() {
        return size;
    }

    @Override
    public Iterator<byte[]> iterator() {
        return from(PackedItem.probe(""));
    }

    /** Iterates over the items from the key of {@code first} on. */
    Iterator<byte[]> from(byte[] first) {
        return new TreeCursor(root, first);
    }

    /** Lets the tree change these items in place. A second call does nothing. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            release.run();
        }
    }
}
