package io.raftlite.typed;

/**
 * A typed result with its position in the log. Pass the index to a later read at any member, and that read reflects this result.
 *
 * @param value null for a machine whose results are {@code Void}
 * @param index that of the command; for a read, the last index that the result reflects
 */
public record Indexed<R>(R value, long index) {}
