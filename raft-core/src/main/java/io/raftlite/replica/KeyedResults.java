package io.raftlite.replica;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The stored results of commands with an idempotency key, in the order of the log. The oldest is dropped first. */
final class KeyedResults {
    /**
     * The result for one key. Immutable, because a snapshot that is being written may share it.
     *
     * @param number the sequence number of this result, which determines its slot in the ring
     * @param fingerprint the checksum of the command, to detect another command with the same key; 0 if it is not known
     */
    record KeyedResult(String key, long timeMillis, StoredResult stored, long number, int fingerprint) {}

    private static final int MIN_SLOTS = 4;

    // The heap of a key besides its characters and its result: a record, a string and an entry in the map. And that of
    // a slot in
    // the ring and in the table of the map.
    private static final int KEY_BYTES = 40 + 44 + 32;
    private static final int SLOT_BYTES = 12;

    private Map<String, KeyedResult> byKey = new HashMap<>();

    /** The results, each in the slot of its number. A snapshot copies an array faster than a map. */
    private @Nullable KeyedResult[] ring = new KeyedResult[MIN_SLOTS];

    private long first;
    private long next;
    private long keyBytes;

    /** Returns the heap that the keys and their results take. */
    long heapBytes() {
        return keyBytes + (long) SLOT_BYTES * ring.length;
    }

    private static long heapBytes(String key, StoredResult stored) {
        return (long) KEY_BYTES + key.length() + stored.heapBytes();
    }

    int size() {
        return (int) (next - first);
    }

    @Nullable
    KeyedResult get(String key) {
        return byKey.get(key);
    }

    /** Returns the oldest result; null if there is none. */
    @Nullable
    KeyedResult first() {
        return ring[slot(first)];
    }

    private int slot(long number) {
        return (int) number & (ring.length - 1);
    }

    void add(String key, long timeMillis, StoredResult stored) {
        if (size() == ring.length) {
            List<KeyedResult> all = all();
            ring = new KeyedResult[2 * ring.length];
            all.forEach(result -> ring[slot(result.number)] = result);
        }
        put(new KeyedResult(key, timeMillis, stored, next++, 0));
        keyBytes += heapBytes(key, stored);
    }

    private void put(KeyedResult result) {
        byKey.put(result.key, result);
        ring[slot(result.number)] = result;
    }

    /** Replaces the stored bytes or the fingerprint of a result, which keeps its position in the order. */
    void replace(KeyedResult result, StoredResult stored, int fingerprint) {
        put(new KeyedResult(result.key, result.timeMillis, stored, result.number, fingerprint));
    }

    void removeFirst() {
        KeyedResult oldest = first();
        if (oldest != null) {
            byKey.remove(oldest.key);
            ring[slot(first++)] = null;
            keyBytes -= heapBytes(oldest.key, oldest.stored);
        }
        if (size() == 0 && ring.length > MIN_SLOTS) {
            // Neither table shrinks by itself.
            ring = new KeyedResult[MIN_SLOTS];
            byKey = new HashMap<>();
        }
    }

    /** Returns all results, in their order; later changes do not change the list. */
    List<KeyedResult> all() {
        KeyedResult[] all = new KeyedResult[size()];
        int untilEnd = Math.min(all.length, ring.length - slot(first));
        System.arraycopy(ring, slot(first), all, 0, untilEnd);
        System.arraycopy(ring, 0, all, untilEnd, all.length - untilEnd);
        return Arrays.asList(all);
    }
}
