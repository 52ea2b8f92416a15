package io.raftlite.version;

/**
 * The command or the migration on which a state machine works.
 *
 * @param text as in its {@code [COMMIT]} line
 */
public record RunningEntry(long index, String text) {}
