package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.MemoryFootprint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases of a store, with the names of their keys. All times are log times.
 *
 * <p>A key with its own TTL has its own lease, which nobody can renew, and which is removed with the key. Its id is
 * negative.
 *
 * <p>A snapshot captures only the current leases. The queue and the names of the keys follow from them and the store.
 */
final class Leases {
    /** @param endMillis when the lease expires if it is not renewed */
    record Lease(long id, long ttlMillis, long endMillis) {
        static Lease of(byte[] item) {
            ByteBuffer fields = PackedItem.keyAndValue(item);
            return new Lease(fields.getLong(), fields.getLong(), fields.getLong());
        }

        /** Describes a key with what is left of its lease, if it has one. A key may outlast its end until the next command. */
        static ExportWriter.Item describe(byte[] item, Content value, @Nullable Lease lease, long nowMillis) {
            OptionalLong leftMillis =
                    lease == null ? OptionalLong.empty() : OptionalLong.of(Math.max(0, lease.endMillis - nowMillis));
            return new ExportWriter.Item(PackedItem.key(item), value, leftMillis, PackedItem.isOfLease(item));
        }

        /** Returns an item with the id as its key, because an {@link ItemTree} can be captured in constant time. */
        private byte[] packed() {
            byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
            ByteBuffer times =
                    ByteBuffer.allocate(2 * Long.BYTES).putLong(ttlMillis).putLong(endMillis);
            return PackedItem.of(key, times.array(), 0, 0);
        }

        long renewedMillis() {
            return endMillis - ttlMillis;
        }
    }

    static final Comparator<Lease> BY_END =
            Comparator.comparingLong(Lease::endMillis).thenComparingLong(Lease::id);

    /** The next expiry time while there is no lease. */
    static final long NEVER = Long.MAX_VALUE;

    private final ItemTree present = new ItemTree();
    private final Map<Long, NavigableSet<String>> keysById = new HashMap<>();
    private final NavigableSet<Lease> queue = new TreeSet<>(BY_END);
    private long keys;
    private long nameBytes;
    private long nextEndMillis = NEVER;

    /** Adds a lease, or renews it with another TTL. */
    void open(long id, long ttlMillis, long nowMillis) {
        put(new Lease(id, ttlMillis, nowMillis + ttlMillis));
    }

    void put(Lease lease) {
        Lease before = get(lease.id);
        if (before == null) {
            keysById.put(lease.id, new TreeSet<>());
        } else {
            queue.remove(before);
        }
        present.put(lease.packed());
        queue.add(lease);
        noteNextEnd();
    }

    @Nullable
    Lease get(long id) {
        byte[] item = present.get(probe(id));
        return item == null ? null : Lease.of(item);
    }

    static byte[] probe(long id) {
        return new Lease(id, 0, 0).packed();
    }

    private void noteNextEnd() {
        nextEndMillis = queue.isEmpty() ? NEVER : queue.first().endMillis;
    }

    /** Returns whether the lease exists, and was renewed. */
    boolean renew(long id, long nowMillis) {
        Lease lease = get(id);
        if (lease == null || isOfOneKey(id)) {
            return false;
        }
        open(id, lease.ttlMillis, nowMillis);
        return true;
    }

    private static boolean isOfOneKey(long id) {
        return id < 0;
    }

    boolean has(long id) {
        return keysById.containsKey(id);
    }

    /** Returns a key of the lease that begins with none of these prefixes. */
    Optional<String> keyOutside(long id, List<String> prefixes) {
        return existing(keysById.get(id)).stream()
                .filter(key -> prefixes.stream().noneMatch(key::startsWith))
                .findFirst();
    }

    /** Returns the keys of a lease that begin with a prefix, sorted; none if the lease has ended. */
    Stream<String> keysBelow(long id, String prefix) {
        NavigableSet<String> held = keysById.get(id);
        return held == null ? Stream.empty() : held.tailSet(prefix).stream().takeWhile(key -> key.startsWith(prefix));
    }

    /** Returns the leases without keys that were not renewed after {@code timeMillis}, in any order. */
    Stream<Lease> unusedSince(long timeMillis) {
        return keysById.entrySet().stream()
                .filter(held -> held.getValue().isEmpty())
                .map(held -> existing(get(held.getKey())))
                .filter(lease -> lease.renewedMillis() <= timeMillis);
    }

    /** Returns when the next lease expires, or {@link #NEVER}. */
    long nextEndMillis() {
        return nextEndMillis;
    }

    /** Returns the expired leases, in the same order on every member. */
    List<Lease> expired(long nowMillis) {
        List<Lease> expired = new ArrayList<>();
        while (!queue.isEmpty() && queue.first().endMillis <= nowMillis) {
            expired.add(queue.pollFirst());
        }
        noteNextEnd();
        return expired;
    }

    /** Removes a lease, and returns its keys, sorted. */
    Collection<String> end(long id) {
        NavigableSet<String> held = keysById.remove(id);
        if (held == null) {
            return List.of();
        }
        queue.remove(Lease.of(existing(present.remove(probe(id)))));
        keys -= held.size();
        held.forEach(key -> nameBytes -= MemoryFootprint.ofString(key));
        noteNextEnd();
        return held;
    }

    void attach(long id, String key) {
        existing(keysById.get(id)).add(key);
        keys++;
        nameBytes += MemoryFootprint.ofString(key);
    }

    private static <T> T existing(@Nullable T lease) {
        return Objects.requireNonNull(lease, "a key or the queue refers to a lease that does not exist");
    }

    void detach(long id, String key) {
        existing(keysById.get(id)).remove(key);
        keys--;
        nameBytes -= MemoryFootprint.ofString(key);
        if (isOfOneKey(id)) {
            end(id);
        }
    }

    int count() {
        return keysById.size();
    }

    /** Returns the number of keys that belong to a lease. */
    long keys() {
        return keys;
    }

    /** Returns the names of all keys that belong to a lease, in any order. */
    List<String> allKeys() {
        return keysById.values().stream().flatMap(Collection::stream).toList();
    }

    /** Returns all leases as they are now, in constant time; see {@link Lease#of}. */
    TreeView capture() {
        return present.view();
    }

    /** Returns the leases that clients have opened, without their keys. */
    Leases withoutKeys() {
        Leases empty = new Leases();
        queue.stream().filter(lease -> !isOfOneKey(lease.id)).forEach(empty::put);
        return empty;
    }

    long footprint() {
        return keysById.size() * (long) MemoryFootprint.LEASE_BYTES + keys * MemoryFootprint.LEASED_KEY_BYTES;
    }

    /** Returns the memory at this member, where the name of a key is a copy of that in the tree. */
    long heapBytes() {
        return footprint() + nameBytes;
    }
}
