package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        Predicate<Object> keepsOrder,
        Function<List<Object>, Object> whole)
        implements ValueFormat {
    static CollectionFormat list(ValueFormat element) {
        return new CollectionFormat(Schema.Kind.LIST, "List<" + element + ">", element, list -> true, all -> all);
    }

    @SuppressWarnings(
            "JdkObsolete") // An ArrayDeque has no equals, so two records that were read from the same bytes would
    // differ.
    static CollectionFormat deque(ValueFormat element) {
        return new CollectionFormat(
                Schema.Kind.LIST, "Deque<" + element + ">", element, deque -> true, LinkedList::new);
    }

    static CollectionFormat set(ValueFormat element, CollectionOrder ordering) {
        return new CollectionFormat(Schema.Kind.SET, ordering.name(), element, ordering::keepsOrder, ordering::set);
    }

    static CollectionFormat map(ValueFormat key, ValueFormat value, CollectionOrder ordering) {
        return new CollectionFormat(
                Schema.Kind.MAP, ordering.name(), new EntryFormat(key, value), ordering::keepsOrder, ordering::map);
    }

    @Override
    public void write(Object value, DataOutputStream out) throws IOException {
        Collection<?> all = elements(value);
        out.writeInt(all.size());
        if (keepsOrder.test(value)) {
            for (Object one : all) {
                element.write(FormatResolver.require(one, "an element of " + name), out);
            }
            return;
        }
        List<byte[]> written = new ArrayList<>(all.size());
        for (Object one : all) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            element.write(FormatResolver.require(one, "an element of " + name), new DataOutputStream(bytes));
            written.add(bytes.toByteArray());
        }
        written.sort(Arrays::compareUnsigned);
        for (byte[] bytes : written) {
            out.write(bytes);
        }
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

    private record EntryFormat(ValueFormat key, ValueFormat value) implements ValueFormat {
        @Override
        public void write(Object entry, DataOutputStream out) throws IOException {
            Map.Entry<?, ?> pair = (Map.Entry<?, ?>) entry;
            key.write(FormatResolver.require(pair.getKey(), "a key"), out);
            value.write(FormatResolver.require(pair.getValue(), "the value of " + pair.getKey()), out);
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
