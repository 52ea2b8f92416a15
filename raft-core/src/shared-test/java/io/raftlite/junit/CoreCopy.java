package io.raftlite.junit;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Copies a server field by field, so that no field can be forgotten. Public types and records are values, and are shared, except for a private
 * record with a list, which may change.
 */
public final class CoreCopy {
    private record Shape(Constructor<?> blank, List<Field> numbers, List<Field> objects) {}

    private static final ClassValue<Optional<Shape>> PARTS = new ClassValue<>() {
        @Override
        protected Optional<Shape> computeValue(Class<?> type) {
            boolean isPart = type.getPackageName().equals("io.raftlite")
                    && (type.getSimpleName().equals("Raft") || !Modifier.isPublic(type.getModifiers()))
                    && (!type.isRecord() || hasOwnList(type))
                    && !type.isEnum();
            return isPart ? Optional.of(shape(type)) : Optional.empty();
        }
    };

    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>(64);
    private final Map<Class<?>, ?> replacements;

    private CoreCopy(Map<Class<?>, ?> replacements) {
        this.replacements = replacements;
    }

    /** Returns a copy, in which the fields of some types have replacements, such as its own transport and clock. */
    @SuppressWarnings("unchecked")
    public static <T> T of(T core, Map<Class<?>, ?> replacements) {
        return (T) new CoreCopy(replacements).copy(core);
    }

    private static boolean hasOwnList(Class<?> type) {
        return Modifier.isPrivate(type.getModifiers())
                && Stream.of(type.getRecordComponents()).anyMatch(component -> component.getType() == List.class);
    }

    /** The fields of a lambda or a record cannot be set, so its constructor gets all of them. */
    private static boolean hasFixedFields(Class<?> type) {
        return type.isHidden() || type.isRecord();
    }

    private static Shape shape(Class<?> type) {
        List<Field> numbers = new ArrayList<>();
        List<Field> objects = new ArrayList<>();
        for (Class<?> owner = type; owner != Object.class; owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    (field.getType().isPrimitive() && !hasFixedFields(type) ? numbers : objects).add(field);
                }
            }
        }
        try {
            Constructor<?> blank = hasFixedFields(type) ? type.getDeclaredConstructors()[0] : withoutArguments(type);
            blank.setAccessible(true);
            return new Shape(blank, numbers, objects);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static Constructor<?> withoutArguments(Class<?> type) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, Object.class.getConstructor());
    }

    private Object copy(Object value) {
        if (value == null) {
            return null;
        }
        Optional<Shape> shape = PARTS.get(value.getClass());
        try {
            return shape.isPresent() ? part(value, shape.get()) : other(value);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private Object part(Object original, Shape shape) throws ReflectiveOperationException {
        Object copy = copies.get(original);
        if (copy != null) {
            return copy;
        }
        if (hasFixedFields(original.getClass())) {
            Object[] captured = new Object[shape.objects.size()];
            for (int i = 0; i < captured.length; i++) {
                captured[i] = copy(shape.objects.get(i).get(original));
            }
            return shape.blank.newInstance(captured);
        }
        copy = shape.blank.newInstance();
        copies.put(original, copy);
        for (Field field : shape.numbers) {
            field.set(copy, field.get(original));
        }
        for (Field field : shape.objects) {
            Object replacement = replacements.get(field.getType());
            field.set(copy, replacement == null ? copy(field.get(original)) : replacement);
        }
        return copy;
    }

    /** Only the elements of a queue, the values of a map, and the content of an {@code Optional}, may be parts. */
    private Object other(Object value) {
        return switch (value) {
            case ArrayList<?> list -> list.clone();
            case ArrayDeque<?> queue -> {
                ArrayDeque<Object> copy = new ArrayDeque<>(queue.size());
                queue.forEach(part -> copy.add(copy(part)));
                yield copy;
            }
            case TreeSet<?> set -> set.clone();
            case TreeMap<?, ?> map -> {
                TreeMap<Object, Object> copy = new TreeMap<>();
                map.forEach((key, part) -> copy.put(key, copy(part)));
                yield copy;
            }
            case HashMap<?, ?> map -> map.clone();
            case Optional<?> optional -> optional.map(this::copy);
            case Object[] array -> array.clone();
            case long[] array -> array.clone();
            case int[] array -> array.clone();
            default -> value;
        };
    }
}
