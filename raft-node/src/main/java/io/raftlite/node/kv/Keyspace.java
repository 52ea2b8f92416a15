package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.MemoryFootprint;
import io.raftlite.protocol.StoreBackup.Header;
import io.raftlite.protocol.StoreTransaction;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys of a store with their values, and the leases to which some of them belong. Reports every change. */
final class Keyspace {
    private final ChangeListener changes;
    private ItemTree items = new ItemTree();
    private Leases leases = new Leases();
    private long restoreIndex;

    Keyspace(ChangeListener changes) {
        this.changes = changes;
    }

    @Nullable
    Value get(String key) {
        byte[] item = item(key);
        return item == null ? null : PackedItem.value(item);
    }

    /** Returns the result of a {@link Query#value}. */
    ByteBuffer value(ByteBuffer key) {
        byte[] item = items.get(PackedItem.probe(key));
        return item == null ? ByteBuffer.allocate(0) : PackedItem.valueAfter(Query.FOUND, item);
    }

    /** Returns the version of a key, without copying its value; 0 if it has none. */
    long version(String key) {
        byte[] item = item(key);
        return item == null ? 0 : PackedItem.version(item);
    }

    /** Returns the lease of a key, which is negative for its own TTL; 0 if it has none. */
    long lease(String key) {
        byte[] item = item(key);
        return item == null ? 0 : PackedItem.lease(item);
    }

    boolean isBinary(String key) {
        byte[] item = item(key);
        return item != null && PackedItem.isBinary(item);
    }

    private byte @Nullable [] item(String key) {
        return items.get(PackedItem.probe(key));
    }

    /** Iterates over the {@linkplain PackedItem items} from the key of {@code first} on; valid until the next change. */
    Iterator<byte[]> from(byte[] first) {
        return items.from(first);
    }

    /** See {@link ItemTree#countBetween}. */
    long count(byte[] first, byte[] end) {
        return items.countBetween(first, end);
    }

    /**
     * Returns the last key before {@code key} that was appended to the same prefix. Other keys do not count: those of a
     * lock {@code shard/0} also begin with {@code shard/}, and sort before those of {@code shard}.
     *
     * <p>The key is part of results that all members cache for retries, so it must be the same in all releases.
     */
    Optional<String> before(String key, String prefix) {
        return before(key, prefix, before -> StoreTransaction.isAppended(before, prefix));
    }

    /** Returns the waiter before {@code key} in the queue of a lock. */
    Optional<String> waiterBefore(String key, String prefix) {
        return before(key, prefix, before -> isWaiter(before, prefix));
    }

    private Optional<String> before(String key, String prefix, Predicate<String> wanted) {
        byte[] first = PackedItem.probe(StoreTransaction.appendedKey(prefix, 0));
        byte[] before = items.before(PackedItem.probe(key));
        while (before != null && KeyOrder.compare(before, first) >= 0) {
            String name = PackedItem.key(before);
            if (wanted.test(name)) {
                return Optional.of(name);
            }
            before = items.before(before);
        }
        return Optional.empty();
    }

    /**
     * Returns whether a key is a holder or waiter in the queue of a lock. Only keys of a lease are: nobody would ever
     * remove another key, and the lock would never be free.
     */
    boolean isWaiter(String key, String prefix) {
        byte[] item = StoreTransaction.isAppended(key, prefix) ? item(key) : null;
        return item != null && PackedItem.isOfLease(item);
    }

    long size() {
        return items.size();
    }

    /** Returns the {@link MemoryFootprint} of all keys, values and leases. */
    long footprint() {
        return items.footprint() + leases.footprint();
    }

    /** Returns the memory that they take at this member. */
    long heapBytes() {
        return items.heapBytes() + leases.heapBytes();
    }

    /** Returns the footprint of the leases and their keys. */
    long footprintOfLeases() {
        return leases.footprint()
                + leases.allKeys().stream()
                        .mapToLong(key -> PackedItem.footprint(leasedItem(key)))
                        .sum();
    }

    /** Returns the footprint of the key of another item if it belongs to a lease here; else 0. */
    long footprintIfLeased(byte[] other) {
        byte[] item = leased(other);
        return item == null ? 0 : PackedItem.footprint(item);
    }

    private byte @Nullable [] leased(byte[] wanted) {
        byte[] item = leases.keys() == 0 ? null : items.get(wanted);
        return item == null || PackedItem.lease(item) == 0 ? null : item;
    }

    private byte[] leasedItem(String key) {
        return Objects.requireNonNull(item(key), "a lease has a key that does not exist");
    }

    Leases leases() {
        return leases;
    }

    /** Sets a key, which then belongs to {@code lease}, or to none if that is 0. */
    void put(long index, String key, Content value, long lease) {
        byte[] item = PackedItem.of(key, new Value(value, index, lease));
        detach(item);
        if (lease != 0) {
            leases.attach(lease, key);
        }
        items.put(item);
        changes.changed(index, key, value);
    }

    /** Executes a {@link Command#plainSetting}. */
    void set(long index, ByteBuffer command, int equalsAt) throws CharacterCodingException {
        int keyAt = command.position() + Command.PLAIN_SET_BYTES;
        byte[] item = PackedItem.ofSetting(command, keyAt, equalsAt, index);
        detach(item);
        items.put(item);
        changes.set(index, command, keyAt, equalsAt);
    }

    private void detach(byte[] wanted) {
        byte[] old = leased(wanted);
        if (old != null) {
            leases.detach(PackedItem.lease(old), PackedItem.key(old));
        }
    }

    /** Changes the value of a key, which stays with its lease. */
    void change(long index, String key, Content value, long lease) {
        items.put(PackedItem.of(key, new Value(value, index, lease)));
        changes.changed(index, key, value);
    }

