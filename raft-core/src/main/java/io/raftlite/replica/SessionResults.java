package io.raftlite.replica;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored results of one client session, by sequence number. Each number has a fixed slot in a ring, so storing a
 * result allocates nothing. Clients number their commands in order, so slots rarely collide. If a slot is taken, the
 * result is stored in a map.
 *
 * <pre>
 *   results 5 to 9, in a ring of 8:   8 9 . . . 5 6 7
 * </pre>
 */
final class SessionResults {
    private static final int MIN_SLOTS = 16;
    private static final int MAX_SLOTS = Sessions.MAX_RESULTS;

    // The heap of an empty session without its slots, of a slot, and of an entry in the map.
    private static final int SESSION_BYTES = 240;
    private static final int SLOT_BYTES = 12;
    private static final int MAP_ENTRY_BYTES = 64;

    private long[] numbers = new long[MIN_SLOTS];
    /** The results by slot; null where a slot is free. */
    private @Nullable StoredResult[] ring = new StoredResult[MIN_SLOTS];

    private final Map<Long, StoredResult> others = new HashMap<>();
    private int size;
    private long resultBytes;

    SessionResults copy() {
        SessionResults copy = new SessionResults();
        copy.numbers = numbers.clone();
        copy.ring = ring.clone();
        copy.others.putAll(others);
        copy.size = size;
        copy.resultBytes = resultBytes;
        return copy;
    }

    int size() {
        return size;
    }

    /** Returns the heap that a session with these results takes. */
    long heapBytes() {
        return SESSION_BYTES + (long) SLOT_BYTES * ring.length + (long) MAP_ENTRY_BYTES * others.size() + resultBytes;
    }

    private int slot(long sequence) {
        return (int) sequence & (ring.length - 1);
    }

    private boolean isInRing(long sequence) {
        int slot = slot(sequence);
        return ring[slot] != null && numbers[slot] == sequence;
    }

    @Nullable
    StoredResult get(long sequence) {
        return isInRing(sequence) ? ring[slot(sequence)] : others.get(sequence);
    }

    /** Stores a result, in place of an earlier one to the same command. */
    void put(long sequence, StoredResult result) {
        if (remove(sequence) == null && size == ring.length && size < MAX_SLOTS) {
            grow();
        }
        size++;
        resultBytes += result.heapBytes();
        int slot = slot(sequence);
        if (ring[slot] == null) {
            numbers[slot] = sequence;
            ring[slot] = result;
        } else {
            others.put(sequence, result);
        }
    }

    private void grow() {
        SortedMap<Long, StoredResult> all = sorted();
        numbers = new long[2 * ring.length];
        ring = new StoredResult[numbers.length];
        others.clear();
        size = 0;
        resultBytes = 0;
        all.forEach(this::put);
    }

    /** Removes a result and returns it, or null if there was none. */
    @Nullable
    StoredResult remove(long sequence) {
        StoredResult removed;
        if (isInRing(sequence)) {
            int slot = slot(sequence);
            removed = ring[slot];
            ring[slot] = null;
        } else {
            removed = others.isEmpty() ? null : others.remove(sequence);
        }
        if (removed != null) {
            size--;
            resultBytes -= removed.heapBytes();
        }
        return removed;
    }

    /** Returns a copy of all results, sorted by number. */
    SortedMap<Long, StoredResult> sorted() {
        SortedMap<Long, StoredResult> all = new TreeMap<>(others);
        for (int slot = 0; slot < ring.length; slot++) {
            StoredResult result = ring[slot];
            if (result != null) {
                all.put(numbers[slot], result);
            }
        }
        return all;
    }
}
