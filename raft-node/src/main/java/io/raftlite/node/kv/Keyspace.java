package io.raftlite.node.kv;

import io.raftlite.node.kv.CopyOnWriteTree.Item;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The keys of a store with their values, and the leases to which some of them belong. Reports every change. */
final class Keyspace {
    private final ChangeListener changes;
    private CopyOnWriteTree<String, Value> values = Value.tree();
    private Leases leases = new Leases();
    private long restoreIndex;

    Keyspace(ChangeListener changes) {
        this.changes = changes;
    }

    @Nullable
    Value get(String key) {
        return values.get(key);
    }

    /** Iterates over the keys from {@code first} on, sorted. */
    Iterator<Item<String, Value>> from(String first) {
        return values.from(first);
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
        String first = StoreTransaction.appendedKey(prefix, 0);
        String before = values.before(key);
        while (before != null && before.compareTo(first) >= 0) {
            if (wanted.test(before)) {
                return Optional.of(before);
            }
            before = values.before(before);
        }
        return Optional.empty();
    }

    /**
     * Returns whether a key is a holder or waiter in the queue of a lock. Only keys of a lease are: nobody would ever
     * remove another key, and the lock would never be free.
     */
    boolean isWaiter(String key, String prefix) {
        Value value = StoreTransaction.isAppended(key, prefix) ? values.get(key) : null;
        return value != null && value.isOfLease();
    }

    long size() {
        return values.size();
    }

    /** Returns the approximate memory of all keys, values and leases. */
    long bytes() {
        return values.bytes() + leases.bytes();
    }

    /** Returns the approximate memory of the leases and their keys. */
    long bytesOfLeases() {
        return leases.bytes() + leasedValues().bytes();
    }

    private CopyOnWriteTree<String, Value> leasedValues() {
        CopyOnWriteTree<String, Value> leased = Value.tree();
        for (String key : leases.allKeys()) {
            leased.put(key, Objects.requireNonNull(values.get(key), "a lease has a key that does not exist"));
        }
        return leased;
    }

    Leases leases() {
        return leases;
    }

    /** Sets a key, which then belongs to {@code lease}, or to none if that is 0. */
    void put(long index, String key, String text, long lease) {
        detach(key);
        if (lease != 0) {
            leases.attach(lease, key);
        }
        change(index, key, text, lease);
    }

    /** Executes a {@link Command#plainSetting}. */
    void set(long index, ByteBuffer command, int equalsAt) throws CharacterCodingException {
        int keyAt = command.position() + Command.PLAIN_SET_BYTES;
        String key = Utf8.decode(command, keyAt, equalsAt);
        String text = Utf8.decode(command, equalsAt + 1, command.limit());
        detach(key);
        values.put(key, new Value(text, index));
        changes.set(index, key, text, command, keyAt, equalsAt);
    }

    private void detach(String key) {
        Value old = leases.keys() == 0 ? null : values.get(key);
        if (old != null && old.lease() != 0) {
            leases.detach(old.lease(), key);
        }
    }

    /** Changes the value of a key, which stays with its lease. */
    void change(long index, String key, String text, long lease) {
        values.put(key, new Value(text, index, lease));
        changes.changed(index, key, text);
    }

    /** Removes a key, and returns whether it existed. */
    boolean remove(long index, String key) {
        detach(key);
        boolean existed = values.remove(key);
        if (existed) {
            changes.changed(index, key, null);
        }
        return existed;
    }

