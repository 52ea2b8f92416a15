package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.ClusterStatus.Health;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.NodeStatus;
import java.util.List;

/** The reports of a group's members, and what follows from them. */
public record Survey(StatusAggregator aggregator, GroupNodes nodes, Health health, List<Finding> findings) {

    /** Returns the result in the public types. */
    public ClusterStatus status() {
        return new ClusterStatus(nodes.all().stream().map(NodeStatus::of).toList(), health, findings);
    }

    /** Returns whether the group takes commands. */
    public boolean isServing() {
        return health != Health.UNAVAILABLE;
    }

    GroupState state() {
        return new GroupState(nodes, aggregator.reports(), aggregator.members());
    }

    public GroupVersions versions() {
        return GroupVersions.of(nodes, aggregator.reports());
    }
}
