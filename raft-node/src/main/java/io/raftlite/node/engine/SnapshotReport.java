package io.raftlite.node.engine;

import io.raftlite.EntryId;
import io.raftlite.NodeId;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The latest snapshot of a node, and those in progress.
 *
 * @param sizeBytes 0 if there is none
 * @param writtenAt empty if there is none, or it is in memory
 * @param savingBytes the bytes written so far of the snapshot that the node is saving, if any
 */
public record SnapshotReport(
        long sizeBytes, Optional<Instant> writtenAt, OptionalLong savingBytes, Optional<Receiving> receiving) {
    /**
     * The progress of a snapshot from another node.
     *
     * @param last the last entry that it replaces
     * @param totalBytes 0 until it is known
     */
    public record Receiving(NodeId from, EntryId last, long bytes, long totalBytes) {}
}
