package io.raftlite;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;

/**
 * An immutable list of entries whose class does not depend on its size. {@link List#copyOf} has another class for one
 * or two elements. With that, the JVM must recompile all code that passes entries along when batches become small.
 */
final class EntryList extends AbstractList<Entry> {
    private final Object[] entries;

    private EntryList(Object[] entries) {
        this.entries = entries;
    }

    static List<Entry> copyOf(List<Entry> entries) {
        if (entries instanceof EntryList) {
            return entries;
        }
        Object[] copy = entries.toArray();
        for (Object entry : copy) {
            Objects.requireNonNull(entry, "entry");
        }
        return new EntryList(copy);
    }

    /** Takes over an array, which nobody may change any more. */
    static List<Entry> of(Entry[] entries) {
        return new EntryList(entries);
    }

    @Override
    public Entry get(int index) {
        return (Entry) entries[index];
    }

    @Override
    public int size() {
        return entries.length;
    }
}
