package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the format of a type. */
final class FormatResolver {
    static final String IS_NULL = "is null: make it an Optional";

    /** How often a generic type may be its own argument, as in a pair of pairs. */
    private static final int MAX_NESTING = 8;

    /** The types that enclose the one being resolved, to detect a type that contains itself. */
    private final List<Type> enclosing = new ArrayList<>();

    private final EncodingPurpose purpose;
    private final Map<Class<?>, Adapter<?, ?>> adapters = new HashMap<>();
    private final List<ProgramType> programTypes = new ArrayList<>();
    private final Set<String> withSince = new HashSet<>();
    private Newest newest = new Newest(0, "");

    /** The highest {@link Since} in a type, and what has it. The version is 0 if there is none. */
    record Newest(int version, String name) {}

    /** A record or an adapted class at one position in a type. Its format always returns the same instance of its schema. */
    record ProgramType(Class<?> type, ValueFormat format) {}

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

    /** Returns the names of what has a {@link Since}, such as {@code Book.rate}. */
    Set<String> withSince() {
        return withSince;
    }

    /** Returns the records and adapted classes that were resolved, each after its parts. */
    List<ProgramType> programTypes() {
        return programTypes;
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
        withSince.add(name);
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
        Class<?> raw = GenericTypes.raw(type);
        if (type instanceof ParameterizedType whole) {
            if (raw == Optional.class) {
                return new OptionalFormat(of(whole.getActualTypeArguments()[0]));
            }
            if (CollectionTypes.isCollection(raw, adapters.containsKey(raw))) {
                List<ValueFormat> arguments = Arrays.stream(whole.getActualTypeArguments())
                        .map(this::of)
                        .toList();
                return CollectionTypes.format(whole, arguments, purpose, prototype);
            }
        }
        if (adapters.containsKey(raw)) {
            return ofClass(type, null);
        }
        if (type == String.class && purpose == EncodingPurpose.SNAPSHOT) {
            return ScalarFormat.EXACT_TEXT;
        }
        return ScalarFormat.of(raw).orElseGet(() -> ofClass(type, prototype));
    }

    /** Like {@link #of(Type, Object)}; an error names the component. */
    ValueFormat ofComponent(String name, Type type, @Nullable Object prototype) {
        try {
            return of(type, prototype);
        } catch (IllegalArgumentException refusal) {
            throw new IllegalArgumentException(name + ": " + refusal.getMessage(), refusal);
        }
    }

    private ValueFormat ofClass(Type type, @Nullable Object prototype) {
        Class<?> raw = GenericTypes.raw(type);
        if (enclosing.contains(type)
                || enclosing.stream()
                                .filter(outer -> GenericTypes.raw(outer) == raw)
                                .count()
                        > MAX_NESTING) {
            throw new IllegalArgumentException(
                    raw.getSimpleName() + " contains itself, and so may be nested without end: write it as a list");
        }
        enclosing.add(type);
        ValueFormat format = ofParts(type, prototype);
        enclosing.remove(enclosing.size() - 1);
        return format;
    }

    private ValueFormat ofParts(Type declared, @Nullable Object prototype) {
        Class<?> type = GenericTypes.raw(declared);
        Adapter<?, ?> adapter = adapters.get(type);
        if (adapter != null) {
            refuseSince(type);
            ValueFormat stored = of(adapter.storedType());
            ValueFormat format = new AdaptedFormat<>(adapter, stored, stored.schema());
            programTypes.add(new ProgramType(type, format));
            return format;
        }
        if (type.isArray() && type.getComponentType().isPrimitive()) {
            return new ArrayFormat(type.getComponentType(), of(type.getComponentType()));
        }
        if (type.isEnum()) {
            return ofEnum(type);
        }
        if (type.isRecord()) {
            ValueFormat format = new RecordFormat(declared, this, prototype);
            programTypes.add(new ProgramType(type, format));
            return format;
        }
        if (type.isSealed() && type.isInterface()) {
            return new SealedInterfaceFormat(declared, this);
        }
        throw unknown(declared);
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
        if (type instanceof TypeVariable<?> variable) {
            return new IllegalArgumentException(
                    "the type variable " + variable + " of " + variable.getGenericDeclaration()
                            + " cannot be turned into bytes: name its argument, in a subclass or in the component that has this type");
        }
        return new IllegalArgumentException(type.getTypeName()
                + " cannot be turned into bytes: use records, sealed interfaces of records, and the types that Codec names, or give it an Adapter"
                + kotlinAdvice(GenericTypes.raw(type)));
    }

    /** Returns the end of an error for a class that Kotlin has compiled, which is no record by default; else nothing. */
    static String kotlinAdvice(Class<?> type) {
        return Arrays.stream(type.getAnnotations())
                        .anyMatch(one -> one.annotationType().getName().equals("kotlin.Metadata"))
                ? ". A Kotlin data class is a record only with @JvmRecord, and no result is Void, not Unit"
                : "";
    }

    /** Returns the value, or throws {@link IllegalArgumentException} if it is null. */
    static <T> T require(T value, String name) {
        if (value == null) {
            throw new UnencodableException(name + " " + IS_NULL);
        }
        return value;
    }

    private record EnumFormat(Class<?> type, Map<String, Integer> versions) implements ValueFormat {
        @Override
        public boolean isImmutable() {
            return true;
        }

        @Override
        public boolean capture(Object value, StateCopy copy) {
            return true;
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
        public void write(Object value, ValueOutput out) throws IOException {
            ScalarFormat.writeText(out, ((Enum<?>) value).name());
        }

        @Override
        public Object read(ValueInput in) throws IOException {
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
        private static final StateCopy.Header HEADER = new StateCopy.Header(1, parts -> Optional.of(parts[0]));

        @Override
        public void check(Object value, StateCheck check) {
            ((Optional<?>) value).ifPresent(one -> content.check(one, check));
        }

        @Override
        public boolean isImmutable() {
            return content.isImmutable();
        }

        @Override
        public boolean capture(Object value, StateCopy copy) {
            Optional<?> one = (Optional<?>) value;
            copy.add(HEADER);
            return one.isEmpty() || copy.add(content, one.get());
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
        public void write(Object value, ValueOutput out) throws IOException {
            Optional<?> content = (Optional<?>) value;
            out.writeBoolean(content.isPresent());
            if (content.isPresent()) {
                this.content.write(content.get(), out);
            }
        }

        @Override
        public Object read(ValueInput in) throws IOException {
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
