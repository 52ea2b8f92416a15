package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Finds the format of a type. */
final class FormatResolver {
    /** The types that enclose the one being resolved, to detect a type that contains itself. */
    private final List<Class<?>> enclosing = new ArrayList<>();

    private final EncodingPurpose purpose;
    private final Map<Class<?>, Adapter<?, ?>> adapters = new HashMap<>();
    private Newest newest = new Newest(0, "");

    /** The highest {@link Since} in a type, and what has it. The version is 0 if there is none. */
    record Newest(int version, String name) {}

    FormatResolver(EncodingPurpose purpose, List<Adapter<?, ?>> adapters) {
        this.purpose = purpose;
        for (Adapter<?, ?> adapter : adapters) {
            if (this.adapters.put(adapter.type(), adapter) != null) {
                throw new IllegalArgumentException(adapter.type().getName() + " has two adapters: remove one");
            }
        }
    }

    /** Returns the highest {@link Since} of the types that were resolved. */
    Newest newest() {
        return newest;
    }

    /** Returns the version that has added a record, a component or a constant. */
    int since(AnnotatedElement element, String name) {
        Since since = element.getAnnotation(Since.class);
        if (since == null) {
            return 1;
        }
        if (since.value() < 1) {
            throw new IllegalArgumentException(name + " has @Since(" + since.value() + "), but versions begin with 1");
        }
        if (since.value() > newest.version) {
            newest = new Newest(since.value(), name);
        }
        return since.value();
    }

    /** Refuses the annotation where it would have no effect. */
    static void refuseSince(Class<?> type) {
        if (type.isAnnotationPresent(Since.class)) {
            throw new IllegalArgumentException(type.getSimpleName()
                    + " cannot have @Since: move it to the new records, components or enum constants");
        }
    }

    /** @throws IllegalArgumentException if the type has no format */
    ValueFormat of(Type type) {
        return of(type, null);
    }

    /** @param prototype the value at this position in the state of a new machine; see {@link CollectionOrder} */
    ValueFormat of(Type type, @Nullable Object prototype) {
        if (type instanceof WildcardType) {
            return of(bound(type), prototype);
        }
        if (type instanceof Class<?> simple && adapters.containsKey(simple)) {
            return ofClass(simple, null);
        }
        if (type == String.class && purpose == EncodingPurpose.SNAPSHOT) {
            return ScalarFormat.EXACT_TEXT;
        }
        if (type instanceof Class<?> simple) {
            return ScalarFormat.of(simple).orElseGet(() -> ofClass(simple, prototype));
        }
        if (type instanceof ParameterizedType whole) {
            Type raw = whole.getRawType();
            Type[] parts = whole.getActualTypeArguments();
            if (raw == Optional.class) {
                return new OptionalFormat(of(parts[0]));
            }
            if (raw == List.class) {
                return CollectionFormat.list(of(parts[0]));
            }
            if (raw == Deque.class) {
                return CollectionFormat.deque(of(parts[0]));
            }
            if (raw == Set.class || raw == SortedSet.class || raw == NavigableSet.class) {
                ValueFormat element = of(parts[0]);
                return CollectionFormat.set(element, ordering(whole, element.toString(), prototype));
            }
            if (raw == Map.class || raw == SortedMap.class || raw == NavigableMap.class) {
                ValueFormat key = of(parts[0]);
                ValueFormat value = of(parts[1]);
                return CollectionFormat.map(key, value, ordering(whole, key + ", " + value, prototype));
            }
        }
        throw unknown(type);
    }

    /** Kotlin declares its {@code Map<String, Int>} to Java as {@code Map<String, ? extends Integer>}. */
    private static Type bound(Type type) {
        return type instanceof WildcardType wildcard ? wildcard.getUpperBounds()[0] : type;
    }

    private CollectionOrder ordering(ParameterizedType type, String arguments, @Nullable Object prototype) {
        Class<?> raw = (Class<?>) type.getRawType();
        String name = raw.getSimpleName() + "<" + arguments + ">";
        boolean isSorted = raw != Set.class && raw != Map.class;
        Type key = bound(type.getActualTypeArguments()[0]);
        if (isSorted && !(key instanceof Class<?> simple && Comparable.class.isAssignableFrom(simple))) {
            throw new IllegalArgumentException("a " + name + " cannot be sorted when it is read, because "
                    + key.getTypeName() + " is not Comparable: make it so, or declare a Set or Map");
        }
        return new CollectionOrder(name, purpose, isSorted, prototype);
    }