    /** Revokes a lease, removes its keys, and returns their number. */
    int end(long index, long lease) {
        var keys = leases.end(lease);
        for (String key : keys) {
            values.remove(key);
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
    void replace(CopyOnWriteTree<String, Value> other, long index) {
        CopyOnWriteTree<Long, Leases.Lease> open = leases.capture();
        leases = new Leases();
        // Keep only the leases of clients. The lease of a key with its own TTL has a negative id, and goes with the
        // key.
        open.from(1L).forEachRemaining(lease -> leases.put(lease.value()));
        report(walk(values), walk(other), index, false);
        values = other;
        restoreIndex = index;
    }

    /** Replaces the keys without a lease by those of a backup. A key that the backup has too loses its lease. */
    void replaceBesideLeases(CopyOnWriteTree<String, Value> other, long index) {
        report(walk(values), walk(other), index, true);
        keepLeased(other);
        restoreIndex = index;
    }

    /**
     * Like {@link #replaceBesideLeases}, but frees the old keys before it loads the new ones. So it reads the backup
     * twice: {@code compared} to report the changes, and {@code read} to build the tree.
     */
    void replaceInPlace(Walk<IOException> compared, long count, CopyOnWriteTree.Source<String, Value> read, long index)
            throws IOException {
        report(walk(values), compared, index, true);
        values = leasedValues();
        CopyOnWriteTree<String, Value> other = Value.tree();
        other.fill(count, read);
        keepLeased(other);
        restoreIndex = index;
    }

    /** Returns the index at which a backup has last replaced the keys of this object; 0 if none has. */
    long restoreIndex() {
        return restoreIndex;
    }

    private void keepLeased(CopyOnWriteTree<String, Value> other) {
        for (String key : leases.allKeys()) {
            if (other.get(key) == null) {
                other.put(key, Objects.requireNonNull(values.get(key), "a lease has a key that does not exist"));
            } else {
                detach(key);
            }
        }
        values = other;
    }

    /** A sorted iterator over keys and values that may throw. */
    interface Walk<E extends Exception> {
        /** Returns null after the last key. */
        @Nullable
        Item<String, Value> next() throws E;
    }

    private static Walk<RuntimeException> walk(CopyOnWriteTree<String, Value> tree) {
        Iterator<Item<String, Value>> items = tree.iterator();
        return () -> items.hasNext() ? items.next() : null;
    }

    /** Reports only the keys that differ between two stores, because a backup leaves most values as they were. */
    private <E extends Exception> void report(
            Walk<RuntimeException> before, Walk<E> after, long index, boolean keepsLeased) throws E {
        Item<String, Value> old = before.next();
        Item<String, Value> now = after.next();
        while (changes.wantsMore()) {
            if (old != null && (now == null || old.key().compareTo(now.key()) < 0)) {
                if (!keepsLeased || old.value().lease() == 0) {
                    changes.changed(index, old.key(), null);
                }
                old = before.next();
            } else if (now != null) {
                Value same = old != null && old.key().equals(now.key()) ? old.value() : null;
                if (same == null || !same.text().equals(now.value().text())) {
                    changes.changed(index, now.key(), now.value().text());
                }
                old = same == null ? old : before.next();
                now = after.next();
            } else {
                return;
            }
        }
    }

    /** Returns a function that measures the keys with a prefix as they are now, in bytes of memory. */
    ToLongFunction<String> sizes() {
        CopyOnWriteTree<String, Value> copy = values.copy();
        return prefix -> {
            long bytes = 0;
            for (Iterator<Item<String, Value>> items = copy.from(prefix); items.hasNext(); ) {
                Item<String, Value> item = items.next();
                if (!item.key().startsWith(prefix)) {
                    break;
                }
                bytes += MemoryFootprint.ofKey(item.key())
                        + MemoryFootprint.of(item.value().text());
            }
            return bytes;
        };
    }

    /** The keys and leases at one moment, until {@link CopyOnWriteTree.View#release}. */
    record Captured(
            CopyOnWriteTree<String, Value> values,
            long leasedKeys,
            CopyOnWriteTree<Long, Leases.Lease> leases,
            Runnable release) {}

    /** Captures the keys and leases in constant time, because all commands wait meanwhile. */
    Captured capture() {
        CopyOnWriteTree.View<String, Value> view = values.view();
        return new Captured(view.map(), leases.keys(), leases.capture(), view.release());
    }

    /** Reads the keys without a lease from a snapshot. */
    void readStore(DataInputStream in) throws IOException {
        values = StoreFormat.read(in);
    }

    /** Adds a leased key from a snapshot, without reporting a change. */
    void restore(String key, Value value) {
        leases.attach(value.lease(), key);
        values.put(key, value);
    }
}
