package io.raftlite.client;

/**
 * A typed result with its position in the log. Pass the index in the {@link ReadOptions} of a later read, and that read reflects this result.
 *
 * @param value null for a machine whose results are {@code Void}
 * @param index that of the command; for a read, the last index that the result reflects
 */
public record TypedAnswer<R>(R value, long index) {}
