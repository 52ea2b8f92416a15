package io.raftlite.node.kv;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from keys to values that can be copied in constant time: copies share their nodes, and a change creates
 * new nodes only on the path to its key.
 *
 * <p>An AVL tree: the heights of two siblings differ by at most one, so a path has at most 1.44 log2(n) nodes. G. M.
 * Adelson-Velsky, E. M. Landis: <i>An algorithm for the organization of information</i>, 1962; with path copying as in
 * J. R. Driscoll, N. Sarnak, D. D. Sleator, R. E. Tarjan: <i>Making Data Structures Persistent</i>, 1989. A value that
 * no copy shares is changed in place, because most commands set an existing key.
 *
 * <p>Not thread-safe; each copy may be used by another thread.
 */
final class CopyOnWriteTree<K extends Comparable<K>, V> implements Iterable<CopyOnWriteTree.Item<K, V>> {
    /** A key with its value. */
    record Item<K, V>(K key, V value) {}

    /** Holds a key and its value. It stays the same object when the tree's nodes are replaced. */
    private static final class Cell<K, V> extends LookupCache.Entry<K> {
        private final int epoch;
        private V value;
        /** The cached size of the value, because reading the old value would be a cache miss for each command. */
        private int valueBytes;

        Cell(K key, V value, int valueBytes, int epoch) {
            super(key);
            this.value = value;
            this.valueBytes = valueBytes;
            this.epoch = epoch;
        }
    }

    private static final class Node<K, V> {
        private final @Nullable Node<K, V> left;
        private final Cell<K, V> cell;
        private final @Nullable Node<K, V> right;
        private final int height;

        Node(@Nullable Node<K, V> left, Cell<K, V> cell, @Nullable Node<K, V> right) {
            this.left = left;
            this.cell = cell;
            this.right = right;
            this.height = 1 + Math.max(height(left), height(right));
        }
    }

    private final ToLongFunction<K> keyBytes;
    private final ToLongFunction<V> valueBytes;
    private final LookupCache<K, Cell<K, V>> cache = new LookupCache<>();

    /** The number of {@linkplain #view views} that are not released. */
    private final AtomicInteger views = new AtomicInteger();

    private @Nullable Node<K, V> root;
    private long size;
    private long bytes;

    /** Rises with each copy and view, so that no other map has a cell of the current epoch. */
    private int epoch = 1;

    /** The last epoch whose cells a copy shares for good. */
    private int copiedEpoch;

    /**
     * Creates an empty map.
     *
     * @param keyBytes estimates the memory of a key and its node
     * @param valueBytes estimates the memory of a value
     */
    CopyOnWriteTree(ToLongFunction<K> keyBytes, ToLongFunction<V> valueBytes) {
        this.keyBytes = keyBytes;
        this.valueBytes = valueBytes;
    }

    /** Returns an independent map with the same keys and values. */
    CopyOnWriteTree<K, V> copy() {
        copiedEpoch = epoch;
        return share();
    }

    /**
     * A copy for a limited time.
     *
     * @param release lets the original change all values in place again, so that the view may show later ones. Call it once at
     *     most, on any thread
     */
    record View<K extends Comparable<K>, V>(CopyOnWriteTree<K, V> map, Runnable release) {}

    /** Like {@link #copy}, but only the writes until its release copy their paths. */
    View<K, V> view() {
        views.incrementAndGet();
        return new View<>(share(), views::decrementAndGet);
    }

    private CopyOnWriteTree<K, V> share() {
        CopyOnWriteTree<K, V> copy = new CopyOnWriteTree<>(keyBytes, valueBytes);
        copy.root = root;
        copy.size = size;
        copy.bytes = bytes;
        copy.copiedEpoch = epoch;
        copy.epoch = ++epoch;
        return copy;
    }

    /** Provides the keys of a new map. */
    @FunctionalInterface
    interface Source<K, V> {
        Item<K, V> next() throws IOException;
    }

    /**
     * Fills an empty map with {@code count} sorted keys, in linear time.
     *
     * @throws IOException if the source fails, or the keys are not sorted
     */
    void fill(long count, Source<K, V> source) throws IOException {
        root = build(count, source);
        size = count;
        cache.fit(size);
    }

    /**
     * Builds a balanced subtree. Its halves differ by at most one key, so their heights differ by at most one, and the
     * recursion depth is at most 63.
     */
    private @Nullable Node<K, V> build(long count, Source<K, V> source) throws IOException {
        if (count == 0) {
            return null;
        }
        long before = count / 2;
        Node<K, V> left = build(before, source);
        Item<K, V> item = source.next();
        Cell<K, V> cell = cell(item.key, item.value);
        bytes += keyBytes.applyAsLong(item.key) + cell.valueBytes;
        Node<K, V> right = build(count - before - 1, source);
        if ((left != null && last(left).cell.key.compareTo(item.key) >= 0)
                || (right != null && first(right).cell.key.compareTo(item.key) <= 0)) {
            throw new IOException("the keys of the store are not in order, or one is there twice");
        }
        return new Node<>(left, cell, right);
    }

    private Cell<K, V> cell(K key, V value) {
        return new Cell<>(key, value, (int) valueBytes.applyAsLong(value), epoch);
    }

    /** Returns the number of keys. */
    long size() {
        return size;
    }

    /** Returns the approximate memory of the keys and values. */
    long bytes() {
        return bytes;
    }

    @Nullable
    V get(K key) {
        Cell<K, V> cell = find(key);
        return cell == null ? null : cell.value;
    }

