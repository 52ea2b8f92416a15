package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Encodes a collection: the number of its elements, then the elements, in their iteration order.
 *
 * <p>The order of a {@code HashSet} or of {@code Set.of} may differ between members. Such sets and maps, and all those that
 * are compared, are written in the order of their elements' bytes.
 *
 * @param keepsOrder checks a collection, and returns whether it is written in its iteration order
 */
record CollectionFormat(
        Schema.Kind kind,
        String name,
        ValueFormat element,
        Predicate<CollectionShape> keepsOrder,
        Function<List<Object>, Object> whole)
        implements ValueFormat {
    /** The classes behind {@code List.of} and its like. An unmodifiable view is not among them, because its source may change. */
    private static final List<Class<?>> IMMUTABLE = List.of(
            List.of().getClass(),
            List.of(1).getClass(),
            Set.of().getClass(),
            Set.of(1).getClass(),
            Map.of().getClass(),
            Map.of(1, 1).getClass());

    @Override
    public void write(Object value, DataOutputStream out) throws IOException {
        Collection<?> all = elements(value);
        out.writeInt(all.size());
        if (keepsOrder.test(shape(value))) {
            for (Object one : all) {
                element.write(required(one), out);
            }
            return;
        }
        if (element instanceof EntryFormat entries) {
            entries.writeSorted(all, out);
            return;
        }
        List<byte[]> written = new ArrayList<>(all.size());
        for (Object one : all) {
            written.add(bytes(element, required(one)));
        }
        written.sort(Arrays::compareUnsigned);
        for (byte[] bytes : written) {
            out.write(bytes);
        }
    }

    private static byte[] bytes(ValueFormat format, Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        format.write(value, new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static CollectionShape shape(Object value) {
        if (value instanceof CapturedCollection captured) {
            return captured.shape();
        }
        return CollectionShape.of(value);
    }

    private Object required(Object one) {
        return one != null ? one : FormatResolver.require(one, "an element of " + name);
    }

    @Override
    public boolean isImmutable() {
        return false;
    }

    @Override
    public Object capture(Object value, ByteArrayCapture arrays) {
        if (element.isImmutable() && IMMUTABLE.contains(value.getClass())) {
            return value;
        }
        Collection<?> all = elements(value);
        Object[] captured = new Object[all.size()];
        Object[] values = kind == Schema.Kind.MAP ? new Object[captured.length] : null;
        int i = 0;
        for (Object one : all) {
            Object copy = element.capture(required(one), arrays);
            if (values != null) {
                values[i] = ((Map.Entry<?, ?>) copy).getValue();
                copy = ((Map.Entry<?, ?>) copy).getKey();
            }
            captured[i++] = copy;
        }
        CollectionShape shape = shape(value);
        // Up to two elements, List.of needs no array.
        return shape == CollectionShape.SEQUENCE && captured.length <= 2
                ? List.of(captured)
                : new CapturedCollection(shape, captured, values);
    }

    @Override
    public Object read(DataInputStream in) throws IOException {
        int count = ScalarFormat.readCount(in);
        // The list is not presized, because a damaged count may be huge.
        List<Object> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(element.read(in));
        }
        return whole.apply(all);
    }

    @Override
    public Optional<Object> defaultValue() {
        return Optional.of(whole.apply(new ArrayList<>()));
    }

    @Override
    public boolean isDefault(Object value) {
        if (kind == Schema.Kind.LIST) {
            // A priority queue must be refused even if it is empty, and so is not written.
            var unused = keepsOrder.test(shape(value));
        }
        return elements(value).isEmpty();
    }

    private static Collection<?> elements(Object value) {
        return value instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) value;
    }

    @Override
    public int versionNeededBy(Object value) {
        return elements(value).stream().mapToInt(element::versionNeededBy).max().orElse(1);
    }

    @Override
    public Schema schema() {
        return Schema.of(kind, name, element.schema());
    }

    @Override
    public String toString() {
        return name;
    }

    record EntryFormat(ValueFormat key, ValueFormat value) implements ValueFormat {
        @Override
        public void write(Object entry, DataOutputStream out) throws IOException {
            Map.Entry<?, ?> pair = (Map.Entry<?, ?>) entry;
            key.write(FormatResolver.require(pair.getKey(), "a key"), out);
            value.write(valueOf(pair), out);
        }

        /**
         * Writes entries in the order of their bytes, without all values in the heap. The bytes of no key are the beginning of another one's,
         * so only keys with equal bytes, such as two arrays, need their values for that.
         */
        void writeSorted(Collection<?> entries, DataOutputStream out) throws IOException {
            List<?> all = entries instanceof CapturedCollection captured
                    ? captured
                    : entries.stream()
                            .map(entry -> new AbstractMap.SimpleEntry<>((Map.Entry<?, ?>) entry))
                            .toList();
            // Each key ends with the position of its entry. An object for that pair would nearly double the heap.
            byte[][] keys = new byte[all.size()][];
            ByteArrayOutputStream buffer = new ByteArrayOutputStream();
            DataOutputStream data = new DataOutputStream(buffer);
            for (int i = 0; i < keys.length; i++) {
                buffer.reset();
                key.write(FormatResolver.require(((Map.Entry<?, ?>) all.get(i)).getKey(), "a key"), data);
                data.writeInt(i);
                keys[i] = buffer.toByteArray();
            }
            Comparator<byte[]> byKey = (one, other) ->
                    Arrays.compareUnsigned(one, 0, one.length - Integer.BYTES, other, 0, other.length - Integer.BYTES);
            Arrays.sort(keys, byKey.thenComparing(one -> valueBytes(valueAt(all, one)), Arrays::compareUnsigned));
            for (byte[] one : keys) {
                out.write(one, 0, one.length - Integer.BYTES);
                value.write(valueAt(all, one), out);
            }
        }

        private static Object valueAt(List<?> entries, byte[] keyAndPosition) {
            return valueOf((Map.Entry<?, ?>)
                    entries.get(ByteBuffer.wrap(keyAndPosition).getInt(keyAndPosition.length - Integer.BYTES)));
        }

        private byte[] valueBytes(Object one) {
            try {
                return bytes(value, one);
            } catch (IOException changed) {
                throw new UncheckedIOException(changed);
            }
        }

        private static Object valueOf(Map.Entry<?, ?> pair) {
            Object found = pair.getValue();
            return found != null ? found : FormatResolver.require(found, "the value of " + pair.getKey());
        }

        @Override
        public boolean isImmutable() {
            return key.isImmutable() && value.isImmutable();
        }

        @Override
        public Object capture(Object entry, ByteArrayCapture arrays) {
            Map.Entry<?, ?> pair = (Map.Entry<?, ?>) entry;
            return Map.entry(
                    key.capture(FormatResolver.require(pair.getKey(), "a key"), arrays),
                    value.capture(valueOf(pair), arrays));
        }

        @Override
        public Object read(DataInputStream in) throws IOException {
            return Map.entry(key.read(in), value.read(in));
        }

        @Override
        public int versionNeededBy(Object entry) {
            Map.Entry<?, ?> pair = (Map.Entry<?, ?>) entry;
            return Math.max(key.versionNeededBy(pair.getKey()), value.versionNeededBy(pair.getValue()));
        }

        @Override
        public Schema schema() {
            return Schema.of(Schema.Kind.ENTRY, "", key.schema(), value.schema());
        }
    }
}
