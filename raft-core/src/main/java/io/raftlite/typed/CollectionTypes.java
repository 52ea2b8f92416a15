package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The types of collections that a program may declare, and the format of each. */
final class CollectionTypes {
    /** Earlier releases ignore an adapter for these types, and their bytes must stay readable. */
    private static final Set<Class<?>> NEVER_ADAPTED = Set.of(
            List.class,
            Deque.class,
            Set.class,
            SortedSet.class,
            NavigableSet.class,
            Map.class,
            SortedMap.class,
            NavigableMap.class);

    private static final Set<Class<?>> OTHERS = Set.of(
            Collection.class,
            Queue.class,
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeSet.class,
            EnumSet.class,
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class,
            EnumMap.class,
            ConcurrentHashMap.class);

    private final Class<?> type;
    private final Class<?> key;
    private final List<ValueFormat> arguments;
    private final String name;
    private final EncodingPurpose purpose;

    private CollectionTypes(ParameterizedType declared, List<ValueFormat> arguments, EncodingPurpose purpose) {
        this.type = GenericTypes.raw(declared);
        this.key = GenericTypes.raw(declared.getActualTypeArguments()[0]);
        this.arguments = arguments;
        this.name = type.getSimpleName() + "<"
                + String.join(", ", arguments.stream().map(Object::toString).toList()) + ">";
        this.purpose = purpose;
    }

    static boolean isCollection(Class<?> type, boolean hasAdapter) {
        return NEVER_ADAPTED.contains(type) || (!hasAdapter && OTHERS.contains(type));
    }

    /** @param arguments the formats of the type's arguments */
    static ValueFormat format(
            ParameterizedType declared,
            List<ValueFormat> arguments,
            EncodingPurpose purpose,
            @Nullable Object prototype) {
        CollectionTypes one = new CollectionTypes(declared, arguments, purpose);
        return one.is(Set.class) || one.is(Map.class) ? one.setOrMap(prototype) : one.sequence();
    }

    private boolean is(Class<?> parent) {
        return parent.isAssignableFrom(type);
    }

    /** A queue is read as a {@code LinkedList} if possible: an {@code ArrayDeque} has no {@code equals}, so equal bytes would give unequal records. */
    @SuppressWarnings("JdkObsolete")
    private ValueFormat sequence() {
        Function<List<Object>, Object> whole =
                type == ArrayDeque.class ? ArrayDeque::new : is(Queue.class) ? LinkedList::new : all -> all;
        return format(Schema.Kind.LIST, arguments.get(0), this::keepsSequence, whole);
    }

    private ValueFormat format(
            Schema.Kind kind,
            ValueFormat element,
            Predicate<CollectionShape> keepsOrder,
            Function<List<Object>, Object> whole) {
        Object empty = whole.apply(new ArrayList<>());
        return new CollectionFormat(
                kind,
                name,
                element,
                keepsOrder,
                CollectionFault.refused(type, CollectionShape.of(empty), purpose),
                whole,
                empty);
    }

    private boolean keepsSequence(CollectionShape shape) {
        // A Collection may be the values of a map, whose order the comparison ignores.
        return type != Collection.class || (purpose != EncodingPurpose.COMPARISON && shape.isOrdered());
    }

    private ValueFormat setOrMap(@Nullable Object prototype) {
        boolean isSorted = is(SortedSet.class) || is(SortedMap.class) || is(EnumSet.class) || is(EnumMap.class);
        if (isSorted && !Comparable.class.isAssignableFrom(key)) {
            throw new IllegalArgumentException("a " + name + " cannot be sorted when it is read, because "
                    + key.getTypeName() + " is not Comparable: make it so");
        }
        CollectionOrder order = new CollectionOrder(isSorted, prototype);
        Predicate<CollectionShape> keepsOrder = is(LinkedHashSet.class) || is(LinkedHashMap.class)
                ? shape -> purpose != EncodingPurpose.COMPARISON
                : shape -> purpose == EncodingPurpose.SNAPSHOT && shape.isOrdered();
        return is(Set.class)
                ? format(Schema.Kind.SET, arguments.get(0), keepsOrder, all -> asDeclared(order.set(all)))
                : format(
                        Schema.Kind.MAP,
                        new EntryFormat(arguments.get(0), arguments.get(1)),
                        keepsOrder,
                        all -> asDeclared(order.map(all)));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // The elements were read as constants of this enum.
    private Object asDeclared(Object read) {
        if (type == EnumSet.class) {
            Set set = EnumSet.noneOf((Class) key);
            set.addAll((Set) read);
            return set;
        }
        if (type == EnumMap.class) {
            Map map = new EnumMap(key);
            map.putAll((Map) read);
            return map;
        }
        return type == ConcurrentHashMap.class ? new ConcurrentHashMap<>((Map<?, ?>) read) : read;
    }
}