    private @Nullable Cell<K, V> find(K key) {
        Cell<K, V> cell = cache.get(key);
        if (cell == null) {
            cell = walkTo(key);
            if (cell != null) {
                cache.add(cell);
            }
        }
        return cell;
    }

    private @Nullable Cell<K, V> walkTo(K key) {
        Node<K, V> node = root;
        while (node != null) {
            int order = key.compareTo(node.cell.key);
            if (order == 0) {
                return node.cell;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Returns the last key before {@code key}, which need not exist. */
    @Nullable
    K before(K key) {
        K best = null;
        Node<K, V> node = root;
        while (node != null) {
            if (node.cell.key.compareTo(key) < 0) {
                best = node.cell.key;
                node = node.right;
            } else {
                node = node.left;
            }
        }
        return best;
    }

    private boolean isShared(Cell<K, V> cell) {
        return cell.epoch != epoch && (cell.epoch <= copiedEpoch || views.get() > 0);
    }

    void put(K key, V value) {
        Cell<K, V> known = find(key);
        if (known != null && !isShared(known)) {
            int now = (int) valueBytes.applyAsLong(value);
            bytes += now - known.valueBytes;
            known.value = value;
            known.valueBytes = now;
            return;
        }
        Cell<K, V> cell = cell(known == null ? key : known.key, value);
        bytes += cell.valueBytes - (known == null ? -keyBytes.applyAsLong(key) : known.valueBytes);
        if (known == null) {
            // A new key is cached at its first use: a reference from the old table to a new object is work for the
            // collector.
            cache.fit(++size);
        } else {
            cache.remove(known);
            cache.add(cell);
        }
        root = put(root, cell);
    }

    private static <K extends Comparable<K>, V> Node<K, V> put(@Nullable Node<K, V> node, Cell<K, V> cell) {
        if (node == null) {
            return new Node<>(null, cell, null);
        }
        int order = cell.key.compareTo(node.cell.key);
        if (order == 0) {
            return new Node<>(node.left, cell, node.right);
        }
        return order < 0
                ? balanced(put(node.left, cell), node.cell, node.right)
                : balanced(node.left, node.cell, put(node.right, cell));
    }

    /** Removes a key, and returns whether it existed. */
    boolean remove(K key) {
        Cell<K, V> known = find(key);
        if (known == null) {
            return false;
        }
        bytes -= keyBytes.applyAsLong(key) + known.valueBytes;
        root = remove(root, key);
        cache.remove(known);
        cache.fit(--size);
        return true;
    }

    private static <K extends Comparable<K>, V> @Nullable Node<K, V> remove(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.cell.key);
        if (order < 0) {
            return balanced(remove(node.left, key), node.cell, node.right);
        }
        if (order > 0) {
            return balanced(node.left, node.cell, remove(node.right, key));
        }
        if (node.left == null || node.right == null) {
            return node.left == null ? node.right : node.left;
        }
        Cell<K, V> successor = first(node.right).cell;
        return balanced(node.left, successor, remove(node.right, successor.key));
    }

    private static <K, V> Node<K, V> first(Node<K, V> node) {
        return node.left == null ? node : first(node.left);
    }

    private static <K, V> Node<K, V> last(Node<K, V> node) {
        return node.right == null ? node : last(node.right);
    }

    /** Joins two trees, whose heights differ by at most two, under {@code middle}. */
    private static <K, V> Node<K, V> balanced(
            @Nullable Node<K, V> left, Cell<K, V> middle, @Nullable Node<K, V> right) {
        int slope = height(left) - height(right);
        if (slope > 1 && left != null) {
            Node<K, V> inner = left.right;
            if (inner == null || height(left.left) >= height(inner)) {
                return new Node<>(left.left, left.cell, new Node<>(inner, middle, right));
            }
            Node<K, V> below = new Node<>(left.left, left.cell, inner.left);
            return new Node<>(below, inner.cell, new Node<>(inner.right, middle, right));
        }
        if (slope < -1 && right != null) {
            Node<K, V> inner = right.left;
            if (inner == null || height(right.right) >= height(inner)) {
                return new Node<>(new Node<>(left, middle, inner), right.cell, right.right);
            }
            Node<K, V> below = new Node<>(inner.right, right.cell, right.right);
            return new Node<>(new Node<>(left, middle, inner.left), inner.cell, below);
        }
        return new Node<>(left, middle, right);
    }

    private static int height(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.height;
    }

    /** Iterates over all keys, sorted. */
    @Override
    public Iterator<Item<K, V>> iterator() {
        return new Walk<>(root, null);
    }

    /** Iterates over the keys from {@code first} on, sorted. */
    Iterator<Item<K, V>> from(K first) {
        return new Walk<>(root, first);
    }

    private static final class Walk<K extends Comparable<K>, V> implements Iterator<Item<K, V>> {
        // The stack of nodes whose left subtree is done; the top one comes next.
        private final ArrayDeque<Node<K, V>> open = new ArrayDeque<>();

        Walk(@Nullable Node<K, V> root, @Nullable K first) {
            Node<K, V> node = root;
            while (node != null) {
                if (first == null || node.cell.key.compareTo(first) >= 0) {
                    open.push(node);
                    node = node.left;
                } else {
                    node = node.right;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !open.isEmpty();
        }

        @Override
        public Item<K, V> next() {
            Node<K, V> next = open.poll();
            if (next == null) {
                throw new NoSuchElementException();
            }
            for (Node<K, V> node = next.right; node != null; node = node.left) {
                open.push(node);
            }
            return new Item<>(next.cell.key, next.cell.value);
        }
    }
}
