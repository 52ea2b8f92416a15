package io.raftlite.typed;

import io.raftlite.version.Schema;
import java.io.IOException;
import java.util.Optional;

/** Encodes the type of an {@link Adapter} as its stored type. */
@SuppressWarnings("unchecked") // Class.cast would refuse the boxed value of a primitive type.
record AdaptedFormat<T, S>(Adapter<T, S> adapter, ValueFormat stored, Schema schema) implements ValueFormat {
    private record Captured(Object stored) {}

    private static final StateCopy.Header HEADER = new StateCopy.Header(1, parts -> new Captured(parts[0]));

    private Object toStored(Object value) {
        if (value instanceof Captured captured) {
            return captured.stored;
        }
        return FormatResolver.require(adapter.toStored().apply((T) value), "the result of an adapter");
    }

    private Object fromStored(Object value) {
        return FormatResolver.require(adapter.fromStored().apply((S) value), "the result of an adapter");
    }

    @Override
    public void write(Object value, ValueOutput out) throws IOException {
        stored.write(toStored(value), out);
    }

    @Override
    public Object read(ValueInput in) throws IOException {
        return fromStored(stored.read(in));
    }

    @Override
    public Optional<Object> defaultValue() {
        return stored.defaultValue().map(this::fromStored);
    }

    @Override
    public boolean isDefault(Object value) {
        return stored.isDefault(toStored(value));
    }

    @Override
    public int versionNeededBy(Object value) {
        return stored.versionNeededBy(toStored(value));
    }

    @Override
    public boolean isImmutable() {
        return false;
    }

    @Override
    public boolean capture(Object value, StateCopy copy) {
        copy.add(HEADER);
        copy.add(stored, toStored(value));
        return false;
    }

    @Override
    public void check(Object value, StateCheck check) {
        check.requireUnshared(value);
        check.stored(stored, check.timed(() -> adapter.toStored().apply((T) value)));
    }

    @Override
    public String toString() {
        return adapter.type().getSimpleName();
    }
}
