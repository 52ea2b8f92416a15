package io.raftlite.typed;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What reflection shows about the objects of a program. It skips the fields that their module does not open. */
final class ObjectGraph {
    private static final int MAX_OBJECTS = 200;

    private ObjectGraph() {}

    static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    /** Returns whether a collection, an array or an adapted object is known to be mutable. */
    static boolean isMutable(Object value) {
        return value.getClass().isArray()
                ? Array.getLength(value) > 0
                : fixedParts(value).stream().anyMatch(ObjectGraph::isMutableItself);
    }

    static boolean isSynchronizedView(Object collection) {
        return collection.getClass().getName().startsWith("java.util.Collections$Synchronized");
    }

    private static boolean isMutableItself(Object value) {
        Class<?> type = value.getClass();
        if (isCollection(value)) {
            // The JDK's immutable collections and unmodifiable views are none of these.
            return value instanceof Cloneable
                    || value instanceof Queue
                    || value instanceof ConcurrentHashMap
                    || isSynchronizedView(value);
        }
        if (isOfJdk(type)) {
            return value instanceof Appendable
                    || value instanceof BitSet
                    || type.getPackageName().endsWith(".atomic");
        }
        // An immutable class may cache its hash code.
        return fields(type).stream()
                .anyMatch(field -> (field.getModifiers() & (Modifier.FINAL | Modifier.TRANSIENT)) == 0
                        && !field.getName().toLowerCase(Locale.ROOT).contains("hash"));
    }

    /** Returns what final fields lead to. A restore cannot replace these objects, only refill them. */
    static Set<Object> fixedParts(Object owner) {
        return reachable(owner, one -> values(one, field -> Modifier.isFinal(field.getModifiers())));
    }

    static Set<Object> allParts(Object owner) {
        return reachable(owner, one -> values(one, field -> true));
    }

    /** Returns what a comparator has captured. The compiler gives an inner class its outer object even if it is unused, so that is left out. */
    static Set<Object> captured(Comparator<?> comparator) {
        return reachable(
                comparator,
                one -> isOfJdk(one.getClass()) && one instanceof Comparator
                        ? argumentsOf(one)
                        : values(one, field -> !field.getName().startsWith("this$")));
    }

    @SuppressWarnings("ReferenceEquality")
    private static Set<Object> reachable(Object root, Function<Object, List<Object>> parts) {
        Set<Object> found = identitySet();
        Deque<Object> open = new ArrayDeque<>(List.of(root));
        while (!open.isEmpty() && found.size() < MAX_OBJECTS) {
            Object one = open.remove();
            if (found.add(one) && !isCollection(one) && (one == root || !(one instanceof TypedMachine))) {
                open.addAll(parts.apply(one));
            }
        }
        return found;
    }

    private static List<Object> values(Object owner, Predicate<Field> condition) {
        List<Object> values = new ArrayList<>();
        try {
            for (Field field : fields(owner.getClass())) {
                if (!field.getType().isPrimitive() && condition.test(field) && field.trySetAccessible()) {
                    Optional.ofNullable(field.get(owner)).ifPresent(values::add);
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException("the field is accessible", impossible);
        }
        return values;
    }

    private static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> one = type; !isOfJdk(one) && one != TypedMachine.class; one = one.getSuperclass()) {
            fields.addAll(List.of(one.getDeclaredFields()));
        }
        fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
        return fields;
    }

    /** The JDK closes the fields of {@code Comparator.comparing} and its like, but serialization shows them. No byte is kept or read. */
    private static List<Object> argumentsOf(Object comparator) {
        List<Object> arguments = new ArrayList<>();
        try (ObjectOutputStream out = new ObjectOutputStream(OutputStream.nullOutputStream()) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected @Nullable Object replaceObject(Object one) {
                if (isOfJdk(one.getClass()) && one instanceof Serializable && !isCollection(one)) {
                    return one;
                }
                arguments.add(one);
                return null;
            }
        }) {
            out.writeObject(comparator);
        } catch (IOException unknown) {
            return List.of();
        }
        return List.copyOf(arguments);
    }

    static boolean isCollection(Object value) {
        return value instanceof Collection || value instanceof Map;
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getName().startsWith("java.");
    }
}