    private ValueFormat ofClass(Class<?> type, @Nullable Object prototype) {
        if (enclosing.contains(type)) {
            throw new IllegalArgumentException(
                    type.getSimpleName() + " contains itself, and so may be nested without end: write it as a list");
        }
        enclosing.add(type);
        ValueFormat format = ofParts(type, prototype);
        enclosing.remove(enclosing.size() - 1);
        return format;
    }

    private ValueFormat ofParts(Class<?> type, @Nullable Object prototype) {
        Adapter<?, ?> adapter = adapters.get(type);
        if (adapter != null) {
            refuseSince(type);
            return new AdaptedFormat<>(adapter, of(adapter.storedType()));
        }
        if (type.isEnum()) {
            return ofEnum(type);
        }
        if (type.isRecord()) {
            return new RecordFormat(type, this, prototype);
        }
        if (type.isSealed() && type.isInterface()) {
            return new SealedInterfaceFormat(type, this);
        }
        throw unknown(type);
    }

    private ValueFormat ofEnum(Class<?> type) {
        refuseSince(type);
        Map<String, Integer> versions = new HashMap<>();
        for (Field field : type.getFields()) {
            if (field.isEnumConstant() && field.isAnnotationPresent(Since.class)) {
                versions.put(field.getName(), since(field, type.getSimpleName() + "." + field.getName()));
            }
        }
        return new EnumFormat(type, versions);
    }

    private static IllegalArgumentException unknown(Type type) {
        return new IllegalArgumentException(
                type.getTypeName()
                        + " cannot be turned into bytes: use records, sealed interfaces of records, and the types that Codec names, or give it an Adapter");
    }

    /** Returns the value, or throws {@link IllegalArgumentException} if it is null. */
    static <T> T require(T value, String name) {
        if (value == null) {
            throw new IllegalArgumentException(name + " is null: make it an Optional");
        }
        return value;
    }

    private record EnumFormat(Class<?> type, Map<String, Integer> versions) implements ValueFormat {
        @Override
        public boolean isImmutable() {
            return true;
        }

        @Override
        public Object capture(Object value) {
            return value;
        }

        @Override
        public int versionNeededBy(Object value) {
            return versions.getOrDefault(((Enum<?>) value).name(), 1);
        }

        @Override
        public Schema schema() {
            return Schema.of(Schema.Kind.ENUM, toString());
        }

        @Override
        public void write(Object value, DataOutputStream out) throws IOException {
            ScalarFormat.writeText(out, ((Enum<?>) value).name());
        }

        @Override
        public Object read(DataInputStream in) throws IOException {
            String name = ScalarFormat.readText(in);
            for (Object constant : type.getEnumConstants()) {
                if (((Enum<?>) constant).name().equals(name)) {
                    return constant;
                }
            }
            throw new IOException("this version of the program knows no " + type.getSimpleName() + " " + name);
        }

        @Override
        public String toString() {
            return type.getSimpleName();
        }
    }

    private record OptionalFormat(ValueFormat content) implements ValueFormat {
        @Override
        public boolean isImmutable() {
            return content.isImmutable();
        }

        @Override
        public Object capture(Object value) {
            return isImmutable() ? value : ((Optional<?>) value).map(content::capture);
        }

        @Override
        public int versionNeededBy(Object value) {
            return ((Optional<?>) value).map(content::versionNeededBy).orElse(1);
        }

        @Override
        public Schema schema() {
            return Schema.of(Schema.Kind.OPTIONAL, toString(), content.schema());
        }

        @Override
        public void write(Object value, DataOutputStream out) throws IOException {
            Optional<?> content = (Optional<?>) value;
            out.writeBoolean(content.isPresent());
            if (content.isPresent()) {
                this.content.write(content.get(), out);
            }
        }

        @Override
        public Object read(DataInputStream in) throws IOException {
            return in.readBoolean() ? Optional.of(content.read(in)) : Optional.empty();
        }

        @Override
        public Optional<Object> defaultValue() {
            return Optional.of(Optional.empty());
        }

        @Override
        public String toString() {
            return "Optional<" + content + ">";
        }
    }
}
