package io.raftlite.client.watches;

import com.google.gson.JsonObject;
import io.raftlite.client.KeyChange;
import io.raftlite.client.KeyPage;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.keys.StoreValues;
import io.raftlite.client.text.Json;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** What a {@link WatchFeed} knows of its keys: enough to find the differences after a gap, and to skip the changes that a read has seen. Not thread-safe. */
final class WatchedKeys {
    /** The memory that {@link #known} needs for a key, without its characters. */
    private static final int ENTRY_BYTES = 120;

    private final KeyRange range;
    private final LeaderCaller leader;
    private final long maxKnownBytes;

    /**
     * What is known of a key that has a value.
     *
     * @param version the index of its last change
     * @param hash shows whether a read found another value: a restore gives keys new versions and leaves most values
     */
    private record Known(long version, long hash) {
        private static final long FACTOR = 0x100000001b3L;

        private static Known of(KeyChange change) {
            // FNV-1a with 64 bits: those of String.hashCode are too few to distinguish all values.
            long hash = 0xcbf29ce484222325L;
            for (byte next : change.bytes().orElseThrow()) {
                hash = (hash ^ Byte.toUnsignedInt(next)) * FACTOR;
            }
            return new Known(change.index(), hash);
        }
    }

    private Map<String, Known> known = new HashMap<>();
    private long knownBytes;
    /** Whether {@link #known} has only keys whose change a read has seen before the stream. */
    private boolean hasTooMany;

    /** Whether {@link #known} has all keys; else the deletion of any other key is reported, too. */
    private boolean knowsAll;

    /** Whether the differences that a read of all keys finds are reported to the listeners. */
    private boolean reportsDifferences;

    /** Whether the keys have been read once. */
    private boolean hasBegun;

    /** The index of the last page that was read. */
    private long readIndex;

    /** @param after the index after which the watches begin; 0 to report all keys first, -1 for now */
    WatchedKeys(KeyRange range, LeaderCaller leader, long after, long maxKnownBytes) {
        this.range = range;
        this.leader = leader;
        this.maxKnownBytes = maxKnownBytes;
        this.reportsDifferences = after == 0;
        this.hasTooMany = maxKnownBytes == 0;
        this.knowsAll = after <= 0 && !hasTooMany;
    }

    boolean hasTooMany() {
        return hasTooMany;
    }

    /**
     * Returns whether another read would find all changes after an index. The first read of a watch from a saved position has missed the keys
     * that were changed or deleted since, until the stream has repeated those changes.
     */
    boolean canCompareAt(long index) {
        return hasBegun && !hasTooMany && (knowsAll || index >= readIndex);
    }

    /** Makes the next read report the differences. */
    void onGap() {
        reportsDifferences = true;
        knowsAll = true;
    }

    void release() {
        known = new HashMap<>();
    }

    /**
     * Reads all keys, and adds the differences if they are reported. Returns false if they have become too many to compare.
     *
     * @param index where the stream has begun
     * @param bound later changes come in the stream
     * @param afterPage may take the changes, and returns whether to continue
     */
    boolean readAll(long index, long bound, List<KeyChange> changes, BooleanSupplier afterPage) {
        Map<String, Known> found = new HashMap<>();
        long foundBytes = 0;
        Optional<String> next = Optional.of("");
        while (next.isPresent()) {
            JsonObject json =
                    ClientFutures.await(leader.send(range.read(next.get()))).json();
            KeyPage page = StoreRequests.page(json);
            readIndex = Json.number(json, "index");
            for (KeyPage.Item item : page.items()) {
                // What has changed after the bound comes in the stream.
                if (range.contains(item.key()) && (knowsAll || item.version() <= bound)) {
                    Known last = known.get(item.key());
                    KeyChange change = changeOf(item);
                    Known now = Known.of(change);
                    if (!hasTooMany) {
                        found.put(item.key(), now);
                        foundBytes += bytes(item.key());
                    }
                    if (reportsDifferences && (last == null || last.hash != now.hash)) {
                        changes.add(change);
                    }
                }
            }
            if (foundBytes > maxKnownBytes && hasBegun) {
                return false;
            } else if (foundBytes > maxKnownBytes && !hasTooMany) {
                forget(found, bound);
            }

            next = afterPage.getAsBoolean() && range.isPrefix() && (reportsDifferences || !hasTooMany)
                    ? page.next()
                    : Optional.empty();
        }
        if (reportsDifferences) {
            known.keySet().stream()
                    .filter(key -> !found.containsKey(key))
                    .forEach(key -> changes.add(new KeyChange(key, Optional.empty(), index)));
        }
        known = found;
        knownBytes = foundBytes;
        hasBegun = true;
        return true;
    }

    private static KeyChange changeOf(KeyPage.Item item) {
        String value = item.isBinary() ? Base64.getEncoder().encodeToString(item.bytes()) : item.value();
        return new KeyChange(item.key(), Optional.of(value), item.version(), item.isBinary());
    }

    private static int bytes(String key) {
        return ENTRY_BYTES + key.length();
    }

    /** Keeps only the keys whose change after an index was read, because the stream will repeat it. */
    private void forget(Map<String, Known> keys, long index) {
        keys.values().removeIf(key -> key.version <= index);
        hasTooMany = true;
        knowsAll = false;
    }

    /** Adds the changes of an event, except for those that a read has already seen. */
    void take(WatchFeed.Event event, List<KeyChange> changes) {
        Set<String> changed = new HashSet<>();
        for (JsonObject change : event.changes()) {
            long index = Json.optionalNumber(change, "index").orElse(event.index());
            String key = Json.string(change, "key");
            boolean isDeleted = Json.isTrue(change, "deleted");
            Known last = known.get(key);
            boolean wasRead = last == null ? isDeleted && knowsAll : last.version >= index;
            // A transaction may change a key several times.
            if (wasRead && !changed.contains(key)) {
                continue;
            }
            changed.add(key);
            KeyChange next = new KeyChange(key, StoreValues.of(change), index, StoreValues.isBinary(change));
            if (!isDeleted && !hasTooMany) {
                knownBytes += known.put(key, Known.of(next)) == null ? bytes(key) : 0;
            } else if (known.remove(key) != null) {
                knownBytes -= bytes(key);
            }
            changes.add(next);
        }
        if (knownBytes > maxKnownBytes && !hasTooMany) {
            forget(known, event.index());
        }
    }
}
