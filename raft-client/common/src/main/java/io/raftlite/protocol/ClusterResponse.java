package io.raftlite.protocol;

import java.util.List;
import java.util.Optional;

/** The cluster to which a node belongs. It costs the node less than its status, because it reads no disk. */
public record ClusterResponse(
        String clusterId,
        String name,
        long configurationIndex,
        Optional<LeaderInfo> leader,
        List<MemberInfo> members) {}
