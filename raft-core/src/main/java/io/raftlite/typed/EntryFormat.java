package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Encodes an entry of a map: its key, then its value. */
record EntryFormat(ValueFormat key, ValueFormat value) implements ValueFormat {
    private static final StateCopy.Header HEADER = new StateCopy.Header(2, parts -> Map.entry(parts[0], parts[1]));

    @Override
    public void write(Object entry, ValueOutput out) throws IOException {
        Map.Entry<?, ?> pair = (Map.Entry<?, ?>) entry;
        key.write(FormatResolver.require(pair.getKey(), "a key"), out);
        value.write(valueOf(pair), out);
    }

    /**
     * Writes entries in the order of their bytes, without all values in the heap. The bytes of no key are the beginning of another one's,
     * so only keys with equal bytes, such as two arrays, need their values for that.
     */
    void writeSorted(Collection<?> entries, ValueOutput out) throws IOException {
        List<?> all = entries instanceof List<?> captured
                ? captured
                : entries.stream()
                        .map(entry -> new AbstractMap.SimpleEntry<>((Map.Entry<?, ?>) entry))
                        .toList();
        // Each key ends with the position of its entry. An object for that pair would nearly double the heap.
        byte[][] keys = new byte[all.size()][];
        ValueOutput data = new ValueOutput();
        for (int i = 0; i < keys.length; i++) {

            key.write(FormatResolver.require(((Map.Entry<?, ?>) all.get(i)).getKey(), "a key"), data);
            data.writeInt(i);
            keys[i] = data.take();
        }
        Comparator<byte[]> byKey = (one, other) ->
                Arrays.compareUnsigned(one, 0, one.length - Integer.BYTES, other, 0, other.length - Integer.BYTES);
        Arrays.sort(keys, byKey.thenComparing(one -> valueBytes(valueAt(all, one)), Arrays::compareUnsigned));
        for (byte[] one : keys) {
            out.write(one, one.length - Integer.BYTES);
            value.write(valueAt(all, one), out);
        }
    }

    private static Object valueAt(List<?> entries, byte[] keyAndPosition) {
        return valueOf((Map.Entry<?, ?>)
                entries.get(ByteBuffer.wrap(keyAndPosition).getInt(keyAndPosition.length - Integer.BYTES)));
    }

    private byte[] valueBytes(Object one) {
        try {
            return value.bytesOf(one);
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
    public boolean capture(Object entry, StateCopy copy) {
        Map.Entry<?, ?> pair = (Map.Entry<?, ?>) entry;
        copy.add(HEADER);
        copy.add(key, FormatResolver.require(pair.getKey(), "a key"));
        copy.add(value, valueOf(pair));
        return false;
    }

    @Override
    public Object read(ValueInput in) throws IOException {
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

    @Override
    public void check(Object entry, StateCheck check) {
        Map.Entry<?, ?> pair = (Map.Entry<?, ?>) entry;
        check.visit(".key", key, pair.getKey(), 1);
        check.visit("", value, pair.getValue(), 1);
    }
}
