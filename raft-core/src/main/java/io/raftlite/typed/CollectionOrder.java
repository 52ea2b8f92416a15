package io.raftlite.typed;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How the sets or maps at one position of a type order their elements after they were read.
 *
 * <p>The bytes have the order of the elements, but not the rule for later ones: the format has no mark for it, and
 * a comparator has no bytes. So the rule comes from the declared type, or from the <em>prototype</em>: the collection at this
 * position in the state of a new machine. Without either, later elements go to the end.
 */
final class CollectionOrder {

    private final boolean isDeclaredSorted;
    private final boolean isPrototypeSorted;
    private final @Nullable HashMap<?, ?> linkedPrototype;
    private final @Nullable Comparator<Object> comparator;

    CollectionOrder(boolean isDeclaredSorted, @Nullable Object prototype) {
        this.isDeclaredSorted = isDeclaredSorted;
        this.isPrototypeSorted = CollectionShape.isSorted(prototype);
        this.linkedPrototype = prototype instanceof LinkedHashMap<?, ?> linked ? emptyClone(linked) : null;
        this.comparator = comparator(prototype);
    }

    /** Returns null for the natural order, and for a collection that is not sorted. */
    @SuppressWarnings("unchecked") // It only gets elements of the type at this position.
    static @Nullable Comparator<Object> comparator(@Nullable Object collection) {
        Comparator<?> own = collection instanceof SortedSet<?> set
                ? set.comparator()
                : collection instanceof SortedMap<?, ?> map ? map.comparator() : null;
        return Comparator.naturalOrder().equals(own) ? null : (Comparator<Object>) own;
    }

    /** Returns a modifiable set. */
    Set<Object> set(List<Object> elements) {
        if (!sorts(elements)) {
            return new LinkedHashSet<>(elements);
        }
        Set<Object> set = new TreeSet<>(comparator);
        set.addAll(elements);
        return set;
    }

    /** Returns a modifiable map. */
    Map<Object, Object> map(List<Object> entries) {
        List<Object> keys = entries.stream()
                .<Object>map(entry -> ((Map.Entry<?, ?>) entry).getKey())
                .toList();
        Map<Object, Object> map = sorts(keys)
                ? new TreeMap<>(comparator)
                : linkedPrototype == null ? new LinkedHashMap<>() : emptyClone(linkedPrototype);
        entries.forEach(entry -> map.put(((Map.Entry<?, ?>) entry).getKey(), ((Map.Entry<?, ?>) entry).getValue()));
        return map;
    }

    /**
     * Returns whether a sorted collection is built for these keys. The comparator of a prototype may depend on a state that is
     * not restored yet, so it is used only if it confirms the order in which they were written.
     */
    private boolean sorts(List<Object> keys) {
        if (isDeclaredSorted || comparator == null) {
            return isDeclaredSorted || isPrototypeSorted;
        }
        return confirms(comparator, keys);
    }

    /** Returns whether a comparator takes these keys, and leaves them in their order. */
    static boolean confirms(Comparator<Object> comparator, List<?> keys) {
        try {
            for (int i = 1; i < keys.size(); i++) {
                if (comparator.compare(keys.get(i - 1), keys.get(i)) >= 0) {
                    return false;
                }
            }
            // A TreeMap compares its first key with itself.
            return keys.isEmpty() || comparator.compare(keys.get(0), keys.get(0)) == 0;
        } catch (Exception needsState) {
            return false;
        }
    }

    /**
     * Returns an empty clone of a map. A clone keeps what no getter reveals: the order of access, and the eviction of a
     * subclass.
     */
    @SuppressWarnings({"unchecked", "NonApiType"}) // The clone is empty, and Map has no clone.
    static HashMap<Object, Object> emptyClone(HashMap<?, ?> map) {
        HashMap<Object, Object> clone = (HashMap<Object, Object>) map.clone();
        clone.clear();
        return clone;
    }
}
