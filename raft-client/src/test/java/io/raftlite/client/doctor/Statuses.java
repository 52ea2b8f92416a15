package io.raftlite.client.doctor;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges nodes that a test has made up. */
public final class Statuses {
    private Statuses() {}

    public static ClusterStatus judge(NodeStatus... nodes) {
        GroupNodes states =
                new GroupNodes(Stream.of(nodes).map(NodeStatuses::parse).toList());
        Diagnosis diagnosis = new Diagnosis(new GroupState(states), List.of(), Optional.empty());
        return new ClusterStatus(List.of(nodes), diagnosis.health(), diagnosis.findings());
    }
}
