package io.raftlite.protocol;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of this package as JSON, and reads them. Each component is a field with the same name.
 *
 * <p>Reading never fails, because the sender may run any release. An unknown field is ignored. A field that is missing, or has
 * another type, is empty, 0 or false. Gson's own mapping would make it {@code null}, or throw.
 *
 * <p>A component is a {@code String}, {@code long}, {@code boolean}, {@link OptionalLong} or record; a {@link List} of those, or
 * a {@link Map} from names to those; or an {@link Optional} of those or of an {@link Instant}.
 */
public final class RecordJson {
    private record Shape(List<RecordComponent> components, Constructor<?> constructor) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            Class<?>[] types =
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            try {
                return new Shape(List.of(components), type.getConstructor(types));
            } catch (NoSuchMethodException hidden) {
                throw new IllegalArgumentException(type + " must be public", hidden);
            }
        }
    };

    private RecordJson() {}

    /** Writes the fields of a record into an object that the caller has begun. */
    public static void writeFields(JsonWriter json, Record record) throws IOException {
        for (RecordComponent component : SHAPES.get(record.getClass()).components) {
            Object value = get(record, component);
            if (isInline(component.getGenericType())) {
                if (unwrap(value) instanceof Record present) {
                    writeFields(json, present);
                }
            } else if (!isEmpty(value) || !component.isAnnotationPresent(Omitted.class)) {
                write(json.name(component.getName()), value);
            }
        }
    }

    /** Writes a value of any type that a component may have. */
    public static void write(JsonWriter json, Object component) throws IOException {
        Object value = unwrap(component);
        if (value instanceof Record record) {
            writeFields(json.beginObject(), record);
            json.endObject();
        } else if (value instanceof List<?> items) {
            json.beginArray();
            for (Object item : items) {
                write(json, item);
            }
            json.endArray();
        } else if (value instanceof Map<?, ?> fields) {
            json.beginObject();
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                write(json.name(field.getKey().toString()), field.getValue());
            }
            json.endObject();
        } else if (value == null || value instanceof Long || value instanceof Boolean) {
            json.jsonValue(String.valueOf(value));
        } else {
            json.value(value.toString());
        }
    }

    private static Object get(Record record, RecordComponent component) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot get " + component, failure);
        }
    }

    private static @Nullable Object unwrap(Object value) {
        if (value instanceof OptionalLong number) {
            return number.isPresent() ? number.getAsLong() : null;
        }
        return value instanceof Optional<?> optional ? optional.orElse(null) : value;
    }

    private static boolean isEmpty(Object value) {
        return unwrap(value) == null || value.equals(false) || value.equals("") || value.equals(List.of());
    }

    private static boolean isInline(Type type) {
        return type instanceof ParameterizedType generic
                ? isInline(argument(generic))
                : Inline.class.isAssignableFrom((Class<?>) type);
    }

    /** Returns the type of the content of an optional, a list or a map. */
    private static Type argument(ParameterizedType generic) {
        Type[] arguments = generic.getActualTypeArguments();
        return arguments[arguments.length - 1];
    }

    /** Returns the record that a response without any field would be. */
    public static <T extends Record> T empty(Class<T> type) {
        return read(type, new JsonObject());
    }

    /** Reads a record from the response of a node of any release. */
    public static <T extends Record> T read(Class<T> type, JsonObject json) {
        return type.cast(record(type, json));
    }

    private static Object record(Class<?> type, JsonObject json) {
        Shape shape = SHAPES.get(type);
        Object[] values = new Object[shape.components.size()];
        for (int i = 0; i < values.length; i++) {
            RecordComponent component = shape.components.get(i);
            Type declared = component.getGenericType();
            values[i] = value(declared, isInline(declared) ? json : json.get(component.getName()));
        }
        try {
            return shape.constructor.newInstance(values);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot create a " + type, failure);
        }
    }

    private static Object value(Type type, @Nullable JsonElement json) {
        if (type instanceof ParameterizedType generic) {
            return container(generic.getRawType(), argument(generic), json);
        }
        if (type == OptionalLong.class) {
            return find(long.class, json).stream().mapToLong(Long.class::cast).findAny();
        }
        if (type instanceof Class<?> record && record.isRecord()) {
            return record(record, json instanceof JsonObject object ? object : new JsonObject());
        }
        Object absent = type == long.class ? (Object) 0L : type == boolean.class ? (Object) false : "";
        return find(type, json).orElse(absent);
    }

    private static Object container(Type container, Type content, @Nullable JsonElement json) {
        if (container == List.class) {
            List<JsonElement> items = new ArrayList<>();
            if (json instanceof JsonArray array) {
                array.forEach(items::add);
            }
            return items.stream().flatMap(item -> find(content, item).stream()).toList();
        }
        if (container == Map.class) {
            Map<String, Object> fields = new LinkedHashMap<>();
            if (json instanceof JsonObject object) {
                object.entrySet().forEach(field -> fields.put(field.getKey(), value(content, field.getValue())));
            }
            return Collections.unmodifiableMap(fields);
        }
        return find(content, json);
    }

    /** Returns a value if the JSON has one of this type. */
    private static Optional<Object> find(Type type, @Nullable JsonElement json) {
        if (type instanceof Class<?> record && record.isRecord()) {
            return json instanceof JsonObject object && (!isInline(record) || hasAnyField(record, object))
                    ? Optional.of(record(record, object))
                    : Optional.empty();
        }
        if (type instanceof ParameterizedType generic) {
            boolean matches =
                    generic.getRawType() == List.class ? json instanceof JsonArray : json instanceof JsonObject;
            return matches ? Optional.of(value(type, json)) : Optional.empty();
        }
        try {
            return json instanceof JsonPrimitive value ? Optional.of(primitive(type, value)) : Optional.empty();
        } catch (NumberFormatException | DateTimeException otherType) {
            return Optional.empty();
        }
    }

    private static boolean hasAnyField(Class<?> record, JsonObject json) {
        return SHAPES.get(record).components.stream().anyMatch(component -> json.has(component.getName()));
    }

    private static Object primitive(Type type, JsonPrimitive json) {
        if (type == long.class) {
            return json.getAsLong();
        }
        if (type == boolean.class || type == Boolean.class) {
            return json.getAsBoolean();
        }
        return type == Instant.class ? Instant.parse(json.getAsString()) : json.getAsString();
    }
}
