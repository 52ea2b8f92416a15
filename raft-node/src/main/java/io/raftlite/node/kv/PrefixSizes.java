package io.raftlite.node.kv;

import java.util.Iterator;

/** Measures the keys of a store at one moment, on any thread. It keeps their values in memory until it is closed. */
public final class PrefixSizes implements AutoCloseable {
    private final TreeView items;

    PrefixSizes(TreeView items) {
        this.items = items;
    }

    /** Returns the memory of the keys with a prefix, counted like {@link KeyValueMachine#heldBytes}. */
    public long bytes(String prefix) {
        byte[] first = PackedItem.probe(prefix);
        long footprint = 0;
        long heapBytes = 0;
        for (Iterator<byte[]> found = items.from(first); found.hasNext(); ) {
            byte[] item = found.next();
            if (!PackedItem.startsWith(item, first)) {
                break;
            }
            footprint += PackedItem.footprint(item);
            heapBytes += MemoryFootprint.ofArray(item) + ItemTree.SLOT_BYTES;
        }
        return Math.max(footprint, heapBytes);
    }

    @Override
    public void close() {
        items.close();
    }
}
