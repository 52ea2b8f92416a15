package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record: the number of its components in one byte, then the components.
 *
 * <p>The last components are left out if they are empty. So members of an older version, which lack them, can read the bytes.
 */
final class RecordFormat implements ValueFormat {
    private record Component(String name, Method accessor, ValueFormat format, int since) {
        Object of(Object value) {
            return FormatResolver.require(call(() -> accessor.invoke(value)), name);
        }
    }

    private static final int MAX_COMPONENTS = 255;

    private final Class<?> type;
    private final int since;
    private final Constructor<?> constructor;
    private final List<Component> components = new ArrayList<>();

    RecordFormat(Class<?> type, FormatResolver formats, @Nullable Object prototype) {
        this.type = type;
        this.since = formats.since(type, type.getSimpleName());
        RecordComponent[] all = type.getRecordComponents();
        if (all.length > MAX_COMPONENTS) {
            throw new IllegalArgumentException(
                    type.getSimpleName() + " has more than " + MAX_COMPONENTS + " components");
        }
        try {
            this.constructor = type.getDeclaredConstructor(
                    Arrays.stream(all).map(RecordComponent::getType).toArray(Class<?>[]::new));
            // Records in a program are seldom public.
            constructor.setAccessible(true);
            for (RecordComponent one : all) {
                Method accessor = one.getAccessor();
                accessor.setAccessible(true);
                Object part = prototype == null ? null : call(() -> accessor.invoke(prototype));
                String name = type.getSimpleName() + "." + one.getName();
                components.add(new Component(
                        name, accessor, formats.of(one.getGenericType(), part), formats.since(one, name)));
            }
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException("every record has this constructor", impossible);
        } catch (InaccessibleObjectException closed) {
            throw new IllegalArgumentException(
                    "the module of " + type.getName() + " must open its package to io.raftlite.core", closed);
        }
    }

    /** Returns the values of the components that are written. */
    private List<Object> written(Object value) {
        List<Object> parts =
                components.stream().map(component -> component.of(value)).toList();
        int count = parts.size();
        while (count > 0 && components.get(count - 1).format.isDefault(parts.get(count - 1))) {
            count--;
        }
        return parts.subList(0, count);
    }

    @Override
    public void write(Object value, DataOutputStream out) throws IOException {
        List<Object> parts = written(value);
        out.writeByte(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            components.get(i).format.write(parts.get(i), out);
        }
    }

    @Override
    public Object read(DataInputStream in) throws IOException {
        int count = in.readUnsignedByte();
        if (count > components.size()) {
            throw new IOException("this " + type.getSimpleName() + " is of a newer version of the program: it has "
                    + count + " components instead of " + components.size());
        }
        Object[] parts = new Object[components.size()];
        for (int i = 0; i < parts.length; i++) {
            Component component = components.get(i);
            parts[i] = i < count
                    ? component.format.read(in)
                    : component
                            .format
                            .defaultValue()
                            .orElseThrow(() -> new IOException(component.name
                                    + " is missing in bytes of an older version of the program: make it an Optional"));
        }
        return call(() -> constructor.newInstance(parts));
    }

    @Override
    public int versionNeededBy(Object value) {
        List<Object> parts = written(value);
        int needed = since;
        for (int i = 0; i < parts.size(); i++) {
            Component component = components.get(i);
            needed = Math.max(needed, Math.max(component.since, component.format.versionNeededBy(parts.get(i))));
        }
        return needed;
    }

    @Override
    public Schema schema() {
        return new Schema(
                Schema.Kind.RECORD,
                toString(),
                components.stream()
                        .map(one -> new Schema.Part(one.accessor.getName(), one.format.schema()))
                        .toList());
    }

    private interface Call {
        Object make() throws ReflectiveOperationException;
    }

    /** Makes a reflective call, and rethrows what the record's own code throws. */
    private static Object call(Call call) {
        try {
            return call.make();
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof RuntimeException own) {
                throw own;
            }
            if (thrown.getCause() instanceof Error own) {
                throw own;
            }
            throw new IllegalStateException(thrown.getCause());
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException("it is accessible", impossible);
        }
    }

    @Override
    public String toString() {
        return type.getSimpleName();
    }
}
