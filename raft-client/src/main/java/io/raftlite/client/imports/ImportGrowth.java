package io.raftlite.client.imports;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.MemoryFootprint;
import java.util.BitSet;
import java.util.Optional;
import java.util.SplittableRandom;

/** Adds up how an import changes the size of the store, in both of its measures. A store counts the larger of the two totals. */
final class ImportGrowth {
    /** With 8 MiB, the filter errs for a few of a million keys. */
    private static final int FILTER_BITS = 1 << 26;

    private static final int FILTER_HASHES = 4;

    private static final int TTL_BYTES = MemoryFootprint.LEASE_BYTES + MemoryFootprint.LEASED_KEY_BYTES;

    /** Bytes of {@link MemoryFootprint}, and of real heap. The heap is larger only for long texts beyond ASCII. */
    record Size(long footprint, long heap) {
        static final Size ZERO = new Size(0, 0);

        static Size of(ImportEntry entry) {
            return of(entry.key(), entry.value(), entry.ttl().isPresent());
        }

        static Size of(String key, Content value, boolean hasTtl) {
            long lease = hasTtl ? TTL_BYTES : 0;
            return new Size(
                    lease + MemoryFootprint.ofKey(key) + MemoryFootprint.of(value),
                    lease + MemoryFootprint.ofItem(Content.of(key).bytes().length, value.bytes().length));
        }

        Size plus(Size other) {
            return new Size(footprint + other.footprint, heap + other.heap);
        }

        Size minus(Size other) {
            return new Size(footprint - other.footprint, heap - other.heap);
        }

        Size max(Size other) {
            return new Size(Math.max(footprint, other.footprint), Math.max(heap, other.heap));
        }

        long larger() {
            return Math.max(footprint, heap);
        }

        long smaller() {
            return Math.min(footprint, heap);
        }
    }

    private final boolean overwrites;

    /** A Bloom filter, because a file may repeat a key, and its keys may not fit into memory. An error only lowers {@link #least}. */
    private final BitSet seen = new BitSet(FILTER_BITS);

    private Size largest = Size.ZERO;
    private Size least = Size.ZERO;
    private Size most = Size.ZERO;
    private long overwritten;

    ImportGrowth(boolean overwrites) {
        this.overwrites = overwrites;
    }

    void add(ImportEntry entry, Optional<byte[]> stored) {
        if (stored.isPresent() && !overwrites) {
            return;
        }
        Size size = Size.of(entry);
        Size freed = stored.map(value -> Size.of(entry.key(), Content.of(value), false))
                .orElse(Size.ZERO);
        overwritten += stored.isPresent() ? 1 : 0;
        most = most.plus(size.minus(freed).max(Size.ZERO));
        largest = largest.max(size);
        if (isNew(entry.key())) {
            least = least.plus(size).minus(freed);
        } else if (overwrites) {
            least = least.plus(size).minus(largest.max(freed));
        }
    }

    private boolean isNew(String key) {
        SplittableRandom hashes = new SplittableRandom(
                key.chars().asLongStream().reduce(1, (hash, next) -> hash * 0x100000001B3L + next));
        boolean isNew = false;
        for (int i = 0; i < FILTER_HASHES; i++) {
            int bit = hashes.nextInt(FILTER_BITS);
            isNew |= !seen.get(bit);
            seen.set(bit);
        }
        return isNew;
    }

    /** Returns a lower bound of the growth at the end of the import; it may be negative. It ignores the TTLs of the old keys. */
    Size least() {
        return least;
    }

    /** Returns what is freed if each overwritten key had a TTL, which a listing does not show. */
    long oldTtlBytes() {
        return overwritten * TTL_BYTES;
    }

    /** Returns the growth before any value has shrunk. */
    Size most() {
        return most;
    }
}
