package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Copies records as a faulty codec does, which leaves one component at its default. A path names it: {@code Heartbeat.envelope.nonce}. */
final class LostComponents {

    private static final Map<Class<?>, Object> DEFAULTS = Map.of(
            long.class,
            0L,
            boolean.class,
            false,
            String.class,
            "x",
            List.class,
            List.of(),
            Optional.class,
            Optional.empty(),
            OptionalLong.class,
            OptionalLong.empty());

    private LostComponents() {}

    /** Returns the paths of all components of a record, and of their components. */
    static List<String> of(Class<?> type) {
        return below(type.getSimpleName(), type).toList();
    }

    private static Stream<String> below(String path, Type type) {
        if (type instanceof ParameterizedType container) {
            return Stream.concat(Stream.of(path), below(path, container.getActualTypeArguments()[0]))
                    .distinct();
        }
        if (type == Entry.class) {
            return Stream.of("term", "timeMillis", "type", "payload").map(part -> path + "." + part);
        }
        RecordComponent[] parts = ((Class<?>) type).getRecordComponents();
        return parts == null
                ? Stream.of(path)
                : Stream.of(parts).flatMap(part -> below(path + "." + part.getName(), part.getGenericType()));
    }

    /** @throws IllegalArgumentException if the record refuses the default */
    @SuppressWarnings("unchecked") // A copy has the class of its original.
    static <T> T without(String lost, T value) {
        return (T) copy(lost, value.getClass().getSimpleName(), value);
    }

    private static Object copy(String lost, String path, Object value) {
        if (!lost.startsWith(path + ".")) {
            return value;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(element -> copy(lost, path, element)).toList();
        }
        if (value instanceof Optional<?> optional) {
            return optional.map(content -> copy(lost, path, content));
        }
        return value instanceof Entry entry
                ? copy(lost.substring(path.length() + 1), entry)
                : copyRecord(lost, path, value);
    }

    private static Entry copy(String lost, Entry entry) {
        return Entry.of(
                new EntryId(entry.index(), lost.equals("term") ? 1 : entry.term()),
                lost.equals("timeMillis") ? 0 : entry.timeMillis(),
                lost.equals("type") ? Entry.Type.COMMAND : entry.type(),
                lost.equals("payload") ? ByteBuffer.allocate(0) : entry.payload());
    }

    private static Object copyRecord(String lost, String path, Object value) {
        RecordComponent[] parts = value.getClass().getRecordComponents();
        List<Object> values = new ArrayList<>();
        try {
            for (RecordComponent part : parts) {
                String inner = path + "." + part.getName();
                Class<?> type = part.getType();
                values.add(
                        !inner.equals(lost)
                                ? copy(lost, inner, part.getAccessor().invoke(value))
                                : type.isEnum() ? type.getEnumConstants()[0] : DEFAULTS.get(type));
            }
            Class<?>[] types = Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new);
            return value.getClass().getConstructor(types).newInstance(values.toArray());
        } catch (ReflectiveOperationException refused) {
            throw new IllegalArgumentException(refused);
        }
    }
}
