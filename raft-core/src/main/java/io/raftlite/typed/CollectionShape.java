package io.raftlite.typed;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/** How a collection orders its elements. Besides the elements, its encoding depends on nothing else. */
enum CollectionShape {
    /** A set or map whose iteration order may differ between processes. */
    UNORDERED,
    /** A set or map with a defined order, such as that of insertion. */
    ORDERED,
    NATURAL,
    BY_COMPARATOR,
    /** Neither set nor map, with a defined order. */
    SEQUENCE,
    /** Neither set nor map, without an order, such as the values of a {@code HashMap}. */
    BAG,
    /** A queue that does not iterate in the order of removal. */
    HEAP;

    boolean isOrdered() {
        return this != UNORDERED && this != BAG && this != HEAP;
    }

    static CollectionShape of(Object collection) {
        if (collection instanceof ArrayList || collection instanceof List) {
            return SEQUENCE;
        }
        if (isSorted(collection)) {
            return CollectionOrder.comparator(collection) == null ? NATURAL : BY_COMPARATOR;
        }
        Collection<?> all = collection instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) collection;
        // The spliterator also reveals what is inside an unmodifiable or synchronized view.
        boolean isOrdered =
                collection instanceof CopyOnWriteArraySet || all.spliterator().hasCharacteristics(Spliterator.ORDERED);
        if (all instanceof Set) {
            return isOrdered ? ORDERED : UNORDERED;
        }
        return isOrdered ? SEQUENCE : all instanceof Queue ? HEAP : BAG;
    }

    static boolean isSorted(@Nullable Object collection) {
        return collection instanceof SortedSet
                || collection instanceof SortedMap
                || collection instanceof EnumSet
                || collection instanceof EnumMap;
    }
}
