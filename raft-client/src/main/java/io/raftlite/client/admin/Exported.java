package io.raftlite.client.admin;

/** How many keys a complete export has, and the index at which they were read. */
public record Exported(long keys, long index) {}
