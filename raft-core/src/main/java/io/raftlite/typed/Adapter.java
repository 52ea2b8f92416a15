package io.raftlite.typed;

import static java.util.Objects.requireNonNull;

import java.util.function.Function;

/**
 * Lets a {@link Codec} write a class that it does not know, as a value of a type that it knows:
 *
 * <pre>{@code
 * new Adapter<>(URI.class, String.class, URI::toString, URI::create)
 * }</pre>
 *
 * <p>The bytes are exactly those of the stored value. Both functions must be thread-safe, never return null, and depend only on their argument.
 *
 * @param type the class as components and elements declare it, without type arguments
 */
public record Adapter<T, S>(Class<T> type, Class<S> storedType, Function<T, S> toStored, Function<S, T> fromStored) {
    public Adapter {
        requireNonNull(type, "type");
        requireNonNull(storedType, "storedType");
        requireNonNull(toStored, "toStored");
        requireNonNull(fromStored, "fromStored");
    }
}
