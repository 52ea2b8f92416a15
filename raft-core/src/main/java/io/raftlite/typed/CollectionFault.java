package io.raftlite.typed;

import io.raftlite.typed.StateFinding.Severity;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.WeakHashMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How a collection would behave otherwise after it was written and read. Each remedy is complete: a collection that follows it has no
 * other fault. A class that is not named here, such as an immutable list of another library, is taken to behave like its interface.
 */
enum CollectionFault {
    HEAP(
            "is a priority queue, and would be read as a list: write the copy new ArrayDeque<>(queue) instead, and add its elements to a priority queue after reading"),
    SET_AS_LIST("is a set, and would be restored as a list: declare it as a Set, or as a SortedSet if it is sorted"),
    COMPARATOR("has a comparator that cannot be restored: " + Remedy.NATURAL_ORDER),
    COMPARATOR_READS_STATE("has a comparator that can read the state, which a restore has not built yet: "
            + Remedy.NATURAL_ORDER + "; if it reads none, make it static"),
    SORTED_AT_FIRST(
            "would be restored with the order that it has in a new machine: create it in the same way each time"),
    SORTING(
            "would no longer sort new elements after a restore: declare it with its class, such as TreeMap, TreeSet or EnumSet"),
    BOUND("would lose its bound at a restore: use an ArrayDeque, and check its size in apply"),
    CONCURRENT_MAP("would be restored as a LinkedHashMap: declare it as a ConcurrentHashMap"),
    CONCURRENT(
            "would not be concurrent after a restore: use and declare a class of java.util, such as ArrayList, ArrayDeque or TreeMap"),
    KEYS("would be restored as a map that holds its keys and compares them with equals: use a LinkedHashMap"),
    EVICTION(
            "would lose its access order or its eviction at a restore: use a plain LinkedHashMap, and remove and put entries in apply");

    private static final class Remedy {
        static final String NATURAL_ORDER =
                "put what decides the order into a Comparable record, and use and declare a TreeSet or TreeMap of it";
    }

    /** Limits the elements that are compared or cloned. */
    private static final int SAMPLE = 100;

    private final String text;

    CollectionFault(String text) {
        this.text = text;
    }

    /** Returns the fault and its remedy, as the rest of a sentence that begins with the collection. */
    String text() {
        return text;
    }

    /** Commands run one at a time, so they do not need a concurrent collection. */
    Severity severity() {
        return this == CONCURRENT || this == CONCURRENT_MAP ? Severity.ADVICE : Severity.CHANGES_RESULTS;
    }

    /** Returns the shapes that are never written as this type, because nothing could fix them when they are read. */
    static Map<CollectionShape, CollectionFault> refused(
            Class<?> declared, CollectionShape read, EncodingPurpose purpose) {
        boolean isAnySequence = declared == Collection.class || declared == Queue.class;
        boolean isSorted = SortedSet.class.isAssignableFrom(declared) || SortedMap.class.isAssignableFrom(declared);
        Map<CollectionShape, CollectionFault> refused = new EnumMap<>(CollectionShape.class);
        for (CollectionShape shape : CollectionShape.values()) {
            boolean isRefused = isAnySequence
                    ? shape == CollectionShape.HEAP || purpose == EncodingPurpose.SNAPSHOT
                    : isSorted && purpose != EncodingPurpose.COMPARISON;
            between(shape, read).filter(fault -> isRefused).ifPresent(fault -> refused.put(shape, fault));
        }
        return refused;
    }

    private static Optional<CollectionFault> between(CollectionShape live, CollectionShape read) {
        if (live == read || live == CollectionShape.BAG) {
            return Optional.empty();
        }
        if (read == CollectionShape.SEQUENCE) {
            return Optional.of(live == CollectionShape.HEAP ? HEAP : SET_AS_LIST);
        }
        if (live == CollectionShape.BY_COMPARATOR) {
            return Optional.of(COMPARATOR);
        }
        if (read == CollectionShape.BY_COMPARATOR
                || (read == CollectionShape.NATURAL && live == CollectionShape.ORDERED)) {
            return Optional.of(SORTED_AT_FIRST);
        }
        return live == CollectionShape.NATURAL ? Optional.of(SORTING) : Optional.empty();
    }

    /** @param read an empty collection, as it is read at the position of the live one */
    static Optional<CollectionFault> of(Object live, Object read) {
        Optional<CollectionFault> ofClass = ofClass(live, read);
        return ofClass.filter(fault -> fault.severity() == Severity.CHANGES_RESULTS)
                .or(() -> between(CollectionShape.of(live), CollectionShape.of(read)))
                .or(() -> sortsAlike(live, read) ? ofClass : Optional.of(COMPARATOR));
    }

    private static Optional<CollectionFault> ofClass(Object live, Object read) {
        if (live instanceof BlockingQueue<?> queue && queue.remainingCapacity() < Integer.MAX_VALUE - queue.size()) {
            return Optional.of(BOUND);
        }
        if (live instanceof ConcurrentHashMap) {
            return read instanceof ConcurrentHashMap ? Optional.empty() : Optional.of(CONCURRENT_MAP);
        }
        // A view, such as the values of a map, has a nested class. A program refills what is behind it.
        Class<?> type = live.getClass();
        if (type.getPackageName().equals("java.util.concurrent")
                && (!type.isMemberClass()
                        || (live instanceof ConcurrentHashMap.KeySetView<?, ?> keys
                                && keys.getMappedValue() != null))) {
            return Optional.of(CONCURRENT);
        }
        if (ObjectGraph.isSynchronizedView(live)
                && !CollectionShape.isSorted(read)
                && keysOf(live).spliterator().hasCharacteristics(Spliterator.SORTED)) {
            return Optional.of(SORTING);
        }
        if (live instanceof IdentityHashMap || live instanceof WeakHashMap) {
            return Optional.of(KEYS);
        }
        return isCache(live) && !isCache(read) ? Optional.of(EVICTION) : Optional.empty();
    }

    private static boolean isCache(Object collection) {
        if (!(collection instanceof LinkedHashMap<?, ?> map)) {
            return false;
        }
        if (map.getClass() != LinkedHashMap.class) {
            return Arrays.stream(map.getClass().getDeclaredMethods())
                    .anyMatch(method -> method.getName().equals("removeEldestEntry"));
        }
        if (map.size() > SAMPLE) {
            return false;
        }
        // No getter reveals the order of access.
        Map<Object, Object> trial = CollectionOrder.emptyClone(map);
        List.of(1, 2, 1).forEach(key -> trial.put(key, key));
        return trial.keySet().iterator().next().equals(2);
    }

    /** Two comparators have no equality, so the restored one must confirm the order of the first elements. */
    private static boolean sortsAlike(Object live, Object read) {
        Comparator<Object> restored = CollectionOrder.comparator(read);
        if (restored == null || restored.equals(CollectionOrder.comparator(live))) {
            return true;
        }

        return CollectionOrder.confirms(
                restored, keysOf(live).stream().limit(SAMPLE).toList());
    }

    private static Collection<?> keysOf(Object collection) {
        return collection instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) collection;
    }
}
