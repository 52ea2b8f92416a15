package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;

/** The reports of a group's members, and the status that follows from them. */
public record Survey(StatusAggregator aggregator, ClusterStatus status) {

    GroupState state() {
        return new GroupState(status, aggregator.reports(), aggregator.members());
    }

    public GroupVersions versions() {
        return GroupVersions.of(status, aggregator.reports());
    }
}
