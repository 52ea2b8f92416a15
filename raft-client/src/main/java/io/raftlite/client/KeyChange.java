package io.raftlite.client;

import io.raftlite.client.keys.StoreValues;
import java.util.Objects;
import java.util.Optional;

/**
 * A change that a {@link Watch} has seen.
 *
 * @param key the key
 * @param value its value since then; empty if it was deleted or has expired
 * @param index the index of the change in the log
 * @param isBinary whether the value is not UTF-8. The constructor then takes it in base64
 */
public record KeyChange(String key, Optional<String> value, long index, boolean isBinary) {
    public KeyChange {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
    }

    /** Creates a change without a binary value. */
    public KeyChange(String key, Optional<String> value, long index) {
        this(key, value, index, false);
    }

    /**
     * Returns the value as text.
     *
     * @throws RaftClientException.Refused with the code {@code not-text} if it is binary
     */
    @Override
    public Optional<String> value() {
        StoreValues.requireText(key, isBinary);
        return value;
    }

    /** Returns a copy of the value's bytes; those of a text are UTF-8. */
    public Optional<byte[]> bytes() {
        return value.map(present -> StoreValues.bytes(present, isBinary));
    }
}
