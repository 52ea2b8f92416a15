package io.raftlite.replica;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The idempotency keys of one interval of log time: a hash table with open addressing. It takes 28 bytes for a key on
 * average, half as much as the objects of a {@code HashSet} would take for their headers alone.
 */
final class RecentKeyBucket {
    /** The heap of a key, with its part of the free slots. */
    static final int KEY_BYTES = 32;

    private static final int MIN_SLOTS = 64;

    /** The log times of the first and the last command in this bucket. */
    private final long firstMillis;

    private long lastMillis;
    /** Two longs for each slot, the halves of a {@link KeyHash}; both are zero in a free slot. */
    private long[] table;

    private int size;
    /** The number of keys of each client. Only keys that this server proposed as the leader are counted. */
    private final Map<Long, Integer> clients;

    RecentKeyBucket(long firstMillis) {
        this(firstMillis, firstMillis, new long[2 * MIN_SLOTS], 0, new HashMap<>());
    }

    private RecentKeyBucket(long firstMillis, long lastMillis, long[] table, int size, Map<Long, Integer> clients) {
        this.firstMillis = firstMillis;
        this.lastMillis = lastMillis;
        this.table = table;
        this.size = size;
        this.clients = clients;
    }

    RecentKeyBucket copy() {
        return postponed(0);
    }

    /** Returns a copy whose commands count as {@code millis} later. */
    RecentKeyBucket postponed(long millis) {
        return new RecentKeyBucket(
                firstMillis + millis, lastMillis + millis, table.clone(), size, new HashMap<>(clients));
    }

    long firstMillis() {
        return firstMillis;
    }

    long lastMillis() {
        return lastMillis;
    }

    int size() {
        return size;
    }

    boolean has(KeyHash key) {
        int slot = slot(key);
        return table[slot] == key.high() && table[slot + 1] == key.low();
    }

    int count(long client) {
        return clients.getOrDefault(client, 0);
    }

    void add(KeyHash key, long timeMillis, long client) {
        lastMillis = Math.max(lastMillis, timeMillis);
        if (has(key)) {
            return;
        }
        if (4 * (size + 1) > 3 * (table.length / 2)) {
            grow();
        }
        put(key);
        if (client != Sender.NO_CLIENT) {
            clients.merge(client, 1, Integer::sum);
        }
    }

    private void put(KeyHash key) {
        int slot = slot(key);
        table[slot] = key.high();
        table[slot + 1] = key.low();
        size++;
    }

    /** Returns the slot of a key, or the free slot where it belongs. */
    private int slot(KeyHash key) {
        int mask = table.length - 1;
        int slot = (int) (key.low() << 1) & mask;
        while ((table[slot] != 0 || table[slot + 1] != 0)
                && (table[slot] != key.high() || table[slot + 1] != key.low())) {
            slot = (slot + 2) & mask;
        }
        return slot;
    }

    private void grow() {
        RecentKeyBucket larger = new RecentKeyBucket(firstMillis, lastMillis, new long[2 * table.length], 0, clients);
        forEach(larger::put);
        table = larger.table;
    }

    void forEach(Consumer<KeyHash> action) {
        for (int slot = 0; slot < table.length; slot += 2) {
            if (table[slot] != 0 || table[slot + 1] != 0) {
                action.accept(new KeyHash(table[slot], table[slot + 1]));
            }
        }
    }
}
