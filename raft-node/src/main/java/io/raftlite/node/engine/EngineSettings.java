package io.raftlite.node.engine;

import io.raftlite.NodeId;
import io.raftlite.node.config.GroupSpec;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The settings of one group that its {@link Engine} needs. {@code NodeConfig.Builder} describes most of them.
 *
 * @param quiesces whether the group may quiesce, which needs links that report when a peer's process ends
 * @param firstIndex the index with which a new log begins
 * @param restoredCluster if the node was told to start from a backup, the id that its cluster would have without one
 */
public record EngineSettings(
        String name,
        URI advertise,
        SortedMap<NodeId, URI> members,
        Path data,
        Duration heartbeat,
        Duration electionTimeout,
        int priority,
        long snapshotBytes,
        boolean leaseReads,
        boolean hidesCommands,
        boolean quiesces,
        GroupSpec group,
        long firstIndex,
        Optional<String> restoredCluster) {}
