package io.raftlite.node.kv;

import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.StreamSupport;

/** The items of an {@link ItemTree} at one moment. Any thread may read them, but only until the view is closed. */
final class TreeView implements Iterable<byte[]>, AutoCloseable {
    private final TreeNode root;
    private final long size;
    private final boolean hasBinary;
    private final Runnable release;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    TreeView(TreeNode root, long size, boolean hasBinary, Runnable release) {
        this.root = root;
        this.size = size;
        this.hasBinary = hasBinary;
        this.release = release;
    }

    long size() {
        return size;
    }

    boolean hasBinary() {
        return hasBinary;
    }

    Iterable<byte[]> withPrefix(String prefix) {
        byte[] first = PackedItem.probe(prefix);
        return () -> StreamSupport.stream(Spliterators.spliteratorUnknownSize(from(first), Spliterator.ORDERED), false)
                .takeWhile(item -> PackedItem.startsWith(item, first))
                .iterator();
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
