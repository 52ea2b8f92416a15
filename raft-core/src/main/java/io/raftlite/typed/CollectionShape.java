package io.raftlite.typed;

import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/** How a collection orders its elements. Besides the elements, its encoding depends on nothing else. */
enum CollectionShape {
    /** The iteration order may differ between processes. */
    UNORDERED,
    ORDERED,
    NATURAL,
    BY_COMPARATOR;

    static CollectionShape of(Object collection) {
        if (isSorted(collection)) {
            return CollectionOrder.comparator(collection) == null ? NATURAL : BY_COMPARATOR;
        }
        Collection<?> all = collection instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) collection;
        // The spliterator also reveals what is inside an unmodifiable or synchronized view.
        return collection instanceof CopyOnWriteArraySet || all.spliterator().hasCharacteristics(Spliterator.ORDERED)
                ? ORDERED
                : UNORDERED;
    }

    static boolean isSorted(@Nullable Object collection) {
        return collection instanceof SortedSet
                || collection instanceof SortedMap
                || collection instanceof EnumSet
                || collection instanceof EnumMap;
    }
}
