package io.raftlite.node.kv;

import org.jspecify.annotations.Nullable;

/**
 * Finds most entries of a {@link CopyOnWriteTree} by their hash. With a million keys, a search in the tree has dozens of cache misses.
 *
 * <p>A key has two slots, and may evict another. So keys with equal hashes cost no more than a search, and the table grows without
 * rehashing: it begins empty again. It takes 6 to 12 bytes for each key, and up to twice that after deletes. Not thread-safe.
 */
final class LookupCache<K, E extends LookupCache.Entry<K>> {
    /** What is cached. It has the hash, so that another key in the same slot is not read. */
    abstract static class Entry<K> {
        final K key;
        final int hash;

        Entry(K key) {
            this.key = key;
            this.hash = key.hashCode();
        }
    }

    private static final int MIN_SLOTS = 4;
    private static final int MAX_SLOTS = 1 << 28;

    /** 2^32 divided by the golden ratio, which spreads the hashes of keys that count up. */
    private static final int SPREAD = 0x9E3779B9;

    private @Nullable Object[] slots = new Object[MIN_SLOTS];

    @Nullable
    E get(K key) {
        int hash = key.hashCode();
        int slot = slot(hash);
        E first = at(slot);
        if (first != null && first.hash == hash && first.key.equals(key)) {
            return first;
        }
        E second = at(slot ^ 1);
        return second != null && second.hash == hash && second.key.equals(key) ? second : null;
    }

    /** Adds an entry whose key is not cached. */
    void add(E entry) {
        int slot = slot(entry.hash);
        slots[slots[slot] == null || slots[slot ^ 1] != null ? slot : slot ^ 1] = entry;
    }

    void remove(E entry) {
        int slot = slot(entry.hash);
        if (entry.equals(slots[slot])) {
            slots[slot] = null;
        } else if (entry.equals(slots[slot ^ 1])) {
            slots[slot ^ 1] = null;
        }
    }

    /** Adapts the table to a number of keys. It shrinks late, so that a number near a threshold does not empty it again and again. */
    void fit(long keys) {
        int wanted = Integer.highestOneBit((int) Math.max(MIN_SLOTS, Math.min(3 * keys, MAX_SLOTS)));
        if (wanted > slots.length || wanted < slots.length / 2) {
            slots = new Object[wanted];
        }
    }

    private int slot(int hash) {
        return (hash * SPREAD) >>> (Integer.numberOfLeadingZeros(slots.length) + 1);
    }

    @SuppressWarnings("unchecked") // Only add() fills a slot.
    private @Nullable E at(int slot) {
        return (E) slots[slot];
    }
}