    /** Removes a key, and returns whether it existed. */
    boolean remove(long index, String key) {
        byte[] wanted = PackedItem.probe(key);
        detach(wanted);
        boolean existed = items.remove(wanted) != null;
        if (existed) {
            changes.changed(index, key, null);
        }
        return existed;
    }

    /** Removes all keys with a prefix, and returns their number. */
    long removeAll(long index, String prefix) {
        byte[] first = PackedItem.probe(prefix);
        long count = items.countBetween(first, KeyOrder.afterAllWith(prefix));
        for (long left = count; left > 0; left--) {
            byte[] item = items.from(first).next();
            detach(item);
            items.remove(item);
            if (changes.wantsMore()) {
                changes.changed(index, PackedItem.key(item), null);
            }
        }
        if (count > 0 && !changes.wantsMore()) {
            changes.skipped(prefix);
        }
        return count;
    }

    /** Revokes a lease, removes its keys, and returns their number. */
    int end(long index, long lease) {
        var keys = leases.end(lease);
        for (String key : keys) {
            items.remove(PackedItem.probe(key));
            changes.changed(index, key, null);
        }
        return keys.size();
    }

    /** Revokes the leases that have expired. */
    void expire(long index, long nowMillis) {
        for (Leases.Lease lease : leases.expired(nowMillis)) {
            end(index, lease.id());
        }
    }

    /** Replaces all keys by those of a backup, which belong to no lease. */
    void replace(ItemTree other, long index) {
        leases = leases.withoutKeys();
        report(walk(other), index, false);
        items = other;
        restoreIndex = index;
    }

    /** Replaces the keys without a lease by those of a backup. A key that the backup has too loses its lease. */
    void replaceBesideLeases(ItemTree other, long index) {
        report(walk(other), index, true);
        keepLeased(other);
        restoreIndex = index;
    }

    /**
     * Like {@link #replaceBesideLeases}, but frees the old keys before it loads the new ones. So it reads the backup
     * twice: {@code compared} to report the changes, and {@code read} to build the tree.
     */
    void replaceInPlace(Walk<IOException> compared, StoreFormat.Reader read, long index) throws IOException {
        report(compared, index, true);
        keepLeased(new ItemTree());
        keepLeased(read.readAll());
        restoreIndex = index;
    }

    /** Returns the index at which a backup has last replaced the keys of this object; 0 if none has. */
    long restoreIndex() {
        return restoreIndex;
    }

    /** Continues with another tree, to which it adds the leased keys that are not there. */
    private void keepLeased(ItemTree other) {
        for (String key : leases.allKeys()) {
            byte[] item = leasedItem(key);
            if (other.get(item) == null) {
                // The other tree may overwrite its items while a view of this tree is open.
                other.put(item.clone());
            } else {
                detach(item);
            }
        }
        items = other;
    }

    /** A sorted iterator over items that may throw. */
    interface Walk<E extends Exception> {
        /** Returns null after the last item. */
        byte @Nullable [] next() throws E;
    }

    private static Walk<RuntimeException> walk(ItemTree tree) {
        Iterator<byte[]> all = tree.iterator();
        return () -> all.hasNext() ? all.next() : null;
    }

    /** Reports only the keys that differ in another store, because a backup leaves most values as they were. */
    private <E extends Exception> void report(Walk<E> after, long index, boolean keepsLeased) throws E {
        Walk<RuntimeException> before = walk(items);
        byte[] old = before.next();
        byte[] now = after.next();
        while (changes.wantsMore()) {
            if (old != null && (now == null || KeyOrder.compare(old, now) < 0)) {
                if (!keepsLeased || PackedItem.lease(old) == 0) {
                    changes.changed(index, PackedItem.key(old), null);
                }
                old = before.next();
            } else if (now != null) {
                byte[] same = old != null && KeyOrder.compare(old, now) == 0 ? old : null;
                if (same == null || !PackedItem.haveSameValue(same, now)) {
                    changes.changed(index, PackedItem.key(now), PackedItem.content(now));
                }
                old = same == null ? old : before.next();
                now = after.next();
            } else {
                return;
            }
        }
        changes.skipped("");
    }

    /** The keys and leases at one moment, until they are closed. */
    record Captured(TreeView items, long leasedKeys, TreeView leases) {
        void close() {
            items.close();
            leases.close();
        }
    }

    /** Captures the keys and leases in constant time, because all commands wait meanwhile. */
    Captured capture() {
        return new Captured(items.view(), leases.keys(), leases.capture());
    }

    /** Reads the keys without a lease from a snapshot. */
    Header readStore(DataInputStream in) throws IOException {
        StoreFormat.Reader reader = new StoreFormat.Reader(in);
        items = reader.readAll();
        return reader.header();
    }

    /** Adds a leased key from a snapshot, without reporting a change. */
    void restore(String key, Value value) {
        leases.attach(value.lease(), key);
        items.put(PackedItem.of(key, value));
    }

    /**
     * Adds the keys of a backup that have a TTL, without reporting a change. Their leases get the free ids nearest to 0. A later command
     * takes none of those, because each entry of the log has more ids than it can set keys.
     */
    void restore(TtlKeys keys, long version, long nowMillis) throws IOException {
        long lease = 0;
        for (TtlKeys.Key key = keys.next(); key != null; key = keys.next()) {
            do {
                lease--;
            } while (leases.has(lease));
            leases.open(lease, key.leftMillis(), nowMillis);
            restore(key.name(), new Value(key.value(), version, lease));
        }
    }

    /** See {@link ItemTree#isExtended}. */
    boolean isExtended() {
        return items.isExtended();
    }
}
